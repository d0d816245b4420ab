/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The digests of the files of a glob, and those of the entries of a registry key, are combined by
 * XOR, so their order does not matter. A file that changed a moment ago is always read again, as a
 * later change may leave its times as they are.
 */
#include "daemon/readiness/match/digest.h"

#include <assert.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <uv.h>

#include "config/command.h"
#include "config/probe.h"
#include "config/text.h"
#include "daemon/base/utc.h"
#include "daemon/base/wall_clock.h"
#include "daemon/io/certificate.h"
#include "daemon/io/file.h"
#include "daemon/platform/files.h"
#include "daemon/platform/service_check.h"

enum {
	PIECE_BYTES = 64 * 1024,
	SETTLED_S = 2, /* no file system has coarser timestamps */
};

static_assert(CONTENT_BYTES == crypto_generichash_BYTES, "a digest has room");

/* One scan of all files of a match. */
struct round {
	struct match_sample *sample;
	uint8_t mark[CONTENT_BYTES];
	int64_t newest_s; /* when the most recently changed file changed */
	unsigned files;
	uint64_t bytes;
	uint8_t digest[CONTENT_BYTES];
};

const char *match_path(const struct config_match *match)
{
	return match->glob[0] != '\0'           ? match->glob
	       : match->file[0] != '\0'         ? match->file
	       : match->file_version[0] != '\0' ? match->file_version
	       : match->certificate[0] != '\0'  ? match->certificate
	                                        : NULL;
}

const char *match_subject(const struct config_match *match)
{
	return match->file[0] != '\0'              ? match->file
	       : match->glob[0] != '\0'            ? match->glob
	       : match->version[0] != '\0'         ? match->version
	       : match->file_version[0] != '\0'    ? match->file_version
	       : match->certificate[0] != '\0'     ? match->certificate
	       : match->registry[0] != '\0'        ? match->registry
	       : match->service_account[0] != '\0' ? match->service_account
	                                           : match->command.words;
}

static const int64_t DAY_MS = 24LL * 60 * 60 * 1000;

uint16_t match_days_until(int64_t ends_ms)
{
	if (ends_ms == INT64_MAX)
		return MATCH_DAYS_NONE;
	const int64_t left = ends_ms - wall_clock_s() * 1000;
	const int64_t days = left <= 0 ? 0 : (left + DAY_MS - 1) / DAY_MS;
	return days < MATCH_DAYS_NONE ? (uint16_t)days : MATCH_DAYS_NONE - 1;
}

/* The digest function that is used for files. */
static void match_digest_of(const void *bytes, size_t length, uint8_t digest[CONTENT_BYTES])
{
	const int failed = crypto_generichash(digest, CONTENT_BYTES, bytes, length, NULL, 0);
	assert(failed == 0);
	(void)failed;
}

static void add_up(uint8_t sum[CONTENT_BYTES], const uint8_t one[CONTENT_BYTES])
{
	for (size_t i = 0; i < CONTENT_BYTES; i++)
		sum[i] ^= one[i];
}

static enum code explain(int failed, const char *path, struct error *error)
{
	const enum code code = failed == UV_ENOENT || failed == UV_ENOTDIR ? CODE_NOT_FOUND
	                       : failed == UV_EACCES || failed == UV_EPERM ? CODE_DENIED
	                                                                   : CODE_SYSTEM;
	return error_set(error, code, "%s: %s", path, uv_strerror(failed));
}

/* Adds the file's size and times to the round's mark. */
static enum code mark_file(struct round *round, const char *path, struct error *error)
{
	uv_stat_t stat;
	const int failed = file_stat(path, &stat);
	char text[FILE_PATH_BYTES + 128];
	uint8_t mark[CONTENT_BYTES];
	if (failed < 0)
		return explain(failed, path, error);
	if ((stat.st_mode & S_IFMT) != S_IFREG)
		return error_set(error, CODE_INVALID, "%s: not a regular file", path);
	round->files++;
	round->bytes += stat.st_size;
	if (stat.st_ctim.tv_sec > round->newest_s)
		round->newest_s = stat.st_ctim.tv_sec;
	(void)snprintf(text, sizeof text, "%s %" PRIu64 " %" PRIu64 " %" PRIu64 " %ld.%ld %ld.%ld",
	               path, stat.st_dev, stat.st_ino, stat.st_size, (long)stat.st_mtim.tv_sec,
	               stat.st_mtim.tv_nsec, (long)stat.st_ctim.tv_sec, stat.st_ctim.tv_nsec);
	match_digest_of(text, strlen(text), mark);
	add_up(round->mark, mark);
	return CODE_OK;
}

static enum code read_pieces(uv_file file, const char *path, crypto_generichash_state *state,
                             struct error *error)
{
	uint64_t total = 0;
	char *piece = malloc(PIECE_BYTES);
	ssize_t length = piece == NULL ? UV_ENOMEM : 1;
	while (length > 0 && total <= SAMPLE_BYTES_MAX) {
		const uv_buf_t buffer = uv_buf_init(piece, PIECE_BYTES);
		uv_fs_t request;
		length = uv_fs_read(NULL, &request, file, &buffer, 1, -1, NULL);
		uv_fs_req_cleanup(&request);
		if (length <= 0)
			continue;
		total += (uint64_t)length;
		(void)crypto_generichash_update(state, (const uint8_t *)piece, (size_t)length);
	}
	if (piece != NULL)
		sodium_memzero(piece, PIECE_BYTES); /* the content may be a secret */
	free(piece);
	if (length < 0)
		return explain((int)length, path, error);
	return length == 0 ? CODE_OK
	                   : error_set(error, CODE_TOO_LARGE,
	                               "cannot compare file %s with the other nodes: it keeps "
	                               "growing while it is read",
	                               path);
}

/* Adds the file to the round's digest, including the file's name without its directory. */
static enum code digest_file(struct round *round, const char *path, struct error *error)
{
	const char *name = strrchr(path, '/');
	uint8_t digest[CONTENT_BYTES];
	crypto_generichash_state state;
	const uv_file file = file_open_named(path);
	if (file < 0)
		return explain(file, path, error);
	name = name == NULL ? path : name + 1;
	(void)crypto_generichash_init(&state, NULL, 0, sizeof digest);
	(void)crypto_generichash_update(&state, (const uint8_t *)name, strlen(name) + 1);
	const enum code code = read_pieces(file, path, &state, error);
	(void)crypto_generichash_final(&state, digest, sizeof digest);
	file_close(file);
	if (code == CODE_OK)
		add_up(round->digest, digest);
	return code;
}

bool match_name_fits(const char *pattern, const char *name)
{
	const char *star = NULL, *behind = NULL;
	while (*name != '\0') {
		if (*pattern == '*') {
			star = ++pattern;
			behind = name;
		} else if (*pattern == '?' || *pattern == *name) {
			pattern++;
			name++;
		} else if (star != NULL) {
			pattern = star;
			name = ++behind;
		} else {
			return false;
		}
	}
	return pattern[strspn(pattern, "*")] == '\0';
}

/* Calls `act` for each file that matches the glob. As in shells, hidden files match only a pattern
 * that begins with a dot. */
static enum code each_of_glob(struct round *round, const char *glob,
                              enum code (*act)(struct round *round, const char *path,
                                               struct error *error),
                              struct error *error)
{
	const char *pattern = strrchr(glob, '/');
	char directory[CONFIG_PATH_BYTES], path[FILE_PATH_BYTES];
	uv_dirent_t entry;
	uv_fs_t request;
	unsigned count = 0;
	enum code code = CODE_OK;
	if (pattern == NULL)
		return error_set(error, CODE_INVALID, "%s: use / to separate directories", glob);
	(void)snprintf(directory, sizeof directory, "%.*s", (int)(pattern - glob) + 1, glob);
	const int failed = uv_fs_scandir(NULL, &request, directory, 0, NULL);
	while (failed >= 0 && code == CODE_OK && uv_fs_scandir_next(&request, &entry) == 0) {
		if (!match_name_fits(pattern + 1, entry.name) ||
		    (entry.name[0] == '.' && pattern[1] != '.') || entry.type == UV_DIRENT_DIR)
			continue;
		code =
		    ++count > GLOB_FILES_MAX
			? error_set(
			      error, CODE_TOO_LARGE,
			      "pattern %s matches more than %d files, which is too many to compare",
			      glob, GLOB_FILES_MAX)
			: file_path(path, directory, entry.name, error);
		if (code == CODE_OK)
			code = act(round, path, error);
	}
	uv_fs_req_cleanup(&request);
	return failed < 0 ? explain(failed, directory, error) : code;
}

static enum code each_file(struct round *round,
                           enum code (*act)(struct round *round, const char *path,
                                            struct error *error),
                           struct error *error)
{
	const struct config_match *match = round->sample->match;
	if (match->glob[0] != '\0')
		return each_of_glob(round, match->glob, act, error);
	return act(round, match_path(match), error);
}

static void conclude(struct match_content *content, enum code code, const struct error *error)
{
	content->state = code == CODE_OK          ? MATCH_READ
	                 : code == CODE_NOT_FOUND ? MATCH_MISSING
	                                          : MATCH_UNREADABLE;
	(void)snprintf(content->problem, sizeof content->problem, "%s",
	               code == CODE_OK ? "" : error->text);
}

static void add_entry(void *sum, const uint8_t *bytes, size_t length)
{
	uint8_t digest[CONTENT_BYTES];
	match_digest_of(bytes, length, digest);
	add_up(sum, digest);
}

/* Digests a whole registry key, and writes an outline that helps to find a difference but holds
 * none of the data. */
static void inspect_key(const char *path, struct match_content *content)
{
	struct registry_walk walk = {.found = add_entry, .context = content->digest};
	struct error error = {0};
	char time[UTC_BYTES];
	memset(content->digest, 0, CONTENT_BYTES);
	conclude(content, platform_registry_walk(path, &walk, &error), &error);
	if (content->state != MATCH_READ)
		return;
	utc_format(walk.written_s * 1000, time);
	(void)snprintf(
	    content->outline, sizeof content->outline,
	    "on this host the registry key has %u value%s and %u subkey%s, and %s%s was written "
	    "last, at %s",
	    walk.values, walk.values == 1 ? "" : "s", walk.subkeys, walk.subkeys == 1 ? "" : "s",
	    walk.written[0] != '\0' ? "its subkey " : "the key itself", walk.written, time);
	plain_make(content->outline);
}

/* Digests a registry value or a service account. These are read every time: that is cheap, and they
 * have no modification time. */
static void inspect_windows(struct match_sample *sample)
{
	const struct config_match *match = sample->match;
	struct match_content *content = &sample->content;
	uint8_t *bytes = malloc(PIECE_BYTES);
	size_t length = 0;
	struct error error = {0};
	enum code code = bytes == NULL ? error_set(&error, CODE_SYSTEM, "out of memory") : CODE_OK;
	if (code == CODE_OK)
		code = match->registry[0] != '\0'
		           ? platform_registry_read(match->registry, bytes, PIECE_BYTES, &length,
		                                    &error)
		           : platform_service_account(match->service_account, bytes, PIECE_BYTES,
		                                      &length, &error);
	content->ends_ms = INT64_MAX;
	conclude(content, code, &error);
	match_digest_of(bytes, length, content->digest);
	if (bytes != NULL)
		sodium_memzero(bytes, PIECE_BYTES); /* the value may be a secret */
	free(bytes);
	/* A final backslash names the default value. */
	if (code == CODE_NOT_FOUND && match->registry[0] != '\0' &&
	    match->registry[strlen(match->registry) - 1] != '\\')
		inspect_key(match->registry, content);
}

static enum code digest_version(struct round *round, const char *path, struct error *error)
{
	uint32_t version[FILE_VERSION_WORDS] = {0};
	const enum code code = platform_file_version(path, version, error);
	match_digest_of(version, sizeof version, round->digest);
	return code;
}

static enum code read_all(struct round *round, struct error *error)
{
	if (round->sample->match->file_version[0] != '\0')
		return each_file(round, digest_version, error);
	if (round->files == 0)
		return error_set(error, CODE_NOT_FOUND, "%s: no such file",
		                 round->sample->match->glob);
	if (round->bytes > SAMPLE_BYTES_MAX)
		return error_set(
		    error, CODE_TOO_LARGE,
		    "the files are too large to compare between nodes: more than %d MiB in total",
		    SAMPLE_BYTES_MAX / 1024 / 1024);
	return each_file(round, digest_file, error);
}

void match_take_sample(struct match_sample *sample)
{
	struct round round = {.sample = sample};
	struct match_content *content = &sample->content;
	struct error error = {0};
	if (match_path(sample->match) == NULL) {
		inspect_windows(sample);
		return;
	}
	enum code code = each_file(&round, mark_file, &error);
	if (code == CODE_OK && sample->is_settled &&
	    memcmp(sample->mark, round.mark, CONTENT_BYTES) == 0)
		return;
	const int64_t now_s = wall_clock_s();
	memcpy(sample->mark, round.mark, CONTENT_BYTES);
	content->ends_ms = INT64_MAX;
	if (code == CODE_OK)
		code = read_all(&round, &error);
	sample->is_settled = code == CODE_OK && now_s - round.newest_s > SETTLED_S;
	memcpy(content->digest, round.digest, CONTENT_BYTES);
	conclude(content, code, &error);
}

/* --- commands: their output is digested as it comes, and not kept */

void match_run_add(struct match_run *run, const char *bytes, size_t length)
{
	(void)crypto_generichash_update(&run->hash, (const uint8_t *)bytes, length);
	if (run->is_own)
		text_append(run->said, sizeof run->said, "%.*s", (int)length, bytes);
}

static void describe(const struct match_run *run, const struct program_end *end,
                     struct match_content *content)
{
	char *out = content->problem, how[PROGRAM_TEXT_BYTES];
	const size_t size = sizeof content->problem;
	const bool has_exited = end->child.exited && !end->is_late;
	program_describe(end, &(struct given){0}, how, sizeof how); /* no output line was kept */
	if (end->problem[0] != '\0')
		text_append(out, size, "%s", end->problem);
	else if (has_exited && end->child.status != 0 && run->said[0] != '\0')
		text_append(out, size, "%.*s", (int)strcspn(run->said, "\n"), run->said);
	else if (!has_exited || end->child.status != 0)
		text_append(out, size, "the command %s", how);
	else if (end->is_cut)
		text_append(out, size,
		            "the command prints more than %d KiB, which is too much to compare "
		            "between nodes",
		            PROGRAM_OUTPUT_BYTES / 1024);
	content->state = out[0] == '\0' ? MATCH_READ : MATCH_UNREADABLE;
}

/* Parses "DIGEST END" as `failoverd internal certificate` prints it. */
static void take_certificate(const char *line, struct match_content *content)
{
	static_assert((int)CONTENT_BYTES == (int)CERTIFICATE_DIGEST_BYTES, "the digest fits");
	const char *rest = line;
	char *end = NULL;
	size_t length = 0;

	(void)sodium_hex2bin(content->digest, CONTENT_BYTES, line, strlen(line), NULL, &length,
	                     &rest);
	content->ends_ms = strtoll(rest, &end, 10);
	if (length == CONTENT_BYTES && end != rest)
		return;
	*content = (struct match_content){.state = MATCH_UNREADABLE,
	                                  .ends_ms = INT64_MAX,
	                                  .problem = "this host's certificate could not be read"};
}

struct match_content match_run_end(struct match_run *run, const struct program_end *end)
{
	struct match_content content = {.ends_ms = INT64_MAX};
	(void)crypto_generichash_final(&run->hash, content.digest, sizeof content.digest);
	describe(run, end, &content);
	if (run->reads_certificate && content.state == MATCH_READ)
		take_certificate(run->said, &content);
	else if (run->reads_certificate && end->child.exited &&
	         end->child.status == CERTIFICATE_EXIT_MISSING)
		content.state = MATCH_MISSING;
	return content;
}

void match_command(const struct config_match *match, bool reads_certificate,
                   struct command *command)
{
	struct config_probe probe = {.kind = PROBE_KEY};
	char compare[4];

	if (reads_certificate) {
		(void)snprintf(compare, sizeof compare, "%u", match->compare);
		command_add(command, COMMAND_SELF);
		command_add(command, "internal");
		command_add(command, "certificate");
		command_add(command, match->certificate);
		command_add(command, compare);
	} else if (match->version[0] != '\0') {
		command_add(command, match->version);
		command_add(command, "--version");
	} else if (match->private_key[0] != '\0') {
		command_add(&probe.words, match->private_key);
		command_add(&probe.words, "certificate");
		command_add(&probe.words, match->certificate);
		probe_command(&probe, command);
	} else {
		*command = match->command;
	}
}

void match_run_prepare(struct match_run *run, const struct config_match *match,
                       bool reads_certificate, const struct user *user)
{
	*run = (struct match_run){
	    .environment = {run->path, "LC_ALL=C", nullptr},
	    .options = {.command = &run->command,
	                .environment = run->environment,
	                .secret_files = &match->secret_files,
	                .directory = "",
	                .user = user,
	                .name = "match"},
	    .reads_certificate = reads_certificate,
	    .is_own = reads_certificate || match->private_key[0] != '\0',
	};
	(void)snprintf(run->path, sizeof run->path, "PATH=%s", CHILD_PATH);
	match_command(match, reads_certificate, &run->command);
	(void)crypto_generichash_init(&run->hash, nullptr, 0, CONTENT_BYTES);
}
