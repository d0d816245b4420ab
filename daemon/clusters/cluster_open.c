/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How a cluster begins, gets another configuration, begins anew and ends. In between cluster.c has
 * it.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "daemon/clusters/cluster.h"
#include "daemon/clusters/cluster_state.h"
#include "daemon/clusters/ports.h"
#include "daemon/clusters/site.h"
#include "daemon/io/file.h"
#include "daemon/io/log.h"
#include "daemon/member_keys.h"
#include "daemon/platform/pages.h"
#include "daemon/platform/platform.h"
#include "daemon/state/recall.h"
#include "proto/explain/voters_view.h"

static_assert(offsetof(struct setup, roles) + sizeof(struct setup_role[ROLES_MAX]) ==
                  sizeof(struct setup),
              "what precedes the roles is all the rest");

static struct incarnation *make_incarnation(const struct cluster_site *site,
                                            const struct config *config)
{
	const struct config_member *self = &config->members[config->setup.self];
	struct incarnation *incarnation = platform_pages_take(sizeof *incarnation);

	if (incarnation == NULL)
		return NULL;
	memcpy(&incarnation->setup, &config->setup, offsetof(struct setup, roles));
	memcpy(incarnation->setup.roles, config->setup.roles,
	       config->setup.role_count * sizeof config->setup.roles[0]);
	member_keys_load(&incarnation->admission, config, site->secret);
	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		const struct config_member *member = &config->members[i];
		struct peer_place *peer = &incarnation->peers[i];

		if (i == config->setup.self)
			continue;
		peer->port = member->port;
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
	if (incarnation != NULL)
		sodium_memzero(&incarnation->admission, offsetof(struct admission, recent));
	platform_pages_return(incarnation, sizeof *incarnation);
}

/* Nothing is heard or said in it before its first state is on disk. */
static void begin_incarnation(struct cluster *cluster, struct incarnation *incarnation,
                              const struct durable *durable, const struct kept *kept)
{
	const struct instant now = platform_now();
	char directory[FILE_PATH_BYTES];
	uint64_t seed;

	randombytes_buf(&seed, sizeof seed);
	member_init(&incarnation->member, &incarnation->setup, durable, kept, seed, now);
	cluster->is_asked_to_join =
	    file_path(directory, cluster->site->state_dir, cluster->name, NULL) == CODE_OK &&
	    recall_is_asked_to_join(directory);
	if (cluster->is_asked_to_join)
		member_join(&incarnation->member);
	end_incarnation(cluster->incarnation);
	cluster->incarnation = incarnation;
	cluster->has_begun = cluster->is_broken = false;
	agenda_set(&cluster->site->agenda, &cluster->deadline, INSTANT_NEVER);
	cluster_write_state(cluster);
}

static enum code recall(const struct cluster *cluster, const struct incarnation *incarnation,
                        bool *remembered, struct error *error)
{
	char directory[FILE_PATH_BYTES], head[NAME_BYTES + 2];
	const struct recall recall = {
	    .directory = directory,
	    .owner = {incarnation->setup.cluster_id,
	              incarnation->setup.members[incarnation->setup.self].id},
	    .log = cluster->site->log,
	    .head = head,
	};
	const enum code code = file_path(directory, cluster->site->state_dir, cluster->name, error);

	(void)snprintf(head, sizeof head, "%s: ", cluster->name);
	return code == CODE_OK ? recall_state(&recall, &cluster->site->durable, remembered, error)
	                       : code;
}

bool cluster_begin_anew(struct cluster *cluster)
{
	struct incarnation *incarnation = platform_pages_take(sizeof *incarnation);
	bool remembered = false;
	struct error error = {.text = "out of memory"};

	if (incarnation == NULL ||
	    recall(cluster, cluster->incarnation, &remembered, &error) != CODE_OK) {
		platform_pages_return(incarnation, sizeof *incarnation);
		log_write(cluster->site->log, LEVEL_ERROR, "%s: %s", cluster->name, error.text);
		return false;
	}
	incarnation->setup = cluster->incarnation->setup;
	incarnation->admission = cluster->incarnation->admission;
	memcpy(incarnation->peers, cluster->incarnation->peers, sizeof incarnation->peers);
	cluster->earlier_generations += cluster->incarnation->member.generation;
	begin_incarnation(cluster, incarnation, remembered ? &cluster->site->durable : NULL, NULL);
	return true;
}

static void leave_ports(struct port *ports[PATHS_MAX])
{
	for (uint8_t i = 0; i < PATHS_MAX; i++)
		ports_leave(ports[i]);
}

static enum code take_ports(const struct cluster_site *site, const struct config *config,
                            struct port *ports[PATHS_MAX], struct error *error)
{
	const struct config_member *self = &config->members[config->setup.self];

	for (uint8_t i = 0; i < self->address_count; i++) {
		const enum code code = ports_take(site->ports, &self->addresses[i], self->port,
		                                  config->dscp, &ports[i], error);

		if (code != CODE_OK)
			return code;
	}
	return CODE_OK;
}

/* The sockets and tables of a configuration; on failure there are none. */
static enum code prepare(const struct cluster_site *site, const struct config *config,
                         struct port *ports[PATHS_MAX], struct incarnation **incarnation,
                         struct error *error)
{
	enum code code = take_ports(site, config, ports, error);

	if (code == CODE_OK) {
		*incarnation = make_incarnation(site, config);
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
	const struct state_owner owner = {incarnation->setup.cluster_id,
	                                  incarnation->setup.members[incarnation->setup.self].id};
	const struct store_hooks hooks = cluster_store_hooks(cluster);
	char directory[FILE_PATH_BYTES];
	enum code code = file_path(directory, cluster->site->state_dir, cluster->name, error);

	if (code == CODE_OK)
		code = file_make_directory(directory, 0700, error);
	return code == CODE_OK ? store_open(&cluster->store, cluster->site->loop, directory, &owner,
	                                    &hooks, error)
	                       : code;
}

static enum code open_parts(struct cluster *cluster, const struct incarnation *incarnation,
                            struct error *error)
{
	enum code code = agenda_add(&cluster->site->agenda, &cluster->deadline, error);

	if (code != CODE_OK)
		return code;
	cluster->deadline.context = cluster;
	code = open_store(cluster, incarnation, error);
	if (code != CODE_OK)
		agenda_remove(&cluster->site->agenda, &cluster->deadline);
	return code;
}

static bool is_closing(const struct cluster_site *site, const char *name)
{
	const struct cluster *cluster = site->closing;

	while (cluster != NULL && strcmp(cluster->name, name) != 0)
		cluster = cluster->next;
	return cluster != NULL;
}

enum code cluster_open(struct cluster **cluster, struct cluster_site *site,
                       const struct config *config, struct error *error)
{
	struct cluster *made = calloc(1, sizeof *made);
	struct port *ports[PATHS_MAX] = {NULL};
	struct incarnation *incarnation = NULL;
	bool remembered = false;
	enum code code;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	if (is_closing(site, config->cluster)) {
		free(made);
		site->is_awaited = true;
		return error_set(error, CODE_TIMEOUT, "its earlier state is still being written");
	}
	made->site = site;
	memcpy(made->name, config->cluster, sizeof made->name);
	code = prepare(site, config, ports, &incarnation, error);
	if (code != CODE_OK) {
		free(made);
		return code;
	}
	code = recall(made, incarnation, &remembered, error);
	if (code == CODE_OK)
		code = open_parts(made, incarnation, error);
	if (code != CODE_OK) {
		leave_ports(ports);
		end_incarnation(incarnation);
		free(made);
		return code;
	}
	use_ports(made, config, ports);
	begin_incarnation(made, incarnation, remembered ? &site->durable : NULL, NULL);
	*cluster = made;
	return CODE_OK;
}

/* What the new incarnation knows of the one before. As when a daemon is replaced on a running host:
 * `kept` has what was promised, and the newest snapshot, written or not, has no less than the disk.
 * Of an incarnation that broke a rule nothing is believed but its state file. */
static enum code take_over(const struct cluster *cluster, const struct incarnation *next,
                           bool *remembered, struct error *error)
{
	struct cluster_site *site = cluster->site;

	if (cluster->is_broken)
		return recall(cluster, next, remembered, error);
	(void)member_durable(&cluster->incarnation->member, &site->durable);
	member_keep(&cluster->incarnation->member, &site->kept);
	*remembered = true;
	return CODE_OK;
}

static bool is_as_before(const struct cluster *cluster, const struct config *config)
{
	return !cluster->is_broken &&
	       cluster->incarnation->setup.config_digest == config->setup.config_digest;
}

/* With the new content this witness is silent until its state is on disk. */
static enum code may_change(const struct cluster *cluster, const struct config *config,
                            struct error *error)
{
	const struct setup *before = &cluster->incarnation->setup, *after = &config->setup;
	const struct setup_member *was = &before->members[before->self];
	const char *trouble = store_trouble(cluster->store);

	if (was->id != after->members[after->self].id)
		return error_set(error, CODE_UNSUPPORTED,
		                 "this host is witness %s there, and another name makes another "
		                 "voter: keep the name, or remove the file and %s/%s first",
		                 was->name, cluster->site->state_dir, cluster->name);
	return trouble == NULL ? CODE_OK
	                       : error_set(error, CODE_SYSTEM,
	                                   "it changes when its state can be "
	                                   "written: %s",
	                                   trouble);
}

enum code cluster_change(struct cluster *cluster, const struct config *config, struct error *error)
{
	struct cluster_site *site = cluster->site;
	struct port *ports[PATHS_MAX] = {NULL};
	struct incarnation *incarnation = NULL;
	bool remembered = false;
	enum code code;

	if (is_as_before(cluster, config))
		return CODE_OK;
	code = may_change(cluster, config, error);
	if (code == CODE_OK)
		code = prepare(site, config, ports, &incarnation, error);
	if (code != CODE_OK)
		return code;
	code = take_over(cluster, incarnation, &remembered, error);
	if (code != CODE_OK) {
		leave_ports(ports);
		end_incarnation(incarnation);
		return code;
	}
	leave_ports(cluster->ports);
	use_ports(cluster, config, ports);
	cluster->earlier_generations += cluster->incarnation->member.generation;
	begin_incarnation(cluster, incarnation, remembered ? &site->durable : NULL,
	                  cluster->is_broken ? NULL : &site->kept);
	return CODE_OK;
}

static void store_closed(void *context)
{
	struct cluster *cluster = context;
	struct cluster_site *site = cluster->site;
	struct cluster **place = &site->closing;

	while (*place != cluster)
		place = &(*place)->next;
	*place = cluster->next;
	end_incarnation(cluster->incarnation);
	free(cluster);
	if (!site->is_awaited)
		return;
	site->is_awaited = false;
	site->awaited_closed(site->context);
}

void cluster_close(struct cluster *cluster)
{
	leave_ports(cluster->ports);
	cluster->next = cluster->site->closing;
	cluster->site->closing = cluster;
	agenda_remove(&cluster->site->agenda, &cluster->deadline);
	store_close(cluster->store, store_closed, cluster);
}
