/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The shell around one member: datagrams, its deadline and its state file to events, and effects to
 * datagrams, the state file and the log. There are no resources here.
 *
 * What has to be on disk before it is said waits in the member, until EVENT_PERSISTED: of this file
 * it needs only that this event names what has reached the disk, and nothing later.
 */
#include "daemon/clusters/cluster.h"

#include <string.h>

#include "daemon/base/endpoint.h"
#include "daemon/base/version.h"
#include "daemon/clusters/cluster_state.h"
#include "daemon/clusters/ports.h"
#include "daemon/clusters/site.h"
#include "daemon/io/file.h"
#include "daemon/io/log.h"
#include "daemon/observe/hosts.h"
#include "daemon/platform/platform.h"
#include "daemon/state/recall.h"
#include "daemon/state/store.h"
#include "proto/wire/wire.h"

enum {
	/* After a fault of this program: as a daemon of its own would be started again. */
	ANEW_AFTER_MS = 10000,
	PAUSE_TOLD_MS = 10000,
};

static void wake_at(struct cluster *cluster, struct instant due)
{
	agenda_set(&cluster->site->agenda, &cluster->deadline, due);
}

/* --- effects */

static void send_to_all(struct cluster *cluster, uint8_t *datagram, size_t body_length,
                        struct instant now)
{
	struct incarnation *incarnation = cluster->incarnation;

	for (uint8_t i = 0; i < incarnation->setup.member_count; i++) {
		const struct peer_place *peer = &incarnation->peers[i];
		size_t length;

		if (peer->path_count == 0)
			continue;
		length = auth_tag(datagram, body_length,
		                  pairing_tag(&incarnation->admission.pairs[i], now));
		for (uint8_t path = 0; path < peer->path_count; path++)
			port_send(cluster->ports[path], &peer->addresses[path], peer->port,
			          datagram, length);
	}
}

static void send_pages(struct cluster *cluster)
{
	struct cluster_site *site = cluster->site;
	struct incarnation *incarnation = cluster->incarnation;
	struct host_report own = {0};
	uint8_t datagram[DATAGRAM_BYTES];
	struct error error;
	size_t length;

	memcpy(own.version, failoverd_version, strnlen(failoverd_version, sizeof own.version - 1));
	for (;;) {
		const struct instant now = platform_now();

		if (!member_next_page(&incarnation->member, now, &site->page))
			return;
		host_say(&own, &site->page);
		if (wire_encode(&site->page, datagram, &length, &error) != CODE_OK) {
			log_write(site->log, LEVEL_ERROR, "%s: a page was not sent: %s",
			          cluster->name, error.text);
			continue;
		}
		if (receipts_cover(&incarnation->receipts, &incarnation->member,
		                   incarnation->admission.pairs, &site->page, now))
			auth_leave_bare(datagram, length);
		else
			auth_sign(datagram, length, site->secret);
		send_to_all(cluster, datagram, length, now);
	}
}

void cluster_write_state(struct cluster *cluster)
{
	struct durable *durable = &cluster->site->durable;
	const uint64_t generation = member_durable(&cluster->incarnation->member, durable);

	store_write(cluster->store, durable, cluster->earlier_generations + generation);
}

/* Every cluster notices that this process stood still, which is one event. */
static bool is_told(struct cluster_site *site, const struct note *note, struct instant now)
{
	if (note->kind != NOTE_PAUSE_NOTICED)
		return false;
	if (instant_since(now, site->pause_told).ns < span_ms(PAUSE_TOLD_MS).ns)
		return true;
	site->pause_told = now;
	return false;
}

static void apply(struct cluster *cluster)
{
	const struct effects *effects = &cluster->site->effects;
	char text[NOTE_TEXT_BYTES];

	for (uint16_t i = 0; i < effects->count; i++) {
		const struct effect *effect = &effects->items[i];

		/* A witness has nothing to start, to release or to fence, and nobody asks it. */
		if (effect->kind != EFFECT_NOTE ||
		    is_told(cluster->site, &effect->as.note, cluster->incarnation->member.now))
			continue;
		note_format(&cluster->incarnation->setup, &effect->as.note, text, sizeof text);
		log_write(cluster->site->log, note_level(&effect->as.note), "%s: %s", cluster->name,
		          text);
	}
	if (effects->persist)
		cluster_write_state(cluster);
	if (effects->send)
		send_pages(cluster);
}

/* A fault of this program, met by what one cluster said: nothing of the step leaves it, and the
 * other clusters are none the worse. */
static void end_broken(struct cluster *cluster, enum event_kind kind)
{
	log_write(cluster->site->log, LEVEL_ERROR,
	          "%s: internal error: after event %d not \"%s\": this member of the cluster is "
	          "silent for %d s and begins anew from its state file; please report this with "
	          "the lines before it",
	          cluster->name, (int)kind, cluster->site->effects.broken, ANEW_AFTER_MS / 1000);
	cluster->is_broken = true;
	wake_at(cluster, instant_plus(platform_now(), span_ms(ANEW_AFTER_MS)));
}

static void step(struct cluster *cluster, struct event event)
{
	struct effects *effects = &cluster->site->effects;

	event.behind = platform_behind();
	event.now = platform_now();
	member_step(&cluster->incarnation->member, &event, effects);
	if (effects->broken != NULL) {
		end_broken(cluster, event.kind);
		return;
	}
	apply(cluster);
	wake_at(cluster, member_deadline(&cluster->incarnation->member));
}

/* --- datagrams */

static uint8_t path_of(const struct cluster *cluster, const struct port *port)
{
	uint8_t path = 0;

	while (path < cluster->path_count && cluster->ports[path] != port)
		path++;
	return path;
}

static uint8_t member_at(const struct incarnation *incarnation, const struct sockaddr *from)
{
	for (uint8_t i = 0; i < incarnation->setup.member_count; i++) {
		const struct peer_place *peer = &incarnation->peers[i];

		for (uint8_t path = 0; path < peer->path_count; path++) {
			if (endpoint_is_at(from, &peer->addresses[path]))
				return i;
		}
	}
	return NO_MEMBER;
}

void cluster_receive(struct cluster *cluster, const struct port *port, const struct sockaddr *from,
                     const uint8_t *bytes, size_t length)
{
	struct incarnation *incarnation = cluster->incarnation;
	const struct arrival arrival = {.source = member_at(incarnation, from),
	                                .path = path_of(cluster, port),
	                                .at = platform_now()};
	struct heartbeat *page = &cluster->site->page;
	struct event event = {.kind = EVENT_HEARTBEAT};
	uint8_t sender = NO_MEMBER;
	enum refusal refusal;

	if (!cluster->has_begun || cluster->is_broken || arrival.path == cluster->path_count)
		return;
	refusal = admission_receive(&incarnation->admission, bytes, length, arrival,
	                            member_heard(&incarnation->member), page, &sender, NULL);
	if (refusal == REFUSAL_NONE) {
		event.as.heartbeat.page = page;
		event.as.heartbeat.sender = sender;
		event.as.heartbeat.path = arrival.path;
		receipts_hear(&incarnation->receipts, &incarnation->member, sender, page);
		step(cluster, event);
	} else if (refusal == REFUSAL_TWIN) {
		event.kind = EVENT_TWIN;
		event.as.twin.stamp = page->stamp;
		event.as.twin.sender = sender;
		event.as.twin.path = arrival.path;
		step(cluster, event);
	}
}

/* --- the state file */

static void written(void *context, uint64_t generation)
{
	struct cluster *cluster = context;
	struct event event = {.kind = EVENT_PERSISTED};
	char directory[FILE_PATH_BYTES];

	if (generation <= cluster->earlier_generations || cluster->is_broken)
		return;
	if (cluster->is_asked_to_join &&
	    file_path(directory, cluster->site->state_dir, cluster->name, NULL) == CODE_OK)
		recall_has_joined(directory);
	cluster->is_asked_to_join = false;
	cluster->has_begun = true;
	event.as.generation = generation - cluster->earlier_generations;
	step(cluster, event);
}

static void store_in_trouble(void *context, const struct error *error)
{
	struct cluster *cluster = context;

	if (cluster->has_begun && !cluster->is_broken)
		step(cluster,
		     (struct event){.kind = EVENT_WRITES, .as.writes.disk_fails = error != NULL});
	if (error != NULL)
		log_write(cluster->site->log, LEVEL_ERROR,
		          "%s: state: %s; retrying every second; until then this member grants no "
		          "votes that have to be stored first",
		          cluster->name, error->text);
	else
		log_write(cluster->site->log, LEVEL_INFO, "%s: state: writable again",
		          cluster->name);
}

struct store_hooks cluster_store_hooks(struct cluster *cluster)
{
	return (struct store_hooks){
	    .context = cluster, .written = written, .trouble = store_in_trouble};
}

/* --- time */

void cluster_wake(void *context)
{
	struct cluster *cluster = context;

	if (!cluster->is_broken)
		step(cluster, (struct event){.kind = EVENT_DEADLINE});
	else if (!cluster_begin_anew(cluster))
		wake_at(cluster, instant_plus(platform_now(), span_ms(ANEW_AFTER_MS)));
}

void cluster_leave(struct cluster *cluster)
{
	const struct event event = {.kind = EVENT_LEAVE};

	if (cluster->has_begun && !cluster->is_broken)
		step(cluster, event);
}

const char *cluster_name(const struct cluster *cluster)
{
	return cluster->name;
}

struct cluster_sources cluster_sources(const struct cluster *cluster)
{
	return (struct cluster_sources){
	    .setup = &cluster->incarnation->setup,
	    .member = &cluster->incarnation->member,
	    .admission = &cluster->incarnation->admission,
	    .trouble = cluster->is_broken ? "this member begins anew after an internal error"
	                                  : store_trouble(cluster->store),
	};
}
