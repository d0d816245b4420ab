/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A shared directory as a vote store. It takes no locks and relies on one thing: of several hosts
 * that claim a name, exactly one gets it. Each value is an immutable file "votes.N", where N is one
 * more than in the value it replaces, so two writers that follow the same value compete for the
 * same name. Values older than ten minutes are removed, the oldest first.
 *
 * Renamed or deleted files leave a gap, and one writer could continue on each side of
 * it. So votes are signed with their number (seal.c), and a node looks for the highest number
 * before it takes a vote.
 *
 * Where no share is mounted, the path leads to an empty local directory, and a share can come and
 * go at any moment. So each access makes it the working directory, checks its identity from inside,
 * and uses relative names.
 *
 * NFS clients cache both existing and missing names. They ask the server again when the directory
 * is opened by its path and has changed.
 */
#include "daemon/witness/vote_store.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/witness/cell.h"

enum {
	NAME_LENGTH = 64,
	MODE = 0644, /* the other nodes may read it as other users */
	/* Old values are kept for so long, by the clock of the store. */
	KEEP_S = 10 * 60,
	/* Half of that: anything added since a check this recent is still there. */
	SURE_MS = KEEP_S * 1000 / 2,
	SWEEP_MS = 60 * 1000,
	/* At a time: more than are written, and few enough that the next request does not wait. */
	SWEEP_VALUES = 4,
};

static const char identity_name[] = "failoverd-witness";
static const char fresh_prefix[] = "new.", trial_prefix[] = "trial-";

/* --- the directory itself */

static enum code fail(int failed, const char *what, struct error *error)
{
	const enum code code = failed == UV_ENOENT || failed == UV_ENOTDIR ? CODE_NOT_FOUND
	                       : failed == UV_EACCES || failed == UV_EPERM || failed == UV_EROFS
	                           ? CODE_DENIED
	                           : CODE_SYSTEM;
	return error_set(error, code, "%s: %s", what, uv_strerror(failed));
}

static void leave(void)
{
	(void)uv_chdir("/"); /* so that it can be unmounted */
}

static enum code check_identity(const struct store_place *place, struct error *error)
{
	char expected[IDENTITY_BYTES], found[IDENTITY_BYTES];
	size_t length = 0;
	const enum code code =
	    file_read(identity_name, (uint8_t *)found, sizeof found - 1, &length, error);
	if (code == CODE_NOT_FOUND)
		return error_set(
		    error, code,
		    "it has no file %s: it is not mounted, or `failoverd witness init` "
		    "was not run for it",
		    identity_name);
	if (code != CODE_OK)
		return code;
	found[length] = '\0';
	(void)identity_write(expected, place->at.id, place->cluster);
	return strcmp(found, expected) == 0
	           ? CODE_OK
	           : error_set(
			 error, CODE_INVALID,
			 "it has a different identity from `id` in the configuration: another "
			 "directory is mounted there, or it belongs to another cluster");
}

static enum code enter(const struct store_place *place, struct error *error)
{
	uv_fs_t request;
	const int failed = uv_chdir(place->at.path);
	if (failed != 0) {
		(void)fail(failed, "cannot be entered", error);
		return error_wrap(error, "%s", place->at.path);
	}
	if (uv_fs_opendir(NULL, &request, place->at.path, NULL) == 0) {
		uv_dir_t *opened = request.ptr;
		uv_fs_req_cleanup(&request);
		(void)uv_fs_closedir(NULL, &request, opened, NULL);
	}
	uv_fs_req_cleanup(&request);
	const enum code code = check_identity(place, error);
	if (code != CODE_OK) {
		leave();
		return error_wrap(error, "%s", place->at.path);
	}
	return CODE_OK;
}

/* --- names */

static void name_of(const struct directory *directory, uint64_t number, char name[NAME_LENGTH])
{
	(void)snprintf(name, NAME_LENGTH, "%s.%016" PRIx64, directory->prefix, number);
}

/* 0: it is no value. */
static uint64_t number_of(const struct directory *directory, const char *name)
{
	const char *prefix = directory->prefix;
	const size_t length = strlen(prefix);
	uint64_t number = 0;
	char expected[NAME_LENGTH];
	if (strncmp(name, prefix, length) != 0 ||
	    sscanf(name + length, ".%16" SCNx64, &number) != 1)
		return 0;
	name_of(directory, number, expected);
	return strcmp(name, expected) == 0 ? number : 0;
}

/* When the file was written, by the clock of the store, in seconds; or an error of libuv. */
static int64_t time_of(const char *name)
{
	uv_fs_t request;
	const int failed = uv_fs_stat(NULL, &request, name, NULL);
	const int64_t written = request.statbuf.st_mtim.tv_sec;
	uv_fs_req_cleanup(&request);
	return failed < 0 ? failed : written < 0 ? 0 : written;
}

/* 1, 0, or an error of libuv. */
static int is_there(const struct directory *directory, uint64_t number)
{
	char name[NAME_LENGTH];
	name_of(directory, number, name);
	const int64_t found = time_of(name);
	return found >= 0 ? 1 : found == UV_ENOENT ? 0 : (int)found;
}

/* Calls `take` for each name. */
static int list(struct directory *directory,
                void (*take)(struct directory *directory, const char *name, void *context),
                void *context)
{
	uv_fs_t request;
	uv_dirent_t entry;
	const int failed = uv_fs_scandir(NULL, &request, ".", 0, NULL);
	while (failed >= 0 && uv_fs_scandir_next(&request, &entry) == 0)
		take(directory, entry.name, context);
	uv_fs_req_cleanup(&request);
	return failed < 0 ? failed : 0;
}

static void take_newest(struct directory *directory, const char *name, void *context)
{
	const uint64_t number = number_of(directory, name);
	(void)context;
	if (number > directory->newest)
		directory->newest = number;
}

/* Values are added one after the other, and old ones removed in the same order. So from what was
 * the newest a short while ago, the next missing name is the end, unless there is a gap.
 * Only a listing shows that, but thousands of names take too long for each renewal. */
static enum code find_newest(struct directory *directory, struct error *error)
{
	const struct instant now = platform_now();
	int found = directory->newest != 0 ? is_there(directory, directory->newest) : 0;
	if (found == 0)
		directory->newest = 0;
	if (found == 0 || instant_since(now, directory->listed_at).ns >= span_ms(SURE_MS).ns) {
		directory->listed_at = now;
		found = list(directory, take_newest, NULL);
	}
	/* Also after a listing, which may have come from a cache. */
	while (found >= 0 && directory->newest < UINT64_MAX &&
	       (found = is_there(directory, directory->newest + 1)) == 1)
		directory->newest++;
	if (found < 0) {
		directory->newest = 0;
		return fail(found, "cannot be read", error);
	}
	return CODE_OK;
}

static void rescan(struct vote_store *store)
{
	((struct directory *)store)->listed_at = INSTANT_PAST;
}

/* --- values */

static enum code read_newest(struct directory *directory, struct store_value *value,
                             struct error *error)
{
	char name[NAME_LENGTH];
	enum code code = find_newest(directory, error);
	value->mark = (struct value_mark){.number = directory->newest};
	value->length = 0;
	if (code != CODE_OK || directory->newest == 0)
		return code;
	name_of(directory, directory->newest, name);
	code = file_read(name, value->bytes, sizeof value->bytes, &value->length, error);
	if (code == CODE_TOO_LARGE || code == CODE_INVALID)
		value->length = 0;
	else if (code != CODE_OK)
		return code;
	(void)crypto_generichash(value->mark.digest, sizeof value->mark.digest, value->bytes,
	                         value->length, NULL, 0);
	return CODE_OK;
}

static void remove_left_over(struct directory *directory, const char *name, void *context)
{
	const int64_t *before = context;
	(void)directory;
	if ((strncmp(name, fresh_prefix, sizeof fresh_prefix - 1) == 0 ||
	     strncmp(name, trial_prefix, sizeof trial_prefix - 1) == 0) &&
	    time_of(name) < *before)
		file_remove(name);
}

static void take_oldest(struct directory *directory, const char *name, void *context)
{
	const uint64_t number = number_of(directory, name);
	uint64_t *oldest = context;
	if (number != 0 && number < *oldest)
		*oldest = number;
}

static enum code create_fresh(char fresh[NAME_LENGTH], const uint8_t *bytes, size_t length,
                              struct error *error)
{
	uint64_t random;
	randombytes_buf(&random, sizeof random);
	(void)snprintf(fresh, NAME_LENGTH, "%s%016" PRIx64, fresh_prefix, random);
	return file_create(fresh, MODE, bytes, length, error);
}

/* The value is whole and on disk before it gets its name. */
static enum code add(struct directory *directory, const uint8_t *bytes, size_t length,
                     struct error *error)
{
	char fresh[NAME_LENGTH], name[NAME_LENGTH];
	name_of(directory, directory->newest + 1, name);
	const enum code code = create_fresh(fresh, bytes, length, error);
	if (code != CODE_OK)
		return code;
	int failed = platform_file_claim(fresh, name);
	file_remove(fresh);
	if (failed == UV_EEXIST)
		return CODE_OK; /* the next read shows who won */
	if (failed == 0)
		failed = platform_sync_name(name, ".");
	/* Some network file systems have no such call: their servers do it with each name. */
	return failed == 0 || failed == UV_EINVAL ? CODE_OK : fail(failed, name, error);
}

static enum code read_value(struct vote_store *store, struct store_value *newest,
                            struct error *error)
{
	struct directory *directory = (struct directory *)store;
	if (enter(&store->place, error) != CODE_OK)
		return error->code;
	const enum code code = read_newest(directory, newest, error);
	leave();
	return code == CODE_OK ? code : error_wrap(error, "%s", store->place.at.path);
}

static enum code write_value(struct vote_store *store, const struct value_mark *follows,
                             const uint8_t *bytes, size_t length, struct store_value *newest,
                             struct error *error)
{
	struct directory *directory = (struct directory *)store;
	if (enter(&store->place, error) != CODE_OK)
		return error->code;
	enum code code = read_newest(directory, newest, error);
	if (code == CODE_OK && value_mark_equal(&newest->mark, follows)) {
		code = add(directory, bytes, length, error);
		/* A writer that was held up for long may get a number that was removed since. Its
		 * value is not the newest then, and what is read here is another's. */
		if (code == CODE_OK)
			code = read_newest(directory, newest, error);
	}
	leave();
	return code == CODE_OK ? code : error_wrap(error, "%s", store->place.at.path);
}

static enum code try_write(struct vote_store *store, struct error *error)
{
	char fresh[NAME_LENGTH];
	if (enter(&store->place, error) != CODE_OK)
		return error->code;
	const enum code code =
	    create_fresh(fresh, (const uint8_t *)identity_name, sizeof identity_name, error);
	file_remove(fresh);
	leave();
	return code == CODE_OK ? code : error_wrap(error, "%s", store->place.at.path);
}

/* Finds the oldest value, and removes the leftovers of killed writers and trials. */
static void look_for_old(struct directory *directory, int64_t before)
{
	const struct instant now = platform_now();
	if (instant_since(now, directory->swept_at).ns < span_ms(SWEEP_MS).ns)
		return;
	directory->swept_at = now;
	directory->oldest = directory->newest;
	(void)list(directory, take_oldest, &directory->oldest);
	(void)list(directory, remove_left_over, &before);
}

/* By the clock of the store, which also dated the newest value. */
static int64_t oldest_kept(const struct directory *directory)
{
	char name[NAME_LENGTH];
	name_of(directory, directory->newest, name);
	return time_of(name) - KEEP_S;
}

static void sweep(struct vote_store *store)
{
	struct directory *directory = (struct directory *)store;
	char name[NAME_LENGTH];
	if (directory->newest == 0 || enter(&store->place, NULL) != CODE_OK)
		return;
	const int64_t before = oldest_kept(directory);
	look_for_old(directory, before);
	for (int i = 0; i < SWEEP_VALUES && directory->oldest < directory->newest; i++) {
		name_of(directory, directory->oldest, name);
		const int64_t written = time_of(name);
		if (written >= before || (written < 0 && written != UV_ENOENT))
			break;
		file_remove(name);
		directory->oldest++;
	}
	leave();
}

static void remove_value(struct directory *directory, const char *name, void *context)
{
	(void)context;
	if (number_of(directory, name) != 0)
		file_remove(name);
}

static enum code clear(struct vote_store *store, struct error *error)
{
	struct directory *directory = (struct directory *)store;
	if (enter(&store->place, error) != CODE_OK)
		return error->code;
	const int failed = list(directory, remove_value, NULL);
	directory->newest = 0;
	leave();
	return failed == 0 ? CODE_OK : fail(failed, store->place.at.path, error);
}

/* --- its identity */

static enum code read_identity(struct store_place *place, const char *file, struct error *error)
{
	char text[IDENTITY_BYTES];
	size_t length = 0;
	const enum code code = file_read(file, (uint8_t *)text, sizeof text - 1, &length, error);
	if (code != CODE_OK)
		return code;
	text[length] = '\0';
	return identity_read(text, place->cluster, place->at.id)
	           ? CODE_OK
	           : error_set(error, CODE_EXISTS,
	                       "%s: it belongs to another cluster: choose another directory", file);
}

static enum code identify(struct vote_store *store, bool *is_new, struct error *error)
{
	struct store_place *place = &store->place;
	char file[FILE_PATH_BYTES], text[IDENTITY_BYTES];
	if (file_path(file, place->at.path, identity_name, error) != CODE_OK)
		return error->code;
	identity_make(place->at.id);
	const size_t length = identity_write(text, place->at.id, place->cluster);
	const enum code code = file_create(file, MODE, (const uint8_t *)text, length, error);
	*is_new = code == CODE_OK;
	/* An NFS server may refuse to create another user's file without saying that it exists. */
	return !*is_new && time_of(file) >= 0 ? read_identity(place, file, error) : code;
}

static void disown(struct vote_store *store)
{
	char file[FILE_PATH_BYTES];
	if (file_path(file, store->place.at.path, identity_name, NULL) == CODE_OK)
		file_remove(file);
}

/* --- opening */

static void close_directory(struct vote_store *store)
{
	free(store);
}

enum code directory_open(struct vote_store **store, const struct store_place *place,
                         struct error *error)
{
	static const struct store_kind kind = {
	    .read = read_value,
	    .write = write_value,
	    .rescan = rescan,
	    .try_write = try_write,
	    .sweep = sweep,
	    .clear = clear,
	    .identify = identify,
	    .disown = disown,
	    .close = close_directory,
	};
	struct directory *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->store = (struct vote_store){.kind = &kind, .place = *place};
	value_name(place, made->prefix);
	*store = &made->store;
	return CODE_OK;
}
