/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the lines of the older and the newer journal file through one buffer.
 */
#include "daemon/journal/reader.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/journal/dates.h"
#include "daemon/platform/files.h"

enum {
	BUFFER_BYTES = 32 * 1024,
	/* journal_read_last first tries this many bytes at the end of the file. */
	TAIL_BYTES = 4 * JOURNAL_LINE_BYTES,
	FILES = 2,
	CLOSED = -1,
};

const char JOURNAL_FILE[] = "journal.jsonl";

struct journal_reader {
	int files[FILES]; /* the older file first; CLOSED if finished or missing */
	int64_t offsets[FILES];
	size_t from, have; /* the unread part of the buffer */
	bool skips;        /* the rest of an overlong line is being skipped */
	bool is_torn;      /* the newer file does not end with a newline */
	unsigned damaged;
	const char *line;
	char buffer[BUFFER_BYTES + 1];
};

static void close_file(int *file)
{
	if (*file < 0)
		return;
	file_close(*file);
	*file = CLOSED;
}

static uv_stat_t facts_of(int file)
{
	uv_fs_t request;
	(void)uv_fs_fstat(NULL, &request, file, NULL);
	const uv_stat_t facts = request.statbuf;
	uv_fs_req_cleanup(&request);
	return facts;
}

static enum code open_failure(const char *path, int failed, struct error *error)
{
	if (failed == UV_ENOENT)
		return error_set(error, CODE_NOT_FOUND,
		                 "%s: there is no journal: no daemon has run with this state "
		                 "directory",
		                 path);
	if (failed == UV_EACCES || failed == UV_EPERM)
		return error_set(error, CODE_DENIED,
		                 "%s: permission denied: only root and the user of the daemon can "
		                 "read the journal",
		                 path);
	if (failed == UV_EFTYPE)
		return error_set(
		    error, CODE_INVALID,
		    "%s: not a regular file: remove it, and the daemon starts a new journal", path);
	return error_set(error, CODE_SYSTEM, "%s: open: %s", path, uv_strerror(failed));
}

enum code journal_reader_open(struct journal_reader **reader, const char *state_dir,
                              struct error *error)
{
	char path[FILE_PATH_BYTES], older[FILE_PATH_BYTES + 4];
	enum code code = file_path(path, state_dir, JOURNAL_FILE, error);
	if (code != CODE_OK)
		return code;
	(void)snprintf(older, sizeof older, "%s.old", path);
	struct journal_reader *made = malloc(sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	memset(made, 0, offsetof(struct journal_reader, buffer));
	/* The daemon may be rotating the files right now: open the newer one first, and do not read
	 * it twice. */
	const int failed = made->files[1] = file_open_to_read(path);
	made->files[0] = file_open_to_read(older);
	if (made->files[0] >= 0 && made->files[1] >= 0 &&
	    facts_of(made->files[0]).st_ino == facts_of(made->files[1]).st_ino)
		close_file(&made->files[1]);
	if (made->files[0] < 0 && made->files[1] < 0) {
		free(made);
		return open_failure(path, failed, error);
	}
	*reader = made;
	return CODE_OK;
}

void journal_reader_keep_last(struct journal_reader *reader, uint64_t bytes)
{
	for (int i = FILES - 1; i >= 0; i--) {
		const uint64_t size = reader->files[i] < 0 ? 0 : facts_of(reader->files[i]).st_size;
		const uint64_t kept = size < bytes ? size : bytes;
		reader->offsets[i] = (int64_t)(size - kept);
		bytes -= kept;
	}
}

/* Moves the unread bytes to the front and reads more. Returns false at the end of both files. */
static bool fill(struct journal_reader *reader)
{
	memmove(reader->buffer, reader->buffer + reader->from, reader->have);
	reader->from = 0;
	for (int i = 0; i < FILES; i++) {
		const uv_buf_t room = uv_buf_init(reader->buffer + reader->have,
		                                  (unsigned)(BUFFER_BYTES - reader->have));
		uv_fs_t request;
		if (reader->files[i] < 0)
			continue;
		const int got = uv_fs_read(NULL, &request, reader->files[i], &room, 1,
		                           reader->offsets[i], NULL);
		uv_fs_req_cleanup(&request);
		if (got > 0) {
			reader->have += (size_t)got;
			reader->offsets[i] += got;
			return true;
		}
		close_file(&reader->files[i]);
		/* A last line without a newline is torn. */
		reader->is_torn = i == FILES - 1 && (reader->have > 0 || reader->skips);
		reader->damaged += reader->have > 0 && !reader->skips;
		reader->have = 0;
		reader->skips = false;
	}
	return false;
}

/* The next line without its newline; NULL at the end. */
static char *next_line(struct journal_reader *reader, size_t *length)
{
	for (;;) {
		char *line = reader->buffer + reader->from;
		char *end = memchr(line, '\n', reader->have);
		if (end != NULL) {
			*length = (size_t)(end - line);
			*end = '\0';
			reader->from += *length + 1;
			reader->have -= *length + 1;
			if (!reader->skips)
				return line;
			reader->skips = false;
		} else if (reader->have == BUFFER_BYTES) {
			reader->damaged += !reader->skips;
			reader->skips = true;
			reader->from = reader->have = 0;
		} else if (!fill(reader)) {
			return NULL;
		}
	}
}

bool journal_reader_next(struct journal_reader *reader, struct journal_entry *entry)
{
	size_t length = 0;
	char *line;
	while ((line = next_line(reader, &length)) != NULL) {
		if (journal_decode(line, length, entry)) {
			reader->line = line;
			return true;
		}
		reader->damaged += length > 0; /* the empty line after a torn line does not count */
	}
	return false;
}

const char *journal_reader_line(struct journal_reader *reader)
{
	size_t length = 0;
	const char *line = next_line(reader, &length);
	while (line != nullptr && !journal_is_intact(line, length))
		line = next_line(reader, &length);
	return line;
}

bool journal_reader_find(struct journal_reader *reader, bool (*is_wanted)(const char *event),
                         struct journal_entry *entry)
{
	size_t length = 0;
	for (const char *line; (line = next_line(reader, &length)) != nullptr;)
		if (is_wanted(journal_peek(line).event) && journal_decode(line, length, entry))
			return true;
	return false;
}

cJSON *journal_reader_document(struct journal_reader *reader, int64_t *last)
{
	cJSON *json = cJSON_CreateObject(), *lines = cJSON_AddArrayToObject(json, "lines");
	struct journal_entry entry, now = {.sequence = INT32_MAX};
	char line[JOURNAL_LINE_BYTES];

	*last = 0;
	while (reader != NULL && journal_reader_next(reader, &entry)) {
		(void)cJSON_AddItemToArray(lines, cJSON_CreateString(reader->line));
		*last = entry.sequence;
	}
	dates_stamp(&now, dates_boot());
	const size_t length = journal_encode(&now, line);
	if (length > 0) {
		line[length - 1] = '\0'; /* the newline */
		(void)cJSON_AddStringToObject(json, "now", line);
	}
	return json;
}

unsigned journal_reader_damaged(const struct journal_reader *reader)
{
	return reader->damaged;
}

void journal_reader_close(struct journal_reader *reader)
{
	for (int i = 0; reader != NULL && i < FILES; i++)
		close_file(&reader->files[i]);
	free(reader);
}

static bool find_last(const char *state_dir, uint64_t bytes, struct journal_entry *entry,
                      bool *is_torn)
{
	struct journal_reader *reader = NULL;
	struct journal_entry next;
	bool is_found = false;
	if (journal_reader_open(&reader, state_dir, NULL) != CODE_OK || reader == NULL)
		return false;
	journal_reader_keep_last(reader, bytes);
	while (journal_reader_next(reader, &next)) {
		*entry = next;
		is_found = true;
	}
	*is_torn = reader->is_torn;
	journal_reader_close(reader);
	return is_found;
}

bool journal_read_last(const char *state_dir, struct journal_entry *entry, bool *is_torn)
{
	*is_torn = false;
	return find_last(state_dir, TAIL_BYTES, entry, is_torn) ||
	       find_last(state_dir, UINT64_MAX, entry, is_torn);
}
