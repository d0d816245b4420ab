/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The fields of what a member knows of generations.
 */
#include "proto/record/shape.h"

#include "proto/state/chain_state.h"

static const struct field generation_id_fields[] = {
    {.kind = FIELD_U32, .at = offsetof(struct generation_id, force)},
    {.kind = FIELD_U32, .at = offsetof(struct generation_id, tag)},
    {.kind = FIELD_U32, .at = offsetof(struct generation_id, number)},
};
static const struct shape generation_id_shape = {sizeof(struct generation_id), generation_id_fields,
                                                 sizeof generation_id_fields /
                                                     sizeof generation_id_fields[0]};

static const struct field forcing_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct forcing, maker)},
    {.kind = FIELD_BOOL, .at = offsetof(struct forcing, others_are_off)},
    {.kind = FIELD_PART, .at = offsetof(struct forcing, basis), .shape = &generation_id_shape},
    {.kind = FIELD_TEXT, .at = offsetof(struct forcing, note), .count = FORCE_NOTE_BYTES},
};
static const struct shape forcing_shape = {sizeof(struct forcing), forcing_fields,
                                           sizeof forcing_fields / sizeof forcing_fields[0]};

static const struct field change_fields[] = {
    {.kind = FIELD_ENUM, .at = offsetof(struct change, kind), .below = CHANGE_KINDS},
    {.kind = FIELD_U64, .at = offsetof(struct change, member)},
};
static const struct shape change_shape = {sizeof(struct change), change_fields,
                                          sizeof change_fields / sizeof change_fields[0]};

static const struct field succession_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct succession, id), .shape = &generation_id_shape},
    {.kind = FIELD_PART, .at = offsetof(struct succession, forcing), .shape = &forcing_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct succession, is_unsettled)},
    {.kind = FIELD_BOOL, .at = offsetof(struct succession, is_joining)},
    {.kind = FIELD_U64, .at = offsetof(struct succession, promised)},
    {.kind = FIELD_U64, .at = offsetof(struct succession, accepted)},
    {.kind = FIELD_PART, .at = offsetof(struct succession, change), .shape = &change_shape},
};
static const struct shape succession_shape = {sizeof(struct succession), succession_fields,
                                              sizeof succession_fields /
                                                  sizeof succession_fields[0]};

static const struct field stance_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct stance, file)},
    {.kind = FIELD_PART, .at = offsetof(struct stance, wish), .shape = &change_shape},
    {.kind = FIELD_U64, .at = offsetof(struct stance, ballot)},
    {.kind = FIELD_PART, .at = offsetof(struct stance, proposal), .shape = &change_shape},
};
static const struct shape stance_shape = {sizeof(struct stance), stance_fields,
                                          sizeof stance_fields / sizeof stance_fields[0]};

static const struct field chain_peer_fields[] = {
    {.kind = FIELD_ENUM, .at = offsetof(struct chain_peer, word), .below = CHAIN_WORDS},
    {.kind = FIELD_PART, .at = offsetof(struct chain_peer, since), .shape = &stamp_shape},
    {.kind = FIELD_PART, .at = offsetof(struct chain_peer, stamp), .shape = &stamp_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct chain_peer, fresh_until)},
    {.kind = FIELD_PART, .at = offsetof(struct chain_peer, id), .shape = &generation_id_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain_peer, is_unsettled)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain_peer, is_joining)},
    {.kind = FIELD_U64, .at = offsetof(struct chain_peer, promised)},
    {.kind = FIELD_U64, .at = offsetof(struct chain_peer, accepted)},
    {.kind = FIELD_PART, .at = offsetof(struct chain_peer, change), .shape = &change_shape},
    {.kind = FIELD_PART, .at = offsetof(struct chain_peer, stance), .shape = &stance_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain_peer, is_ahead)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain_peer, is_refused)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct chain_peer, ahead_since)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain_peer, is_told)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain_peer, has_parted)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct chain_peer, parted_at)},
};
static const struct shape chain_peer_shape = {sizeof(struct chain_peer), chain_peer_fields,
                                              sizeof chain_peer_fields /
                                                  sizeof chain_peer_fields[0]};

static const struct field chain_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct chain, stored), .shape = &succession_shape},
    {.kind = FIELD_PART, .at = offsetof(struct chain, next), .shape = &succession_shape},
    {.kind = FIELD_PART, .at = offsetof(struct chain, next_voters), .shape = &voters_shape},
    {.kind = FIELD_U64, .at = offsetof(struct chain, next_generation)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain, speaks)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain, page_due)},
    {.kind = FIELD_U16, .at = offsetof(struct chain, stirs)},
    {.kind = FIELD_I64, .at = offsetof(struct chain, longest)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain, is_informed)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct chain, settles_at)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain, is_stranded)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct chain, stranded_since)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct chain, company_until)},
    {.kind = FIELD_PART, .at = offsetof(struct chain, stance), .shape = &stance_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct chain, ballot_until)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct chain, promised_at)},
    {.kind = FIELD_U64, .at = offsetof(struct chain, previous)},
    {.kind = FIELD_BOOL, .at = offsetof(struct chain, has_known)},
    {.kind = FIELD_U16, .at = offsetof(struct chain, informed_by)},
    {.kind = FIELD_PART,
     .at = offsetof(struct chain, peers),
     .shape = &chain_peer_shape,
     .count = MEMBERS_MAX},
};
const struct shape chain_shape = {sizeof(struct chain), chain_fields,
                                  sizeof chain_fields / sizeof chain_fields[0]};
