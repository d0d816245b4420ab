/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The fields of the configuration, as the protocol needs it.
 */
#include "proto/record/shape.h"

#include "proto/base/setup.h"

static const struct field timing_fields[] = {
    {.kind = FIELD_I64, .at = offsetof(struct timing, heartbeat)},
    {.kind = FIELD_I64, .at = offsetof(struct timing, lease)},
    {.kind = FIELD_I64, .at = offsetof(struct timing, release)},
};
const struct shape timing_shape = {sizeof(struct timing), timing_fields,
                                   sizeof timing_fields / sizeof timing_fields[0]};

static const struct field setup_member_fields[] = {
    {.kind = FIELD_TEXT, .at = offsetof(struct setup_member, name), .count = NAME_BYTES},
    {.kind = FIELD_U64, .at = offsetof(struct setup_member, id)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_member, is_node)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_member, votes)},
    {.kind = FIELD_U16, .at = offsetof(struct setup_member, capacity)},
    {.kind = FIELD_U8, .at = offsetof(struct setup_member, path_count), .below = PATHS_MAX + 1},
    {.kind = FIELD_I64, .at = offsetof(struct setup_member, fence_limit)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_member, is_passive)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_member, has_status)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_member, has_test)},
};
static const struct shape setup_member_shape = {sizeof(struct setup_member), setup_member_fields,
                                                sizeof setup_member_fields /
                                                    sizeof setup_member_fields[0]};

static const struct field identities_fields[] = {
    {.kind = FIELD_U8, .at = offsetof(struct identities, count), .below = IDENTITIES_MAX + 1},
    {.kind = FIELD_U32, .at = offsetof(struct identities, ids), .count = IDENTITIES_MAX / 2},
    /* A field of its own: recordings made before it was added stay readable. */
    {.kind = FIELD_U32,
     .at = offsetof(struct identities, ids[IDENTITIES_MAX / 2]),
     .count = IDENTITIES_MAX / 2},
};
const struct shape identities_shape = {sizeof(struct identities), identities_fields,
                                       sizeof identities_fields / sizeof identities_fields[0]};

static const struct field setup_role_fields[] = {
    {.kind = FIELD_TEXT, .at = offsetof(struct setup_role, name), .count = NAME_BYTES},
    {.kind = FIELD_U64, .at = offsetof(struct setup_role, id)},
    {.kind = FIELD_U32, .at = offsetof(struct setup_role, definition)},
    {.kind = FIELD_PART, .at = offsetof(struct setup_role, identities), .shape = &identities_shape},
    {.kind = FIELD_U8, .at = offsetof(struct setup_role, paths)},
    {.kind = FIELD_U8, .at = offsetof(struct setup_role, node_count), .below = MEMBERS_MAX + 1},
    {.kind = FIELD_U8,
     .at = offsetof(struct setup_role, nodes),
     .below = MEMBERS_MAX,
     .count = MEMBERS_MAX},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_role, fails_back)},
    {.kind = FIELD_I64, .at = offsetof(struct setup_role, failback)},
    {.kind = FIELD_U16, .at = offsetof(struct setup_role, failback_from)},
    {.kind = FIELD_U16, .at = offsetof(struct setup_role, failback_to)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_role, holds)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_role, fences)},
    {.kind = FIELD_U64, .at = offsetof(struct setup_role, never_with)},
    {.kind = FIELD_U64, .at = offsetof(struct setup_role, avoid)},
    {.kind = FIELD_U64, .at = offsetof(struct setup_role, with)},
    {.kind = FIELD_U64, .at = offsetof(struct setup_role, after)},
    {.kind = FIELD_I64, .at = offsetof(struct setup_role, after_timeout)},
    {.kind = FIELD_U16, .at = offsetof(struct setup_role, load)},
    {.kind = FIELD_U16, .at = offsetof(struct setup_role, priority)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_role, retired)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_role, forgotten)},
    {.kind = FIELD_U8, .at = offsetof(struct setup_role, failovers)},
    {.kind = FIELD_I64, .at = offsetof(struct setup_role, failover_window)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_role, on_proof)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup_role, is_gated)},
};
static const struct shape setup_role_shape = {sizeof(struct setup_role), setup_role_fields,
                                              sizeof setup_role_fields /
                                                  sizeof setup_role_fields[0]};

static const struct field setup_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct setup, cluster_id)},
    {.kind = FIELD_U64, .at = offsetof(struct setup, config_digest)},
    {.kind = FIELD_PART, .at = offsetof(struct setup, timing), .shape = &timing_shape},
    {.kind = FIELD_I64, .at = offsetof(struct setup, boot_wait)},
    {.kind = FIELD_U8, .at = offsetof(struct setup, self), .below = MEMBERS_MAX},
    {.kind = FIELD_U8, .at = offsetof(struct setup, member_count), .below = MEMBERS_MAX + 1},
    {.kind = FIELD_PART,
     .at = offsetof(struct setup, members),
     .shape = &setup_member_shape,
     .count = MEMBERS_MAX},
    {.kind = FIELD_U8, .at = offsetof(struct setup, role_count), .below = ROLES_MAX + 1},
    {.kind = FIELD_PART,
     .at = offsetof(struct setup, roles),
     .shape = &setup_role_shape,
     .count = ROLES_MAX},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup, has_watchdog)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup, keeps_step)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup, voters_change)},
    {.kind = FIELD_I64, .at = offsetof(struct setup, dynamic)},
    {.kind = FIELD_U8, .at = offsetof(struct setup, floor)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup, may_force)},
    {.kind = FIELD_BOOL, .at = offsetof(struct setup, is_pair)},
    {.kind = FIELD_I64, .at = offsetof(struct setup, fence_delay)},
};
const struct shape setup_shape = {sizeof(struct setup), setup_fields,
                                  sizeof setup_fields / sizeof setup_fields[0]};
