/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lines out of two files through one buffer.
 */
#include "daemon/observe/journal/reader.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"

enum {
	BUFFER_BYTES = 32 * 1024,
	/* The last lines, for journal_read_last. */
	TAIL_BYTES = 4 * JOURNAL_LINE_BYTES,
	FILES = 2,
	CLOSED = -1,
};

const char JOURNAL_FILE[] = "journal.jsonl";

struct journal_reader {
	int files[FILES];  /* the older one first; CLOSED: read, or never there */
	size_t from, have; /* of the buffer: what is not read yet */
	bool skips;        /* the end of a line that is too long */
	unsigned damaged;
	const char *line;
	char buffer[BUFFER_BYTES + 1];
};

static void close_file(int *file)
{
	uv_fs_t request;
	if (*file < 0)
		return;
	(void)uv_fs_close(NULL, &request, *file, NULL);
	uv_fs_req_cleanup(&request);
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

/* `offset` -1: where the last read ended. */
static size_t read_some(int file, char *bytes, size_t size, int64_t offset)
{
	uv_buf_t buffer = uv_buf_init(bytes, (unsigned)size);
	uv_fs_t request;
	const int got = uv_fs_read(NULL, &request, file, &buffer, 1, offset, NULL);
	uv_fs_req_cleanup(&request);
	return got > 0 ? (size_t)got : 0;
}

/* --- all lines */

static enum code tell_failure(const char *path, int failed, struct error *error)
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
		return error_set(error, CODE_INVALID,
		                 "%s: this is no regular file: remove it, and the daemon makes the "
		                 "journal anew",
		                 path);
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
	/* The daemon may make the newer one the older one right now: it is opened first, and not
	 * read twice. */
	const int failed = made->files[1] = file_open_to_read(path);
	made->files[0] = file_open_to_read(older);
	if (made->files[0] >= 0 && made->files[1] >= 0 &&
	    facts_of(made->files[0]).st_ino == facts_of(made->files[1]).st_ino)
		close_file(&made->files[1]);
	if (made->files[0] < 0 && made->files[1] < 0) {
		free(made);
		return tell_failure(path, failed, error);
	}
	*reader = made;
	return CODE_OK;
}

/* Moves what is left to the front and adds to it; false: there is no more. */
static bool fill(struct journal_reader *reader)
{
	memmove(reader->buffer, reader->buffer + reader->from, reader->have);
	reader->from = 0;
	for (int i = 0; i < FILES; i++) {
		if (reader->files[i] < 0)
			continue;
		const size_t got = read_some(reader->files[i], reader->buffer + reader->have,
		                             BUFFER_BYTES - reader->have, -1);
		reader->have += got;
		if (got > 0)
			return true;
		close_file(&reader->files[i]);
		/* What stands at the end of a file without the end of its line is no line. */
		reader->damaged += reader->have > 0 && !reader->skips;
		reader->have = 0;
		reader->skips = false;
	}
	return false;
}

/* The next line without its end; NULL: there is none. */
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
		reader->damaged += length > 0; /* an empty line ends a torn one */
	}
	return false;
}

const char *journal_reader_line(const struct journal_reader *reader)
{
	return reader->line;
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

/* --- the last line */

/* Finds the last whole line in `bytes`, of which the first may have lost its beginning. */
static bool find_last(char *bytes, size_t length, struct journal_entry *entry)
{
	while (length > 0) {
		size_t from = --length; /* without the end of the line */
		while (from > 0 && bytes[from - 1] != '\n')
			from--;
		if (journal_decode(bytes + from, length - from, entry))
			return true;
		length = from;
	}
	return false;
}

static bool read_last_of(const char *path, struct journal_entry *entry, bool *is_torn)
{
	char bytes[TAIL_BYTES];
	int file = file_open_to_read(path);
	if (file < 0)
		return false;
	const uint64_t size = facts_of(file).st_size;
	const size_t length = read_some(file, bytes, sizeof bytes,
	                                size > sizeof bytes ? (int64_t)(size - sizeof bytes) : 0);
	close_file(&file);
	*is_torn = length > 0 && bytes[length - 1] != '\n';
	return find_last(bytes, length, entry);
}

/* Where the end of the journal is damaged by more than a few lines. */
static bool search_last(const char *state_dir, struct journal_entry *entry)
{
	struct journal_reader *reader;
	struct journal_entry next;
	bool is_found = false;
	if (journal_reader_open(&reader, state_dir, NULL) != CODE_OK)
		return false;
	while (journal_reader_next(reader, &next)) {
		*entry = next;
		is_found = true;
	}
	journal_reader_close(reader);
	return is_found;
}

bool journal_read_last(const char *state_dir, struct journal_entry *entry, bool *is_torn)
{
	char path[FILE_PATH_BYTES];
	*is_torn = false;
	return file_path(path, state_dir, JOURNAL_FILE, NULL) == CODE_OK &&
	       (read_last_of(path, entry, is_torn) || search_last(state_dir, entry));
}
