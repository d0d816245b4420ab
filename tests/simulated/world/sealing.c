/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What daemon/worker/ does between a member and its sockets. Each datagram travels with hashes of
 * the pages of its heartbeat, which are made without statement.c.
 */
#include "tests/simulated/world/sealing.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "proto/base/rate_limit.h"
#include "proto/wire/admission.h"
#include "tests/simulated/world/world.h"

/* The limit of too-many in failoverd-protocol(7). */
enum { PAGES_PER_S = 2000, PAGES_AT_ONCE = 500 };

struct sender {
	struct statement statement;
	struct net_contents contents;
};

struct endpoint {
	struct secret_key secret;
	struct public_key public;
	struct session sessions[MEMBERS_MAX];
	uint32_t life; /* of the process that has the rest */
	struct sender original, clone;
	struct instant sent_full_at; /* of the rate limit, as the pages leave */
	struct admission admission;
};

struct sealing {
	struct endpoint endpoints[MEMBERS_MAX];
	struct sealing_counts counts;
	struct heartbeat heard, cloned; /* scratch */
};

static const char CLUSTER[] = "world";

struct sealing *sealing_open(void)
{
	struct sealing *sealing = calloc(1, sizeof *sealing);
	if (sealing == NULL || sodium_init() < 0)
		abort();
	struct endpoint *ends = sealing->endpoints;
	for (uint8_t h = 0; h < MEMBERS_MAX; h++) {
		const uint8_t seed[crypto_sign_SEEDBYTES] = {h};
		(void)crypto_sign_seed_keypair(ends[h].public.bytes, ends[h].secret.bytes, seed);
	}
	for (uint8_t h = 0; h < MEMBERS_MAX; h++)
		for (uint8_t i = 0; i < MEMBERS_MAX; i++) {
			const char self[] = {(char)('a' + h), 0}, peer[] = {(char)('a' + i), 0};
			if (i != h)
				session_begin(&ends[h].sessions[i],
				              (struct session_names){CLUSTER, self, peer},
				              &ends[h].secret, &ends[i].public, 1);
		}
	return sealing;
}

void sealing_close(struct sealing *sealing)
{
	free(sealing);
}

void sealing_reset(struct sealing *sealing)
{
	for (uint8_t h = 0; sealing != NULL && h < MEMBERS_MAX; h++)
		sealing->endpoints[h].life = 0;
}

/* A new process has only its keys. */
static struct endpoint *endpoint_of(struct world *world, uint8_t h)
{
	struct endpoint *end = &world->sealing->endpoints[h];
	struct admission *admission = &end->admission;
	const struct setup *setup = &world->hosts[h].setup;
	if (end->life == world->hosts[h].life)
		return end;
	end->life = world->hosts[h].life;
	world->net.has_clone[h] = false;
	memset(&end->original, 0, sizeof end->original);
	end->sent_full_at = INSTANT_PAST;
	memset(admission, 0, sizeof *admission);
	admission->cluster = setup->name_hash;
	admission->pseudonym = envelope_pseudonym(&end->public, CLUSTER);
	admission->member_count = setup->member_count;
	for (uint8_t i = 0; i < setup->member_count; i++)
		admission->peers[i] = (struct admission_peer){.id = setup->members[i].id,
		                                              .session = end->sessions[i],
		                                              .pages_full_at = INSTANT_PAST};
	return end;
}

static uint64_t hash_of(const struct page_body *body)
{
	static const uint8_t key[crypto_shorthash_KEYBYTES];
	uint64_t hash;
	(void)crypto_shorthash((uint8_t *)&hash, body->bytes, body->length, key);
	return hash;
}

static void add(struct world *world, struct sender *sender, const struct secret_key *secret,
                const struct heartbeat *page)
{
	struct net_contents *contents = &sender->contents;
	const uint8_t index = sender->statement.added;
	struct page_body body;
	struct error error;
	if (wire_encode(page, body.bytes, &body.length, &error) != CODE_OK ||
	    statement_add(&sender->statement, page, secret, &error) != CODE_OK) {
		check_violation(world, "a page cannot be sent: %s", error.text);
		return;
	}
	if (index == 0)
		contents->first = page->stamp;
	if (page->has_requests)
		contents->has_command = page->request_count > 0;
	contents->hashes[index] = hash_of(&body);
}

void sealing_add(struct world *world, uint8_t h, const struct heartbeat *page)
{
	struct endpoint *end = endpoint_of(world, h);
	struct heartbeat *cloned = &world->sealing->cloned;
	if (!rate_limit_take(&end->sent_full_at, clock_show(&world->hosts[h].clock, world->now),
	                     span_us(1000000 / PAGES_PER_S), PAGES_AT_ONCE))
		check_violation(world, "%s sends more pages than the others admit",
		                story_host(world, h));
	add(world, &end->original, &end->secret, page);
	if (!world->net.has_clone[h])
		return;
	heartbeat_copy(cloned, page);
	cloned->minor++; /* in the statement, but no rule reads it */
	add(world, &end->clone, &end->secret, cloned);
}

static void send_heartbeat(struct world *world, uint8_t h, struct sender *sender)
{
	const struct admission *admission = &endpoint_of(world, h)->admission;
	const struct instant now = clock_show(&world->hosts[h].clock, world->now);
	uint8_t bytes[DATAGRAM_BYTES];
	struct net_datagram one = {.from = h, .bytes = bytes, .contents = &sender->contents};
	if (!statement_finish(&sender->statement))
		return;
	for (one.to = 0; one.to < admission->member_count; one.to++)
		for (one.index = 0;; one.index++) {
			one.length = admission_seal(&admission->peers[one.to], &sender->statement,
			                            one.index, now, bytes);
			if (one.length == 0)
				break;
			net_send_datagram(world, &one);
		}
}

void sealing_send(struct world *world, uint8_t h)
{
	struct endpoint *end = endpoint_of(world, h);
	const bool is_clone_first = world->net.has_clone[h] && rng_chance(&world->rng, 500);
	send_heartbeat(world, h, is_clone_first ? &end->clone : &end->original);
	send_heartbeat(world, h, is_clone_first ? &end->original : &end->clone);
}

void sealing_clone(struct world *world, uint8_t h)
{
	if (!host_is_up(&world->hosts[h]))
		return;
	struct endpoint *end = endpoint_of(world, h);
	story_tell(world, h, "(is cloned)");
	end->clone = end->original;
	world->net.has_clone[h] = true;
}

/* Among honest members, something is not news, or the network has delayed many pages and delivers
 * them at once. So the rate is checked where they leave, in sealing_add. */
static bool is_refused(struct world *world, uint8_t h, enum refusal refusal)
{
	if (refusal == REFUSAL_NONE || refusal == REFUSAL_TWIN)
		return false;
	if (refusal == REFUSAL_REPLAY)
		world->sealing->counts.replays++;
	else if (refusal != REFUSAL_TOO_MANY && refusal != REFUSAL_CLUSTER_ID)
		check_violation(world, "%s refused a datagram: %s", story_host(world, h),
		                refusal_word(refusal));
	return true;
}

static void hear_page(struct world *world, uint8_t h, struct message *message,
                      const struct net_contents *sent)
{
	struct sealing_counts *counts = &world->sealing->counts;
	struct heartbeat *page = &world->sealing->heard;
	const uint8_t index = message->reader.next;
	const uint8_t sender = message->arrival.source, path = message->arrival.path;
	const struct stamp stamp = {sent->first.incarnation, sent->first.seq + index};
	endpoint_of(world, h)->admission.cluster_id = member_cluster_id(world->hosts[h].member);
	const enum refusal refusal =
	    admission_next_page(&endpoint_of(world, h)->admission, message,
	                        member_heard(world->hosts[h].member), page, NULL);
	if (is_refused(world, h, refusal))
		return;
	if (!stamp_equal(page->stamp, stamp) ||
	    (refusal == REFUSAL_NONE && hash_of(&message->body) != sent->hashes[index])) {
		check_violation(world, "%s admitted a page that %s did not send",
		                story_host(world, h), story_host(world, sender));
	} else if (refusal == REFUSAL_TWIN) {
		counts->twins++;
		host_step(
		    world, h,
		    &(struct event){.kind = EVENT_TWIN,
		                    .as.twin = {.stamp = stamp, .sender = sender, .path = path}});
	} else {
		counts->whole += message->bytes[0] == MESSAGE_PAGE;
		counts->renewed += message->bytes[0] == MESSAGE_RENEWAL;
		counts->cloned += page->minor != WIRE_MINOR;
		world->net.delivered++;
		struct event event = {.kind = EVENT_HEARTBEAT};
		event.as.heartbeat.page = page;
		event.as.heartbeat.sender = sender;
		event.as.heartbeat.path = path;
		event.as.heartbeat.is_renewal = message->bytes[0] == MESSAGE_RENEWAL;
		host_step(world, h, &event);
	}
}

void sealing_receive(struct world *world, uint8_t h, const struct happening *item)
{
	struct host *host = &world->hosts[h];
	const struct page *sent = world->net.pages[item->page];
	const struct arrival arrival = {
	    .source = sent->from, .path = item->path, .at = clock_show(&host->clock, world->now)};
	struct endpoint *end = endpoint_of(world, h);
	struct message message;
	if (is_refused(
		world, h,
		admission_open(&end->admission, sent->body, sent->length, arrival, &message)))
		return;
	/* A process that dies or freezes in a step loses the rest. */
	while (host->state == HOST_RUNNING && admission_has_page(&message))
		hear_page(world, h, &message, &sent->contents);
}

struct sealing_counts sealing_counts(const struct sealing *sealing)
{
	return sealing->counts;
}
