/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as the section of causes and as a value of the hand-over record. Whatever is stored
 * must be in order, and must reach another member in a valid page.
 */
#include <assert.h>
#include <string.h>

#include "proto/cause/causes.h"
#include "proto/wire/wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { ROLES = 2, MEMBERS = 3 };

static void check_order(const struct causes *causes)
{
	for (unsigned r = 0; r < ROLES; r++) {
		assert(causes->roles[r].count <= CAUSES_KEPT);
		for (unsigned i = 1; i < causes->roles[r].count; i++)
			assert(cause_compare(&causes->held[r][i - 1].cause,
			                     &causes->held[r][i].cause) < 0);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct setup setup = {.member_count = MEMBERS, .role_count = ROLES};
	static struct member member = {.setup = &setup};
	static struct causes causes;
	static struct heartbeat page;
	struct cause cause;

	for (unsigned i = 0; i < MEMBERS; i++) {
		setup.members[i].id = setup.roles[i].id = i + 1;
		member.roles[i].voter.seen = EPOCH_MAX;
	}
	memset(&causes, 0, offsetof(struct causes, held));
	causes_init(&causes, &member, (struct cause_host){});
	heartbeat_clear(&page);
	page.causes_length = (uint16_t)(size < sizeof page.causes ? size : sizeof page.causes);
	if (size > 0)
		memcpy(page.causes, data, page.causes_length);
	causes_hear(&causes, 1, &page);
	causes_load(&causes, data, size);
	check_order(&causes);
	heartbeat_clear(&page);
	causes_fill_page(&causes, &page, member.now);
	assert(wire_bytes(&page) <= WIRE_BODY_BYTES);
	for (struct reader reader = {page.causes, page.causes_length, false}; reader.left > 0;) {
		(void)cause_get(&reader, &setup, member.now, &cause);
		assert(!reader.truncated);
	}
	return 0;
}
