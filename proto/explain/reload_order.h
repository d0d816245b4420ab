/* SPDX-License-Identifier: Apache-2.0 */
/*
 * In which order members take over a file that moves a resource from one role to another: the owner
 * of the role that gets it first. Otherwise it would be up nowhere between the two reloads. Safety
 * does not depend on it, see sharing.c.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/setup.h"

/* What is known of a role of the file before, or of the new one. */
struct order_role {
	uint8_t owner; /* index in the new setup; NO_MEMBER: none is known */
	/* Its owner has another definition than this member had, so it was first. */
	bool has_read_another;
};

struct order_view {
	const struct setup *setup;
	const struct order_role *roles; /* parallel to setup->roles; owners as in the new file */
	/* Only of the new file. A bit for each member that has another file than this one. */
	uint32_t have_read_another;
};

struct order_wait {
	const struct setup_role *gets;  /* of the new file: will have the resource */
	const struct setup_role *moves; /* what its owner has now, of either file; NULL: nothing */
	uint8_t owner;                  /* who is to be first */
};

/*
 * Whether the member `after.setup->self`, which has the resource `identity` up for the role called
 * `from`, should wait with reading the new file. A role that is new in it, as one with a new name,
 * is taken when everything it has in common with roles of the file before is free: then the owners
 * of those are to be first. Otherwise, if this member could not start the resource again by itself,
 * another member must be first. `before.setup->self` is not used.
 */
bool order_waits_for(struct order_view before, struct order_view after, uint64_t from,
                     uint32_t identity, struct order_wait *wait);
