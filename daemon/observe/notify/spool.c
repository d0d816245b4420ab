/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One write at a time, each of the queue as it is then.
 */
#include "daemon/observe/notify/spool.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"

/*
 * A singly linked list, in which each entry is as long as its notice.
 */

struct queued_notice {
	struct queued_notice *next;
	size_t bytes; /* with the zero, which in a text is the empty line */
	char lines[];
};

bool notice_queue_fits(const struct notice_queue *queue, const struct notice *notice)
{
	return queue->bytes + strlen(notice->lines) + 1 <= NOTICE_QUEUE_BYTES;
}

bool notice_queue_add(struct notice_queue *queue, const struct notice *notice)
{
	const size_t bytes = strlen(notice->lines) + 1;
	struct queued_notice *made = malloc(sizeof *made + bytes);
	if (made == NULL)
		return false;
	made->next = NULL;
	made->bytes = bytes;
	memcpy(made->lines, notice->lines, bytes);
	if (queue->count == 0)
		queue->first = made;
	else
		queue->last->next = made;
	queue->last = made;
	queue->count++;
	queue->bytes += bytes;
	return true;
}

void notice_queue_first(const struct notice_queue *queue, struct notice *notice)
{
	memcpy(notice->lines, queue->first->lines, queue->first->bytes);
}

void notice_queue_drop(struct notice_queue *queue)
{
	struct queued_notice *first = queue->first;
	queue->first = first->next;
	queue->count--;
	queue->bytes -= first->bytes;
	free(first);
}

char *notice_queue_text(const struct notice_queue *queue)
{
	char *text = malloc(queue->bytes + 1), *end = text;
	if (text == NULL)
		return NULL;
	for (const struct queued_notice *at = queue->first; at != NULL; at = at->next) {
		memcpy(end, at->lines, at->bytes);
		end += at->bytes;
		end[-1] = '\n';
	}
	*end = '\0';
	return text;
}

/* A file up to this size may use what is kept free for the state file. */
enum { SMALL_BYTES = FILE_RESERVE_BYTES / 16 };

struct spool {
	uv_loop_t *loop;
	struct log *log;
	const char *state_dir;
	char path[FILE_PATH_BYTES];
	struct notice_queue queue;
	bool is_behind; /* the queue has changed during a write */
	bool is_closed; /* freed when the thread is done */

	uv_work_t work;
	char *text; /* owned; not NULL: the thread has this and the next two */
	size_t length;
	struct error error;
};

static void warn(const struct spool *spool, const char *text)
{
	log_write(spool->log, LEVEL_WARNING, "notifications: %s", text);
}

static void write_file(uv_work_t *work)
{
	struct spool *spool = work->data;
	if (spool->length > SMALL_BYTES &&
	    file_room(spool->state_dir) < spool->length + FILE_RESERVE_BYTES)
		error_set(&spool->error, CODE_TOO_LARGE,
		          "%s: the disk is nearly full; new events wait only in memory",
		          spool->path);
	else
		spool->error.code = file_replace(spool->path, (const uint8_t *)spool->text,
		                                 spool->length, &spool->error);
}

/* After a failure, the next change has it written again. */
static void file_written(uv_work_t *work, int status)
{
	struct spool *spool = work->data;
	(void)status; /* it is never cancelled */
	free(spool->text);
	spool->text = NULL;
	if (spool->error.code != CODE_OK)
		warn(spool, spool->error.text);
	if (spool->is_behind)
		spool_save(spool);
	if (spool->is_closed)
		spool_close(spool);
}

void spool_save(struct spool *spool)
{
	spool->is_behind = spool->text != NULL;
	if (spool->is_behind)
		return;
	spool->text = notice_queue_text(&spool->queue);
	spool->length = spool->queue.bytes;
	if (spool->text == NULL) {
		warn(spool, "cannot write the events that wait: out of memory");
		return;
	}
	int failed = uv_queue_work(spool->loop, &spool->work, write_file, file_written);
	assert(failed == 0);
}

/* So that the usual, empty file takes no memory. */
static size_t room_for(const char *path)
{
	uv_fs_t request;
	const uint64_t size =
	    uv_fs_stat(NULL, &request, path, NULL) == 0 ? request.statbuf.st_size : 0;
	uv_fs_req_cleanup(&request);
	return size < NOTICE_QUEUE_BYTES ? (size_t)size + 1 : NOTICE_QUEUE_BYTES;
}

/* False: out of memory. */
static bool read_file(struct spool *spool)
{
	const size_t room = room_for(spool->path);
	char *text = malloc(room + 1);
	struct error error;
	struct notice notice;
	size_t length = 0;
	if (text == NULL)
		return false;
	enum code code = file_read_own(spool->path, (uint8_t *)text, room, &length, &error);
	if (code != CODE_OK && code != CODE_NOT_FOUND)
		warn(spool, error.text);
	text[code == CODE_OK ? length : 0] = '\0';
	bool is_whole = true;
	for (const char *at = text; is_whole && (at = notice_read(at, &notice)) != NULL;)
		is_whole = notice_queue_add(&spool->queue, &notice);
	free(text);
	return is_whole;
}

enum code spool_open(struct spool **spool, uv_loop_t *loop, struct log *log, const char *state_dir,
                     struct error *error)
{
	struct spool *made = malloc(sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	*made = (struct spool){.loop = loop, .log = log, .state_dir = state_dir, .work.data = made};
	enum code code = file_path(made->path, state_dir, "notices", error);
	if (code == CODE_OK && !read_file(made))
		code = error_set(error, CODE_SYSTEM, "out of memory");
	if (code == CODE_OK)
		*spool = made;
	else
		spool_close(made);
	return code;
}

struct notice_queue *spool_queue(struct spool *spool)
{
	return &spool->queue;
}

void spool_close(struct spool *spool)
{
	if (spool == NULL)
		return;
	spool->is_closed = true;
	if (spool->text != NULL)
		return;
	while (spool->queue.count > 0)
		notice_queue_drop(&spool->queue);
	free(spool);
}
