/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The end of the newer file, and where that is short the end of the older one before it.
 */
#include "daemon/journal/tail.h"

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"
#include "daemon/journal/dates.h"
#include "daemon/journal/read.h"
#include "daemon/platform/platform.h"

/* The one who asked may have gone before it was read. */
enum { FRESH_MS = 2000 };

struct journal_tail {
	uv_loop_t *loop; /* borrowed */
	char path[FILE_PATH_BYTES];
	uv_work_t work;
	bool is_reading, is_closed;
	struct journal_entry *unwritten; /* owned, while it reads */
	size_t unwritten_count;
	char *text; /* owned; what was read and not taken yet, */
	struct instant read_at;
};

/* The last `size` bytes of a file, or all; returns how many. */
static size_t read_end(const char *path, char *bytes, size_t size)
{
	uv_buf_t buffer = uv_buf_init(bytes, (unsigned)size);
	uv_fs_t request;
	const int file = file_open_to_read(path);
	int64_t length;
	int got;

	if (file < 0)
		return 0;
	(void)uv_fs_fstat(NULL, &request, file, NULL);
	length = (int64_t)request.statbuf.st_size;
	uv_fs_req_cleanup(&request);
	got = uv_fs_read(NULL, &request, file, &buffer, 1,
	                 length > (int64_t)size ? length - (int64_t)size : 0, NULL);
	uv_fs_req_cleanup(&request);
	(void)uv_fs_close(NULL, &request, file, NULL);
	uv_fs_req_cleanup(&request);
	return got > 0 ? (size_t)got : 0;
}

/* Whole lines; `bytes` has room for a zero behind them. The first may have lost its beginning: its
 * checksum tells the reader. */
static void add_lines(cJSON *lines, char *bytes, size_t length)
{
	char *line = bytes, *end;

	bytes[length] = '\0';
	while ((end = strchr(line, '\n')) != NULL) {
		*end = '\0';
		if (*line != '\0')
			(void)cJSON_AddItemToArray(lines, cJSON_CreateString(line));
		line = end + 1;
	}
}

/* Tells those who ask elsewhere how long ago each line was written. */
static void add_now(cJSON *json)
{
	struct journal_entry now = {.sequence = INT32_MAX};
	char line[JOURNAL_LINE_BYTES];
	size_t length;

	dates_stamp(&now, dates_boot());
	length = journal_encode(&now, line);
	if (length == 0)
		return;
	line[length - 1] = '\0'; /* its end */
	(void)cJSON_AddStringToObject(json, "now", line);
}

static int64_t last_sequence(const cJSON *lines)
{
	struct journal_entry entry;
	const cJSON *line = lines != NULL ? lines->child : NULL;

	while (line != NULL) {
		line = line->prev; /* that of the first is the last */
		if (journal_decode(line->valuestring, strlen(line->valuestring), &entry))
			return entry.sequence;
		if (line == lines->child)
			break;
	}
	return 0;
}

/* Some may have reached the file meanwhile. The oldest lines make room for the others. */
static void add_unwritten(cJSON *lines, const struct journal_tail *tail, size_t used)
{
	const int64_t written = last_sequence(lines);
	char line[JOURNAL_LINE_BYTES];

	for (size_t i = 0; i < tail->unwritten_count; i++) {
		const struct journal_entry *entry = &tail->unwritten[i];
		const size_t length = entry->sequence > written ? journal_line(*entry, line) : 0;

		add_lines(lines, line, length);
		used += length;
	}
	while (used > JOURNAL_TAIL_BYTES && lines != NULL && lines->child != NULL) {
		used -= strlen(lines->child->valuestring) + 1;
		cJSON_DeleteItemFromArray(lines, 0);
	}
}

static void read_in_thread(uv_work_t *work)
{
	struct journal_tail *tail = work->data;
	char *bytes = malloc(2 * (JOURNAL_TAIL_BYTES + 1)), *newer;
	char older[FILE_PATH_BYTES + 4];
	cJSON *json = cJSON_CreateObject(), *lines = cJSON_AddArrayToObject(json, "lines");
	size_t length, before;

	if (bytes != NULL) {
		newer = bytes + JOURNAL_TAIL_BYTES + 1;
		length = read_end(tail->path, newer, JOURNAL_TAIL_BYTES);
		(void)snprintf(older, sizeof older, "%s.old", tail->path);
		before = read_end(older, bytes, JOURNAL_TAIL_BYTES - length);
		add_lines(lines, bytes, before);
		add_lines(lines, newer, length);
		add_unwritten(lines, tail, before + length);
	}
	add_now(json);
	tail->text = cJSON_PrintUnformatted(json);
	cJSON_Delete(json);
	free(bytes);
}

static void free_tail(struct journal_tail *tail)
{
	cJSON_free(tail->text);
	free(tail);
}

static void was_read(uv_work_t *work, int status)
{
	struct journal_tail *tail = work->data;

	(void)status;
	free(tail->unwritten);
	tail->is_reading = false;
	tail->read_at = platform_now();
	if (tail->is_closed)
		free_tail(tail);
}

struct journal_tail *journal_tail_open(uv_loop_t *loop, const char *state_dir)
{
	struct journal_tail *tail = calloc(1, sizeof *tail);

	if (tail == NULL || file_path(tail->path, state_dir, JOURNAL_FILE, NULL) != CODE_OK) {
		free(tail);
		return NULL;
	}
	tail->loop = loop;
	tail->work.data = tail;
	return tail;
}

char *journal_tail_take(struct journal_tail *tail, const struct journal *journal)
{
	char *text;

	if (tail->is_reading)
		return NULL;
	text = tail->text;
	tail->text = NULL;
	if (instant_since(platform_now(), tail->read_at).ns > span_ms(FRESH_MS).ns) {
		cJSON_free(text);
		text = NULL;
	}
	if (text != NULL)
		return text;
	tail->unwritten = journal_unwritten(journal, &tail->unwritten_count);
	tail->is_reading = uv_queue_work(tail->loop, &tail->work, read_in_thread, was_read) == 0;
	if (!tail->is_reading)
		free(tail->unwritten);
	return NULL;
}

void journal_tail_close(struct journal_tail *tail)
{
	if (tail == NULL)
		return;
	tail->is_closed = true;
	if (!tail->is_reading)
		free_tail(tail);
}
