/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every user may read a new file, as the daemon has to; it has no secrets. One that is replaced may
 * have some in its commands, and keeps its rights.
 */
#include "daemon/cli/config_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/load.h"
#include "daemon/cli/config_versions.h"
#include "daemon/io/file.h"

enum { MODE = 0644 };

enum code config_file_is_missing(const char *path, struct error *error)
{
	uint8_t first;
	size_t length;
	if (file_read(path, &first, sizeof first, &length, NULL) == CODE_NOT_FOUND)
		return CODE_OK;
	return error_set(error, CODE_EXISTS,
	                 "%s exists already and is not overwritten; move it away to begin anew",
	                 path);
}

/* Too large for a stack. */
struct trial {
	struct config config;
	struct findings findings;
};

enum code config_file_try(const char *text, size_t length, const struct public_key *self,
                          struct error *error)
{
	struct trial *trial = calloc(1, sizeof *trial);
	if (trial == NULL)
		return error_set(error, CODE_SYSTEM, "no memory for the configuration");
	enum code code = config_load(text, length, self, &trial->config, &trial->findings);
	for (unsigned i = 0; code != CODE_OK && i < trial->findings.count; i++)
		if (trial->findings.items[i].is_error) {
			(void)error_set(error, code, "%s", trial->findings.items[i].text);
			break;
		}
	free(trial);
	return code;
}

enum code config_file_create(const char *path, const uint8_t *bytes, size_t length,
                             struct error *error)
{
	return file_create(path, MODE, bytes, length, error);
}

enum code config_file_replace(const char *path, const uint8_t *bytes, size_t length,
                              struct error *error)
{
	struct versions versions;
	char fresh[FILE_PATH_BYTES + 4], old[FILE_PATH_BYTES + 4];
	enum code code = versions_name(&versions, path, error); /* follows a symbolic link */
	if (code != CODE_OK)
		return code;
	(void)snprintf(fresh, sizeof fresh, "%s.new", versions.file);
	(void)snprintf(old, sizeof old, "%s.old", versions.file);
	file_remove(fresh);
	file_remove(old);
	(void)file_link(versions.file, old, NULL); /* not every file system has links */
	code = file_create(fresh, 0600, bytes, length, error);
	if (code == CODE_OK)
		code = file_take_rights(fresh, versions.file, MODE, error);
	if (code == CODE_OK)
		code = file_rename(fresh, versions.file, error);
	if (code != CODE_OK)
		file_remove(fresh);
	return code;
}
