/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What people want to know of a role beyond the nodes that the configuration lists for it.
 */
#pragma once

#include "proto/member.h"

/* Whether `node` could not prove that the role is down there. `role` is below member_role_count.
 * The last report of a listed node counts until it is fenced; that of another node only while it is
 * fresh, because such a node may forget the role. */
bool member_may_still_run(const struct member *m, uint8_t role, uint8_t node, struct instant now);
/* Whether `node`, which may be this member, is known to be releasing the role now. */
bool member_is_releasing(const struct member *m, uint8_t role, uint8_t node, struct instant now);
/* The index of the role, which only peers may have; ROLES_MAX: it is unknown. */
uint8_t member_find_role(const struct member *m, uint64_t id);
