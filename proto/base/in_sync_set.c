/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and validates the in-sync set.
 */
#include "proto/base/in_sync_set.h"

#include "proto/base/bytes.h"

uint8_t in_sync_count(const struct in_sync_set *set)
{
	uint8_t count = 0;
	while (count < IN_SYNC_MAX && set->members[count] != 0)
		count++;
	return count;
}

bool in_sync_has(const struct in_sync_set *set, uint64_t member)
{
	for (uint8_t i = 0; i < in_sync_count(set); i++)
		if (set->members[i] == member)
			return true;
	return false;
}

void in_sync_put(struct writer *writer, const struct in_sync_set *set)
{
	const uint8_t count = in_sync_count(set);

	writer_put(writer, set->version, 4);
	writer_put(writer, count, 1);
	if (count == 0)
		return;
	writer_put(writer, set->data, 4);
	writer_put(writer, set->lineage, 4);
	writer_put(writer, set->shrunk_s, 4);
	writer_put(writer, set->floor, 8);
	for (uint8_t i = 0; i < count; i++)
		writer_put(writer, set->members[i], 8);
}

bool in_sync_get(struct reader *reader, struct in_sync_set *set)
{
	*set = (struct in_sync_set){.version = (uint32_t)reader_take(reader, 4)};
	const uint64_t count = reader_take(reader, 1);

	if (count == 0 || count > IN_SYNC_MAX)
		return count == 0;
	set->data = (uint32_t)reader_take(reader, 4);
	set->lineage = (uint32_t)reader_take(reader, 4);
	set->shrunk_s = (uint32_t)reader_take(reader, 4);
	set->floor = reader_take(reader, 8);
	for (uint8_t i = 0; i < count; i++) {
		const uint64_t member = reader_take(reader, 8);

		if (member == 0 || in_sync_has(set, member))
			return false;
		set->members[i] = member;
	}
	return set->version != 0 && set->data != 0;
}
