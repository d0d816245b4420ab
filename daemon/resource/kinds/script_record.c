/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Builds the definition of a script from its run record, in order to stop the script. The record is
 * not trusted: commands that the configuration does not confirm gain no rights.
 */
#include "daemon/resource/kinds/script.h"

#include <string.h>

#include "config/digest.h"
#include "config/resource_type.h"
#include "daemon/enforce/validate.h"

/* Returns whether the configuration has exactly the recorded commands. If so, the configured nodes
 * replace the recorded nodes. */
static bool is_configured(const struct config *config, struct config_resource *recorded)
{
	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct config_resource *resource = &config->resources[i];
		if (strcmp(resource->name, recorded->name) == 0 &&
		    resource->type == recorded->type &&
		    digest_stop(resource) == digest_stop(recorded) &&
		    (recorded->status.word_count == 0 ||
		     digest_status(resource) == digest_status(recorded))) {
			recorded->peers = resource->peers;
			return true;
		}
	}
	return false;
}

/* Finds the user to run recorded commands as. The daemon's user writes the records, and must not be
 * able to run commands as root when root cleans up. So commands that the configuration does not
 * confirm run as the user who could write the record, and get no secrets, as that user could name
 * any file. Returns CODE_NOT_FOUND if the commands may run as the recorded user. */
static enum code find_writer(const struct resource_context *context,
                             struct config_resource *recorded, struct user *user,
                             struct error *error)
{
	const enum code code = is_configured(context->config, recorded)
	                           ? CODE_NOT_FOUND
	                           : platform_lesser_writer(context->run_dir, user, error);
	if (code != CODE_NOT_FOUND)
		recorded->secret_files = (struct command){0};
	return code;
}

enum code script_check_unit(const struct resource_context *context, const struct run_record *record,
                            struct error *error)
{
	const struct validation validation = {context->run_dir, context->config};
	return validate_target(&validation, LEDGER_SCRIPT, record->resource, &record->child, error);
}

/* Copies the run record into `config`. Fails if the unit's name may be forged and is left out; only
 * the stop command can then end the service. */
static enum code read_record(const struct resource_context *context,
                             const struct run_record *record, struct config_resource *config,
                             struct error *error)
{
	memcpy(config->directory, record->directory, sizeof config->directory);
	memcpy(config->user, record->user, sizeof config->user);
	config->stop = record->stop;
	config->environment = record->environment;
	config->secret_files = record->secret_files;
	config->status = record->status;
	config->status_timeout = record->status_timeout;
	config->parameters = record->parameters;
	config->peers = record->peers;
	config->type = RESOURCE_SCRIPT;
	(void)type_find(record->type, &config->type);
	const enum code code = script_check_unit(context, record, error);
	if (code == CODE_OK)
		memcpy(config->unit, record->child.group, sizeof config->unit);
	return code;
}

enum code script_define(const struct resource_context *context, const struct run_record *record,
                        struct config_resource *config, struct error *error)
{
	struct user writer;
	struct error why;
	if (read_record(context, record, config, &why) != CODE_OK)
		log_write(context->log, LEVEL_WARNING, "%s", why.text);
	/* Drop a service's recorded stop timeout unless it was configured: a unit reports its own
	 * timeout while it stops, and may extend it. */
	if (record->is_timeout_advised && config->type == RESOURCE_SERVICE)
		config->stop_timeout = (struct span){0};
	const enum code code = find_writer(context, config, &writer, error);
	if (code != CODE_OK)
		return code == CODE_NOT_FOUND ? CODE_OK : code;
	/* Refuse a user name that is too long, or empty, which would mean this process's user. */
	if (writer.name[0] == '\0' || strlen(writer.name) >= sizeof config->user)
		return error_set(
		    error, CODE_DENIED,
		    "the user that owns run directory %s has an empty or overlong name",
		    context->run_dir);
	memcpy(config->user, writer.name, strlen(writer.name) + 1);
	return CODE_OK;
}
