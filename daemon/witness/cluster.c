/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The loop around the member of one cluster: datagrams, the deadline and the state file become
 * events, and effects become datagrams, writes and log lines. A witness has no resources.
 *
 * Whatever must be on disk before it is sent waits in the member for EVENT_PERSISTED. This file
 * need only ensure that the event never names a write that has not reached the disk.
 *
 * The worker has its own loop (worker/events.c), which exits on a broken invariant and orders the
 * effects for a short outage. Here, one cluster must neither stop nor delay the others.
 */
#include "daemon/witness/cluster.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/endpoint.h"
#include "daemon/io/file.h"
#include "daemon/io/log.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/readiness/hosts.h"
#include "daemon/state/keys.h"
#include "daemon/state/store.h"
#include "daemon/witness/ports.h"
#include "proto/wire/mtu.h"

enum {
	/* The delay of a restart after a broken invariant. */
	RESTART_AFTER_MS = 10000,
	PAUSE_LOG_MS = 10000,
};

struct peer_place {
	uint8_t path_count;
	struct address addresses[PATHS_MAX];
	struct mtu_path mtu[PATHS_MAX];
};

/* One incarnation of the member. The struct has room for the largest cluster; a small cluster
 * touches little of that memory. */
struct incarnation {
	struct member member;
	struct statement statement;
	struct admission admission;
	struct bulletin bulletin;
	struct peer_place peers[MEMBERS_MAX];
	struct setup setup;
};

struct cluster {
	struct cluster_context *context; /* borrowed */
	char name[NAME_BYTES];
	struct incarnation *incarnation; /* owned */
	struct store *store;             /* owned */
	/* The sum of the write_seq of all earlier incarnations. Writes up to this number do not
	 * belong to the current incarnation. */
	uint64_t earlier_writes;
	bool has_begun;        /* the incarnation's state is on disk */
	bool is_asked_to_join; /* a join flag file exists, and is to be removed */
	bool is_broken;        /* a step broke an invariant; the member restarts soon */
	struct agenda_item deadline;
	uint8_t path_count;
	struct port *ports[PATHS_MAX];
	struct cluster *next; /* in the list of closing clusters */
};

/* Restarts the member from the state file alone, after a broken invariant. Returns false if that is
 * not possible now. */
static bool restart(struct cluster *cluster);

static void wake_at(struct cluster *cluster, struct instant due)
{
	agenda_set(&cluster->context->agenda, &cluster->deadline, due);
}

/* --- effects */

static void send_on_path(struct cluster *cluster, uint8_t member, uint8_t path,
                         const uint8_t *datagram, size_t length)
{
	const struct roaming *roaming = &cluster->incarnation->admission.peers[member].paths[path];
	struct udp_endpoint to[ROAMING_DESTINATIONS_MAX];
	const size_t count = roaming_destinations(roaming, platform_now(), to);

	for (size_t i = 0; i < count; i++)
		port_send(cluster->ports[path], &to[i], datagram, length);
}

static void send_to(struct cluster *cluster, uint8_t member, struct instant now)
{
	const struct incarnation *incarnation = cluster->incarnation;
	const struct peer_place *peer = &incarnation->peers[member];
	uint8_t datagram[DATAGRAM_BYTES];

	for (uint8_t index = 0; peer->path_count > 0; index++) {
		const size_t length = admission_seal(&incarnation->admission.peers[member],
		                                     &incarnation->statement, index, now, datagram);

		if (length == 0)
			return;
		for (uint8_t path = 0; path < peer->path_count; path++)
			send_on_path(cluster, member, path, datagram, length);
	}
}

/* Sends the heartbeat, if one is due. */
static void send_pages(struct cluster *cluster)
{
	struct cluster_context *context = cluster->context;
	struct incarnation *incarnation = cluster->incarnation;
	const struct instant now = platform_now();
	struct error error;

	while (!cluster->is_broken && member_next_page(&incarnation->member, now, &context->page)) {
		hosts_post(&incarnation->bulletin, now);
		bulletin_fill_page(&incarnation->bulletin, &context->page, now);
		if (statement_add(&incarnation->statement, &context->page, context->secret,
		                  &error) != CODE_OK)
			log_write(context->log, LEVEL_ERROR,
			          "%s: a heartbeat page was not sent: %s", cluster->name,
			          error.text);
	}
	if (!statement_finish(&incarnation->statement))
		return;
	for (uint8_t i = 0; i < incarnation->setup.member_count; i++)
		send_to(cluster, i, now);
}

/* Writes the member's durable state. Called for the first state, and after each step that changed
 * it. */
static void cluster_write_state(struct cluster *cluster)
{
	struct durable *durable = &cluster->context->durable;
	const uint64_t write_seq = member_durable(&cluster->incarnation->member, durable);

	store_write(cluster->store, durable, cluster->earlier_writes + write_seq);
}

/* Returns whether the decision is a pause that has been logged already. Every cluster notices a
 * pause of this process, but it is logged only once. */
static bool is_logged(struct cluster_context *context, const struct decision *decision,
                      struct instant now)
{
	if (decision->kind != DECISION_PAUSE_NOTICED)
		return false;
	if (instant_since(now, context->pause_logged_at).ns < span_ms(PAUSE_LOG_MS).ns)
		return true;
	context->pause_logged_at = now;
	return false;
}

static void apply(struct cluster *cluster)
{
	const struct effects *effects = &cluster->context->effects;
	char text[DECISION_TEXT_BYTES];

	for (uint16_t i = 0; i < effects->count; i++) {
		const struct effect *effect = &effects->items[i];

		/* A witness has nothing to start, release or fence, and takes no commands. */
		if (effect->kind != EFFECT_DECISION ||
		    is_logged(cluster->context, &effect->as.decision,
		              cluster->incarnation->member.now))
			continue;
		decision_format(&cluster->incarnation->setup, &effect->as.decision, text,
		                sizeof text);
		log_write(cluster->context->log, decision_level(&effect->as.decision), "%s: %s",
		          cluster->name, text);
	}
	if (effects->persist)
		cluster_write_state(cluster);
}

/* Silences a cluster with a broken invariant until its restart. No effect of the step is applied,
 * and the other clusters are not affected. */
static void end_broken(struct cluster *cluster, enum event_kind kind)
{
	log_write(cluster->context->log, LEVEL_ERROR,
	          "%s: internal error: event %d broke the invariant \"%s\": this member of the "
	          "cluster is silent for %d s and restarts from its state file; please report this "
	          "with the lines before it",
	          cluster->name, (int)kind, cluster->context->effects.broken,
	          RESTART_AFTER_MS / 1000);
	cluster->is_broken = true;
	wake_at(cluster, instant_plus(platform_now(), span_ms(RESTART_AFTER_MS)));
}

static void step_silently(struct cluster *cluster, struct event event)
{
	struct effects *effects = &cluster->context->effects;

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

static void step(struct cluster *cluster, struct event event)
{
	step_silently(cluster, event);
	send_pages(cluster);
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

static void hear_page(struct cluster *cluster, struct message *message)
{
	struct incarnation *incarnation = cluster->incarnation;
	struct heartbeat *page = &cluster->context->page;
	struct event event = {.kind = EVENT_HEARTBEAT};

	incarnation->admission.cluster_id = member_cluster_id(&incarnation->member);
	const enum refusal refusal = admission_next_page(
	    &incarnation->admission, message, member_heard(&incarnation->member), page, NULL);

	if (refusal == REFUSAL_NONE) {
		(void)bulletin_hear(&incarnation->bulletin, page, message->arrival.source,
		                    message->arrival.at);
		event.as.heartbeat.page = page;
		event.as.heartbeat.sender = message->arrival.source;
		event.as.heartbeat.path = message->arrival.path;
		event.as.heartbeat.is_translated = message->is_translated;
		step_silently(cluster, event);
	} else if (refusal == REFUSAL_TWIN) {
		event.kind = EVENT_TWIN;
		event.as.twin.stamp = page->stamp;
		event.as.twin.sender = message->arrival.source;
		event.as.twin.path = message->arrival.path;
		step_silently(cluster, event);
	}
}

static void answer_mtu_probe(struct cluster *cluster, const struct message *message)
{
	struct incarnation *incarnation = cluster->incarnation;
	const uint8_t sender = message->arrival.source, path = message->arrival.path;
	const struct session *session = &incarnation->admission.peers[sender].session;
	struct peer_place *peer = &incarnation->peers[sender];
	uint8_t echo[MESSAGE_BYTES], datagram[DATAGRAM_BYTES];

	if (path < peer->path_count &&
	    mtu_receive(&peer->mtu[path], message,
	                member_heard(&incarnation->member)[sender].newest.incarnation, echo))
		send_on_path(
		    cluster, sender, path, datagram,
		    envelope_seal(&session->to[message->key], echo, sizeof echo, datagram));
}

/* This witness does not answer queries (remote.h). */
void cluster_receive(struct cluster *cluster, const struct port *port, const struct sockaddr *from,
                     const uint8_t *bytes, size_t length)
{
	struct incarnation *incarnation = cluster->incarnation;
	const struct arrival arrival = {.source = member_at(incarnation, from),
	                                .path = path_of(cluster, port),
	                                .at = platform_now(),
	                                .from = endpoint_of_socket(from)};
	struct admission_reply *reply = &incarnation->admission.reply;
	struct message message;

	if (!cluster->has_begun || cluster->is_broken || arrival.path == cluster->path_count)
		return;
	const enum refusal refusal =
	    admission_open(&incarnation->admission, bytes, length, arrival, &message);

	if (reply->length > 0)
		port_send(cluster->ports[reply->path], &reply->to, reply->datagram, reply->length);
	reply->length = 0;
	if (refusal != REFUSAL_NONE)
		return;
	answer_mtu_probe(cluster, &message);
	while (!cluster->is_broken && admission_has_page(&message))
		hear_page(cluster, &message);
	send_pages(cluster);
}

/* --- the state file */

static void written(void *context, uint64_t write_seq)
{
	struct cluster *cluster = context;
	struct event event = {.kind = EVENT_PERSISTED};
	char directory[FILE_PATH_BYTES];

	if (write_seq <= cluster->earlier_writes || cluster->is_broken)
		return;
	if (cluster->is_asked_to_join &&
	    file_path(directory, cluster->context->state_dir, cluster->name, NULL) == CODE_OK)
		join_flag_clear(directory);
	cluster->is_asked_to_join = false;
	cluster->has_begun = true;
	event.as.write_seq = write_seq - cluster->earlier_writes;
	step(cluster, event);
}

static void store_in_trouble(void *context, const struct error *error)
{
	struct cluster *cluster = context;

	if (cluster->has_begun && !cluster->is_broken)
		step(cluster,
		     (struct event){.kind = EVENT_WRITES, .as.writes.disk_fails = error != NULL});
	if (error != NULL)
		log_write(cluster->context->log, LEVEL_ERROR,
		          "%s: state file: %s; retrying every second; until then this member "
		          "grants no votes that have to be stored first",
		          cluster->name, error->text);
	else
		log_write(cluster->context->log, LEVEL_INFO, "%s: state file: writable again",
		          cluster->name);
}

static struct store_hooks cluster_store_hooks(struct cluster *cluster)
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
	else if (!restart(cluster))
		wake_at(cluster, instant_plus(platform_now(), span_ms(RESTART_AFTER_MS)));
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

static const char *why_path_down(const struct cluster *cluster)
{
	const char *why = NULL;

	for (uint8_t path = 0; why == NULL && path < cluster->path_count; path++)
		why = port_why_down(cluster->ports[path]);
	return why;
}

struct cluster_sources cluster_sources(const struct cluster *cluster)
{
	return (struct cluster_sources){
	    .setup = &cluster->incarnation->setup,
	    .member = &cluster->incarnation->member,
	    .admission = &cluster->incarnation->admission,
	    .bulletin = &cluster->incarnation->bulletin,
	    .trouble = cluster->is_broken ? "this witness is restarting after an internal error"
	                                  : store_trouble(cluster->store),
	    .why_path_down = why_path_down(cluster),
	};
}

static_assert(offsetof(struct setup, roles) + sizeof(struct setup_role[ROLES_MAX]) ==
                  sizeof(struct setup),
              "the roles must be the last field of struct setup");

static struct incarnation *make_incarnation(const struct cluster_context *context,
                                            const struct config *config)
{
	const struct config_member *self = &config->members[config->setup.self];
	struct incarnation *incarnation = platform_pages_take(sizeof *incarnation);

	if (incarnation == NULL)
		return NULL;
	memcpy(&incarnation->setup, &config->setup, offsetof(struct setup, roles));
	memcpy(incarnation->setup.roles, config->setup.roles,
	       config->setup.role_count * sizeof config->setup.roles[0]);
	member_keys_load(&incarnation->admission, config, context->secret);
	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		const struct config_member *member = &config->members[i];
		struct peer_place *peer = &incarnation->peers[i];

		if (i == config->setup.self)
			continue;
		peer->path_count = member->address_count < self->address_count
		                       ? member->address_count
		                       : self->address_count;
		memcpy(peer->addresses, member->addresses,
		       peer->path_count * sizeof peer->addresses[0]);
	}
	return incarnation;
}

static void end_incarnation(struct incarnation *incarnation)
{
	if (incarnation != NULL) {
		sodium_memzero(&incarnation->admission, offsetof(struct admission, held));
		bulletin_close(&incarnation->bulletin);
	}
	platform_pages_return(incarnation, sizeof *incarnation);
}

/* Starts an incarnation. It neither receives nor sends before its number is stored or reserved on
 * disk. */
static void begin_incarnation(struct cluster *cluster, struct incarnation *incarnation,
                              struct durable *durable, const struct kept *kept)
{
	const struct instant now = platform_now();
	char directory[FILE_PATH_BYTES];
	uint64_t seed;

	randombytes_buf(&seed, sizeof seed);
	cluster->is_asked_to_join =
	    file_path(directory, cluster->context->state_dir, cluster->name, NULL) == CODE_OK &&
	    join_flag_is_set(directory);
	if (cluster->is_asked_to_join && durable != NULL)
		durable->state_id = STATE_ID_UNKNOWN;
	member_init(&incarnation->member, &incarnation->setup, durable, kept, seed, now);
	const uint64_t reserved_write = member_use_reserve(&incarnation->member, durable, kept);

	end_incarnation(cluster->incarnation);
	cluster->incarnation = incarnation;
	incarnation->bulletin.ignored = ~(1U << POSTING_CONDITION);
	cluster->has_begun = cluster->is_broken = false;
	agenda_set(&cluster->context->agenda, &cluster->deadline, INSTANT_NEVER);
	cluster_write_state(cluster);
	if (reserved_write != 0)
		written(cluster, cluster->earlier_writes + reserved_write);
}

static enum code load_state(const struct cluster *cluster, const struct incarnation *incarnation,
                            bool *remembered, struct error *error)
{
	char directory[FILE_PATH_BYTES], head[NAME_BYTES + 2];
	const struct state_source source = {
	    .directory = directory,
	    .owner = {incarnation->setup.name_hash,
	              incarnation->setup.members[incarnation->setup.self].id},
	    .log = cluster->context->log,
	    .head = head,
	};
	const enum code code =
	    file_path(directory, cluster->context->state_dir, cluster->name, error);

	(void)snprintf(head, sizeof head, "%s: ", cluster->name);
	return code == CODE_OK ? state_load(&source, &cluster->context->durable, remembered, error)
	                       : code;
}

static bool restart(struct cluster *cluster)
{
	struct incarnation *incarnation = platform_pages_take(sizeof *incarnation);
	bool remembered = false;
	struct error error = {.text = "out of memory"};

	if (incarnation == NULL ||
	    load_state(cluster, cluster->incarnation, &remembered, &error) != CODE_OK) {
		platform_pages_return(incarnation, sizeof *incarnation);
		log_write(cluster->context->log, LEVEL_ERROR, "%s: %s", cluster->name, error.text);
		return false;
	}
	incarnation->setup = cluster->incarnation->setup;
	incarnation->admission = cluster->incarnation->admission;
	memcpy(incarnation->peers, cluster->incarnation->peers, sizeof incarnation->peers);
	cluster->earlier_writes += cluster->incarnation->member.write_seq;
	begin_incarnation(cluster, incarnation, remembered ? &cluster->context->durable : NULL,
	                  NULL);
	return true;
}

static void leave_ports(struct port *ports[PATHS_MAX])
{
	for (uint8_t i = 0; i < PATHS_MAX; i++)
		ports_leave(ports[i]);
}

static enum code take_ports(const struct cluster_context *context, const struct config *config,
                            struct port *ports[PATHS_MAX], struct error *error)
{
	const struct config_member *self = &config->members[config->setup.self];

	for (uint8_t i = 0; i < self->address_count; i++) {
		const enum code code = ports_take(context->ports, config_local_address(self, i),
		                                  self->port, config->dscp, &ports[i], error);

		if (code != CODE_OK)
			return code;
	}
	return CODE_OK;
}

/* Acquires the sockets and tables for a configuration. On failure it keeps none of them. */
static enum code prepare(const struct cluster_context *context, const struct config *config,
                         struct port *ports[PATHS_MAX], struct incarnation **incarnation,
                         struct error *error)
{
	enum code code = take_ports(context, config, ports, error);

	if (code == CODE_OK) {
		*incarnation = make_incarnation(context, config);
		if (*incarnation == NULL)
			code = error_set(error, CODE_SYSTEM, "out of memory");
	}
	if (code != CODE_OK)
		leave_ports(ports);
	return code;
}

static void use_ports(struct cluster *cluster, const struct config *config,
                      struct port *ports[PATHS_MAX])
{
	memcpy(cluster->ports, ports, sizeof cluster->ports);
	cluster->path_count = config->members[config->setup.self].address_count;
}

static enum code open_store(struct cluster *cluster, const struct incarnation *incarnation,
                            struct error *error)
{
	const struct state_owner owner = {incarnation->setup.name_hash,
	                                  incarnation->setup.members[incarnation->setup.self].id};
	const struct store_hooks hooks = cluster_store_hooks(cluster);
	char directory[FILE_PATH_BYTES];
	enum code code = file_path(directory, cluster->context->state_dir, cluster->name, error);

	if (code == CODE_OK)
		code = file_make_directory(directory, 0700, error);
	return code == CODE_OK ? store_open(&cluster->store, cluster->context->loop, directory,
	                                    &owner, &hooks, error)
	                       : code;
}

static enum code open_parts(struct cluster *cluster, const struct incarnation *incarnation,
                            struct error *error)
{
	enum code code = agenda_add(&cluster->context->agenda, &cluster->deadline, error);

	if (code != CODE_OK)
		return code;
	cluster->deadline.context = cluster;
	code = open_store(cluster, incarnation, error);
	if (code != CODE_OK)
		agenda_remove(&cluster->context->agenda, &cluster->deadline);
	return code;
}

static bool is_closing(const struct cluster_context *context, const char *name)
{
	const struct cluster *cluster = context->closing;

	while (cluster != NULL && strcmp(cluster->name, name) != 0)
		cluster = cluster->next;
	return cluster != NULL;
}

enum code cluster_open(struct cluster **cluster, struct cluster_context *context,
                       const struct config *config, struct error *error)
{
	struct cluster *made = calloc(1, sizeof *made);
	struct port *ports[PATHS_MAX] = {NULL};
	struct incarnation *incarnation = NULL;
	bool remembered = false;
	enum code code;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	if (is_closing(context, config->cluster)) {
		free(made);
		context->is_awaited = true;
		return error_set(error, CODE_TIMEOUT,
		                 "the cluster's earlier state file is still being written");
	}
	made->context = context;
	memcpy(made->name, config->cluster, sizeof made->name);
	code = prepare(context, config, ports, &incarnation, error);
	if (code != CODE_OK) {
		free(made);
		return code;
	}
	code = load_state(made, incarnation, &remembered, error);
	if (code == CODE_OK)
		code = open_parts(made, incarnation, error);
	if (code != CODE_OK) {
		leave_ports(ports);
		end_incarnation(incarnation);
		free(made);
		return code;
	}
	use_ports(made, config, ports);
	begin_incarnation(made, incarnation, remembered ? &context->durable : NULL, NULL);
	*cluster = made;
	return CODE_OK;
}

/* Collects what the new incarnation inherits, as when a worker is replaced: `kept` has the
 * promises, and the newest snapshot, written or not, has no less than the disk. After a broken
 * invariant only the state file is trusted. */
static enum code take_over(const struct cluster *cluster, const struct incarnation *next,
                           bool *remembered, struct error *error)
{
	struct cluster_context *context = cluster->context;

	if (cluster->is_broken)
		return load_state(cluster, next, remembered, error);
	(void)member_durable(&cluster->incarnation->member, &context->durable);
	member_keep(&cluster->incarnation->member, &context->kept);
	*remembered = true;
	return CODE_OK;
}

static bool is_as_before(const struct cluster *cluster, const struct config *config)
{
	return !cluster->is_broken &&
	       cluster->incarnation->setup.config_digest == config->setup.config_digest;
}

/* Checks whether the new configuration may be applied. The disk must be writable, because after a
 * change this witness may be silent until its state is on disk. */
static enum code may_change(const struct cluster *cluster, const struct config *config,
                            struct error *error)
{
	const struct setup *before = &cluster->incarnation->setup, *after = &config->setup;
	const struct setup_member *was = &before->members[before->self];
	const char *trouble = store_trouble(cluster->store);

	if (was->id != after->members[after->self].id)
		return error_set(
		    error, CODE_UNSUPPORTED,
		    "this host is witness %s in that cluster, and a new name would be a different "
		    "voter: keep the name, or remove the file and %s/%s first",
		    was->name, cluster->context->state_dir, cluster->name);
	return trouble == NULL ? CODE_OK
	                       : error_set(error, CODE_SYSTEM,
	                                   "the configuration change is postponed until the state "
	                                   "file can be written: %s",
	                                   trouble);
}

enum code cluster_change(struct cluster *cluster, const struct config *config, struct error *error)
{
	struct cluster_context *context = cluster->context;
	struct port *ports[PATHS_MAX] = {NULL};
	struct incarnation *incarnation = NULL;
	bool remembered = false;
	enum code code;

	if (is_as_before(cluster, config))
		return CODE_OK;
	code = may_change(cluster, config, error);
	if (code == CODE_OK)
		code = prepare(context, config, ports, &incarnation, error);
	if (code != CODE_OK)
		return code;
	code = take_over(cluster, incarnation, &remembered, error);
	if (code != CODE_OK) {
		leave_ports(ports);
		end_incarnation(incarnation);
		return code;
	}
	admission_keep_endpoints(&incarnation->admission, &cluster->incarnation->admission,
	                         platform_now());
	leave_ports(cluster->ports);
	use_ports(cluster, config, ports);
	cluster->earlier_writes += cluster->incarnation->member.write_seq;
	begin_incarnation(cluster, incarnation, remembered ? &context->durable : NULL,
	                  cluster->is_broken ? NULL : &context->kept);
	return CODE_OK;
}

static void store_closed(void *data)
{
	struct cluster *cluster = data;
	struct cluster_context *context = cluster->context;
	struct cluster **place = &context->closing;

	while (*place != cluster)
		place = &(*place)->next;
	*place = cluster->next;
	end_incarnation(cluster->incarnation);
	free(cluster);
	if (!context->is_awaited)
		return;
	context->is_awaited = false;
	context->awaited_closed(context->context);
}

void cluster_close(struct cluster *cluster)
{
	leave_ports(cluster->ports);
	cluster->next = cluster->context->closing;
	cluster->context->closing = cluster;
	agenda_remove(&cluster->context->agenda, &cluster->deadline);
	store_close(cluster->store, store_closed, cluster);
}

/* --- the table: a sorted array, searched for each datagram and changed only with a file */

enum { ROOM_FIRST = 64 };

/* Returns the index of the row with this ID, or the index at which to insert it. */
static size_t place_of(const struct table *table, uint64_t id)
{
	size_t low = 0, high = table->count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (table->rows[middle].id < id)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static bool has(const struct table *table, size_t place, uint64_t id)
{
	return place < table->count && table->rows[place].id == id;
}

uint64_t table_id(const struct table *table, const char *name)
{
	return envelope_pseudonym(&table->key, name);
}

struct cluster *table_find(const struct table *table, uint64_t id)
{
	const size_t place = place_of(table, id);

	return has(table, place, id) ? table->rows[place].cluster : NULL;
}

enum code table_add(struct table *table, uint64_t id, struct cluster *cluster, struct error *error)
{
	const size_t place = place_of(table, id);

	if (table->count == table->room) {
		const size_t room = table->room == 0 ? ROOM_FIRST : 2 * table->room;
		struct table_row *rows = realloc(table->rows, room * sizeof *rows);

		if (rows == NULL)
			return error_set(error, CODE_SYSTEM, "out of memory");
		table->rows = rows;
		table->room = room;
	}
	memmove(table->rows + place + 1, table->rows + place,
	        (table->count - place) * sizeof *table->rows);
	table->rows[place] = (struct table_row){id, cluster};
	table->count++;
	return CODE_OK;
}

void table_remove(struct table *table, uint64_t id)
{
	const size_t place = place_of(table, id);

	if (!has(table, place, id))
		return;
	table->count--;
	memmove(table->rows + place, table->rows + place + 1,
	        (table->count - place) * sizeof *table->rows);
}

void table_free(struct table *table)
{
	free(table->rows);
	*table = (struct table){0};
}
