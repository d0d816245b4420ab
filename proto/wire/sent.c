/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A ring indexed by sequence number; see sent.h.
 */
#include "proto/wire/sent.h"

#include <assert.h>
#include <stddef.h>

unsigned sent_room(const struct sent_log *log)
{
	return log->is_short ? SENT_SHORT : SENT_MAX;
}

void sent_add(struct sent_log *log, struct sent sent)
{
	assert(sent.seq > 0);
	log->entries[sent.seq % sent_room(log)] = sent;
}

const struct sent *sent_find(const struct sent_log *log, uint64_t seq)
{
	const struct sent *entry = &log->entries[seq % sent_room(log)];
	return seq > 0 && entry->seq == seq ? entry : NULL;
}

void sent_count_as_earlier(struct sent_log *log, struct span missed)
{
	for (unsigned i = 0; i < sent_room(log); i++)
		log->entries[i].at = instant_minus(log->entries[i].at, missed);
}
