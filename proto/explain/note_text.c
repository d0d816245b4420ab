/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One table for each kind of reason; see note_text.h.
 */
#include "proto/explain/note_text.h"

#include <inttypes.h>
#include <stdio.h>

#include "proto/base/generation.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/explain/note.h"
#include "proto/state/effect.h"

const char *note_refusal_text(uint8_t reason)
{
	static const char *const texts[REFUSAL_REASONS] = {
	    [REFUSED_PROMISED] = "this vote is promised to another node",
	    [REFUSED_ABSTAINING] = "this member abstains: its earlier promises are unknown",
	    [REFUSED_RELEARNING] = "this member lost its state and has not heard a majority yet",
	    [REFUSED_OLD_EPOCH] = "the epoch is not above those granted before",
	    [REFUSED_SHARED] = "a resource of it is promised to another node in another role",
	    [REFUSED_OLD_RECORD] = "the candidate has not seen the latest operator command yet",
	    [REFUSED_NOT_STORED] = "this member has not stored on disk what a vote needs",
	};
	return reason < REFUSAL_REASONS ? texts[reason] : "?";
}

const char *note_release_text(uint8_t reason)
{
	static const char network[] =
	    "no member hears this node on the network of its address, where another node is heard; "
	    "check the cable, the port and its VLAN";
	static const char *const texts[RELEASE_REASONS] = {
	    [RELEASE_MOVE] = "moved by an operator",
	    [RELEASE_STOP] = "stopped by an operator",
	    [RELEASE_FAILED] = "failed on this node",
	    [RELEASE_UNFIT] = "this node cannot run it now",
	    [RELEASE_LEAVE] = "this daemon is shutting down",
	    [RELEASE_FAILBACK] = "failback to a preferred node",
	    [RELEASE_RESTARTED] = "the daemon came back after the lease had expired",
	    [RELEASE_NETWORK] = network,
	    [RELEASE_RETIRED] = "the configuration no longer lets this node own it",
	    [RELEASE_CONSTRAINT] = "another role does not allow it here",
	};
	return reason < RELEASE_REASONS ? texts[reason] : "?";
}

const char *obstacle_text(enum obstacle obstacle)
{
	static const char *const texts[OBSTACLES] = {
	    [OBSTACLE_NONE] = "nothing",
	    [OBSTACLE_UNWANTED] = "stopped by an operator",
	    [OBSTACLE_DISARMED] = "the cluster is disarmed, and another node owned it last",
	    [OBSTACLE_UNFIT] = "it is not ready",
	    [OBSTACLE_CONSTRAINT] = "another role does not allow it here",
	    [OBSTACLE_DISK] = "it has not stored on disk what a claim needs",
	    [OBSTACLE_RELEASING] = "its own resources are not down yet",
	    [OBSTACLE_ABSTAINING] = "it abstains until every promise it may have given has expired",
	    [OBSTACLE_RELEARNING] = "it lost its state and has not heard enough other members yet",
	    [OBSTACLE_PROMISED] = "its own vote is promised to another node",
	    [OBSTACLE_CLAIMED] = "another node claims it",
	    [OBSTACLE_SHARED] =
		"a resource of it may still be up in another role, as configured on another node",
	    [OBSTACLE_QUORUM] = "too few voters are reachable",
	    [OBSTACLE_VOTES] = "the other voters have promised or withhold their votes",
	    [OBSTACLE_BOOT] = "a preferred node may still be booting or reloading",
	    [OBSTACLE_SUCCESSOR] = "the node it was handed to has precedence",
	    [OBSTACLE_FENCING] = "the last owner is being fenced first",
	    [OBSTACLE_FENCE_TURN] = "a higher-ranked node has to fence the last owner first",
	    [OBSTACLE_FENCE_FAILED] = "the last owner could not be fenced from here",
	    [OBSTACLE_FLAPPING] = "it has failed over too often, and waits before it does again",
	    [OBSTACLE_RETRIED] = "its failures seem to share a cause, so its last owner retries it",
	    [OBSTACLE_RESERVED] = "other roles have to reach their nodes first",
	    [OBSTACLE_NO_FENCE] =
		("the last owner has to be fenced first, and this node has no fence agent for it"),
	};
	return texts[obstacle];
}

/*
 * The sentences about a role on this member: votes, leases, starts, releases, commands.
 */

void note_seeking(const struct words *w, char *out, size_t size)
{
	char higher[48];
	snprintf(higher, sizeof higher, "%" PRIu32 " higher-ranked candidate%s", w->note->count,
	         w->note->count == 1 ? "" : "s");
	snprintf(out, size, "%s: requesting votes at epoch %" PRIu64 ": no owner; %s", w->role,
	         w->note->epoch, w->note->count == 0 ? "highest-ranked candidate" : higher);
}

void note_withdrawn(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: withdrawn from epoch %" PRIu64 ": %" PRIu32 " of %" PRIu32 " votes", w->role,
	         w->note->epoch, w->note->count, w->note->total);
}

void note_taken(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: acquired at epoch %" PRIu64 ": %" PRIu32 " of %" PRIu32 " votes, lease %s",
	         w->role, w->note->epoch, w->note->count, w->note->total, w->span);
}

void note_held(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: held without a majority at epoch %" PRIu64
	         ", as requested: another node may run it, too",
	         w->role, w->note->epoch);
}

void note_deferred(const struct words *w, char *out, size_t size)
{
	const bool is_known = w->note->detail < RELEASE_REASONS;
	snprintf(out, size, "%s: release at epoch %" PRIu64 " deferred during maintenance: %s",
	         w->role, w->note->epoch,
	         is_known ? release_word((enum release_reason)w->note->detail) : "?");
}

void note_flaps(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: failed over as often as failover_limit allows (%" PRIu32
	         "): not again for %s",
	         w->role, w->note->count, w->span);
}

void note_shared(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: a resource that this configuration adds may still be up in another role, as "
	         "configured on another node: it starts when that node has reloaded",
	         w->role);
}

void note_up(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: up at epoch %" PRIu64 ", %s after it was acquired", w->role,
	         w->note->epoch, w->span);
}

void note_granted(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: vote granted to %s at epoch %" PRIu64 ", promised for %s", w->role,
	         w->peer, w->note->epoch, w->span);
}

void note_refused(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: no vote for %s at epoch %" PRIu64 ": %s", w->role, w->peer,
	         w->note->epoch, note_refusal_text(w->note->detail));
}

void note_lease_over(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: lease expired at epoch %" PRIu64 ": no quorum for %s; "
	         "forcing release",
	         w->role, w->note->epoch, w->span);
}

void note_stalled(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: lease expired at epoch %" PRIu64 ": its resources have not answered for %s; "
	         "forcing release",
	         w->role, w->note->epoch, w->span);
}

void note_lease_short(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: lease of epoch %" PRIu64
	         " expired soon after it was acquired; not retried here for %s; is the lease long "
	         "enough for the round trips and losses to the voters?",
	         w->role, w->note->epoch, w->span);
}

void note_releasing(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: releasing at epoch %" PRIu64 ": %s%s%s", w->role, w->note->epoch,
	         w->constraint[0] != '\0' ? w->constraint : note_release_text(w->note->detail),
	         w->note->peer == NO_MEMBER ? "" : "; next is ",
	         w->note->peer == NO_MEMBER ? "" : w->peer);
}

void note_released(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: released epoch %" PRIu64 " after %s%s%s", w->role, w->note->epoch,
	         w->span, w->note->peer == NO_MEMBER ? "" : ", for ",
	         w->note->peer == NO_MEMBER ? "" : w->peer);
}

void note_failed_here(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: failed on this node at epoch %" PRIu64 " (%" PRIu32 " time%s); will not be "
	         "retried here for %s",
	         w->role, w->note->epoch, w->note->count, w->note->count == 1 ? "" : "s", w->span);
}

void note_unfit(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: this node cannot own it: %s", w->role,
	         unfit_word((enum unfit)w->note->detail));
}

void note_fit(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: this node can own it", w->role);
}

void note_wanted(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: wanted %s, requested on %s", w->role,
	         wanted_word((enum wanted)w->note->detail), w->peer);
}

void note_cleared(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: failures cleared, requested on %s: will be retried", w->role,
	         w->peer);
}

void note_restarting(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: %s in place, requested on %s", w->role,
	         w->note->detail != 0 ? "reload" : "restart", w->peer);
}

void note_owner_seen(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: %s owns it at epoch %" PRIu64, w->role, w->peer, w->note->epoch);
}

void note_waits(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: %s: waiting for at most %s", w->role, w->constraint, w->span);
}

void note_waited(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: %s; waited for %s: starting without it", w->role, w->constraint,
	         w->span);
}

void note_unowned(const struct words *w, char *out, size_t size)
{
	bool is_unfit = w->note->detail == OBSTACLE_UNFIT;
	snprintf(out, size, "%s: no owner for %s; this node cannot acquire it: %s%s%s%s", w->role,
	         w->span,
	         w->constraint[0] != '\0' ? w->constraint
	                                  : obstacle_text((enum obstacle)w->note->detail),
	         is_unfit ? ": " : "", is_unfit ? unfit_word((enum unfit)w->note->count) : "",
	         w->note->total > 0 ? "; otherwise it would have failed over to this node" : "");
}

/*
 * The sentences about who the voters are; see membership.c.
 */

void note_voters_differ(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s has a different voter set: its votes do not count here, nor "
	         "ours there",
	         w->peer);
}

void note_file_voters_differ(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size,
	         "the configuration file has a different voter set than this cluster was started "
	         "with; keeping the old one (to change it: set-voters)");
}

void note_generation(const struct words *w, char *out, size_t size)
{
	const struct note *note = w->note;
	const char *who = note->peer == NO_MEMBER ? "a former member" : w->peer;
	const char *what = note->total != 0 ? " has no vote for now (dynamic)" : " has no vote";
	if (note->detail == CHANGE_ADD)
		what = " has a vote";
	if (note->detail == CHANGE_ADD && note->peer == NO_MEMBER)
		who = "a member that this file does not name";
	if (note->detail != CHANGE_ADD && note->detail != CHANGE_REMOVE) {
		who = "";
		what =
		    note->detail == CHANGE_RENEW ? "the voters stay" : "caught up with the others";
	}
	snprintf(out, size, "generation %" PRIu64 ": %s%s; a majority is %" PRIu32 " of %" PRIu32,
	         note->epoch, who, what, note->count / 2 + 1, note->count);
}

void note_generation_doubted(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s alone says that the voters have changed, which is not believed; if the quorum "
	         "was forced there, start this member again with run --join",
	         w->peer);
}

void note_forced(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "quorum was forced on %s%s: %s",
	         w->note->peer == NO_MEMBER ? "a former member" : w->peer,
	         w->note->detail != 0 ? ", with no other member running" : "",
	         w->note->text == NULL ? "" : w->note->text);
}

void note_force_open(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size,
	         "the forced quorum is open: all its voters were heard, and their "
	         "earlier promises are over");
}

void note_force_refused(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "refusing the forced quorum of %s: the other members may have a majority that it "
	         "does not know of; switch them off and force it again",
	         w->peer);
}

void note_joining(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size, "joining: no vote until the running cluster is heard");
}

void note_join_over(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size, "no longer joining");
}

/*
 * What is said of a clock that a time daemon slews, or that stood still. Decides nothing.
 */

void note_clock_slewed(const struct words *w, char *out, size_t size)
{
	const uint32_t ppm = w->note->count;

	snprintf(out, size,
	         "the clock of this host runs %u.%u %% %s, more than the %d %% that promises allow "
	         "for: a time daemon slews it (chrony: maxslewrate); %s meanwhile",
	         ppm / 10000, ppm / 1000 % 10, w->note->detail == 1 ? "fast" : "slow",
	         DRIFT_PER_MILLE / 10,
	         w->note->detail == 1 ? "promises are longer" : "leases are shorter");
}

void note_clock_steady(const struct words *w, char *out, size_t size)
{
	(void)w;
	snprintf(out, size, "the clock of this host runs at its own rate again");
}

void note_clock_stood(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "the clock of this host stopped for %s, as in a paused virtual machine; every "
	         "lease expires that much earlier",
	         w->span);
}

/*
 * The sentences about switching hosts off, one function each; note.c names them.
 */

void note_fencing(const struct words *w, char *out, size_t size)
{
	const bool is_pair = w->note->role == 0;
	snprintf(out, size, "%s%sfencing %s (incarnation %" PRIu64 ", at most %s): %s", w->role,
	         is_pair ? "" : ": ", w->peer, w->note->epoch, w->span,
	         is_pair ? "this node continues alone once it is off"
	                 : "it may still run the role, without quorum for a lease");
}

void note_fence_delayed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "fencing %s in %s: if it is only cut off, it fences this node first",
	         w->peer, w->span);
}

void note_fence_barred(const struct words *w, char *out, size_t size)
{
	snprintf(
	    out, size,
	    "not fencing %s: it may have continued without this node; waiting for it (if it is "
	    "off and stays off: force-quorum --others-are-off)",
	    w->peer);
}

void note_partner_forgot(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s has lost its state and may have run alone before: skipping epochs; commands "
	         "given there meanwhile are lost, check status",
	         w->peer);
}

void note_alone_not_stored(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "cannot continue without %s: the state is not stored; %s until a write succeeds",
	         w->peer, w->note->detail != 0 ? "silent" : "waiting");
}

void note_fenced(const struct words *w, char *out, size_t size)
{
	snprintf(
	    out, size,
	    "%s fenced, power-off confirmed after %s: votes for its incarnations up to %" PRIu64
	    " are free",
	    w->peer, w->span, w->note->epoch);
}

void note_fence_failed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s could not be fenced (%" PRIu32
	         " time%s in a row); not taking over its roles, retrying in %s",
	         w->peer, w->note->count, w->note->count == 1 ? "" : "s", w->span);
}

void note_fence_cancelled(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s need not be fenced any more; its agent may have powered it off already",
	         w->peer);
}

void note_freed_by_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: vote for %s at epoch %" PRIu64 " is free: %s %s", w->role, w->peer,
	         w->note->epoch, w->other,
	         w->note->count != 0 ? "reports that node powered off" : "had that node fenced");
}

void note_not_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s was not fenced: its fence agent reported success but the node is alive, or it "
	         "controls another host; fencing protects no role until that is repaired",
	         w->peer);
}

void note_called_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s reports that this host was fenced, but it is alive: the fence agent for this "
	         "host had no effect, or controls another host; fencing protects no role until "
	         "that is repaired",
	         w->peer);
}

void note_found_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s is powered off: no heartbeat for %s, and its fence agent confirms it to %s",
	         w->peer, w->span, w->other);
}

void note_status_works(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "the fence agent of %s reports it on after %s", w->peer, w->span);
}

void note_status_fails(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         w->note->count != 0
	             ? "the fence agent of %s reports it off, although it was heard just before: "
	               "check the agent, then reload"
	             : "the fence agent of %s reports no status: fencing with it is likely to fail",
	         w->peer);
}

/*
 * What is said of a release that nothing has proved. Decides nothing.
 */

void note_may_run(const struct words *w, char *out, size_t size)
{
	if (w->note->peer == NO_MEMBER && w->note->span.ns < 0)
		snprintf(out, size,
		         "%s: epoch %" PRIu64 " may still run here: a stop has failed; keeping the "
		         "lease until it succeeds or an operator clears it",
		         w->role, w->note->epoch);
	else if (w->note->peer == NO_MEMBER)
		snprintf(out, size,
		         "%s: epoch %" PRIu64
		         " may still run here: not confirmed down %s after its lease expired; "
		         "other nodes may start it; repeating the stop",
		         w->role, w->note->epoch, w->span);
	else
		snprintf(out, size,
		         "%s: may still run on %s, too: epoch %" PRIu64
		         " is not confirmed down there",
		         w->role, w->peer, w->note->epoch);
}

void note_proven_down(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: confirmed down on %s, where it might still have run", w->role,
	         w->peer);
}

/*
 * The sentences about the passive witness; see passive.c.
 */

void note_witness_needed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: its lease needs the vote of %s: too few other members answer",
	         w->role, w->peer);
}

void note_witness_spare(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: members alone are a majority again; %s is not needed", w->role,
	         w->peer);
}

void note_witness_empty(const struct words *w, char *out, size_t size)
{
	const char *why = w->note->count == 0
	                      ? "has no votes yet"
	                      : "has lost votes, as when a backup or an empty disk takes its place";

	snprintf(out, size,
	         "%s %s: it votes after a minute with a majority of members that have their state; "
	         "without them it takes force-quorum",
	         w->peer, why);
}

void note_witness_votes(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s votes", w->peer);
}
