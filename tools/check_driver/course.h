/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state of `failoverd check-driver`, and its steps that use the test client.
 */
#pragma once

#include "tools/check_driver/trial.h"

struct course {
	struct driver_trial trial;
	const char *client;                 /* the --client program, or NULL */
	struct copy_status last[INSTANCES]; /* each copy's last status; state 0 if there was none */
	uint64_t highest_durable[INSTANCES];
	bool can_reside[INSTANCES];
	/* the resident drivers; NULL if each verb runs as a new process */
	struct trial_run *residents[INSTANCES];
	bool has_started, has_run, is_async, is_killed, rewinds;
	bool is_incomplete;                 /* a step could not establish its condition */
	uint64_t mark;                      /* the position that the replica has to reach */
	unsigned writes;                    /* the number of writes so far */
	unsigned given_up;                  /* the number of a write that may be missing, or 0 */
	struct trial_run *blocked;          /* the client process of a blocked write; owned */
	struct disk_paths disks[INSTANCES]; /* those of each copy's last status */
	enum copy_state without_disks;      /* the first state that was reported without disks */
	bool ignores_modes;                 /* the scratch directory could not be made unwritable */
	struct error error;
};

static inline uint8_t other_of(uint8_t instance)
{
	return instance == ALPHA ? BETA : ALPHA;
}

/* Each of these is a check on the copy `on`. It blocks, and puts a failure into course->error. */

/* A write has to succeed. */
enum code course_write(struct course *course, uint8_t on);
/* A write has to wait. Its client keeps running until one of the next two checks. */
enum code course_blocked(struct course *course, uint8_t on);
enum code course_released(struct course *course, uint8_t on);
enum code course_given_up(struct course *course, uint8_t on);
/* A write has to fail. */
enum code course_refused(struct course *course, uint8_t on);
/* The copy has to have every acknowledged write. */
enum code course_read(struct course *course, uint8_t on);
/* Returns CODE_UNSUPPORTED unless the replica can be made to receive a write and not apply it. */
enum code course_unapplied(struct course *course, uint8_t on);
