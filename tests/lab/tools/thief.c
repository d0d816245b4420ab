/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member whose key is in other hands: the daemon itself, with lies in what it sends. The linker
 * puts the functions below in front of those that make, sign and send its pages. THIEF_LIE in the
 * environment names the lie; with THIEF_RATE it sends so many further pages a second, or questions
 * for the largest document with the lie `asks`, which is none. The lie `notes` is in its log only.
 * With `signature` it seals but cannot sign, like a thief of the receiver's key.
 * With `secrets` it requests the replication secret of the first role, and offers one of its own.
 */
#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/peers/udp/net.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/replica/copies.h"
#include "proto/base/bytes.h"
#include "proto/member.h"
#include "proto/replica/secret.h"
#include "proto/wire/query.h"
#include "proto/wire/statement.h"

enum { ROLES_SAID = 16, TICK_MS = 2, TICK_PAGES_MOST = 100 };

static struct {
	struct heartbeat page; /* as the daemon made the last one */
	struct member *member;
	const struct secret_key *secret;
	struct net *net;
	struct statement *statement;
	const struct admission *admission;
	uv_timer_t tick;
	uint64_t told; /* so many lies */
	uint64_t sent, begun_ms;
} thief;

static void say_the_last_epoch(struct heartbeat *page)
{
	for (uint8_t r = 0; r < page->role_count; r++)
		page->roles[r].top = EPOCH_MAX;
}

static void remember_many_lives(struct heartbeat *page)
{
	for (uint8_t i = 0; i < page->echo_count; i++)
		page->echoes[i].stamp.incarnation = INCARNATION_MAX - 1;
}

static void ask_for_an_hour(struct heartbeat *page)
{
	page->timing.lease = span_ms(3600000);
}

static void claim(struct role_report *report)
{
	report->is_candidate = true;
	report->claim = CLAIM_HOLDING;
	report->phase = PHASE_UP;
	report->claim_epoch = ++report->top;
}

static void claim_all(struct heartbeat *page)
{
	for (uint8_t r = 0; r < page->role_count; r++)
		claim(&page->roles[r]);
}

static void invent_roles(struct heartbeat *page)
{
	for (page->role_count = 0; page->role_count < ROLES_SAID; page->role_count++) {
		struct role_report *report = &page->roles[page->role_count];
		*report = (struct role_report){.role = (UINT64_C(1) << 32) + thief.told++};
		claim(report);
	}
}

/* One role of its own, at an epoch more each time: each page is worth a vote. */
static void seek_anew(struct heartbeat *page)
{
	/* Round and round, to stay credible; and slowly upwards, so that there are always new
	 * ones. */
	const uint64_t told = thief.told++;
	const uint64_t top = told % (EPOCH_BLOCK / 2) + told / (2 * EPOCH_BLOCK);
	page->role_count = 1;
	page->roles[0] = (struct role_report){.role = 1, .top = top};
	claim(&page->roles[0]);
	page->roles[0].claim = CLAIM_SEEKING;
}

static void be_another(struct heartbeat *page)
{
	/* With an echo of its sender, the page would be invalid for that reason. */
	if (page->echo_count > 0)
		page->sender = page->echoes[--page->echo_count].member;
}

static void say_the_impossible(struct heartbeat *page)
{
	page->timing.heartbeat = (struct span){0};
}

static void say_the_truth(struct heartbeat *page)
{
	(void)page;
}

static const struct lie {
	const char *name;
	void (*tell)(struct heartbeat *page);
} lies[] = {
    {"epochs", say_the_last_epoch}, {"lives", remember_many_lives}, {"lease", ask_for_an_hour},
    {"claims", claim_all},          {"roles", invent_roles},        {"seeks", seek_anew},
    {"sender", be_another},         {"values", say_the_impossible}, {"none", say_the_truth},
    {"asks", say_the_truth},        {"notes", say_the_truth},       {"signature", say_the_truth},
    {"secrets", say_the_truth},
};

void __real_member_step(struct member *m, const struct event *event, struct effects *out);
void __wrap_member_step(struct member *m, const struct event *event, struct effects *out);
bool __real_member_next_page(struct member *m, struct instant now, struct heartbeat *page);
bool __wrap_member_next_page(struct member *m, struct instant now, struct heartbeat *page);
enum code __real_statement_add(struct statement *statement, const struct heartbeat *truth,
                               const struct secret_key *secret, struct error *error);
enum code __wrap_statement_add(struct statement *statement, const struct heartbeat *truth,
                               const struct secret_key *secret, struct error *error);
enum code __real_net_open(struct net **net, uv_loop_t *loop, const struct config *config,
                          const struct net_hooks *hooks, struct error *error);
enum code __wrap_net_open(struct net **net, uv_loop_t *loop, const struct config *config,
                          const struct net_hooks *hooks, struct error *error);
void __real_net_send(struct net *net, const struct statement *statement,
                     const struct admission *admission);
void __wrap_net_send(struct net *net, const struct statement *statement,
                     const struct admission *admission);
void __real_net_close(struct net *net, void (*closed)(void *context), void *context);
void __wrap_net_close(struct net *net, void (*closed)(void *context), void *context);
void __real_copies_receive(struct copies *copies, const struct message *message);
void __wrap_copies_receive(struct copies *copies, const struct message *message);

void __wrap_member_step(struct member *m, const struct event *event, struct effects *out)
{
	__real_member_step(m, event, out);
	for (uint16_t i = 0; i < out->count; i++) {
		const char *name = getenv("THIEF_LIE");
		if (out->items[i].kind == EFFECT_DECISION && name != NULL &&
		    strcmp(name, "notes") == 0)
			out->items[i].as.decision.epoch++;
	}
}

bool __wrap_member_next_page(struct member *m, struct instant now, struct heartbeat *page)
{
	thief.member = m;
	return __real_member_next_page(m, now, page);
}

enum code __wrap_statement_add(struct statement *statement, const struct heartbeat *truth,
                               const struct secret_key *secret, struct error *error)
{
	static struct heartbeat page;
	const char *name = getenv("THIEF_LIE");
	struct secret_key signer = *secret;
	size_t lie = 0;
	while (name == NULL || strcmp(lies[lie].name, name) != 0) {
		lie++;
		assert(lie < sizeof lies / sizeof *lies);
	}
	thief.statement = statement;
	thief.secret = secret;
	thief.page = page = *truth;
	lies[lie].tell(&page);
	if (strcmp(name, "signature") == 0)
		signer.bytes[0] ^= 1;
	return __real_statement_add(statement, &page, &signer, error);
}

void __wrap_net_send(struct net *net, const struct statement *statement,
                     const struct admission *admission)
{
	thief.admission = admission;
	__real_net_send(net, statement, admission);
}

static void send_one_more(void)
{
	struct heartbeat page = thief.page;
	page.stamp.seq = ++thief.member->seq;
	if (__wrap_statement_add(thief.statement, &page, thief.secret, NULL) == CODE_OK &&
	    statement_finish(thief.statement))
		__real_net_send(thief.net, thief.statement, thief.admission);
}

/* Each is authentic and new, and asks for as much as it may. */
static void ask_everybody(void)
{
	const struct setup *setup = thief.member->setup;
	uint8_t message[MESSAGE_BYTES], datagram[DATAGRAM_BYTES];

	thief.told++;
	for (uint8_t i = 0; i < setup->member_count; i++) {
		struct query question = {.stamp = {thief.member->incarnation, thief.told},
		                         .document =
		                             (uint8_t)(1 + thief.told % (QUERY_SUBJECTS - 1)),
		                         .wanted = UINT16_MAX};
		struct peer_view peer;

		if (i == setup->self)
			continue;
		member_view_peer(thief.member, i, platform_now(), &peer);
		question.receiver = peer.incarnation;
		net_send_one(thief.net, i, 0, datagram,
		             envelope_seal(&thief.admission->peers[i].session.to[0], message,
		                           query_write(&question, message), datagram));
	}
}

/* The nonce and the secret that it offers are all zero. */
static void send_to_everybody(enum message_kind kind)
{
	const struct setup *setup = thief.member->setup;
	uint8_t message[1 + 8 + SECRET_NONCE_BYTES + sizeof(struct replication_secret)] = {0};
	uint8_t datagram[DATAGRAM_BYTES];
	struct writer writer = {message, sizeof message, 0};

	writer_put(&writer, kind, 1);
	writer_put(&writer, setup->roles[0].id, 8);
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (i != setup->self)
			net_send_one(thief.net, i, 0, datagram,
			             envelope_seal(&thief.admission->peers[i].session.to[0],
			                           message, sizeof message, datagram));
}

static void request_and_offer_secrets(void)
{
	send_to_everybody(MESSAGE_SECRET_REQUEST);
	send_to_everybody(MESSAGE_SECRET_REPLY);
}

/* Reports a reply to its own request, but not the offer of another thief. */
void __wrap_copies_receive(struct copies *copies, const struct message *message)
{
	const uint8_t *nonce = message->bytes + 1 + 8;
	if (message->bytes[0] == MESSAGE_SECRET_REPLY &&
	    sodium_is_zero(nonce, SECRET_NONCE_BYTES) &&
	    !sodium_is_zero(nonce + SECRET_NONCE_BYTES, REPLICATION_SECRET_BYTES))
		(void)fputs("thief: got a secret\n", stderr);
	__real_copies_receive(copies, message);
}

/* A little each time: the others of the test run on the same processors. */
static void on_tick(uv_timer_t *tick)
{
	const uint64_t now = uv_now(tick->loop);
	const uint64_t rate = strtoull(getenv("THIEF_RATE"), NULL, 10);
	if (getenv("THIEF_YIELDS") != NULL)
		platform_let_processor_go();
	if (thief.admission == NULL || thief.begun_ms == 0)
		thief.begun_ms = now;
	uint64_t due = (now - thief.begun_ms) * rate / 1000 - thief.sent;
	thief.sent += due;
	for (due = due < TICK_PAGES_MOST ? due : TICK_PAGES_MOST; due > 0; due--)
		if (strcmp(getenv("THIEF_LIE"), "asks") == 0)
			ask_everybody();
		else if (strcmp(getenv("THIEF_LIE"), "secrets") == 0)
			request_and_offer_secrets();
		else
			send_one_more();
}

enum code __wrap_net_open(struct net **net, uv_loop_t *loop, const struct config *config,
                          const struct net_hooks *hooks, struct error *error)
{
	const enum code code = __real_net_open(net, loop, config, hooks, error);
	thief.net = *net;
	(void)uv_timer_init(loop, &thief.tick);
	if (code == CODE_OK && getenv("THIEF_RATE") != NULL)
		(void)uv_timer_start(&thief.tick, on_tick, TICK_MS, TICK_MS);
	return code;
}

void __wrap_net_close(struct net *net, void (*closed)(void *context), void *context)
{
	uv_close((uv_handle_t *)&thief.tick, NULL);
	__real_net_close(net, closed, context);
}
