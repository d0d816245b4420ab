/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The section that says for which roles the sender's file systems work: two sets, each with as many
 * bytes as the last role in them needs.
 */
#include "proto/wire/sections.h"

constexpr size_t SET_BYTES_MAX = sizeof(uint64_t);

bool wire_has_disks(const struct heartbeat *page)
{
	return page->has_disks;
}

void wire_put_disks(struct writer *writer, const struct heartbeat *page)
{
	size_t size = 1;

	while (size < SET_BYTES_MAX && (page->disks.working | page->disks.roomy) >> (8 * size) != 0)
		size++;
	writer_put(writer, size, 1);
	writer_put(writer, page->disks.working, size);
	writer_put(writer, page->disks.roomy, size);
}

enum code wire_get_disks(struct reader *reader, struct heartbeat *page, struct error *error)
{
	const size_t size = (size_t)reader_take(reader, 1);

	if (size > SET_BYTES_MAX)
		return error_set(error, CODE_INVALID,
		                 "the received heartbeat has a set of roles of %zu bytes, at most "
		                 "%zu are allowed",
		                 size, SET_BYTES_MAX);
	page->disks.working = reader_take(reader, size);
	page->disks.roomy = reader_take(reader, size);
	page->has_disks = true;
	return CODE_OK;
}
