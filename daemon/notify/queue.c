/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A singly linked list, in which each entry is as long as its notice.
 */
#include "daemon/notify/queue.h"

#include <stdlib.h>
#include <string.h>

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
