/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One function for each sentence, and the table that names them; see note.h.
 */
#include "proto/explain/note.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "proto/explain/note_text.h"

static void span_words(struct span span, char *out, size_t size)
{
	int64_t us = (span.ns < 0 ? 0 : span.ns) / 1000;
	bool is_short = us < 10000000;
	if (us < 10000)
		snprintf(out, size, "%" PRId64 ".%03" PRId64 " ms", us / 1000, us % 1000);
	else
		snprintf(out, size, "%" PRId64 " %s", us / (is_short ? 1000 : 1000000),
		         is_short ? "ms" : "s");
}

static const char *name_of(const struct setup *setup, uint8_t member)
{
	return member < setup->member_count ? setup->members[member].name : "nobody";
}

static void words_of(const struct setup *setup, const struct note *note, struct words *words)
{
	words->note = note;
	uint8_t role = setup_role_of(setup, note->role);
	if (note->role == 0)
		words->role[0] = '\0';
	else if (role < setup->role_count)
		snprintf(words->role, sizeof words->role, "%s", setup->roles[role].name);
	else
		snprintf(words->role, sizeof words->role, "role-%016" PRIx64, note->role);
	words->peer = name_of(setup, note->peer);
	words->other = name_of(setup, note->other);
	span_words(note->span, words->span, sizeof words->span);
	constraint_text(setup, note->constraint, words->constraint);
}

static void joined(const struct words *w, char *out, size_t size)
{
	bool waits = w->note->span.ns > 0;
	snprintf(out, size, "joined as incarnation %" PRIu64 "; %s%s%s", w->note->epoch,
	         waits ? "grants no new votes for " : "continues with the promises ",
	         waits ? w->span : "and roles of its previous incarnation",
	         waits ? ", because its earlier promises are unknown" : "");
}

static void state_lost(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size,
	         "no usable state is stored here: does not vote until epochs and commands are "
	         "recovered from enough other members");
}

static void relearned(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "recovered its state from %" PRIu32 " other member%s", w->note->count,
	         w->note->count == 1 ? "" : "s");
}

static void abstention_over(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size, "may vote: every promise given before the start has expired");
}

static void peer_heard(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s is reachable (incarnation %" PRIu64 ")", w->peer, w->note->epoch);
}

static void peer_silent(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s is unreachable: no heartbeat for %s", w->peer, w->span);
}

static void peer_leaving(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s is shutting down", w->peer);
}

static void peer_one_way(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s is heard but does not hear this member: check the network from here to %s",
	         w->peer, w->peer);
}

static void path_silent(const struct words *w, char *out, size_t size)
{
	if (w->note->peer == NO_MEMBER)
		snprintf(out, size,
		         "network %" PRIu32 " is silent: no member heard on it for %s, while "
		         "others work; check its cable and switch",
		         w->note->count, w->span);
	else
		snprintf(out, size,
		         "network %" PRIu32 " to %s is silent: nothing heard on it for %s",
		         w->note->count, w->peer, w->span);
}

static void path_heard(const struct words *w, char *out, size_t size)
{
	bool is_all = w->note->peer == NO_MEMBER;
	snprintf(out, size, "network %" PRIu32 "%s%s works again", w->note->count,
	         is_all ? "" : " to ", is_all ? "" : w->peer);
}

static void config_differs(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s has a different configuration: deploy the same file", w->peer);
}

static void quorum_seen(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "quorum: %" PRIu32 " of %" PRIu32 " voters are reachable",
	         w->note->count, w->note->total);
}

static void quorum_lost(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "no quorum: only %" PRIu32 " of %" PRIu32 " voters are reachable; "
	         "no role can be acquired here",
	         w->note->count, w->note->total);
}

static void too_far(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "this node cannot own roles: the round trip to a majority of the voters is longer "
	         "than half the lease of %s; configure a longer lease",
	         w->span);
}

static void near_enough(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size, "a majority of the voters answers fast enough for the lease again");
}

static void promise_lapsed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "every longer promise has expired: after a reboot this member abstains for %s",
	         w->span);
}

static void paused(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "paused, requested on %s: acquires no roles", w->peer);
}

static void resumed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "resumed, requested on %s", w->peer);
}

static void disarmed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "disarmed for %s, requested on %s: no failover in the cluster%s%s",
	         w->span, w->peer, w->note->text[0] != '\0' ? ": " : "", w->note->text);
}

static void armed(const struct words *w, char *out, size_t size)
{
	bool typed = w->note->peer != NO_MEMBER;
	snprintf(out, size, "armed%s%s: failover is possible again",
	         typed ? ", requested on " : ", as the time has passed", typed ? w->peer : "");
}

static void request_refused(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s%s%s requested on %s refused: %s", w->role,
	         w->role[0] == '\0' ? "" : ": ", request_word((enum request_kind)w->note->count),
	         w->peer, verdict_word((enum verdict)w->note->detail));
}

static void incarnation_taken(const struct words *w, char *out, size_t size)
{
	/* Once or twice is a disk that was lost or put back. */
	if (w->note->count > 2)
		snprintf(
		    out, size,
		    "another machine uses the key and the address of this member: stop one of the "
		    "two, and give a clone a key of its own; continuing as incarnation %" PRIu64,
		    w->note->epoch);
	else
		snprintf(out, size,
		         "peers have seen a later incarnation of this member: continuing as "
		         "incarnation %" PRIu64,
		         w->note->epoch);
}

static void epochs_reserved(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "reserving epochs up to %" PRIu64 " on disk", w->note->epoch);
}

static void disbelieved(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s reports epoch %" PRIu64
	         ", which is not believed: far beyond what this member knows, or rising too fast; "
	         "does somebody else have the key of %s?",
	         w->peer, w->note->epoch, w->peer);
}

static void incarnation_disbelieved(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s reports incarnation %" PRIu64
	         " of this member, which no second member confirms: not believed",
	         w->peer, w->note->epoch);
}

static void record_disbelieved(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: %s reports new commands all the time: only one a second is believed; does "
	         "somebody else have the key of %s?",
	         w->role, w->peer, w->peer);
}

static void left_out(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s changes what it reports all the time: only one line a second about it is "
	         "logged; does somebody else have the key of %s?",
	         w->peer, w->peer);
}

static void unlisted(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: %s claims it, but is not among its nodes here, nor in a configuration that "
	         "a second member has: ignored",
	         w->role, w->peer);
}

static void too_many_roles(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s claims more than %" PRIu32
	         " roles that no other member has: the others get no vote here until a second node "
	         "or this member has read the same configuration",
	         w->peer, w->note->count);
}

static void pause_noticed(const struct words *w, char *out, size_t size)
{
	snprintf(
	    out, size,
	    "this process was not scheduled for %s; starting nothing until a majority confirms",
	    w->span);
}

static void quarantined(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s has dropped out %" PRIu32 " times: in quarantine for %s; it acquires "
	         "only roles that no other node can",
	         w->peer, w->note->count, w->span);
}

static void quarantine_cleared(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s is out of quarantine: cleared by an operator", w->peer);
}

static const struct sentence {
	enum note_level level;
	void (*write)(const struct words *words, char *out, size_t size);
} sentences[NOTES] = {
    [NOTE_JOINED] = {LEVEL_INFO, joined},
    [NOTE_STATE_LOST] = {LEVEL_WARNING, state_lost},
    [NOTE_RELEARNED] = {LEVEL_INFO, relearned},
    [NOTE_ABSTENTION_OVER] = {LEVEL_INFO, abstention_over},
    [NOTE_PEER_HEARD] = {LEVEL_INFO, peer_heard},
    [NOTE_PEER_SILENT] = {LEVEL_WARNING, peer_silent},
    [NOTE_PEER_LEAVING] = {LEVEL_INFO, peer_leaving},
    [NOTE_PEER_ONE_WAY] = {LEVEL_WARNING, peer_one_way},
    [NOTE_VOTERS_DIFFER] = {LEVEL_ERROR, note_voters_differ},
    [NOTE_CONFIG_DIFFERS] = {LEVEL_WARNING, config_differs},
    [NOTE_FILE_VOTERS_DIFFER] = {LEVEL_ERROR, note_file_voters_differ},
    [NOTE_QUORUM_SEEN] = {LEVEL_INFO, quorum_seen},
    [NOTE_QUORUM_LOST] = {LEVEL_ERROR, quorum_lost},
    [NOTE_SEEKING] = {LEVEL_INFO, note_seeking},
    [NOTE_WITHDRAWN] = {LEVEL_INFO, note_withdrawn},
    [NOTE_TAKEN] = {LEVEL_WARNING, note_taken},
    [NOTE_UP] = {LEVEL_WARNING, note_up},
    [NOTE_GRANTED] = {LEVEL_INFO, note_granted},
    [NOTE_REFUSED] = {LEVEL_INFO, note_refused},
    [NOTE_LEASE_OVER] = {LEVEL_ERROR, note_lease_over},
    [NOTE_STALLED] = {LEVEL_ERROR, note_stalled},
    [NOTE_LEASE_SHORT] = {LEVEL_WARNING, note_lease_short},
    [NOTE_TOO_FAR] = {LEVEL_ERROR, too_far},
    [NOTE_NEAR_ENOUGH] = {LEVEL_INFO, near_enough},
    [NOTE_PROMISE_LAPSED] = {LEVEL_INFO, promise_lapsed},
    [NOTE_RELEASING] = {LEVEL_WARNING, note_releasing},
    [NOTE_RELEASED] = {LEVEL_WARNING, note_released},
    [NOTE_FAILED_HERE] = {LEVEL_ERROR, note_failed_here},
    [NOTE_UNFIT] = {LEVEL_WARNING, note_unfit},
    [NOTE_FIT] = {LEVEL_INFO, note_fit},
    [NOTE_WANTED] = {LEVEL_WARNING, note_wanted},
    [NOTE_PAUSED] = {LEVEL_WARNING, paused},
    [NOTE_RESUMED] = {LEVEL_WARNING, resumed},
    [NOTE_RESTARTING] = {LEVEL_INFO, note_restarting},
    [NOTE_CLEARED] = {LEVEL_WARNING, note_cleared},
    [NOTE_REQUEST_REFUSED] = {LEVEL_WARNING, request_refused},
    [NOTE_INCARNATION_TAKEN] = {LEVEL_WARNING, incarnation_taken},
    [NOTE_EPOCHS_RESERVED] = {LEVEL_DEBUG, epochs_reserved},
    [NOTE_SHARED] = {LEVEL_WARNING, note_shared},
    [NOTE_OWNER_SEEN] = {LEVEL_WARNING, note_owner_seen},
    [NOTE_PAUSE_NOTICED] = {LEVEL_WARNING, pause_noticed},
    [NOTE_UNOWNED] = {LEVEL_ERROR, note_unowned},
    [NOTE_FENCING] = {LEVEL_WARNING, note_fencing},
    [NOTE_FENCED] = {LEVEL_WARNING, note_fenced},
    [NOTE_FENCE_FAILED] = {LEVEL_ERROR, note_fence_failed},
    [NOTE_FENCE_CANCELLED] = {LEVEL_WARNING, note_fence_cancelled},
    [NOTE_FREED_BY_OFF] = {LEVEL_WARNING, note_freed_by_off},
    [NOTE_NOT_OFF] = {LEVEL_ERROR, note_not_off},
    [NOTE_CALLED_OFF] = {LEVEL_ERROR, note_called_off},
    [NOTE_CLOCK_STOOD] = {LEVEL_WARNING, note_clock_stood},
    [NOTE_CLOCK_SLEWED] = {LEVEL_WARNING, note_clock_slewed},
    [NOTE_CLOCK_STEADY] = {LEVEL_INFO, note_clock_steady},
    [NOTE_PATH_SILENT] = {LEVEL_WARNING, path_silent},
    [NOTE_PATH_HEARD] = {LEVEL_INFO, path_heard},
    [NOTE_MAY_RUN] = {LEVEL_ERROR, note_may_run},
    [NOTE_PROVEN_DOWN] = {LEVEL_WARNING, note_proven_down},
    [NOTE_DISBELIEVED] = {LEVEL_ERROR, disbelieved},
    [NOTE_INCARNATION_DISBELIEVED] = {LEVEL_ERROR, incarnation_disbelieved},
    [NOTE_RECORD_DISBELIEVED] = {LEVEL_ERROR, record_disbelieved},
    [NOTE_FOUND_OFF] = {LEVEL_WARNING, note_found_off},
    [NOTE_STATUS_WORKS] = {LEVEL_INFO, note_status_works},
    [NOTE_STATUS_FAILS] = {LEVEL_WARNING, note_status_fails},
    [NOTE_LEFT_OUT] = {LEVEL_ERROR, left_out},
    [NOTE_UNLISTED] = {LEVEL_ERROR, unlisted},
    [NOTE_TOO_MANY_ROLES] = {LEVEL_ERROR, too_many_roles},
    [NOTE_WAITS] = {LEVEL_INFO, note_waits},
    [NOTE_WAITED] = {LEVEL_WARNING, note_waited},
    [NOTE_DEFERRED] = {LEVEL_WARNING, note_deferred},
    [NOTE_HELD] = {LEVEL_ERROR, note_held},
    [NOTE_FLAPS] = {LEVEL_WARNING, note_flaps},
    [NOTE_QUARANTINED] = {LEVEL_WARNING, quarantined},
    [NOTE_QUARANTINE_CLEARED] = {LEVEL_INFO, quarantine_cleared},
    [NOTE_DISARMED] = {LEVEL_WARNING, disarmed},
    [NOTE_ARMED] = {LEVEL_WARNING, armed},
    [NOTE_WITNESS_NEEDED] = {LEVEL_WARNING, note_witness_needed},
    [NOTE_WITNESS_SPARE] = {LEVEL_INFO, note_witness_spare},
    [NOTE_WITNESS_EMPTY] = {LEVEL_WARNING, note_witness_empty},
    [NOTE_WITNESS_VOTES] = {LEVEL_INFO, note_witness_votes},
    [NOTE_GENERATION] = {LEVEL_WARNING, note_generation},
    [NOTE_GENERATION_DOUBTED] = {LEVEL_ERROR, note_generation_doubted},
    [NOTE_FORCED] = {LEVEL_WARNING, note_forced},
    [NOTE_FORCE_OPEN] = {LEVEL_WARNING, note_force_open},
    [NOTE_FORCE_REFUSED] = {LEVEL_ERROR, note_force_refused},
    [NOTE_JOINING] = {LEVEL_WARNING, note_joining},
    [NOTE_JOIN_OVER] = {LEVEL_INFO, note_join_over},
    [NOTE_FENCE_DELAYED] = {LEVEL_WARNING, note_fence_delayed},
    [NOTE_FENCE_BARRED] = {LEVEL_ERROR, note_fence_barred},
    [NOTE_PARTNER_FORGOT] = {LEVEL_WARNING, note_partner_forgot},
    [NOTE_ALONE_NOT_STORED] = {LEVEL_ERROR, note_alone_not_stored},
};

enum note_level note_level(const struct note *note)
{
	assert((unsigned)note->kind < NOTES);
	return sentences[note->kind].level;
}

void note_format(const struct setup *setup, const struct note *note, char *out, size_t size)
{
	struct words words;
	assert((unsigned)note->kind < NOTES);
	words_of(setup, note, &words);
	sentences[note->kind].write(&words, out, size);
}

/*
 * One table for each kind of word. failoverd-status(5) lists them under JOURNAL.
 */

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
