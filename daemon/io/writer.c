/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The background writer of small files. The content is encoded in the loop, so the thread touches
 * only bytes and paths.
 */
#include "daemon/io/writer.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"

/* A file up to this size may use the space that is reserved for the state file. */
enum { SMALL_BYTES = FILE_RESERVE_BYTES / 16 };

struct writer {
	struct writer_settings settings;
	char path[FILE_PATH_BYTES];
	bool is_behind;      /* the data has changed since the write in progress began */
	bool is_closed;      /* the writer is freed when the thread is done */
	struct buffer final; /* the last content, encoded by writer_close if is_behind */
	struct error logged; /* the last write's failure, so that repeats are not logged */

	uv_work_t work;
	bool is_writing; /* while this is set, the thread owns `content` and `error` */
	struct buffer content;
	struct error error;
};

static void warn(const struct writer *writer, const char *text, const char *consequence)
{
	if (writer->settings.log != NULL)
		log_write(writer->settings.log, LEVEL_WARNING, "%s: %s%s%s", writer->settings.topic,
		          text, consequence != NULL ? "; " : "",
		          consequence != NULL ? consequence : "");
}

enum code writer_open(struct writer **writer, const char *directory, const char *name,
                      const struct writer_settings *settings, struct error *error)
{
	struct writer *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	made->work.data = made;
	const enum code code = file_path(made->path, directory, name, error);
	if (code == CODE_OK)
		*writer = made;
	else
		free(made);
	return code;
}

char *writer_load(struct writer *writer, size_t limit, size_t *length)
{
	struct error error;
	uv_stat_t facts;
	size_t got = 0;
	const uint64_t size = file_stat(writer->path, &facts) == 0 ? facts.st_size : 0;
	const size_t room = size < limit ? (size_t)size + 1 : limit;
	char *text = malloc(room + 1);
	if (text == NULL)
		return NULL;
	const enum code code = file_read_own(writer->path, (uint8_t *)text, room, &got, &error);
	if (code != CODE_OK && code != CODE_NOT_FOUND)
		warn(writer, error.text, NULL);
	text[got] = '\0';
	if (length != NULL)
		*length = got;
	return text;
}

static void write_in_thread(uv_work_t *work)
{
	struct writer *writer = work->data;
	const struct buffer *content = &writer->content;
	struct error *error = &writer->error;
	char directory[FILE_PATH_BYTES];
	file_directory_of(writer->path, directory);
	if (content->has_failed)
		(void)error_set(error, CODE_SYSTEM, "%s: out of memory", writer->path);
	else if (content->length > SMALL_BYTES &&
	         file_room(directory) < content->length + FILE_RESERVE_BYTES)
		(void)error_set(error, CODE_TOO_LARGE,
		                "%s: not written, because the disk is nearly full", writer->path);
	else
		error->code = file_replace(writer->path, (const uint8_t *)content->text,
		                           content->length, error);
}

static void begin_write(struct writer *writer);

static void on_written(uv_work_t *work, int status)
{
	struct writer *writer = work->data;
	const bool has_failed = writer->error.code != CODE_OK;
	(void)status; /* the work is never cancelled */
	buffer_clear(&writer->content);
	if (has_failed && strcmp(writer->error.text, writer->logged.text) != 0)
		warn(writer, writer->error.text, writer->settings.consequence);
	writer->logged = has_failed ? writer->error : (struct error){0};
	/* is_writing is still set, so the callback may save or close. */
	if (!writer->is_closed && writer->settings.written != NULL)
		writer->settings.written(writer->settings.context, has_failed);
	writer->is_writing = false;
	if (writer->is_behind)
		begin_write(writer);
	else if (writer->is_closed)
		free(writer);
}

static void begin_write(struct writer *writer)
{
	if (writer->is_closed)
		writer->content = writer->final;
	else
		writer->settings.encode(writer->settings.context, &writer->content);
	writer->is_behind = false;
	writer->is_writing = true;
	const int failed =
	    uv_queue_work(writer->settings.loop, &writer->work, write_in_thread, on_written);
	assert(failed == 0);
}

void writer_save(struct writer *writer)
{
	writer->is_behind = true;
	if (!writer->is_writing)
		begin_write(writer);
}

void writer_close(struct writer *writer)
{
	if (writer == NULL)
		return;
	if (writer->is_behind)
		writer->settings.encode(writer->settings.context, &writer->final);
	writer->is_closed = true;
	if (!writer->is_writing)
		free(writer);
}
