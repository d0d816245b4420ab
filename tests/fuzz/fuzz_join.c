/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as what a host says that wants to join: as a stranger sends them, and as one with a
 * token would. What is understood must survive being said again.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "proto/wire/join.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct join_token token = {{1, 2, 3}};

static void stranger(uint8_t *bytes, size_t size)
{
	struct join_session session = {.from = {{4, 5, 6}}};
	uint8_t kind;
	size_t said;
	if (size >= JOIN_HELLO_BYTES) {
		assert(!join_hello_matches(&token, bytes));
		assert(!join_reply_matches(&token, bytes, bytes));
	}
	assert(!join_unseal(&session, bytes, size, &kind, &said));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	/* In memory that ends where it ends, so that the sanitizer sees the first byte too many. */
	uint8_t *copy = malloc(size + 1);
	struct join_guest guest, again;
	uint8_t bytes[JOIN_GUEST_BYTES_MAX];
	assert(copy != NULL);
	memcpy(copy, data, size);
	stranger(copy, size);
	if (join_guest_read(data, size, &guest)) {
		const size_t length = join_guest_write(&guest, bytes);
		assert(length == size && join_guest_read(bytes, length, &again));
		assert(memcmp(guest.listen, again.listen, sizeof guest.listen) == 0);
		assert(strcmp(guest.name, again.name) == 0);
		assert(memcmp(guest.addresses, again.addresses, sizeof guest.addresses) == 0);
	}
	free(copy);
	return 0;
}
