/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A linked list of notices, each allocated at its own length, and the file that mirrors it.
 */
#include "daemon/notify/spool.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/io/writer.h"

struct queued_notice {
	struct queued_notice *next;
	/* the size of `lines` with the NUL, which becomes the empty line in the file */
	size_t bytes;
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

struct spool {
	struct notice_queue queue;
	struct writer *writer; /* owned */
};

/* Writes the queue in the format of notice_read: an empty line follows each notice. */
static void encode(void *context, struct buffer *content)
{
	const struct spool *spool = context;
	for (const struct queued_notice *at = spool->queue.first; at != NULL; at = at->next) {
		buffer_add_bytes(content, at->lines, at->bytes - 1);
		buffer_add_bytes(content, "\n", 1);
	}
}

void spool_save(struct spool *spool)
{
	writer_save(spool->writer);
}

/* Loads the queue from its file. Returns false if memory runs out. */
static bool read_file(struct spool *spool)
{
	char *text = writer_load(spool->writer, NOTICE_QUEUE_BYTES, NULL);
	struct notice notice;
	if (text == NULL)
		return false;
	bool is_whole = true;
	for (const char *at = text; is_whole && (at = notice_read(at, &notice)) != NULL;)
		is_whole = notice_queue_add(&spool->queue, &notice);
	free(text);
	return is_whole;
}

enum code spool_open(struct spool **spool, uv_loop_t *loop, struct log *log, const char *state_dir,
                     struct error *error)
{
	struct spool *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const struct writer_settings file = {
	    .loop = loop,
	    .log = log,
	    .topic = "notifications",
	    .consequence = "new events are queued only in memory, so a restart loses them",
	    .context = made,
	    .encode = encode};
	enum code code = writer_open(&made->writer, state_dir, "notices", &file, error);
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
	writer_close(spool->writer);
	while (spool->queue.count > 0)
		notice_queue_drop(&spool->queue);
	free(spool);
}
