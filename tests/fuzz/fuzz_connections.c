/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as an owner's list of connections. What is read from them must be written as the same
 * bytes, and each tickle must be for the ports of its entry.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "daemon/resource/address/connection_list.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct connection_section section;
	struct buffer again = {0};
	uint8_t segment[SEGMENT_BYTES];
	size_t at = 0;

	while (connection_section_next(data, size, &at, &section)) {
		struct buffer entries = {0};

		for (size_t i = 0; i < section.count; i++) {
			const struct connection connection = connection_entry(&section, i);

			connection_tickle(&connection, segment);
			assert((segment[2] << 8 | segment[3]) == connection.remote_port);
			connection_entry_add(&entries, &connection);
		}
		section.entries = (const uint8_t *)entries.text;
		connection_section_add(&again, &section);
		buffer_clear(&entries);
	}
	assert(at <= size && again.length == at && (at == 0 || memcmp(again.text, data, at) == 0));
	buffer_clear(&again);
	return 0;
}
