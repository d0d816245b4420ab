/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The fields of a member as a whole.
 */
#include "proto/record/shape.h"

#include "proto/state/member_state.h"

static const struct field voters_fields[] = {
    {.kind = FIELD_U8, .at = offsetof(struct voters, count), .below = MEMBERS_MAX + 1},
    {.kind = FIELD_U64, .at = offsetof(struct voters, ids), .count = MEMBERS_MAX},
};
const struct shape voters_shape = {sizeof(struct voters), voters_fields,
                                   sizeof voters_fields / sizeof voters_fields[0]};

static const struct field sent_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct sent, seq)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct sent, at)},
    {.kind = FIELD_I64, .at = offsetof(struct sent, lease)},
    {.kind = FIELD_I64, .at = offsetof(struct sent, release)},
};
static const struct shape sent_shape = {sizeof(struct sent), sent_fields,
                                        sizeof sent_fields / sizeof sent_fields[0]};

static const struct field sent_log_fields[] = {
    {.kind = FIELD_PART,
     .at = offsetof(struct sent_log, entries),
     .shape = &sent_shape,
     .count = SENT_MAX},
    {.kind = FIELD_BOOL, .at = offsetof(struct sent_log, is_short)},
};
static const struct shape sent_log_shape = {sizeof(struct sent_log), sent_log_fields,
                                            sizeof sent_log_fields / sizeof sent_log_fields[0]};

static const struct field slew_fields[] = {
    {.kind = FIELD_BOOL, .at = offsetof(struct slew, known)},
    {.kind = FIELD_I64, .at = offsetof(struct slew, least)},
    {.kind = FIELD_I64, .at = offsetof(struct slew, most)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct slew, marked_at)},
    {.kind = FIELD_I64, .at = offsetof(struct slew, marked)},
    {.kind = FIELD_I64, .at = offsetof(struct slew, ppm)},
    {.kind = FIELD_U32, .at = offsetof(struct slew, windows)},
    {.kind = FIELD_BOOL, .at = offsetof(struct slew, told)},
};
static const struct shape slew_shape = {sizeof(struct slew), slew_fields,
                                        sizeof slew_fields / sizeof slew_fields[0]};

static const struct field disarm_report_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct disarm_report, counter)},
    {.kind = FIELD_U64, .at = offsetof(struct disarm_report, by)},
    {.kind = FIELD_U32, .at = offsetof(struct disarm_report, left_ms)},
    {.kind = FIELD_BOOL, .at = offsetof(struct disarm_report, holds)},
    {.kind = FIELD_TEXT, .at = offsetof(struct disarm_report, note), .count = DISARM_NOTE_BYTES},
};
static const struct shape disarm_report_shape = {sizeof(struct disarm_report), disarm_report_fields,
                                                 sizeof disarm_report_fields /
                                                     sizeof disarm_report_fields[0]};

static const struct field disarm_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct disarm, said), .shape = &disarm_report_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct disarm, until)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct disarm, holds_until)},
    {.kind = FIELD_BOOL, .at = offsetof(struct disarm, is_on)},
};
static const struct shape disarm_shape = {sizeof(struct disarm), disarm_fields,
                                          sizeof disarm_fields / sizeof disarm_fields[0]};

static const struct field replay_window_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct replay_window, newest), .shape = &stamp_shape},
    {.kind = FIELD_U64, .at = offsetof(struct replay_window, window)},
};
static const struct shape replay_window_shape = {sizeof(struct replay_window), replay_window_fields,
                                                 sizeof replay_window_fields /
                                                     sizeof replay_window_fields[0]};

static const struct field own_request_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct own_request, request), .shape = &request_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct own_request, is_held_back)},
    {.kind = FIELD_U64, .at = offsetof(struct own_request, handle)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct own_request, expires)},
};
static const struct shape own_request_shape = {sizeof(struct own_request), own_request_fields,
                                               sizeof own_request_fields /
                                                   sizeof own_request_fields[0]};

static const struct field answer_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct answer, requester)},
    {.kind = FIELD_U64, .at = offsetof(struct answer, request)},
    {.kind = FIELD_ENUM, .at = offsetof(struct answer, verdict), .below = VERDICTS},
    {.kind = FIELD_U8, .at = offsetof(struct answer, detail)},
    {.kind = FIELD_U64, .at = offsetof(struct answer, target)},
};
static const struct shape answer_shape = {sizeof(struct answer), answer_fields,
                                          sizeof answer_fields / sizeof answer_fields[0]};

static const struct field owed_answer_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct owed_answer, answer), .shape = &answer_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct owed_answer, expires)},
};
static const struct shape owed_answer_shape = {sizeof(struct owed_answer), owed_answer_fields,
                                               sizeof owed_answer_fields /
                                                   sizeof owed_answer_fields[0]};

static const struct field passive_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct passive, votes), .shape = &witness_votes_shape},
    {.kind = FIELD_U64, .at = offsetof(struct passive, highest)},
    {.kind = FIELD_BOOL, .at = offsetof(struct passive, is_known)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct passive, older_since)},
    {.kind = FIELD_PART, .at = offsetof(struct passive, older), .shape = &witness_mark_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct passive, is_told)},
    {.kind = FIELD_U64, .at = offsetof(struct passive, missing)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct passive, missing_since), .count = ROLES_MAX},
    {.kind = FIELD_U64, .at = offsetof(struct passive, requests)},
    {.kind = FIELD_BOOL, .at = offsetof(struct passive, is_asked)},
    {.kind = FIELD_BOOL, .at = offsetof(struct passive, is_silent)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct passive, asked_at)},
    {.kind = FIELD_U64, .at = offsetof(struct passive, writes)},
    {.kind = FIELD_U64, .at = offsetof(struct passive, needed)},
};
static const struct shape passive_shape = {sizeof(struct passive), passive_fields,
                                           sizeof passive_fields / sizeof passive_fields[0]};

static const struct field margin_fields[] = {
    {.kind = FIELD_INSTANT, .at = offsetof(struct margin, answered), .count = MEMBERS_MAX},
    {.kind = FIELD_INSTANT, .at = offsetof(struct margin, majority)},
    {.kind = FIELD_U64, .at = offsetof(struct margin, count)},
    {.kind = FIELD_U32, .at = offsetof(struct margin, classes), .count = MARGIN_CLASSES},
};
static const struct shape margin_shape = {sizeof(struct margin), margin_fields,
                                          sizeof margin_fields / sizeof margin_fields[0]};

static const struct field pair_fields[] = {
    {.kind = FIELD_BOOL, .at = offsetof(struct pair, is_current)},
    {.kind = FIELD_BOOL, .at = offsetof(struct pair, is_missing)},
    {.kind = FIELD_BOOL, .at = offsetof(struct pair, is_due)},
    {.kind = FIELD_BOOL, .at = offsetof(struct pair, is_off)},
    {.kind = FIELD_BOOL, .at = offsetof(struct pair, is_told)},
    {.kind = FIELD_BOOL, .at = offsetof(struct pair, is_gone)},
    {.kind = FIELD_BOOL, .at = offsetof(struct pair, is_stuck)},
    {.kind = FIELD_BOOL, .at = offsetof(struct pair, has_skipped)},
    {.kind = FIELD_U64, .at = offsetof(struct pair, trial)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct pair, stuck_at)},
    {.kind = FIELD_PART, .at = offsetof(struct pair, heard), .shape = &stamp_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct pair, spared_since)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct pair, due_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct pair, own_until)},
};
static const struct shape pair_shape = {sizeof(struct pair), pair_fields,
                                        sizeof pair_fields / sizeof pair_fields[0]};

static const struct field member_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct member, timing), .shape = &timing_shape},
    {.kind = FIELD_PART, .at = offsetof(struct member, granted), .shape = &timing_shape},
    {.kind = FIELD_PART, .at = offsetof(struct member, voters), .shape = &voters_shape},
    {.kind = FIELD_U64, .at = offsetof(struct member, voters_id)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, file_voters_differ)},
    {.kind = FIELD_U64, .at = offsetof(struct member, self_id)},
    {.kind = FIELD_U64, .at = offsetof(struct member, random)},
    {.kind = FIELD_U32, .at = offsetof(struct member, incarnation)},
    {.kind = FIELD_U64, .at = offsetof(struct member, seq)},
    {.kind = FIELD_PART, .at = offsetof(struct member, sent), .shape = &sent_log_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, now)},
    {.kind = FIELD_U16, .at = offsetof(struct member, minute)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, wake)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, started_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, joined_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, outbid_at)},
    {.kind = FIELD_U32, .at = offsetof(struct member, outbid_count)},
    {.kind = FIELD_PART, .at = offsetof(struct member, slew), .shape = &slew_shape},
    {.kind = FIELD_I64, .at = offsetof(struct member, stood)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, stood_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, reconfirm_since)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, heartbeat_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, next_heartbeat)},
    {.kind = FIELD_U8, .at = offsetof(struct member, page_count)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, changed)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, hurries_full_at)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, pages_due)},
    {.kind = FIELD_U8, .at = offsetof(struct member, next_page_role), .below = ROLES_MAX + 1},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, fenced_page)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, first_page)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, state_lost)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, abstaining)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, abstain_until)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, relearning)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, relearned_at)},
    {.kind = FIELD_U64, .at = offsetof(struct member, relearned_generation)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, paused)},
    {.kind = FIELD_U32, .at = offsetof(struct member, pause_counter)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, leaving)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, left)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, stray)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, quorum_seen)},
    {.kind = FIELD_U8, .at = offsetof(struct member, dead_paths)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, paths_changed_at)},
    {.kind = FIELD_PART, .at = offsetof(struct member, disarm), .shape = &disarm_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, is_too_far)},
    {.kind = FIELD_U64, .at = offsetof(struct member, generation)},
    {.kind = FIELD_U64, .at = offsetof(struct member, persisted)},
    {.kind = FIELD_U64, .at = offsetof(struct member, reserved_epoch)},
    {.kind = FIELD_U64, .at = offsetof(struct member, reserved_on_disk)},
    {.kind = FIELD_U64, .at = offsetof(struct member, reserved_generation)},
    {.kind = FIELD_I64, .at = offsetof(struct member, longest_promise)},
    {.kind = FIELD_I64, .at = offsetof(struct member, longest_on_disk)},
    {.kind = FIELD_I64, .at = offsetof(struct member, longest_needed)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, needed_since)},
    {.kind = FIELD_U64, .at = offsetof(struct member, incarnation_generation)},
    {.kind = FIELD_U64, .at = offsetof(struct member, longest_generation)},
    {.kind = FIELD_U64, .at = offsetof(struct member, paused_generation)},
    {.kind = FIELD_PART, .at = offsetof(struct member, pausing), .shape = &operation_shape},
    {.kind = FIELD_U64, .at = offsetof(struct member, epoch_followed)},
    {.kind = FIELD_U64, .at = offsetof(struct member, epoch_floor)},
    {.kind = FIELD_U64, .at = offsetof(struct member, epoch_jump)},
    {.kind = FIELD_U8, .at = offsetof(struct member, role_count), .below = ROLES_MAX + 1},
    {.kind = FIELD_PART,
     .at = offsetof(struct member, roles),
     .shape = &role_shape,
     .count = ROLES_MAX},
    {.kind = FIELD_U8,
     .at = offsetof(struct member, order),
     .below = ROLES_MAX,
     .count = ROLES_MAX},
    {.kind = FIELD_U64, .at = offsetof(struct member, leaders)},
    {.kind = FIELD_PART,
     .at = offsetof(struct member, peers),
     .shape = &peer_shape,
     .count = MEMBERS_MAX},
    {.kind = FIELD_PART,
     .at = offsetof(struct member, heard),
     .shape = &replay_window_shape,
     .count = MEMBERS_MAX},
    {.kind = FIELD_U32, .at = offsetof(struct member, request_counter)},
    {.kind = FIELD_U8, .at = offsetof(struct member, request_count), .below = REQUESTS_MAX + 1},
    {.kind = FIELD_PART,
     .at = offsetof(struct member, requests),
     .shape = &own_request_shape,
     .count = REQUESTS_MAX},
    {.kind = FIELD_U8, .at = offsetof(struct member, owed_count), .below = ANSWERS_MAX + 1},
    {.kind = FIELD_PART,
     .at = offsetof(struct member, owed),
     .shape = &owed_answer_shape,
     .count = ANSWERS_MAX},
    {.kind = FIELD_PART, .at = offsetof(struct member, margin), .shape = &margin_shape},
    {.kind = FIELD_PART, .at = offsetof(struct member, passive), .shape = &passive_shape},
    {.kind = FIELD_U64, .at = offsetof(struct member, roles_id)},
    {.kind = FIELD_U8, .at = offsetof(struct member, next_dropouts)},
    {.kind = FIELD_U64, .at = offsetof(struct member, epoch_approached)},
    {.kind = FIELD_I64, .at = offsetof(struct member, corrected)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, corrected_until)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, has_watchdog)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, is_prolonged)},
    {.kind = FIELD_U64, .at = offsetof(struct member, gates)},
    {.kind = FIELD_PART, .at = offsetof(struct member, chain), .shape = &chain_shape},
    {.kind = FIELD_PART, .at = offsetof(struct member, pair), .shape = &pair_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, disk_fails)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, witness_fails)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct member, votes_lacked_at)},
    {.kind = FIELD_BOOL, .at = offsetof(struct member, lacks_guard)},
};
const struct shape member_shape = {sizeof(struct member), member_fields,
                                   sizeof member_fields / sizeof member_fields[0]};
