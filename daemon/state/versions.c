/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A switch is three steps, each of them atomic:
 *
 *   1. link    failoverd.ini         as  failoverd.ini.leaving
 *   2. rename  failoverd.ini.staged  to  failoverd.ini
 *   3. rename  failoverd.ini.leaving to  failoverd.ini.previous, or back to failoverd.ini
 *
 * If a switch is interrupted after step 1, `leaving` is the file in use, and is removed. After step
 * 2, `leaving` is the only name of the replaced file, and becomes the previous version.
 */
#include "daemon/state/versions.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/digest.h"
#include "config/load.h"
#include "daemon/io/file.h"
#include "daemon/io/wait.h"
#include "daemon/platform/process.h"

enum { MODE = 0644, ASK_AGAIN_MS = 100 };

void version_seal(struct version *version)
{
	(void)snprintf(version->digest, sizeof version->digest, "%016" PRIx64,
	               digest_bytes(version->text, version->length));
}

/* Space for a trial load of a configuration, which is too large for the stack. */
struct trial {
	struct config config;
	struct findings findings;
};

static uint64_t meaning_of(const struct version *version, bool is_local)
{
	struct trial *trial = calloc(1, sizeof *trial);
	uint64_t digest = 0;

	if (trial != NULL && config_load(version->text, version->length, NULL, &trial->config,
	                                 &trial->findings) == CODE_OK)
		digest = is_local ? trial->config.local_digest : trial->config.setup.config_digest;
	free(trial);
	return digest;
}

uint64_t version_meaning(const struct version *version)
{
	return meaning_of(version, false);
}

uint64_t version_local_meaning(const struct version *version)
{
	return meaning_of(version, true);
}

enum code version_read(const char *path, struct version *version, struct error *error)
{
	const enum code code = file_read(path, (uint8_t *)version->text, sizeof version->text,
	                                 &version->length, error);

	if (code == CODE_OK)
		version_seal(version);
	return code;
}

uint64_t version_read_meaning(const char *path)
{
	struct version *version = calloc(1, sizeof *version);
	const bool is_read = version != NULL && version_read(path, version, NULL) == CODE_OK;
	const uint64_t meaning = is_read ? version_local_meaning(version) : 0;

	free(version);
	return meaning;
}

enum code version_write(const struct versions *versions, const char *path,
                        const struct version *version, struct error *error)
{
	char fresh[FILE_PATH_BYTES + 4];

	(void)snprintf(fresh, sizeof fresh, "%s.new", path);
	file_remove(fresh);
	enum code code =
	    file_create(fresh, 0600, (const uint8_t *)version->text, version->length, error);
	if (code == CODE_OK && version->is_private && !file_is_private(versions->file))
		code = platform_secret_share(fresh, error);
	else if (code == CODE_OK)
		code = file_take_rights(fresh, versions->file, MODE, error);
	if (code == CODE_OK)
		code = file_rename(fresh, path, error);
	if (code != CODE_OK)
		file_remove(fresh);
	return code;
}

static enum code name(char path[FILE_PATH_BYTES], const char *file, const char *ending,
                      struct error *error)
{
	const int length = snprintf(path, FILE_PATH_BYTES, "%s%s", file, ending);

	return length < FILE_PATH_BYTES
	           ? CODE_OK
	           : error_set(error, CODE_TOO_LARGE,
	                       "%s: the path of the configuration file is too long", file);
}

enum code versions_name(struct versions *versions, const char *file, struct error *error)
{
	uv_fs_t request;
	const bool is_there = uv_fs_realpath(NULL, &request, file, NULL) == 0;
	enum code code =
	    name(versions->file, is_there ? (const char *)request.ptr : file, "", error);

	uv_fs_req_cleanup(&request);
	if (code == CODE_OK)
		code = name(versions->staged, versions->file, ".staged", error);
	if (code == CODE_OK)
		code = name(versions->previous, versions->file, ".previous", error);
	if (code == CODE_OK)
		code = name(versions->leaving, versions->file, ".leaving", error);
	if (code == CODE_OK)
		code = name(versions->applied, versions->file, ".applied", error);
	if (code == CODE_OK)
		code = name(versions->rejected, versions->file, ".rejected", error);
	return code;
}

/* Compares the contents of two files. Returns CODE_NOT_FOUND if either is missing. */
static enum code compare(const char *one, const char *other, bool *is_same, struct error *error)
{
	struct version *versions = calloc(2, sizeof *versions);

	if (versions == NULL)
		return error_set(error, CODE_SYSTEM,
		                 "out of memory while comparing configuration files");
	enum code code = version_read(one, &versions[0], error);
	if (code == CODE_OK)
		code = version_read(other, &versions[1], error);
	*is_same = code == CODE_OK && versions[0].length == versions[1].length &&
	           memcmp(versions[0].text, versions[1].text, versions[0].length) == 0;
	free(versions);
	return code;
}

/* A copy gets the permissions of the secret key, as it would not follow a later chmod of the
 * configuration file. */
static enum code write_copy(const char *path, const struct version *version, struct error *error)
{
	file_remove(path);
	TRY(file_create(path, 0600, (const uint8_t *)version->text, version->length, error));
	return platform_secret_share(path, error);
}

static enum code replace_applied(const struct versions *versions, const struct version *version,
                                 struct error *error)
{
	char fresh[FILE_PATH_BYTES + 4];

	(void)snprintf(fresh, sizeof fresh, "%s.new", versions->applied);
	enum code code = write_copy(fresh, version, error);
	if (code == CODE_OK)
		code = file_rename(versions->applied, versions->previous, error);
	if (code == CODE_OK || code == CODE_NOT_FOUND)
		code = file_rename(fresh, versions->applied, error);
	return code;
}

enum code versions_keep(const char *file, struct error *error)
{
	struct versions versions;
	bool is_same = false;
	enum code code = versions_name(&versions, file, error);

	if (code == CODE_OK)
		code = compare(versions.file, versions.applied, &is_same, error);
	if (code != CODE_OK && code != CODE_NOT_FOUND)
		return code;
	file_remove(versions.rejected);
	if (is_same)
		return CODE_OK;
	struct version *version = calloc(1, sizeof *version);
	if (version == NULL)
		return error_set(error, CODE_SYSTEM,
		                 "out of memory while saving a copy of the configuration");
	code = version_read(versions.file, version, error);
	if (code == CODE_OK)
		code = replace_applied(&versions, version, error);
	free(version);
	return code;
}

void versions_reject(const char *file, const struct version *edit)
{
	struct versions versions;

	if (versions_name(&versions, file, nullptr) == CODE_OK)
		(void)write_copy(versions.rejected, edit, nullptr);
}

bool versions_is_rejected(const char *file, uint64_t digest)
{
	struct versions versions;

	return versions_name(&versions, file, nullptr) == CODE_OK &&
	       version_read_meaning(versions.rejected) == digest;
}

void applied_keep(const char *file)
{
	struct error error;
	const enum code code = versions_keep(file, &error);

	if (code != CODE_OK && code != CODE_DENIED)
		(void)fprintf(stderr,
		              "failoverd: warning: cannot save a copy of the configuration for "
		              "`config rollback`: %s\n",
		              error.text);
}

/* Completes a switch that a killed command left unfinished. */
static enum code complete(const struct versions *versions, struct error *error)
{
	bool is_same = false;
	const enum code code = compare(versions->leaving, versions->file, &is_same, error);

	if (code == CODE_NOT_FOUND)
		return CODE_OK;
	if (code == CODE_OK && is_same)
		(void)file_remove_patiently(versions->leaving);
	return code == CODE_OK && !is_same ? versions_settle(versions, true, error) : code;
}

/* Waits for the lock. Its holder may be a command that is still finishing after its operator was
 * disconnected. */
static enum code wait_for_lock(const char *lock, struct span patience, struct error *error)
{
	const struct instant end = wait_deadline(patience);
	enum code code;

	while ((code = platform_lock(lock, error)) == CODE_EXISTS && wait_again(end, ASK_AGAIN_MS))
		continue;
	if (code != CODE_EXISTS)
		return code;
	const struct error holder = *error;
	return error_set(error, code,
	                 "another command is changing the configuration: %s; try again later",
	                 holder.text);
}

enum code versions_open(struct versions *versions, const char *file, struct span patience,
                        struct error *error)
{
	char lock[FILE_PATH_BYTES];
	enum code code = versions_name(versions, file, error);

	if (code == CODE_OK)
		code = name(lock, versions->file, ".lock", error);
	if (code == CODE_OK)
		code = wait_for_lock(lock, patience, error);
	return code == CODE_OK ? complete(versions, error) : code;
}

enum code versions_try_switch(const struct versions *versions, struct error *error)
{
	struct error reason;
	bool is_same = false;
	enum code code = compare(versions->file, versions->staged, &is_same, error);

	/* A missing file is no obstacle: the first configuration of a host replaces nothing. */
	if (is_same || code == CODE_NOT_FOUND)
		return CODE_OK;
	if (code != CODE_OK)
		return code;
	code = file_link(versions->file, versions->leaving, &reason);
	if (code != CODE_OK)
		return error_set(error, code,
		                 "%s; so the configuration file cannot be replaced: it may be a "
		                 "mount point, or immutable (see lsattr(1))",
		                 reason.text);
	(void)file_remove_patiently(versions->leaving);
	return CODE_OK;
}

enum code versions_restrict(const struct versions *versions, struct error *error)
{
	bool is_same = false;

	if (file_is_private(versions->file) || !file_is_private(versions->staged))
		return CODE_OK;
	const enum code code = compare(versions->file, versions->staged, &is_same, error);
	return is_same ? file_rename(versions->staged, versions->file, error) : code;
}

enum code versions_switch(const struct versions *versions, struct error *error)
{
	const enum code code = file_link(versions->file, versions->leaving, error);

	/* A missing file is no obstacle: the first configuration of a host replaces nothing. */
	if (code != CODE_OK && code != CODE_NOT_FOUND)
		return code;
	return file_rename(versions->staged, versions->file, error);
}

enum code versions_settle(const struct versions *versions, bool is_kept, struct error *error)
{
	const enum code code =
	    file_rename(versions->leaving, is_kept ? versions->previous : versions->file, error);

	return code == CODE_NOT_FOUND ? CODE_OK : code;
}

/*
 * A host's first configuration file is readable by every user, so that the daemon can read it; it
 * has no secrets. A later version may have secrets in its commands, and keeps the file's mode.
 */

enum code config_file_is_missing(const char *path, struct error *error)
{
	uint8_t first;
	size_t length;
	if (file_read(path, &first, sizeof first, &length, NULL) == CODE_NOT_FOUND)
		return CODE_OK;
	return error_set(
	    error, CODE_EXISTS,
	    "configuration file %s already exists and is not overwritten; remove it to start over",
	    path);
}

enum code config_file_try(const char *text, size_t length, const struct public_key *self,
                          struct error *error)
{
	struct trial *trial = calloc(1, sizeof *trial);
	if (trial == NULL)
		return error_set(error, CODE_SYSTEM,
		                 "out of memory while checking the configuration");
	enum code code = config_load(text, length, self, &trial->config, &trial->findings);
	for (unsigned i = 0; code != CODE_OK && i < trial->findings.count; i++)
		if (trial->findings.items[i].is_error) {
			(void)error_set(error, code, "%s", trial->findings.items[i].text);
			break;
		}
	free(trial);
	return code;
}

enum code config_file_create_private(const char *path, const uint8_t *bytes, size_t length,
                                     struct error *error)
{
	const enum code code = file_create(path, 0600, bytes, length, error);

	return code == CODE_OK ? platform_secret_share(path, error) : code;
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
