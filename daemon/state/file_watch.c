/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares a hash of the metadata of the watched files once a second.
 */
#include "daemon/state/file_watch.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <uv.h>

#include "config/digest.h"
#include "daemon/base/buffer.h"
#include "daemon/io/file.h"
#include "daemon/platform/child.h"

enum { POLL_NS = 1000 * 1000 * 1000, STACK_BYTES = 64 * 1024 };

struct file_watch {
	uv_thread_t thread;
	uv_mutex_t mutex; /* protects `wake` and the three flags that follow */
	uv_cond_t wake;
	bool is_sleeping, is_closed;
	bool is_abandoned; /* the thread frees the watch, because nobody will join the thread */
	atomic_bool has_changed;
	struct buffer interpreters; /* zero-terminated paths; only the thread uses them */
	size_t length;
	char paths[];
};

/* Mixes a file's metadata into the hash. A file in a directory that this process may not enter is
 * represented by that directory, whose time changes when an entry is added or removed. The entries
 * of other directories do not matter. */
static uint64_t hash_file(uint64_t hash, const char *path, bool *is_any_missing)
{
	char ancestor[FILE_PATH_BYTES], *slash;
	uv_stat_t found;
	const int result = file_stat(path, &found);

	(void)snprintf(ancestor, sizeof ancestor, "%s", path);
	for (int last = result; last == UV_EACCES && (slash = strrchr(ancestor, '/')) != NULL;) {
		*slash = '\0';
		last = file_stat(ancestor, &found);
	}
	if (result == 0 && (found.st_mode & S_IFMT) == S_IFDIR)
		found.st_ctim = (uv_timespec_t){0};
	const uint64_t facts[] = {hash,
	                          found.st_ino,
	                          found.st_mode,
	                          found.st_uid,
	                          found.st_gid,
	                          (uint64_t)found.st_ctim.tv_sec,
	                          (uint64_t)found.st_ctim.tv_nsec};

	*is_any_missing |= result == UV_ENOENT;
	return digest_bytes((const char *)facts, sizeof facts);
}

static uint64_t hash_all(const struct file_watch *watch, bool *is_any_missing)
{
	uint64_t hash = 0;

	for (size_t at = 0; at < watch->length; at += strlen(watch->paths + at) + 1)
		hash = hash_file(hash, watch->paths + at, is_any_missing);
	for (size_t at = 0; at < watch->interpreters.length;
	     at += strlen(watch->interpreters.text + at) + 1)
		hash = hash_file(hash, watch->interpreters.text + at, &(bool){false});
	return hash;
}

/* Adds the program in the #! line of a script, and the one that env(1) would find for it. */
static void add_interpreters(struct buffer *paths, const char *script)
{
	enum { ANY_EXECUTES = 0111 };
	char line[256] = "", program[sizeof line], operand[sizeof line], found[CONFIG_PATH_BYTES];
	uv_stat_t metadata;

	if (file_stat(script, &metadata) != 0 || (metadata.st_mode & ANY_EXECUTES) == 0)
		return;
	/* file_read fails for a file longer than the buffer, but has then read the beginning. */
	(void)file_read(script, (uint8_t *)line, sizeof line - 1, &(size_t){0}, NULL);
	line[strcspn(line, "\n")] = '\0';
	const int words = sscanf(line, "#!%255s %255s", program, operand);

	if (words >= 1)
		buffer_add_bytes(paths, program, strlen(program) + 1);
	if (words == 2 && strcmp(program, "/usr/bin/env") == 0 &&
	    platform_find_program(NULL, operand, found))
		buffer_add_bytes(paths, found, strlen(found) + 1);
}

/* Rebuilds the list of interpreters. Scripts are read only after a change, because an open file
 * keeps its file system busy. */
static void find_interpreters(struct file_watch *watch)
{
	buffer_clear(&watch->interpreters);
	for (size_t at = 0; at < watch->length; at += strlen(watch->paths + at) + 1)
		add_interpreters(&watch->interpreters, watch->paths + at);
}

/* Returns false when the watch is closed. */
static bool sleep_until_poll(struct file_watch *watch)
{
	uv_mutex_lock(&watch->mutex);
	watch->is_sleeping = true;
	if (!watch->is_closed)
		(void)uv_cond_timedwait(&watch->wake, &watch->mutex, POLL_NS);
	watch->is_sleeping = false;
	const bool is_open = !watch->is_closed;

	uv_mutex_unlock(&watch->mutex);
	return is_open;
}

static void free_watch(struct file_watch *watch)
{
	uv_cond_destroy(&watch->wake);
	uv_mutex_destroy(&watch->mutex);
	buffer_clear(&watch->interpreters);
	free(watch);
}

static void poll_files(void *context)
{
	struct file_watch *watch = context;
	bool is_any_missing = false;

	find_interpreters(watch);
	uint64_t last = hash_all(watch, &is_any_missing);
	bool is_changing = false;

	atomic_store(&watch->has_changed, is_any_missing);
	while (sleep_until_poll(watch)) {
		const uint64_t hash = hash_all(watch, &is_any_missing);

		if (is_changing && hash == last)
			atomic_store(&watch->has_changed, true);
		is_changing = hash != last;
		last = hash;
		if (is_changing)
			find_interpreters(watch);
	}
	if (watch->is_abandoned)
		free_watch(watch);
}

enum code file_watch_open(struct file_watch **watch, const char *paths, size_t length,
                          struct error *error)
{
	const uv_thread_options_t options = {.flags = UV_THREAD_HAS_STACK_SIZE,
	                                     .stack_size = STACK_BYTES};
	struct file_watch *made = calloc(1, sizeof *made + length);

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->length = length;
	memcpy(made->paths, paths, length);
	(void)uv_mutex_init(&made->mutex);
	(void)uv_cond_init(&made->wake);
	const int failed = uv_thread_create_ex(&made->thread, &options, poll_files, made);

	if (failed != 0) {
		free_watch(made);
		return error_set(error, CODE_SYSTEM,
		                 "cannot start the thread that watches files: %s",
		                 uv_strerror(failed));
	}
	*watch = made;
	return CODE_OK;
}

bool file_watch_take_change(struct file_watch *watch)
{
	return atomic_exchange(&watch->has_changed, false);
}

void file_watch_close(struct file_watch *watch)
{
	if (watch == NULL)
		return;
	uv_mutex_lock(&watch->mutex);
	const bool may_hang = !watch->is_sleeping;

	watch->is_closed = true;
	watch->is_abandoned = may_hang;
	uv_cond_signal(&watch->wake);
	uv_mutex_unlock(&watch->mutex);
	if (may_hang)
		return;
	(void)uv_thread_join(&watch->thread);
	free_watch(watch);
}
