/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One table for each kind of word. failoverd-status(5) lists them under JOURNAL.
 */
#include "proto/explain/note_word.h"

#include <assert.h>

static const char *const note_words[NOTES] = {
    [NOTE_JOINED] = "joined",
    [NOTE_STATE_LOST] = "state-lost",
    [NOTE_RELEARNED] = "state-recovered",
    [NOTE_ABSTENTION_OVER] = "may-vote",
    [NOTE_PEER_HEARD] = "member-back",
    [NOTE_PEER_SILENT] = "member-lost",
    [NOTE_PEER_LEAVING] = "member-leaving",
    [NOTE_PEER_ONE_WAY] = "member-one-way",
    [NOTE_VOTERS_DIFFER] = "voters-differ",
    [NOTE_CONFIG_DIFFERS] = "config-differs",
    [NOTE_FILE_VOTERS_DIFFER] = "file-voters-differ",
    [NOTE_QUORUM_SEEN] = "quorum-back",
    [NOTE_QUORUM_LOST] = "quorum-lost",
    [NOTE_SEEKING] = "seeking",
    [NOTE_WITHDRAWN] = "withdrawn",
    [NOTE_TAKEN] = "acquired",
    [NOTE_UP] = "up",
    [NOTE_GRANTED] = "vote-granted",
    [NOTE_REFUSED] = "vote-refused",
    [NOTE_LEASE_OVER] = "lease-over",
    [NOTE_STALLED] = "stalled",
    [NOTE_RELEASING] = "releasing",
    [NOTE_RELEASED] = "released",
    [NOTE_FAILED_HERE] = "failed",
    [NOTE_UNFIT] = "unfit",
    [NOTE_FIT] = "fit",
    [NOTE_WANTED] = "wanted",
    [NOTE_PAUSED] = "paused",
    [NOTE_RESUMED] = "resumed",
    [NOTE_RESTARTING] = "restarting",
    [NOTE_CLEARED] = "cleared",
    [NOTE_REQUEST_REFUSED] = "request-refused",
    [NOTE_INCARNATION_TAKEN] = "incarnation-taken",
    [NOTE_EPOCHS_RESERVED] = "epochs-reserved",
    [NOTE_SHARED] = "resource-shared",
    [NOTE_OWNER_SEEN] = "owner-seen",
    [NOTE_PAUSE_NOTICED] = "process-paused",
    [NOTE_UNOWNED] = "unowned",
    [NOTE_FENCING] = "fencing",
    [NOTE_FENCED] = "fenced",
    [NOTE_FENCE_FAILED] = "fence-failed",
    [NOTE_FENCE_CANCELLED] = "fence-cancelled",
    [NOTE_FREED_BY_OFF] = "vote-freed",
    [NOTE_NOT_OFF] = "fence-disproved",
    [NOTE_CALLED_OFF] = "fence-missed",
    [NOTE_CLOCK_STOOD] = "clock-stood",
    [NOTE_LEASE_SHORT] = "lease-short",
    [NOTE_TOO_FAR] = "voters-too-slow",
    [NOTE_NEAR_ENOUGH] = "voters-fast-enough",
    [NOTE_PROMISE_LAPSED] = "promise-lapsed",
    [NOTE_CLOCK_SLEWED] = "clock-slewed",
    [NOTE_CLOCK_STEADY] = "clock-steady",
    [NOTE_MAY_RUN] = "may-run",
    [NOTE_PATH_SILENT] = "network-lost",
    [NOTE_PATH_HEARD] = "network-back",
    [NOTE_PROVEN_DOWN] = "confirmed-down",
    [NOTE_DISBELIEVED] = "epoch-disbelieved",
    [NOTE_INCARNATION_DISBELIEVED] = "incarnation-disbelieved",
    [NOTE_RECORD_DISBELIEVED] = "commands-disbelieved",
    [NOTE_FOUND_OFF] = "found-off",
    [NOTE_STATUS_WORKS] = "fence-status-works",
    [NOTE_STATUS_FAILS] = "fence-status-fails",
    [NOTE_LEFT_OUT] = "member-noisy",
    [NOTE_UNLISTED] = "claim-ignored",
    [NOTE_TOO_MANY_ROLES] = "too-many-roles",
    [NOTE_WAITS] = "waiting",
    [NOTE_WAITED] = "waited",
    [NOTE_DEFERRED] = "deferred",
    [NOTE_HELD] = "held",
    [NOTE_FLAPS] = "failover-limit",
    [NOTE_QUARANTINED] = "quarantined",
    [NOTE_QUARANTINE_CLEARED] = "quarantine-cleared",
    [NOTE_DISARMED] = "disarmed",
    [NOTE_ARMED] = "armed",
    [NOTE_WITNESS_NEEDED] = "witness-needed",
    [NOTE_WITNESS_SPARE] = "witness-spare",
    [NOTE_WITNESS_EMPTY] = "witness-empty",
    [NOTE_WITNESS_VOTES] = "witness-votes",
    [NOTE_GENERATION] = "voters-changed",
    [NOTE_GENERATION_DOUBTED] = "generation-disbelieved",
    [NOTE_FORCED] = "quorum-forced",
    [NOTE_FORCE_OPEN] = "forced-quorum-open",
    [NOTE_FORCE_REFUSED] = "force-refused",
    [NOTE_JOINING] = "joining",
    [NOTE_JOIN_OVER] = "join-over",
    [NOTE_FENCE_DELAYED] = "fence-delayed",
    [NOTE_FENCE_BARRED] = "fence-barred",
    [NOTE_PARTNER_FORGOT] = "partner-state-lost",
    [NOTE_ALONE_NOT_STORED] = "alone-not-stored",
};

const char *note_word(enum note_kind kind)
{
	assert((unsigned)kind < NOTES);
	return note_words[kind];
}

const char *refused_vote_word(enum refusal_reason reason)
{
	static const char *const words[REFUSAL_REASONS] = {
	    [REFUSED_PROMISED] = "promised",      [REFUSED_ABSTAINING] = "abstaining",
	    [REFUSED_RELEARNING] = "state-lost",  [REFUSED_OLD_EPOCH] = "old-epoch",
	    [REFUSED_OLD_RECORD] = "old-command", [REFUSED_NOT_STORED] = "not-stored",
	    [REFUSED_SHARED] = "resource-shared",
	};
	assert((unsigned)reason < REFUSAL_REASONS);
	return words[reason];
}

const char *obstacle_word(enum obstacle obstacle)
{
	static const char *const words[OBSTACLES] = {
	    [OBSTACLE_NONE] = "none",
	    [OBSTACLE_UNWANTED] = "stopped",
	    [OBSTACLE_DISARMED] = "disarmed",
	    [OBSTACLE_UNFIT] = "unfit",
	    [OBSTACLE_CONSTRAINT] = "constraint",
	    [OBSTACLE_DISK] = "not-stored",
	    [OBSTACLE_RELEASING] = "releasing",
	    [OBSTACLE_ABSTAINING] = "abstaining",
	    [OBSTACLE_RELEARNING] = "state-lost",
	    [OBSTACLE_PROMISED] = "promised",
	    [OBSTACLE_CLAIMED] = "claimed",
	    [OBSTACLE_SHARED] = "resource-shared",
	    [OBSTACLE_QUORUM] = "no-quorum",
	    [OBSTACLE_VOTES] = "no-votes",
	    [OBSTACLE_SUCCESSOR] = "successor",
	    [OBSTACLE_BOOT] = "booting",
	    [OBSTACLE_FENCING] = "fencing",
	    [OBSTACLE_FENCE_TURN] = "fence-turn",
	    [OBSTACLE_FENCE_FAILED] = "fence-failed",
	    [OBSTACLE_NO_FENCE] = "no-fence",
	    [OBSTACLE_FLAPPING] = "failover-limit",
	    [OBSTACLE_RETRIED] = "shared-cause",
	    [OBSTACLE_RESERVED] = "reserved",
	};
	assert((unsigned)obstacle < OBSTACLES);
	return words[obstacle];
}
