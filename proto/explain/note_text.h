/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reasons in words: parts of the sentences of note.c. Used there only.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/explain/note.h"

/* "?" for what is no enum refusal_reason, or no enum release_reason. Never NULL. */
const char *note_refusal_text(uint8_t reason);
const char *note_release_text(uint8_t reason);

/* --- note_role:
 * Sentences about a role, one function each, for the table in note.c. Each writes at most `size`
 * bytes to `out`, with a 0 at the end.
 */

void note_seeking(const struct words *w, char *out, size_t size);
void note_withdrawn(const struct words *w, char *out, size_t size);
void note_taken(const struct words *w, char *out, size_t size);
void note_held(const struct words *w, char *out, size_t size);
void note_deferred(const struct words *w, char *out, size_t size);
void note_flaps(const struct words *w, char *out, size_t size);
void note_shared(const struct words *w, char *out, size_t size);
void note_up(const struct words *w, char *out, size_t size);
void note_granted(const struct words *w, char *out, size_t size);
void note_refused(const struct words *w, char *out, size_t size);
void note_lease_over(const struct words *w, char *out, size_t size);
void note_stalled(const struct words *w, char *out, size_t size);
void note_lease_short(const struct words *w, char *out, size_t size);
void note_releasing(const struct words *w, char *out, size_t size);
void note_released(const struct words *w, char *out, size_t size);
void note_failed_here(const struct words *w, char *out, size_t size);
void note_unfit(const struct words *w, char *out, size_t size);
void note_fit(const struct words *w, char *out, size_t size);
void note_wanted(const struct words *w, char *out, size_t size);
void note_cleared(const struct words *w, char *out, size_t size);
void note_restarting(const struct words *w, char *out, size_t size);
void note_owner_seen(const struct words *w, char *out, size_t size);
void note_waits(const struct words *w, char *out, size_t size);
void note_waited(const struct words *w, char *out, size_t size);
void note_unowned(const struct words *w, char *out, size_t size);

/* --- note_chain:
 * The sentences about who the voters are. Private to proto/.
 */

void note_voters_differ(const struct words *w, char *out, size_t size);
void note_file_voters_differ(const struct words *w, char *out, size_t size);
void note_generation(const struct words *w, char *out, size_t size);
void note_generation_doubted(const struct words *w, char *out, size_t size);
void note_forced(const struct words *w, char *out, size_t size);
void note_force_open(const struct words *w, char *out, size_t size);
void note_force_refused(const struct words *w, char *out, size_t size);
void note_joining(const struct words *w, char *out, size_t size);
void note_join_over(const struct words *w, char *out, size_t size);

/* --- note_clock:
 * The sentences about the rate of the clock; rows of the table in note.c.
 */

void note_clock_slewed(const struct words *w, char *out, size_t size);
void note_clock_steady(const struct words *w, char *out, size_t size);
void note_clock_stood(const struct words *w, char *out, size_t size);

/* --- note_fence:
 * What the sentences of note.c are made of, and those about switching hosts off. Used there only.
 */

struct words {
	const struct note *note;
	char role[NAME_BYTES + 8];
	const char *peer, *other;
	char constraint[CONSTRAINT_TEXT_BYTES];
	char span[32];
};

void note_fencing(const struct words *w, char *out, size_t size);
void note_fence_delayed(const struct words *w, char *out, size_t size);
void note_fence_barred(const struct words *w, char *out, size_t size);
void note_partner_forgot(const struct words *w, char *out, size_t size);
void note_alone_not_stored(const struct words *w, char *out, size_t size);
void note_fenced(const struct words *w, char *out, size_t size);
void note_fence_failed(const struct words *w, char *out, size_t size);
void note_fence_cancelled(const struct words *w, char *out, size_t size);
void note_freed_by_off(const struct words *w, char *out, size_t size);
void note_not_off(const struct words *w, char *out, size_t size);
void note_called_off(const struct words *w, char *out, size_t size);
void note_found_off(const struct words *w, char *out, size_t size);
void note_status_works(const struct words *w, char *out, size_t size);
void note_status_fails(const struct words *w, char *out, size_t size);

/* --- note_overdue:
 * The sentences about a release that nothing has proved; rows of the table in note.c.
 */

void note_may_run(const struct words *w, char *out, size_t size);
void note_proven_down(const struct words *w, char *out, size_t size);

/* --- note_witness:
 * The sentences about the passive witness. Private to proto/.
 */

void note_witness_needed(const struct words *w, char *out, size_t size);
void note_witness_spare(const struct words *w, char *out, size_t size);
void note_witness_empty(const struct words *w, char *out, size_t size);
void note_witness_votes(const struct words *w, char *out, size_t size);
