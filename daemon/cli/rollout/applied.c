/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The copy can be out of date, since a daemon that may not write it can reload by itself. So it is
 * compared with what the daemon uses.
 */
#include "daemon/cli/rollout/applied.h"

#include <stdio.h>
#include <stdlib.h>

#include "daemon/cli/base/client.h"
#include "daemon/cli/base/document.h"
#include "daemon/cli/commands.h"

enum { DIGEST_BASE = 16 };

/* What the daemon of this host uses, as a local_digest. CODE_NOT_FOUND: none runs. */
static enum code ask_daemon(const struct options *options, uint64_t *meaning, struct error *error)
{
	const struct control_request request = {.action = "digest"};
	cJSON *answer = NULL;
	enum code code = client_query(options->run_dir, options->timeout, &request, &answer, error);

	*meaning = strtoull(json_string(answer, "digest", "0"), NULL, DIGEST_BASE);
	cJSON_Delete(answer);
	if (code == CODE_OK && *meaning == 0)
		code = error_set(error, CODE_DENIED,
		                 "the daemon does not say which configuration it uses: run this as "
		                 "root or administrator");
	return code;
}

/* 0: the file cannot be read or used. */
static uint64_t read_meaning(const char *path)
{
	struct version *version = calloc(1, sizeof *version);
	const bool is_read = version != NULL && version_read(path, version, NULL) == CODE_OK;
	const uint64_t meaning = is_read ? version_local_meaning(version) : 0;

	free(version);
	return meaning;
}

enum code applied_choose(const struct options *options, const struct versions *versions,
                         const char **path, struct error *error)
{
	const uint64_t file = read_meaning(versions->file);
	const uint64_t applied = read_meaning(versions->applied);
	uint64_t in_use = 0;
	const enum code code = ask_daemon(options, &in_use, error);

	if (code == CODE_NOT_FOUND)
		in_use = applied != 0 ? applied : file;
	else if (code != CODE_OK)
		return code;
	*path = file != in_use && applied == in_use ? versions->applied : versions->previous;
	if (file != in_use && read_meaning(*path) != in_use)
		return error_set(error, CODE_NOT_FOUND,
		                 "%s was edited, and this host has no copy of the configuration in "
		                 "use: undo the edit, or push from a node that has it",
		                 versions->file);
	if (config_file_is_missing(*path, NULL) == CODE_OK)
		return error_set(error, CODE_NOT_FOUND,
		                 "%s is missing: no other version was in use here", *path);
	return CODE_OK;
}

static enum exit_code run_config_keep(const struct options *options)
{
	struct error error;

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
