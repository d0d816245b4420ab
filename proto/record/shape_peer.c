/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The fields of what a member remembers of another.
 */
#include "proto/record/shape.h"

#include "proto/state/peer_state.h"

static const struct field whole_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct whole, newest), .shape = &stamp_shape},
    {.kind = FIELD_U64, .at = offsetof(struct whole, pages)},
    {.kind = FIELD_U64, .at = offsetof(struct whole, firsts)},
};
static const struct shape whole_shape = {sizeof(struct whole), whole_fields,
                                         sizeof whole_fields / sizeof whole_fields[0]};

static const struct field request_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct request, id)},
    {.kind = FIELD_ENUM, .at = offsetof(struct request, kind), .below = REQUEST_KINDS},
    {.kind = FIELD_U64, .at = offsetof(struct request, role)},
    {.kind = FIELD_U64, .at = offsetof(struct request, target)},
    {.kind = FIELD_U64, .at = offsetof(struct request, follows)},
};
const struct shape request_shape = {sizeof(struct request), request_fields,
                                    sizeof request_fields / sizeof request_fields[0]};

static const struct field path_fields[] = {
    {.kind = FIELD_BOOL, .at = offsetof(struct path, heard)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct path, heard_at)},
    {.kind = FIELD_PART, .at = offsetof(struct path, newest), .shape = &stamp_shape},
    {.kind = FIELD_U64, .at = offsetof(struct path, window)},
    {.kind = FIELD_U8, .at = offsetof(struct path, expected), .below = LOSS_WINDOW + 1},
    {.kind = FIELD_BOOL, .at = offsetof(struct path, has_rtt)},
    {.kind = FIELD_I64, .at = offsetof(struct path, rtt)},
    {.kind = FIELD_I64, .at = offsetof(struct path, least)},
    {.kind = FIELD_I64, .at = offsetof(struct path, least_before)},
    {.kind = FIELD_U8, .at = offsetof(struct path, samples)},
    {.kind = FIELD_U8, .at = offsetof(struct path, loss_out)},
};
static const struct shape path_shape = {sizeof(struct path), path_fields,
                                        sizeof path_fields / sizeof path_fields[0]};

static const struct field fencing_fields[] = {
    {.kind = FIELD_BOOL, .at = offsetof(struct fencing, asked)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct fencing, asked_at)},
    {.kind = FIELD_U32, .at = offsetof(struct fencing, incarnation)},
    {.kind = FIELD_U8, .at = offsetof(struct fencing, failures)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct fencing, not_before)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct fencing, off_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct fencing, said_until)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct fencing, doubted_at)},
    {.kind = FIELD_BOOL, .at = offsetof(struct fencing, was_found)},
};
static const struct shape fencing_shape = {sizeof(struct fencing), fencing_fields,
                                           sizeof fencing_fields / sizeof fencing_fields[0]};

static const struct field status_query_fields[] = {
    {.kind = FIELD_BOOL, .at = offsetof(struct status_query, is_open)},
    {.kind = FIELD_BOOL, .at = offsetof(struct status_query, is_test)},
    {.kind = FIELD_BOOL, .at = offsetof(struct status_query, is_disproved)},
    {.kind = FIELD_BOOL, .at = offsetof(struct status_query, has_fallback)},
    {.kind = FIELD_U8, .at = offsetof(struct status_query, failures)},
    {.kind = FIELD_U32, .at = offsetof(struct status_query, number)},
    {.kind = FIELD_U32, .at = offsetof(struct status_query, incarnation)},
    {.kind = FIELD_U32, .at = offsetof(struct status_query, on_in)},
    {.kind = FIELD_U32, .at = offsetof(struct status_query, off_in)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct status_query, off_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct status_query, asked_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct status_query, tested_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct status_query, missed_at)},
};
static const struct shape status_query_shape = {sizeof(struct status_query), status_query_fields,
                                                sizeof status_query_fields /
                                                    sizeof status_query_fields[0]};

static const struct field lag_fields[] = {
    {.kind = FIELD_U32, .at = offsetof(struct lag, incarnation)},
    {.kind = FIELD_BOOL, .at = offsetof(struct lag, has_least)},
    {.kind = FIELD_I64, .at = offsetof(struct lag, least)},
    {.kind = FIELD_I64, .at = offsetof(struct lag, least_now)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct lag, since)},
    {.kind = FIELD_I64, .at = offsetof(struct lag, missed)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct lag, missed_at)},
};
static const struct shape lag_shape = {sizeof(struct lag), lag_fields,
                                       sizeof lag_fields / sizeof lag_fields[0]};

static const struct field dropouts_fields[] = {
    {.kind = FIELD_U32, .at = offsetof(struct dropouts, counter)},
    {.kind = FIELD_U8, .at = offsetof(struct dropouts, count)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct dropouts, at)},
    {.kind = FIELD_ENUM, .at = offsetof(struct dropouts, presence), .below = PRESENCE_MISSED + 1},
    {.kind = FIELD_U32, .at = offsetof(struct dropouts, incarnation)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct dropouts, notes_full_at)},
};
static const struct shape dropouts_shape = {sizeof(struct dropouts), dropouts_fields,
                                            sizeof dropouts_fields / sizeof dropouts_fields[0]};

static const struct field role_report_fields[] = {
    {.kind = FIELD_U64, .at = offsetof(struct role_report, role)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role_report, is_candidate)},
    {.kind = FIELD_ENUM, .at = offsetof(struct role_report, claim), .below = CLAIM_STATES},
    {.kind = FIELD_U64, .at = offsetof(struct role_report, claim_epoch)},
    {.kind = FIELD_ENUM, .at = offsetof(struct role_report, unfit), .below = UNFIT_REASONS},
    {.kind = FIELD_ENUM, .at = offsetof(struct role_report, phase), .below = ROLE_PHASES},
    {.kind = FIELD_U8, .at = offsetof(struct role_report, failures)},
    {.kind = FIELD_U32, .at = offsetof(struct role_report, definition)},
    {.kind = FIELD_U64, .at = offsetof(struct role_report, successor)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role_report, fences)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role_report, may_run)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role_report, placed)},
    {.kind = FIELD_U64, .at = offsetof(struct role_report, holder)},
    {.kind = FIELD_U64, .at = offsetof(struct role_report, granted)},
    {.kind = FIELD_PART, .at = offsetof(struct role_report, by), .shape = &stamp_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct role_report, endless)},
    {.kind = FIELD_U64, .at = offsetof(struct role_report, top)},
    {.kind = FIELD_PART, .at = offsetof(struct role_report, record), .shape = &record_shape},
    {.kind = FIELD_PART,
     .at = offsetof(struct role_report, identities),
     .shape = &identities_shape},
    {.kind = FIELD_U8, .at = offsetof(struct role_report, number)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role_report, expired)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role_report, gated)},
    {.kind = FIELD_BOOL, .at = offsetof(struct role_report, in_maintenance)},
    {.kind = FIELD_U32, .at = offsetof(struct role_report, maintenance_s)},
    {.kind = FIELD_ENUM, .at = offsetof(struct role_report, readiness), .below = READINESS_REASONS},
};
static const struct shape role_report_shape = {sizeof(struct role_report), role_report_fields,
                                               sizeof role_report_fields /
                                                   sizeof role_report_fields[0]};

static const struct field peer_role_report_fields[] = {
    {.kind = FIELD_BOOL, .at = offsetof(struct peer_role_report, known)},
    {.kind = FIELD_PART,
     .at = offsetof(struct peer_role_report, report),
     .shape = &role_report_shape},
    {.kind = FIELD_PART, .at = offsetof(struct peer_role_report, stamp), .shape = &stamp_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer_role_report, at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer_role_report, fresh_until)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer_role_report, same_since)},
    {.kind = FIELD_I64, .at = offsetof(struct peer_role_report, promise)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer_role_report, vote_free_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer_role_report, failed_at)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer_role_report, was_off)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer_role_report, is_put_off)},
};
static const struct shape peer_role_report_shape = {
    sizeof(struct peer_role_report), peer_role_report_fields,
    sizeof peer_role_report_fields / sizeof peer_role_report_fields[0]};

static const struct field readiness_report_fields[] = {
    {.kind = FIELD_U16, .at = offsetof(struct readiness_report, lacks)},
    {.kind = FIELD_BOOL, .at = offsetof(struct readiness_report, disk_fails)},
    {.kind = FIELD_BOOL, .at = offsetof(struct readiness_report, cannot_vote)},
    {.kind = FIELD_BOOL, .at = offsetof(struct readiness_report, witness_refuses)},
    {.kind = FIELD_BOOL, .at = offsetof(struct readiness_report, may_go_alone)},
    {.kind = FIELD_BOOL, .at = offsetof(struct readiness_report, lacks_guard)},
};
static const struct shape readiness_report_shape = {
    sizeof(struct readiness_report), readiness_report_fields,
    sizeof readiness_report_fields / sizeof readiness_report_fields[0]};

static const struct field peer_fields[] = {
    {.kind = FIELD_PART, .at = offsetof(struct peer, heard), .shape = &stamp_shape},
    {.kind = FIELD_PART, .at = offsetof(struct peer, requests_from), .shape = &stamp_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, heard_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, first_heard_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, fresh_until)},
    {.kind = FIELD_ENUM, .at = offsetof(struct peer, link), .below = PEER_UP + 1},
    {.kind = FIELD_PART, .at = offsetof(struct peer, fresh), .shape = &whole_shape},
    {.kind = FIELD_PART, .at = offsetof(struct peer, sure), .shape = &whole_shape},
    {.kind = FIELD_PART, .at = offsetof(struct peer, late), .shape = &whole_shape},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, is_learned)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, vouches)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, vouches_late)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, new_with_us)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, voters_differ)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, config_differs)},
    {.kind = FIELD_PART, .at = offsetof(struct peer, timing), .shape = &timing_shape},
    {.kind = FIELD_U64, .at = offsetof(struct peer, voters)},
    {.kind = FIELD_U64, .at = offsetof(struct peer, config)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, paused)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, relearning)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, abstaining)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, leaving)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, stray)},
    {.kind = FIELD_U64, .at = offsetof(struct peer, disarmed)},
    {.kind = FIELD_U64, .at = offsetof(struct peer, disarmed_by)},
    {.kind = FIELD_U64, .at = offsetof(struct peer, unsure_epoch)},
    {.kind = FIELD_U64, .at = offsetof(struct peer, needed_epoch)},
    {.kind = FIELD_U32, .at = offsetof(struct peer, remembers)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, credit_full_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, disbelieved_until)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, notes_full_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, left_out_until)},
    {.kind = FIELD_BOOL, .at = offsetof(struct peer, is_left_out)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, crowds_until)},
    {.kind = FIELD_U32, .at = offsetof(struct peer, pause_counter)},
    {.kind = FIELD_U8, .at = offsetof(struct peer, minor)},
    {.kind = FIELD_U8, .at = offsetof(struct peer, request_count), .below = REQUESTS_MAX + 1},
    {.kind = FIELD_PART,
     .at = offsetof(struct peer, requests),
     .shape = &request_shape,
     .count = REQUESTS_MAX},
    {.kind = FIELD_PART,
     .at = offsetof(struct peer, paths),
     .shape = &path_shape,
     .count = PATHS_MAX},
    {.kind = FIELD_U8, .at = offsetof(struct peer, silent_paths)},
    {.kind = FIELD_U8, .at = offsetof(struct peer, hears), .count = MEMBERS_MAX},
    {.kind = FIELD_PART, .at = offsetof(struct peer, fencing), .shape = &fencing_shape},
    {.kind = FIELD_PART, .at = offsetof(struct peer, lag), .shape = &lag_shape},
    {.kind = FIELD_PART,
     .at = offsetof(struct peer, roles),
     .shape = &peer_role_report_shape,
     .count = ROLES_MAX},
    {.kind = FIELD_U64, .at = offsetof(struct peer, roles_id)},
    {.kind = FIELD_PART, .at = offsetof(struct peer, dropouts), .shape = &dropouts_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, records_full_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, lone_word_at)},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, remembers_since)},
    {.kind = FIELD_U64, .at = offsetof(struct peer, highest_said)},
    {.kind = FIELD_PART, .at = offsetof(struct peer, status), .shape = &status_query_shape},
    {.kind = FIELD_INSTANT, .at = offsetof(struct peer, link_since)},
    {.kind = FIELD_PART, .at = offsetof(struct peer, readiness), .shape = &readiness_report_shape},
    {.kind = FIELD_U16, .at = offsetof(struct peer, votes)},
};
const struct shape peer_shape = {sizeof(struct peer), peer_fields,
                                 sizeof peer_fields / sizeof peer_fields[0]};
