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
 * The SMB client of Windows answers from caches: "no such file" for 5 s, listings for 10 s. But an
 * open that may create the file has to reach the server, and the contents of files are coherent.
 * So below a path of Windows the file "votes.newest" names the highest value, and both are opened
 * in that way. A value is named there before any node is given it, so a gap hides it no more than
 * from a fresh listing. That file only raises the number that a node knows, and never replaces the
 * claim: if it lags, the claim fails, which proves the next number. A value that was deleted comes
 * back empty, and is no vote.
 */
#include "daemon/vote_store/vote_store.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/witness.h"
#include "daemon/io/file.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/platform/share.h"
#include "daemon/vote_store/cell.h"

enum {
	NAME_LENGTH = 64,
	MODE = 0644, /* readable by all, as other nodes may read the files as other users */
	/* Old values are kept for this long, by the clock of the store. */
	KEEP_S = 10 * 60,
	/* A listing is trusted for half of KEEP_S: any value added since such a recent listing is
	 * still there. */
	SURE_MS = KEEP_S * 1000 / 2,
	SWEEP_MS = 60 * 1000,
	/* The values removed in one sweep: more than are written meanwhile, and few enough that the
	 * next request does not wait. */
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

static enum code check_identity(const struct store_place *place, struct error *error)
{
	char expected[IDENTITY_BYTES], found[IDENTITY_BYTES];
	size_t length = 0;
	const enum code code =
	    file_read(identity_name, (uint8_t *)found, sizeof found - 1, &length, error);
	if (code == CODE_NOT_FOUND)
		return error_set(error, code,
		                 "the witness directory has no file %s: it is not mounted, or "
		                 "`failoverd witness init` was not run for it",
		                 identity_name);
	if (code != CODE_OK)
		return code;
	found[length] = '\0';
	(void)identity_write(expected, place->at.id, place->cluster);
	return strcmp(found, expected) == 0
	           ? CODE_OK
	           : error_set(error, CODE_INVALID,
	                       "the witness directory has a different identity from `id` in the "
	                       "configuration: another directory is mounted there, or it belongs "
	                       "to another cluster");
}

static enum code enter(const struct store_place *place, struct error *error)
{
	enum code code = platform_share_enter(place->at.path, error);
	if (code != CODE_OK)
		return code;
	code = check_identity(place, error);
	if (code != CODE_OK) {
		platform_share_leave();
		return error_wrap(error, "%s", place->at.path);
	}
	return CODE_OK;
}

/* --- names */

static void name_of(const struct directory *directory, uint64_t number, char name[NAME_LENGTH])
{
	(void)snprintf(name, NAME_LENGTH, "%s.%016" PRIx64, directory->prefix, number);
}

/* Returns the number in a value's file name, or 0 if the name is not that of a value. */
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

/* Returns when the file was written, in seconds by the clock of the store, or a negative libuv
 * error. */
static int64_t time_of(const char *name)
{
	uv_stat_t facts;
	const int failed = file_stat(name, &facts);
	const int64_t written = facts.st_mtim.tv_sec;
	return failed < 0 ? failed : written < 0 ? 0 : written;
}

/* Returns 1 if the value with this number exists, 0 if it does not, or a negative libuv error. */
static int is_there(const struct directory *directory, uint64_t number)
{
	char name[NAME_LENGTH];
	name_of(directory, number, name);
	const int64_t found = time_of(name);
	return found >= 0 ? 1 : found == UV_ENOENT ? 0 : (int)found;
}

/* Calls `take` for each name in the store's directory. */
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

/* Returns whether a client may cache the directory's names. This depends on the path and not on the
 * local system, because all nodes have to maintain "votes.newest". */
static bool has_cached_names(const struct directory *directory)
{
	const struct config_store *at = &directory->store.place.at;
	return at->path[0] != '/' || witness_is_unc(at);
}

static void name_of_pointer(const struct directory *directory, char name[NAME_LENGTH])
{
	(void)snprintf(name, NAME_LENGTH, "%s.newest", directory->prefix);
}

/* Reads or overwrites the beginning of a file, which is created if it is missing. Returns the
 * number of bytes, or an error of libuv. */
static int access_at_server(const char *name, int access, void *bytes, size_t size)
{
	const int flags = access | UV_FS_O_CREAT | UV_FS_O_NOFOLLOW | UV_FS_O_NONBLOCK;
	const bool writes = access == UV_FS_O_WRONLY;
	const uv_buf_t buffer = uv_buf_init(bytes, (unsigned)size);
	uv_fs_t request;
	const uv_file file = uv_fs_open(NULL, &request, name, flags, MODE, NULL);
	uv_fs_req_cleanup(&request);
	if (file < 0)
		return file;
	const int moved =
	    (writes ? uv_fs_write : uv_fs_read)(NULL, &request, file, &buffer, 1, 0, NULL);
	uv_fs_req_cleanup(&request);
	const int failed = writes ? uv_fs_fsync(NULL, &request, file, NULL) : 0;
	uv_fs_req_cleanup(&request);
	file_close(file);
	return failed < 0 ? failed : moved;
}

/* Raises the lower of directory->newest and the number in "votes.newest" to the higher. The file
 * has the number twice, so that a torn write is detected. It is opened for writing even to read it:
 * a missing permission must show before a takeover needs it. */
static enum code exchange_newest(struct directory *directory, struct error *error)
{
	char name[NAME_LENGTH], text[NAME_LENGTH] = "";
	uint64_t number = 0, again = 0;
	name_of_pointer(directory, name);
	int result = access_at_server(name, UV_FS_O_RDWR, text, sizeof text - 1);
	if (sscanf(text, "%16" SCNx64 " %16" SCNx64, &number, &again) != 2 || number != again)
		number = 0;
	if (number >= directory->newest) {
		directory->newest = number;
	} else if (result >= 0) {
		(void)snprintf(text, sizeof text, "%016" PRIx64 " %016" PRIx64 "\n",
		               directory->newest, directory->newest);
		result = access_at_server(name, UV_FS_O_WRONLY, text, strlen(text));
	}
	return result < 0 ? fail(result, name, error) : CODE_OK;
}

/* Finds the number of the newest value. Values are added in order, and old ones are removed in the
 * same order. So counting up from a recent newest value, the first missing name is the end, unless
 * there is a gap. Only a listing shows a gap, but listing thousands of names takes too long for
 * each renewal. */
static enum code find_newest(struct directory *directory, struct error *error)
{
	const struct instant now = platform_now();
	const bool is_cached = has_cached_names(directory);
	int found = directory->newest == 0 ? 0
	            : is_cached            ? 1
	                                   : is_there(directory, directory->newest);
	if (found == 0)
		directory->newest = 0;
	if (found == 0 || instant_since(now, directory->listed_at).ns >= span_ms(SURE_MS).ns) {
		directory->listed_at = now;
		found = list(directory, take_newest, NULL);
	}
	if (found >= 0 && is_cached)
		return exchange_newest(directory, error);
	/* Probe for higher numbers even after a listing, which may have come from a cache. */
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

static enum code read_at_server(const char *name, struct store_value *value, struct error *error)
{
	uint8_t bytes[sizeof value->bytes + 1];
	const int length = access_at_server(name, UV_FS_O_RDONLY, bytes, sizeof bytes);
	if (length < 0)
		return fail(length, name, error);
	value->length = (size_t)length < sizeof bytes ? (size_t)length : 0;
	memcpy(value->bytes, bytes, value->length);
	return CODE_OK;
}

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
	code = has_cached_names(directory)
	           ? read_at_server(name, value, error)
	           : file_read(name, value->bytes, sizeof value->bytes, &value->length, error);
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

/* Adds a value under the next number. The value is complete and on disk before it gets its name. */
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
	if ((failed == 0 || failed == UV_EEXIST) && has_cached_names(directory))
		directory->newest++;
	if (failed == UV_EEXIST)
		return CODE_OK; /* the next read shows who won */
	if (failed == 0)
		failed = platform_sync_name(name, ".");
	/* Some network file systems cannot sync a directory (UV_EINVAL): their servers sync each
	 * new name. */
	return failed == 0 || failed == UV_EINVAL ? CODE_OK : fail(failed, name, error);
}

static enum code read_value(struct vote_store *store, struct store_value *newest,
                            struct error *error)
{
	struct directory *directory = (struct directory *)store;
	if (enter(&store->place, error) != CODE_OK)
		return error->code;
	const enum code code = read_newest(directory, newest, error);
	platform_share_leave();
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
		/* Read again: a writer that was held up for long may have claimed a number that was
		 * removed meanwhile. Its value is then not the newest, and this read returns
		 * another writer's. */
		if (code == CODE_OK)
			code = read_newest(directory, newest, error);
	}
	platform_share_leave();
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
	platform_share_leave();
	return code == CODE_OK ? code : error_wrap(error, "%s", store->place.at.path);
}

/* Finds the oldest value, and removes the leftovers of killed writers and trials. */
static void search_old(struct directory *directory, int64_t before)
{
	const struct instant now = platform_now();
	if (instant_since(now, directory->swept_at).ns < span_ms(SWEEP_MS).ns)
		return;
	directory->swept_at = now;
	directory->oldest = directory->newest;
	(void)list(directory, take_oldest, &directory->oldest);
	(void)list(directory, remove_left_over, &before);
}

/* Returns the time before which values may be removed, by the clock of the store, which also dated
 * the newest value. */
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
	search_old(directory, before);
	for (int i = 0; i < SWEEP_VALUES && directory->oldest < directory->newest; i++) {
		name_of(directory, directory->oldest, name);
		const int64_t written = time_of(name);
		if (written >= before || (written < 0 && written != UV_ENOENT))
			break;
		file_remove(name);
		directory->oldest++;
	}
	platform_share_leave();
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
	char name[NAME_LENGTH];
	if (enter(&store->place, error) != CODE_OK)
		return error->code;
	const int failed = list(directory, remove_value, NULL);
	name_of_pointer(directory, name);
	file_remove(name);
	directory->newest = 0;
	platform_share_leave();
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
	                       "%s: this witness directory belongs to another cluster: choose "
	                       "another directory",
	                       file);
}

static enum code identify(struct vote_store *store, bool *is_new, struct error *error)
{
	struct store_place *place = &store->place;
	char file[FILE_PATH_BYTES], text[IDENTITY_BYTES];
	if (file_path(file, place->at.path, identity_name, error) != CODE_OK)
		return error->code;
	/* Enter the share first, because that gives a clearer error for a refused login. */
	if (witness_is_unc(&place->at)) {
		if (platform_share_enter(place->at.path, error) != CODE_OK)
			return error->code;
		platform_share_leave();
	}
	identity_make(place->at.id);
	const size_t length = identity_write(text, place->at.id, place->cluster);
	const enum code code = file_create(file, MODE, (const uint8_t *)text, length, error);
	*is_new = code == CODE_OK;
	/* An NFS server may refuse to create another user's file without saying that it exists. */
	const bool exists = code == CODE_EXISTS || (!*is_new && time_of(file) >= 0);
	return exists ? read_identity(place, file, error) : code;
}

static void disown(struct vote_store *store)
{
	file_remove_in(store->place.at.path, identity_name);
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
	if (place->at.login[0] != '\0') {
		platform_no_core_dumps();
		if (platform_share_log_in(place->at.login, place->at.password_file, error) !=
		    CODE_OK)
			return error->code;
	}
	struct directory *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->store = (struct vote_store){.kind = &kind, .place = *place};
	value_name(place, made->prefix);
	*store = &made->store;
	return CODE_OK;
}
