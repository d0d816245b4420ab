/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the copies of this node: those in the configuration, and those that an earlier worker has
 * recorded. A copy that was recorded with another driver, user or parameters is stopped with its
 * old definition before the new definition is used.
 */
#include "daemon/replica/copies.h"

#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/replicated.h"
#include "daemon/replica/copy.h"
#include "proto/base/count.h"

/* Room for the copies of one configuration, and for as many outgoing copies. */
enum { COPIES_HERE_MAX = 2 * REPLICATED_ROLES_MAX };

struct copies {
	struct copies_settings settings;
	struct resource_context context;
	struct user self;
	unsigned count;
	struct copy *all[COPIES_HERE_MAX]; /* owned */
};

struct copy *copies_lookup(struct copies *copies, const char *resource)
{
	for (unsigned i = 0; copies != NULL && i < copies->count; i++)
		if (strcmp(copies->all[i]->name, resource) == 0)
			return copies->all[i];
	return NULL;
}

static enum code find_or_add(struct copies *copies, const char *name, struct copy **found,
                             struct error *error)
{
	if ((*found = copies_lookup(copies, name)) != NULL)
		return CODE_OK;
	if (copies->count == COPIES_HERE_MAX)
		return error_set(
		    error, CODE_TOO_LARGE,
		    "too many replicated resources: run directory %s has records of more than %d",
		    copies->context.run_dir, COPIES_HERE_MAX);
	struct copy *copy = calloc(1, sizeof *copy);
	if (copy == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	*found = copies->all[copies->count++] = copy;
	copy->settings = &copies->settings;
	copy->role = ROLES_MAX;
	copy->stirred_at = platform_now();
	memcpy(copy->name, name, sizeof copy->name);
	copy->timer = timer_open(copies->context.loop, copy_turn, copy);
	copy->kill_timer = timer_open(copies->context.loop, copy_watch_demotion, copy);
	return copy->timer != NULL && copy->kill_timer != NULL
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM, "out of memory");
}

static enum code open_driver(struct copies *copies, struct copy *copy,
                             const struct config_resource *config, const char *role,
                             struct error *error)
{
	copy->driver = driver_open(&(struct driver_options){
	    &copies->context, config, role, copy->secret.text, copy_ended, copy_progressed, copy});
	return copy->driver != NULL ? CODE_OK : error_set(error, CODE_SYSTEM, "out of memory");
}

static enum code add_configured(struct copies *copies, uint8_t r, struct error *error)
{
	const struct config *config = copies->settings.config;
	const struct setup_role *role = &config->setup.roles[r];
	const uint8_t index = replicated_of(config, r);
	struct copy *copy;
	if (index == CONFIG_RESOURCES_MAX || role->retired ||
	    !setup_role_lists(role, config->setup.self))
		return CODE_OK;
	if (find_or_add(copies, config->resources[index].name, &copy, error) != CODE_OK)
		return error->code;
	copy->role = r;
	copy->needs_status = true;
	if (copy_secret_open(&copy->secret, &copies->settings, copy->name, r, error) != CODE_OK)
		return error->code;
	return open_driver(copies, copy, &config->resources[index], role->name, error);
}

static void find_successor(struct copies *copies, struct copy *former, const char *role)
{
	const struct setup *setup = &copies->settings.config->setup;
	for (unsigned i = 0; i < copies->count; i++) {
		struct copy *copy = copies->all[i];
		if (copy->role != ROLES_MAX && strcmp(setup->roles[copy->role].name, role) == 0) {
			copy->former = former;
			former->successor = copy;
		}
	}
}

static enum code add_outgoing(struct copies *copies, struct copy *copy,
                              const struct run_record *record, struct error *error)
{
	struct config_resource config = {.stop_timeout = record->stop_timeout};
	memcpy(config.name, record->resource, sizeof config.name);
	log_write(copies->context.log, LEVEL_INFO,
	          "resource %s: %s: stopping this node's copy of the data", copy->name,
	          copy->driver != NULL ? "its configuration has changed"
	                               : "it is no longer configured for this node");
	if (copy->driver == NULL) {
		find_successor(copies, copy, record->role);
		copy_secret_read(&copy->secret, &copies->settings, copy->name);
	}
	copy->next = copy->driver;
	copy->driver = NULL;
	copy->is_outgoing = true;
	copy->needs_status = false;
	if (copies->settings.replicated->parts->define(&copies->context, record, &config, error) !=
	    CODE_OK)
		return error->code;
	return open_driver(copies, copy, &config, record->role, error);
}

/* Adds the copy that a run record describes; a primary's record counts too. The startup cleanup has
 * already removed the records of earlier boots. */
static enum code add_recorded(void *context, const char *name, const struct run_record *record,
                              struct error *error)
{
	struct copies *copies = context;
	struct copy *copy;
	(void)name;
	if (strcmp(record->type, type_word(RESOURCE_REPLICATED)) != 0)
		return CODE_OK;
	if (find_or_add(copies, record->resource, &copy, error) != CODE_OK)
		return error->code;
	if (copy->is_recorded)
		return CODE_OK;
	copy->is_recorded = true;
	if (copy->driver == NULL || digest_program(driver_config(copy->driver)) != record->digest)
		return add_outgoing(copies, copy, record, error);
	return CODE_OK;
}

static enum code begin(struct copy *copy, struct error *error)
{
	/* Rewrite the run record, because the copy's nodes or timeouts may have changed. */
	if (copy->is_recorded && !copy->is_outgoing)
		driver_record(copy->driver);
	timer_set(copy->timer, (struct span){0});
	return driver_adopt(copy->driver, error);
}

enum code copies_open(struct copies **copies, const struct copies_settings *settings,
                      struct error *error)
{
	const struct setup *setup = &settings->config->setup;
	struct copies *made = *copies = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	made->context = (struct resource_context){
	    .config = settings->config,
	    .loop = settings->loop,
	    .log = settings->log,
	    .run_dir = settings->run_dir,
	    .node = setup->members[setup->self].name,
	    .self = platform_self(&made->self, NULL) == CODE_OK ? &made->self : NULL};
	enum code code = platform_boot(&made->context.boot, error);
	for (uint8_t r = 0; code == CODE_OK && r < setup->role_count; r++)
		code = add_configured(made, r, error);
	if (code == CODE_OK)
		code = run_records_read(settings->run_dir, add_recorded, made, error);
	for (unsigned i = 0; code == CODE_OK && i < made->count; i++)
		code = begin(made->all[i], error);
	if (made->count == 0) {
		free(made);
		*copies = NULL;
	}
	return code;
}

void copies_close(struct copies *copies)
{
	for (unsigned i = 0; copies != NULL && i < copies->count; i++) {
		driver_close(copies->all[i]->driver);
		driver_close(copies->all[i]->next);
		timer_close(copies->all[i]->timer);
		timer_close(copies->all[i]->kill_timer);
		copy_secret_close(&copies->all[i]->secret);
		free(copies->all[i]);
	}
	free(copies);
}

void copies_update(struct copies *copies)
{
	for (unsigned i = 0; copies != NULL && i < copies->count; i++) {
		copy_check(copies->all[i]);
		copy_log_progress(copies->all[i]);
	}
}

void copies_receive(struct copies *copies, const struct message *message)
{
	for (unsigned i = 0; copies != NULL && i < copies->count; i++)
		copy_receive(copies->all[i], message);
}

void copies_carry(struct copies *copies, struct handover *record, enum handover_direction direction)
{
	static const struct keyvalue_field fields[] = {
	    {"only-processes", KEYVALUE_FLAG, offsetof(struct copy_server, is_only_processes),
	     sizeof(bool)},
	    {"group", KEYVALUE_TEXT, offsetof(struct copy_server, group.name), CHILD_GROUP_BYTES},
	    {"program", KEYVALUE_TEXT, offsetof(struct copy_server, group.program),
	     GROUP_PROGRAM_BYTES},
	    {"started", KEYVALUE_BYTES, offsetof(struct copy_server, group.started), 8},
	};
	static const struct keyvalue_format format = {"server 1", fields, COUNT_OF(fields),
	                                              COUNT_OF(fields)};
	for (unsigned i = 0; copies != NULL && i < copies->count; i++)
		handover_carry(record, direction, copies->all[i]->name, &format,
		               &copies->all[i]->server);
}

bool copies_leave(struct copies *copies)
{
	bool is_any = false;
	for (unsigned i = 0; copies != NULL && i < copies->count; i++) {
		struct copy *copy = copies->all[i];
		driver_close(copy->next);
		copy->next = NULL;
		copy->is_outgoing = true;
		/* Skip a pending `status` unless it follows a `stop`, so that the shutdown does not
		 * wait for a driver that does not answer. */
		copy->needs_status &= copy->unreported.verb == VERB_STOP || copy->verb == VERB_STOP;
		is_any |= copy->driver != NULL && copy->is_recorded;
		timer_set(copy->timer, (struct span){0});
	}
	return is_any;
}

bool copies_fail_to_archive(const struct copies *copies, uint8_t role)
{
	for (unsigned i = 0; copies != NULL && i < copies->count; i++)
		if (copies->all[i]->role == role)
			return copies->all[i]->fails_to_archive;
	return false;
}

const char *copies_text(const struct copies *copies, uint8_t role)
{
	for (unsigned i = 0; copies != NULL && i < copies->count; i++) {
		const struct copy *copy = copies->all[i];
		if (copy->role != role)
			continue;
		if (copy_server_text(&copy->server) != nullptr)
			return copy_server_text(&copy->server);
		if (copy_lacks_secret(copy, &copy->seen))
			return "waiting for the replication secret from the primary's daemon";
		if (instant_before(platform_now(), copy->command_trouble_until))
			return copy->command_trouble;
		return copy->progress[0] != '\0'  ? copy->progress
		       : copy->trouble[0] != '\0' ? copy->trouble
		                                  : copy->detail;
	}
	return "";
}
