/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How far a `failoverd roll` has come, in a file of the state directory: the same command line
 * continues there after the host was rebooted or the process was killed. The file has names and a
 * digest of the command, not the command. Knows nothing of how a member takes its turn.
 */
#pragma once

#include <stdbool.h>

#include "daemon/cli/options.h"
#include "daemon/io/file.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"

/* What the turn of a member has reached. Each is recorded before it begins. */
enum roll_step {
	ROLL_DRAIN,   /* its roles are moved away */
	ROLL_COMMAND, /* the command runs for it */
	ROLL_SETTLE, /* the command has succeeded; all members are to be well, then it is resumed */
};
enum { ROLL_STEPS = ROLL_SETTLE + 1, ROLL_DIGEST_BYTES = 65 };

struct roll_progress {
	char path[FILE_PATH_BYTES];
	char plan[ROLL_DIGEST_BYTES]; /* of the command and the members, as text */
	char boot[ROLL_DIGEST_BYTES]; /* of this host when it was recorded, likewise; "": unknown */
	char done[MEMBERS_MAX][NAME_BYTES];
	unsigned done_count;
	char turn[NAME_BYTES]; /* whose turn was interrupted, or is under way; "": nobody's */
	enum roll_step step;   /* of that turn */
	bool has_rebooted;     /* this host, since that step began */
};

/* Reads what an earlier roll of this command and these members left, if it is of the last day. If
 * there is something else, prints that this roll starts over, and why. `members` are their names,
 * in any order that stays the same. Fails if the file cannot be read. */
enum code roll_progress_read(struct roll_progress *progress, const struct options *options,
                             char members[MEMBERS_MAX][NAME_BYTES], unsigned count,
                             struct error *error);

bool roll_progress_is_done(const struct roll_progress *progress, const char *member);

/* Both return when it is on disk. */
enum code roll_progress_begin(struct roll_progress *progress, const char *member,
                              enum roll_step step, struct error *error);
enum code roll_progress_finish(struct roll_progress *progress, struct error *error);
/* The turn that is under way has changed nothing, and is forgotten. Likewise. */
enum code roll_progress_abandon(struct roll_progress *progress, struct error *error);
/* All are done: removes the file. */
void roll_progress_end(const struct roll_progress *progress);
