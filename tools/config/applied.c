/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The applied copy of the configuration can be out of date, since a daemon that may not write the
 * copy can reload by itself. So the copy is compared with what the daemon uses.
 */
#include "tools/config/applied.h"

#include <stdlib.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/run_as.h"
#include "daemon/state/applied.h"
#include "proto/base/count.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/reserve_units.h"

enum { DIGEST_BASE = 16 };

/* Gets the local_digest of the configuration that this host's daemon uses. Returns CODE_NOT_FOUND
 * if no daemon runs. */
static enum code ask_daemon(const struct options *options, uint64_t *meaning, struct error *error)
{
	const struct control_request request = {.action = "digest"};
	cJSON *answer = NULL;
	enum code code = client_query(options->run_dir, options->timeout, &request, &answer, error);

	*meaning = strtoull(json_string(answer, "digest", "0"), NULL, DIGEST_BASE);
	cJSON_Delete(answer);
	if (code == CODE_OK && *meaning == 0)
		code = error_set(error, CODE_DENIED,
		                 "the daemon does not say which configuration it uses: %s",
		                 platform_elevation_advice());
	return code;
}

enum code applied_choose(const struct options *options, const struct versions *versions,
                         const char **path, struct error *error)
{
	const uint64_t file = version_read_meaning(versions->file);
	const uint64_t applied = version_read_meaning(versions->applied);
	uint64_t in_use = 0;
	const enum code code = ask_daemon(options, &in_use, error);

	if (code == CODE_NOT_FOUND)
		in_use = applied != 0 ? applied : file;
	else if (code != CODE_OK)
		return code;
	*path = file != in_use && applied == in_use ? versions->applied : versions->previous;
	if (file != in_use && version_read_meaning(*path) != in_use)
		return error_set(error, CODE_NOT_FOUND,
		                 "%s was edited, and this host has no copy of the configuration in "
		                 "use: undo the edit, or push from a node that has it",
		                 versions->file);
	if (config_file_is_missing(*path, NULL) == CODE_OK)
		return error_set(error, CODE_NOT_FOUND,
		                 "cannot roll back: %s is missing, so no other version of the "
		                 "configuration was in use here",
		                 *path);
	return CODE_OK;
}

enum code applied_find(const struct options *options, const struct versions *versions,
                       const char **path, struct error *error)
{
	struct user user;
	uint64_t in_use = 0;
	const enum code code = ask_daemon(options, &in_use, error);

	*path = options->config;
	if (code != CODE_OK || version_read_meaning(*path) == in_use)
		return code;
	*path = versions->applied;
	if (version_read_meaning(*path) != in_use)
		return error_set(error, CODE_INVALID,
		                 "%s is not the configuration in use, and this host has no copy of "
		                 "the one in use: apply or undo the edit",
		                 versions->file);
	if (platform_lesser_writer(options->run_dir, &user, error) == CODE_OK &&
	    platform_may_use(&user, *path, USE_READ, error) != CODE_OK)
		return error_set(
		    error, CODE_INVALID,
		    "the daemon's user %s cannot read %s, the copy of the configuration in use: "
		    "apply or undo the edit of the configuration file",
		    user.name, *path);
	return CODE_OK;
}

bool applied_read(const struct options *options, struct version *version)
{
	struct versions versions;
	const char *const paths[] = {versions.file, versions.applied, versions.previous};
	uint64_t in_use = 0;

	if (versions_name(&versions, options->config, nullptr) != CODE_OK ||
	    ask_daemon(options, &in_use, &(struct error){0}) != CODE_OK)
		return false;
	for (size_t i = 0; i < COUNT_OF(paths); i++)
		if (version_read(paths[i], version, nullptr) == CODE_OK &&
		    version_local_meaning(version) == in_use)
			return true;
	return false;
}

static enum exit_code run_config_keep(const struct options *options)
{
	const uint64_t in_use = applied_digest(options->state_dir);
	struct error error;

	reserve_units_update(options->run_dir);
	/* Leave the applied copy unchanged if the daemon does not use the file: it may have started
	 * from that copy. */
	if (in_use != 0 && in_use != version_read_meaning(options->config))
		return EXIT_DONE;
	if (versions_keep(options->config, &error) != CODE_OK)
		return command_fail(options, "%s", error.text);
	return EXIT_DONE;
}

const struct subcommand command_config_keep = {
    .name = "internal keep",
    .options = {HOST_OPTIONS},
    .run = run_config_keep,
    .summary = "keep a copy of the configuration that was just applied",
};
