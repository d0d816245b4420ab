/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The fields of what a member knows and wants of a role.
 */
#include "proto/record/shape.h"

#include "proto/state/member_state.h"

static const struct field stamp_fields[] = {
    {.kind = FIELD_U32, .at = offsetof(struct stamp, incarnation)},
    {.kind = FIELD_U64, .at = offsetof(struct stamp, seq)},
};
const struct shape stamp_shape = {sizeof(struct stamp), stamp_fields,
                                  sizeof stamp_fields / sizeof stamp_fields[0]};

static const struct field record_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct record, epoch)},
    {.kind = FIELD_U32, .at = offsetof(struct record, counter)},
    {.kind = FIELD_ENUM, .at = offsetof(struct record, wanted), .below = WANTED_STOPPED + 1},
};
const struct shape record_shape = {sizeof(struct record), record_fields,
                                   sizeof record_fields / sizeof record_fields[0]};

static const struct field operation_fields[] = {
    {.kind = FIELD_BOOL, .at = offsetof(struct operation, active)},
    {.kind = FIELD_U64, .at = offsetof(struct operation, requester)},
    {.kind = FIELD_U64, .at = offsetof(struct operation, request)},
    {.kind = FIELD_ENUM, .at = offsetof(struct operation, kind), .below = REQUEST_KINDS},
    {.kind = FIELD_BOOL, .at = offsetof(struct operation, already)},
};
const struct shape operation_shape = {sizeof(struct operation), operation_fields,
                                      sizeof operation_fields / sizeof operation_fields[0]};

static const struct field voter_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct voter, holder)},
    {.kind = FIELD_U64, .at = offsetof(struct voter, granted)},
    {.kind = FIELD_PART, .at = offsetof(struct voter, by), .shape = &stamp_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct voter, until)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct voter, renewed_at)},
    {.kind = FIELD_BOOL, .at = offsetof(struct voter, endless)},
    {.kind = FIELD_U64, .at = offsetof(struct voter, top)},
    {.kind = FIELD_U64, .at = offsetof(struct voter, seen)},
};
static const struct shape voter_shape = {sizeof(struct voter), voter_fields,
                                         sizeof voter_fields / sizeof voter_fields[0]};

static const struct field claim_fields[] = {
    {.kind = FIELD_ENUM, .at = offsetof(struct claim, state), .below = CLAIM_STATES},
    {.kind = FIELD_U64, .at = offsetof(struct claim, epoch)},
    {.kind = FIELD_U64, .at = offsetof(struct claim, won)},
    {.kind = FIELD_U64, .at = offsetof(struct claim, first_seq)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, lease_end)},
    {.kind = FIELD_U64, .at = offsetof(struct claim, proven_epoch)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, proven_until)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, confirmed_at)},
    {.kind = FIELD_I64, .at = offsetof(struct claim, release_limit)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, since)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, candidacy_deadline)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, candidacy_after)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, open_since)},
    {.kind = FIELD_I64, .at = offsetof(struct claim, turn_delay)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, release_due)},
    {.kind = FIELD_U8, .at = offsetof(struct claim, waits_noted)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, forced)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, is_held)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, may_run)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, forced_at)},
    {.kind = FIELD_ENUM, .at = offsetof(struct claim, reason), .below = RELEASE_REASONS},
    {.kind = FIELD_U64, .at = offsetof(struct claim, successor)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, placed)},
    {.kind = FIELD_ENUM, .at = offsetof(struct claim, cause), .below = CAUSE_TAKEOVER + 1},
    {.kind = FIELD_U64, .at = offsetof(struct claim, previous)},
    {.kind = FIELD_PART, .at = offsetof(struct claim, covers), .shape = &identities_shape},
    {.kind = FIELD_PART, .at = offsetof(struct claim, grown), .shape = &identities_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, grows)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, crowded)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, grow_noted)},
    {.kind = FIELD_U8, .at = offsetof(struct claim, grow_refused)},
    {.kind = FIELD_U64, .at = offsetof(struct claim, grow_seq)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, grow_at)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, is_repeated)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, was_split)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, is_gated)},
    {.kind = FIELD_U64, .at = offsetof(struct claim, gated_seq)},
    {.kind = FIELD_ENUM, .at = offsetof(struct claim, maintained), .below = MAINTAINED_ROLE + 1},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, maintained_until)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, failure_due)},
    {.kind = FIELD_BOOL, .at = offsetof(struct claim, deferral_noted)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct claim, reserved_since)},
};
static const struct shape claim_shape = {sizeof(struct claim), claim_fields,
                                         sizeof claim_fields / sizeof claim_fields[0]};

static const struct field role_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct role, id)},
    {.kind = FIELD_PART, .at = offsetof(struct role, voter), .shape = &voter_shape},
    {.kind = FIELD_U64, .at = offsetof(struct role, granted_at_seq)},
    {.kind = FIELD_U64, .at = offsetof(struct role, refused_claimant)},
    {.kind = FIELD_U64, .at = offsetof(struct role, refused_epoch)},
    {.kind = FIELD_PART, .at = offsetof(struct role, claim), .shape = &claim_shape},
    {.kind = FIELD_ENUM, .at = offsetof(struct role, phase), .below = ROLE_PHASES},
    {.kind = FIELD_BOOL, .at = offsetof(struct role, resources_fit)},
    {.kind = FIELD_U8, .at = offsetof(struct role, failures)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, failed_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, retry_at)},
    {.kind = FIELD_U8, .at = offsetof(struct role, short_reigns)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, lease_retry_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, up_since)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, better_since)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, returned_at)},
    {.kind = FIELD_U8, .at = offsetof(struct role, returns)},
    {.kind = FIELD_PART, .at = offsetof(struct role, operation), .shape = &operation_shape},
    {.kind = FIELD_U64, .at = offsetof(struct role, handed_epoch)},
    {.kind = FIELD_U64, .at = offsetof(struct role, successor)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, successor_until)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role, successor_placed)},
    {.kind = FIELD_U64, .at = offsetof(struct role, noted_owner_epoch)},
    {.kind = FIELD_U64, .at = offsetof(struct role, last_owner)},
    {.kind = FIELD_ENUM, .at = offsetof(struct role, obstacle), .below = OBSTACLES},
    {.kind = FIELD_ENUM, .at = offsetof(struct role, explained), .below = OBSTACLES},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, unowned_since)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, explain_at)},
    {.kind = FIELD_MEMBER, .at = offsetof(struct role, fence_target)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role, fence_due)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, fence_since)},
    {.kind = FIELD_U8, .at = offsetof(struct role, fence_rank)},
    {.kind = FIELD_MEMBER, .at = offsetof(struct role, fence_failed_on)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, fence_retry_at)},
    {.kind = FIELD_PART, .at = offsetof(struct role, stored), .shape = &record_shape},
    {.kind = FIELD_PART, .at = offsetof(struct role, record), .shape = &record_shape},
    {.kind = FIELD_U64, .at = offsetof(struct role, record_generation)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, unheard_since)},
    {.kind = FIELD_PART, .at = offsetof(struct role, promised), .shape = &identities_shape},
    {.kind = FIELD_U64, .at = offsetof(struct role, lost_epoch)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, failovers_full_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, firm_until)},
    {.kind = FIELD_I64, .at = offsetof(struct role, last_promise)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role, is_retracted)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, owner_heard_at)},
    {.kind = FIELD_I64, .at = offsetof(struct role, owner_stored)},
    {.kind = FIELD_PART, .at = offsetof(struct role, restart), .shape = &operation_shape},
    {.kind = FIELD_ENUM, .at = offsetof(struct role, restart_verdict), .below = VERDICTS},
    {.kind = FIELD_INSTANT, .at = offsetof(struct role, added_until)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role, follows)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role, yields)},
};
const struct shape role_shape = {sizeof(struct role), role_fields,
                                 sizeof role_fields / sizeof role_fields[0]};
