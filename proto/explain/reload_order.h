/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order in which members should reload a file that moves a resource from one role to another:
 * the owner of the role that gets the resource goes first. Otherwise the resource would be up
 * nowhere between the two reloads. Safety does not depend on this order; see sharing.c.
 */
#pragma once

#include <stdint.h>

#include "proto/base/setup.h"

/* What is known about a role of the old file or of the new file. */
struct order_role {
	uint8_t owner; /* the owner's index in the new setup; NO_MEMBER: none is known */
	/* The owner's definition of the role differs from this member's old one, so the owner has
	 * already reloaded. */
	bool has_read_another;
};

struct order_view {
	const struct setup *setup;
	const struct order_role *roles; /* parallel to setup->roles; owners as in the new file */
	/* Set only for the new file: a bit for each member whose file differs from this
	 * member's. */
	uint32_t have_read_another;
};

struct order_wait {
	const struct setup_role *gets;  /* the role of the new file that will have the resource */
	const struct setup_role *moves; /* the role that `owner` has now, of either file; or NULL */
	uint8_t owner;                  /* the member that has to reload first */
};

/*
 * Returns true if the member `after.setup->self`, on which the resource `identity` is up in the
 * role `from`, should wait before it reads the new file. A role that is new in that file, such as a
 * renamed role, is acquired only when all that it shares with roles of the old file is free, so the
 * owners of those roles have to reload first. Otherwise another member has to be first if this
 * member could not start the resource again by itself. `before.setup->self` is not used.
 */
bool order_waits_for(struct order_view before, struct order_view after, uint64_t from,
                     uint32_t identity, struct order_wait *wait);
