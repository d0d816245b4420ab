/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Queries about a role, for display, that also cover nodes which the configuration does not list
 * for the role.
 */
#pragma once

#include "proto/member.h"

/* Returns true if `node` could not prove that the role is down there. `role` must be below
 * member_role_count. The last report of a listed node counts until the node is fenced. The report
 * of another node counts only while it is fresh, because such a node may forget the role. */
bool member_may_still_run(const struct member *m, uint8_t role, uint8_t node, struct instant now);
/* Whether `node`, which may be this member, is known to be releasing the role now. */
bool member_is_releasing(const struct member *m, uint8_t role, uint8_t node, struct instant now);
/* Returns the index of the role with this id, which may be a role that only peers have, or
 * ROLES_MAX if the role is unknown. */
uint8_t member_find_role(const struct member *m, uint64_t id);
