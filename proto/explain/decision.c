/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The journal's word, the level and the sentence of each decision. A sentence is a template, or a
 * function where it has variants.
 */
#include "proto/explain/decision.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "proto/base/generation.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/explain/template.h"
#include "proto/state/copy_state.h"
#include "proto/state/effect.h"

/* The parts of a decision as text. */
struct words {
	const struct decision *decision;
	char role[NAME_BYTES + 8];
	const char *peer, *other;
	char constraint[CONSTRAINT_TEXT_BYTES];
	char span[32];
};

static const char *refusal_text(uint8_t reason)
{
	static const char *const texts[REFUSAL_REASONS] = {
	    [REFUSED_PROMISED] = "this member's vote is already promised to another node",
	    [REFUSED_ABSTAINING] = "this member abstains from voting for now: it does not know "
				   "which votes it promised earlier",
	    [REFUSED_RELEARNING] = "this member has no saved state, and the other members have not "
				   "admitted it as a voter yet",
	    [REFUSED_OLD_EPOCH] = "the requested epoch is not above the epochs that this member "
				  "has already voted for",
	    [REFUSED_SHARED] = "this member's vote for one of the role's resources is promised to "
			       "another node, in another role",
	    [REFUSED_OLD_RECORD] =
		"the candidate has not seen the latest operator command or list of in-sync copies",
	    [REFUSED_NOT_STORED] =
		"this member has not yet stored on disk the state that a vote needs",
	};
	return reason < REFUSAL_REASONS ? texts[reason] : "?";
}

static const char *release_text(uint8_t reason)
{
	static const char network[] =
	    "clients cannot reach this node on the network of the role's address, which works for "
	    "another node; check the cable, the port and its VLAN";
	static const char *const texts[RELEASE_REASONS] = {
	    [RELEASE_MOVE] = "moved by an operator",
	    [RELEASE_STOP] = "stopped by an operator",
	    [RELEASE_FAILED] = "failed on this node",
	    [RELEASE_UNFIT] = "this node cannot run the role now",
	    [RELEASE_LEAVE] = "this daemon is shutting down",
	    [RELEASE_FAILBACK] = "failback to a preferred node",
	    [RELEASE_RESTARTED] = "the daemon came back after the lease had expired",
	    [RELEASE_NETWORK] = network,
	    [RELEASE_RETIRED] = "the configuration no longer lets this node own the role",
	    [RELEASE_CONSTRAINT] = "a constraint with another role does not allow this role here",
	    [RELEASE_PENALTY] = "another node has a lower penalty for failing probes",
	    [RELEASE_DISK] = "a file system of the role does not work on this node",
	};
	return reason < RELEASE_REASONS ? texts[reason] : "?";
}

const char *obstacle_remedy(enum obstacle obstacle)
{
	static const char *const remedies[OBSTACLES] = {
	    [OBSTACLE_DISARMED] = "run `failoverd maintenance --cluster --end`",
	    [OBSTACLE_RELEARNING] =
		"start and connect all members, so that they admit this member as a voter; if they "
		"are lost, see `failoverd help force-quorum`",
	    [OBSTACLE_FENCE_FAILED] = "repair the fence agent, or start the last owner again",
	    [OBSTACLE_NO_FENCE] =
		"add a [fence] section for the role's last owner, or start that node again",
	};
	assert((unsigned)obstacle < OBSTACLES);
	return remedies[obstacle];
}

const char *obstacle_text(enum obstacle obstacle)
{
	static const char *const texts[OBSTACLES] = {
	    [OBSTACLE_NONE] = "nothing",
	    [OBSTACLE_UNWANTED] = "stopped by an operator",
	    [OBSTACLE_DISARMED] =
		"the cluster is in maintenance, and another node owned the role last",
	    [OBSTACLE_UNFIT] = "the node is not ready to run the role",
	    [OBSTACLE_CONSTRAINT] = "a constraint with another role does not allow this role here",
	    [OBSTACLE_DISK] =
		"the node has not yet stored on disk the state that it needs to claim the role",
	    [OBSTACLE_RELEASING] = "the role's resources on the node have not stopped yet",
	    [OBSTACLE_ABSTAINING] = "the node abstains from voting until every vote that it may "
				    "have promised earlier has expired",
	    [OBSTACLE_RELEARNING] = "the node has no saved state, and the other members have not "
				    "admitted it as a voter yet",
	    [OBSTACLE_PROMISED] = "the node's own vote is promised to another node",
	    [OBSTACLE_CLAIMED] = "another node claims the role",
	    [OBSTACLE_SHARED] = "one of the role's resources may still be up in another role, as "
				"configured on another node",
	    [OBSTACLE_QUORUM] = "too few voters are reachable",
	    [OBSTACLE_VOTES] =
		"the other voters have promised their votes to another node, or withhold them",
	    [OBSTACLE_BOOT] = "a preferred node may still be booting or reloading",
	    [OBSTACLE_SUCCESSOR] = "the node that the role was handed to has precedence",
	    [OBSTACLE_FENCING] = "the last owner is being fenced first",
	    [OBSTACLE_FENCE_TURN] = "a higher-ranked node has to fence the last owner first",
	    [OBSTACLE_FENCE_FAILED] = "the last owner could not be fenced from here",
	    [OBSTACLE_FLAPPING] =
		"the role has failed over too often, and the next failover is delayed",
	    [OBSTACLE_RETRIED] =
		"the role's failures seem to share a cause, so its last owner retries it",
	    [OBSTACLE_RESERVED] = "other roles have to be placed on their nodes first",
	    [OBSTACLE_NO_FENCE] =
		("the last owner has to be fenced first, and this node has no fence agent for it"),
	};
	return texts[obstacle];
}

static void write_seeking(const struct words *w, char *out, size_t size)
{
	char higher[48];
	snprintf(higher, sizeof higher, "%" PRIu32 " higher-ranked candidate%s", w->decision->count,
	         w->decision->count == 1 ? "" : "s");
	snprintf(out, size, "%s: requesting votes at epoch %" PRIu64 ": no owner; %s", w->role,
	         w->decision->epoch, w->decision->count == 0 ? "highest-ranked candidate" : higher);
}

static void write_deferred(const struct words *w, char *out, size_t size)
{
	const bool is_known = w->decision->detail < RELEASE_REASONS;
	snprintf(out, size, "%s: release at epoch %" PRIu64 " deferred during maintenance: %s",
	         w->role, w->decision->epoch,
	         is_known ? release_word((enum release_reason)w->decision->detail) : "?");
}

static void write_refused(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: no vote for %s at epoch %" PRIu64 ": %s", w->role, w->peer,
	         w->decision->epoch, refusal_text(w->decision->detail));
}

static void write_releasing(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: releasing at epoch %" PRIu64 ": %s%s%s", w->role,
	         w->decision->epoch,
	         w->constraint[0] != '\0' ? w->constraint : release_text(w->decision->detail),
	         w->decision->peer == NO_MEMBER ? "" : "; next is ",
	         w->decision->peer == NO_MEMBER ? "" : w->peer);
}

static void write_released(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: released epoch %" PRIu64 " after %s%s%s", w->role,
	         w->decision->epoch, w->span, w->decision->peer == NO_MEMBER ? "" : ", for ",
	         w->decision->peer == NO_MEMBER ? "" : w->peer);
}

static void write_failed_here(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s: failed on this node at epoch %" PRIu64 " (%" PRIu32 " time%s); will not be "
	         "retried here for %s",
	         w->role, w->decision->epoch, w->decision->count,
	         w->decision->count == 1 ? "" : "s", w->span);
}

static void write_unfit(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: this node cannot own it: %s", w->role,
	         condition_word((enum condition_code)w->decision->detail));
}

static void write_penalty(const struct words *w, char *out, size_t size)
{
	const char *why = w->decision->text != NULL ? w->decision->text : "";
	snprintf(out, size, "%s: penalty %" PRIu32 " on this node%s%s", w->role, w->decision->count,
	         why[0] != '\0' ? ": " : "", why);
}

static void write_stale(const struct words *w, char *out, size_t size)
{
	static const char *const texts[STALE_REASONS] = {
	    [STALE_NOT] = "it was left out of the set of in-sync copies",
	    [STALE_REMOVED] = "the node is no longer among the role's nodes",
	    [STALE_UNREACHABLE] = "the node is unreachable",
	    [STALE_LEAVING] = "the node is shutting down",
	    [STALE_DAMAGED] = "the replica is broken, or no longer has the same data",
	    [STALE_DIVERGED] = "the replica cannot replicate from the primary",
	    [STALE_UNAWAITED] = "the primary does not wait for this replica to confirm writes",
	    [STALE_DISCONNECTED] = "the replica is not connected to the primary",
	    [STALE_LAGGING] = "the replica lags behind the primary by more than max_lag",
	    [STALE_SURPLUS] = "enough other copies are in sync",
	    [STALE_WITHDRAWN] = "an operator is restarting or rebuilding the replica",
	};
	const uint8_t reason = w->decision->detail;
	snprintf(out, size, "%s: the copy on %s is stale: %s; %" PRIu32 " of %" PRIu32 " in sync",
	         w->role, w->peer, reason < STALE_REASONS ? texts[reason] : "?", w->decision->count,
	         w->decision->total);
}

static void write_wanted(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: wanted %s, requested on %s", w->role,
	         wanted_word((enum wanted)w->decision->detail), w->peer);
}

static void write_restarting(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: %s in place, requested on %s", w->role,
	         w->decision->detail != 0 ? "reload" : "restart", w->peer);
}

static void write_unowned(const struct words *w, char *out, size_t size)
{
	bool is_unfit = w->decision->detail == OBSTACLE_UNFIT;
	const bool is_stale = w->decision->count == CONDITION_STALE;
	if (is_unfit && (is_stale || w->decision->count == CONDITION_FAILED)) {
		snprintf(out, size, "%s: no owner for %s; this node cannot acquire it: %s", w->role,
		         w->span, is_stale ? "its data is not current" : "it has failed here");
		return;
	}
	snprintf(out, size, "%s: no owner for %s; this node cannot acquire it: %s%s%s%s", w->role,
	         w->span,
	         w->constraint[0] != '\0' ? w->constraint
	                                  : obstacle_text((enum obstacle)w->decision->detail),
	         is_unfit ? ": " : "",
	         is_unfit ? condition_word((enum condition_code)w->decision->count) : "",
	         w->decision->total > 0 ? "; otherwise it would have failed over to this node"
	                                : "");
}

static void write_generation(const struct words *w, char *out, size_t size)
{
	const struct decision *decision = w->decision;
	const char *who = decision->peer == NO_MEMBER ? "a former member" : w->peer;
	const char *what = decision->total != 0 ? " has no vote for now" : " has no vote";
	if (decision->detail == CHANGE_ADD)
		what = " has a vote";
	if (decision->detail == CHANGE_ADD && decision->peer == NO_MEMBER)
		who = "a member that this configuration file does not name";
	if (decision->detail != CHANGE_ADD && decision->detail != CHANGE_REMOVE) {
		who = "";
		what = "this member adopted the other members' newer set of voters";
	}
	snprintf(out, size, "generation %" PRIu64 ": %s%s; a majority is %" PRIu32 " of %" PRIu32,
	         decision->epoch, who, what, decision->count / 2 + 1, decision->count);
}

static void write_forced(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "quorum was forced on %s%s: %s",
	         w->decision->peer == NO_MEMBER ? "a former member" : w->peer,
	         w->decision->detail != 0 ? ", with the other members declared powered off" : "",
	         w->decision->text == NULL ? "" : w->decision->text);
}

static void write_clock_slewed(const struct words *w, char *out, size_t size)
{
	const uint32_t ppm = w->decision->count;

	snprintf(out, size,
	         "the clock of this host runs %u.%u %% %s, more than the %d %% drift that leases "
	         "allow for: a time daemon slews it (chrony: maxslewrate); %s meanwhile",
	         ppm / 10000, ppm / 1000 % 10, w->decision->detail == 1 ? "fast" : "slow",
	         DRIFT_PER_MILLE / 10,
	         w->decision->detail == 1 ? "promises are longer" : "leases are shorter");
}

static void write_fencing(const struct words *w, char *out, size_t size)
{
	const bool is_pair = w->decision->role == 0;
	snprintf(out, size, "%s%sfencing %s (incarnation %" PRIu64 ", at most %s): %s", w->role,
	         is_pair ? "" : ": ", w->peer, w->decision->epoch, w->span,
	         is_pair ? "this node continues alone once the other node is powered off"
	                 : "that node may still run the role, without quorum for a lease");
}

static void write_alone_unstored(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "cannot continue without node %s: the state file is not written; this node is %s "
	         "until a write succeeds",
	         w->peer, w->decision->detail != 0 ? "silent" : "waiting");
}

static void write_fence_failed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "%s could not be fenced (%" PRIu32
	         " time%s in a row); not taking over its roles, retrying in %s",
	         w->peer, w->decision->count, w->decision->count == 1 ? "" : "s", w->span);
}

static void write_freed_by_off(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s: vote for %s at epoch %" PRIu64 " can go to another node: %s %s",
	         w->role, w->peer, w->decision->epoch, w->other,
	         w->decision->count != 0 ? "reports that node powered off"
	                                 : "had that node fenced");
}

static void write_status_fails(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         w->decision->count != 0
	             ? "the fence agent of %s reports it off, although the node was heard just "
	               "before: check the agent, then reload"
	             : "the fence agent of %s reports no status: fencing with it is likely to fail",
	         w->peer);
}

static void write_may_run(const struct words *w, char *out, size_t size)
{
	if (w->decision->peer == NO_MEMBER && w->decision->span.ns < 0)
		snprintf(out, size,
		         "%s: epoch %" PRIu64 " may still run here: a stop has failed; keeping the "
		         "lease until it succeeds or an operator clears it",
		         w->role, w->decision->epoch);
	else if (w->decision->peer == NO_MEMBER)
		snprintf(out, size,
		         "%s: epoch %" PRIu64
		         " may still run here: not confirmed down %s after its lease expired; "
		         "other nodes may start it; repeating the stop",
		         w->role, w->decision->epoch, w->span);
	else
		snprintf(out, size,
		         "%s: may still run on %s, too: epoch %" PRIu64
		         " is not confirmed down there",
		         w->role, w->peer, w->decision->epoch);
}

static void write_witness_empty(const struct words *w, char *out, size_t size)
{
	const char *why =
	    w->decision->count == 0
		? "has no stored votes yet"
		: "has lost stored votes, as when a backup or an empty disk takes its place";

	snprintf(out, size,
	         "witness %s %s: it votes after a minute with a majority of members that have "
	         "their state; without them, use force-quorum",
	         w->peer, why);
}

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

static void words_of(const struct setup *setup, const struct decision *decision,
                     struct words *words)
{
	words->decision = decision;
	uint8_t role = setup_role_of(setup, decision->role);
	if (decision->role == 0)
		words->role[0] = '\0';
	else if (role < setup->role_count)
		snprintf(words->role, sizeof words->role, "%s", setup->roles[role].name);
	else
		snprintf(words->role, sizeof words->role, "role-%016" PRIx64, decision->role);
	words->peer = name_of(setup, decision->peer);
	words->other = name_of(setup, decision->other);
	span_words(decision->span, words->span, sizeof words->span);
	constraint_text(setup, decision->constraint, words->constraint);
}

static void joined(const struct words *w, char *out, size_t size)
{
	const bool waits = w->decision->span.ns > 0;
	const char *rest = w->decision->detail != 0
	                       ? "continues with the promises and roles of its previous incarnation"
	                       : "every promise given before the start has expired";
	snprintf(out, size, "joined as incarnation %" PRIu64 "; %s%s%s", w->decision->epoch,
	         waits ? "grants no new votes for " : rest, waits ? w->span : "",
	         waits ? ", because its earlier promises are unknown" : "");
}

static void path_silent(const struct words *w, char *out, size_t size)
{
	if (w->decision->peer == NO_MEMBER)
		snprintf(out, size,
		         "network %" PRIu32 " is silent: no member heard on it for %s, while "
		         "others work; check its cable and switch",
		         w->decision->count, w->span);
	else
		snprintf(out, size,
		         "network %" PRIu32 " to %s is silent: nothing heard on it for %s",
		         w->decision->count, w->peer, w->span);
}

static void path_heard(const struct words *w, char *out, size_t size)
{
	bool is_all = w->decision->peer == NO_MEMBER;
	snprintf(out, size, "network %" PRIu32 "%s%s works again", w->decision->count,
	         is_all ? "" : " to ", is_all ? "" : w->peer);
}

static void disarmed(const struct words *w, char *out, size_t size)
{
	snprintf(out, size,
	         "cluster maintenance for %s, requested on %s: no failover until `failoverd "
	         "maintenance --cluster --end`%s%s",
	         w->span, w->peer, w->decision->text[0] != '\0' ? ": " : "", w->decision->text);
}

static void armed(const struct words *w, char *out, size_t size)
{
	bool typed = w->decision->peer != NO_MEMBER;
	snprintf(out, size, "cluster maintenance ended%s%s: failover is possible again",
	         typed ? ", requested on " : ", as its time limit ran out", typed ? w->peer : "");
}

static void request_refused(const struct words *w, char *out, size_t size)
{
	snprintf(out, size, "%s%s%s requested on %s refused: %s", w->role,
	         w->role[0] == '\0' ? "" : ": ",
	         request_word((enum request_kind)w->decision->count), w->peer,
	         verdict_word((enum verdict)w->decision->detail));
}

static void incarnation_taken(const struct words *w, char *out, size_t size)
{
	/* One or two higher incarnations are explained by a disk that was lost or restored. */
	if (w->decision->count > 2)
		snprintf(
		    out, size,
		    "another machine uses the key and the address of this member: stop one of the "
		    "two, and give a clone a key of its own; continuing as incarnation %" PRIu64,
		    w->decision->epoch);
	else
		snprintf(out, size,
		         "other members have seen a later incarnation (run number) of this member: "
		         "continuing as incarnation %" PRIu64,
		         w->decision->epoch);
}

/* One row for each decision. failoverd-status(5) lists the words under JOURNAL. */
/* clang-format off */
static const struct sentence {
	const char *word;
	enum log_level level;
	const char *text; /* a template for expand(); NULL: `write` produces the sentence */
	void (*write)(const struct words *words, char *out, size_t size);
} sentences[DECISIONS] = {
    [DECISION_JOINED] = {"joined", LEVEL_INFO, .write = joined},
    [DECISION_STATE_LOST] = {"state-lost", LEVEL_WARNING, .text =
	"no usable state is stored here: this member does not vote until a new cluster is "
	"formed, or the others have admitted it again"},
    [DECISION_FORMED] = {"cluster-formed", LEVEL_INFO, .text =
	"formed a new cluster: every member was heard, and none had a state"},
    [DECISION_ABSTENTION_OVER] = {"may-vote", LEVEL_INFO, .text =
	"may vote: every promise given before the start has expired"},
    [DECISION_PEER_HEARD] = {"member-back", LEVEL_INFO, .text =
	"{peer} is reachable (incarnation {epoch})"},
    [DECISION_PEER_SILENT] = {"member-lost", LEVEL_WARNING, .text =
	"{peer} is unreachable: no heartbeat for {span}"},
    [DECISION_PEER_LEAVING] = {"member-leaving", LEVEL_INFO, .text = "{peer} is shutting down"},
    [DECISION_PEER_ONE_WAY] = {"member-one-way", LEVEL_WARNING, .text =
	"{peer} is heard but does not hear this member: check the network from here to {peer}"},
    [DECISION_CONFIG_DIFFERS] = {"config-differs", LEVEL_WARNING, .text =
	"{peer} has a different configuration: deploy the same file"},
    [DECISION_QUORUM_SEEN] = {"quorum-back", LEVEL_INFO, .text =
	"quorum: {count} of {total} voters are reachable"},
    [DECISION_QUORUM_LOST] = {"quorum-lost", LEVEL_ERROR, .text =
	"no quorum: only {count} of {total} voters are reachable; no role can be acquired here"},
    [DECISION_SEEKING] = {"seeking", LEVEL_INFO, .write = write_seeking},
    [DECISION_WITHDRAWN] = {"withdrawn", LEVEL_INFO, .text =
	"{role}: candidacy withdrawn at epoch {epoch}: this node got {count} of {total} votes, "
	"not a majority"},
    [DECISION_TAKEN] = {"acquired", LEVEL_WARNING, .text =
	"{role}: acquired at epoch {epoch}: {count} of {total} votes, lease {span}"},
    [DECISION_UP] = {"up", LEVEL_WARNING, .text =
	"{role}: up at epoch {epoch}, {span} after it was acquired"},
    [DECISION_GRANTED] = {"vote-granted", LEVEL_INFO, .text =
	"{role}: vote granted to {peer} at epoch {epoch}, promised for {span}"},
    [DECISION_REFUSED] = {"vote-refused", LEVEL_INFO, .write = write_refused},
    [DECISION_LEASE_OVER] = {"lease-over", LEVEL_ERROR, .text =
	"{role}: lease expired at epoch {epoch}: no quorum for {span}; forcing release"},
    [DECISION_STALLED] = {"stalled", LEVEL_ERROR, .text =
	"{role}: lease expired at epoch {epoch}: its resources have not answered for {span}; "
	"forcing release"},
    [DECISION_LEASE_SHORT] = {"lease-short", LEVEL_WARNING, .text =
	"{role}: lease of epoch {epoch} expired soon after it was acquired; not retried here for "
	"{span}; is the lease long enough for the round trips and losses to the voters?"},
    [DECISION_TOO_FAR] = {"voters-too-slow", LEVEL_ERROR, .text =
	"this node cannot own roles: the round trip to a majority of the voters is longer than "
	"half the lease of {span}; configure a longer lease"},
    [DECISION_NEAR_ENOUGH] = {"voters-fast-enough", LEVEL_INFO, .text =
	"a majority of the voters answers fast enough for the lease again"},
    [DECISION_PROMISE_LAPSED] = {"promise-lapsed", LEVEL_INFO, .text =
	"every vote promised under an earlier, longer lease has expired: after a reboot this "
	"member now abstains from voting for only {span}"},
    [DECISION_RELEASING] = {"releasing", LEVEL_WARNING, .write = write_releasing},
    [DECISION_RELEASED] = {"released", LEVEL_WARNING, .write = write_released},
    [DECISION_FAILED_HERE] = {"failed", LEVEL_ERROR, .write = write_failed_here},
    [DECISION_UNFIT] = {"unfit", LEVEL_WARNING, .write = write_unfit},
    [DECISION_FIT] = {"fit", LEVEL_INFO, .text = "{role}: this node is now able to own the role"},
    [DECISION_PENALTY] = {"penalty", LEVEL_WARNING, .write = write_penalty},
    [DECISION_PENALTY_GONE] = {"penalty-gone", LEVEL_INFO, .text =
	"{role}: no penalty for failing probes on this node any more"},
    [DECISION_IN_SYNC] = {"copy-in-sync", LEVEL_WARNING, .text =
	"{role}: the copy on {peer} is in sync; {count} of {total} copies of the data are in sync"},
    [DECISION_STALE] = {"copy-stale", LEVEL_WARNING, .write = write_stale},
    [DECISION_SEEDED] = {"seeded", LEVEL_WARNING, .text =
	"{role}: the data on this node was made the role's initial data (seeded), requested on "
	"{peer}"},
    [DECISION_DATA_LOSS] = {"data-loss-accepted", LEVEL_ERROR, .text =
	"{role}: continues from the copy of the data on this node, requested on {peer}: writes "
	"that only other copies have are lost; those copies are kept aside"},
    [DECISION_ROLLED_BACK] = {"copy-rolled-back", LEVEL_ERROR, .text =
	"{role}: the copy on this node has less data than before, as after a restore from a "
	"backup: it is not promoted to primary"},
    [DECISION_WANTED] = {"wanted", LEVEL_WARNING, .write = write_wanted},
    [DECISION_PAUSED] = {"paused", LEVEL_WARNING, .text =
	"paused by an operator on {peer}: this node acquires no roles"},
    [DECISION_RESUMED] = {"resumed", LEVEL_WARNING, .text =
	"resumed by an operator on {peer}: this node may acquire roles again"},
    [DECISION_PAUSE_RECALLED] = {"pause-recalled", LEVEL_WARNING, .text =
	"paused, because {peer} remembers that this node was drained before it lost its state: "
	"it acquires no roles until `failoverd resume`"},
    [DECISION_RESUME_RECALLED] = {"resume-recalled", LEVEL_WARNING, .text =
	"resumed, because {peer} remembers a later `failoverd resume`"},
    [DECISION_RESTARTING] = {"restarting", LEVEL_INFO, .write = write_restarting},
    [DECISION_CLEARED] = {"cleared", LEVEL_WARNING, .text =
	"{role}: failures cleared, requested on {peer}: will be retried"},
    [DECISION_REQUEST_REFUSED] = {"request-refused", LEVEL_WARNING, .write = request_refused},
    [DECISION_INCARNATION_TAKEN] = {"incarnation-taken", LEVEL_WARNING, .write = incarnation_taken},
    [DECISION_EPOCHS_RESERVED] = {"epochs-reserved", LEVEL_DEBUG, .text =
	"reserving epochs (ownership numbers) up to {epoch} in the state file"},
    [DECISION_SHARED] = {"resource-shared", LEVEL_WARNING, .text =
	"{role}: a resource that this configuration adds may still be up in another role, as "
	"configured on another node: it starts when that node has reloaded"},
    [DECISION_OWNER_SEEN] = {"owner-seen", LEVEL_WARNING, .text =
	"{role}: {peer} owns it at epoch {epoch}"},
    [DECISION_PAUSE_NOTICED] = {"process-paused", LEVEL_WARNING, .text =
	"this process was not scheduled for {span}; starting nothing until a majority confirms"},
    [DECISION_UNOWNED] = {"unowned", LEVEL_ERROR, .write = write_unowned},
    [DECISION_FENCING] = {"fencing", LEVEL_WARNING, .write = write_fencing},
    [DECISION_FENCED] = {"fenced", LEVEL_WARNING, .text =
	"{peer} fenced, power-off confirmed after {span}: votes promised to it (up to "
	"incarnation {epoch}) can now go to another node"},
    [DECISION_FENCE_FAILED] = {"fence-failed", LEVEL_ERROR, .write = write_fence_failed},
    [DECISION_FENCE_CANCELLED] = {"fence-cancelled", LEVEL_WARNING, .text =
	"fencing of {peer} is cancelled, as it is no longer needed; its fence agent may have "
	"powered it off already"},
    [DECISION_FREED_BY_OFF] = {"vote-freed", LEVEL_WARNING, .write = write_freed_by_off},
    [DECISION_NOT_OFF] = {"fence-disproved", LEVEL_ERROR, .text =
	"{peer} was not fenced: its fence agent reported success but the node is alive, or it "
	"controls another host; fencing protects no role until that is repaired"},
    [DECISION_CALLED_OFF] = {"fence-missed", LEVEL_ERROR, .text =
	"{peer} reports that this host was fenced, but it is alive: the fence agent for this host"
	" had no effect, or controls another host; fencing protects no role until that is "
	"repaired"},
    [DECISION_CLOCK_STOOD] = {"clock-stood", LEVEL_WARNING, .text =
	"the clock of this host stopped for {span}, as in a paused virtual machine; every lease "
	"expires that much earlier"},
    [DECISION_CLOCK_SLEWED] = {"clock-slewed", LEVEL_WARNING, .write = write_clock_slewed},
    [DECISION_CLOCK_STEADY] = {"clock-steady", LEVEL_INFO, .text =
	"the clock of this host runs at its normal rate again"},
    [DECISION_PATH_SILENT] = {"network-lost", LEVEL_WARNING, .write = path_silent},
    [DECISION_PATH_HEARD] = {"network-back", LEVEL_INFO, .write = path_heard},
    [DECISION_MAY_RUN] = {"may-run", LEVEL_ERROR, .write = write_may_run},
    [DECISION_PROVEN_DOWN] = {"confirmed-down", LEVEL_WARNING, .text =
	"{role}: now confirmed down on {peer}, where the role might still have been running"},
    [DECISION_DISBELIEVED] = {"epoch-disbelieved", LEVEL_ERROR, .text =
	"{peer} reports epoch {epoch}, which is ignored as implausible: far beyond what this "
	"member knows, or rising too fast; the key of {peer} may be compromised"},
    [DECISION_INCARNATION_DISBELIEVED] = {"incarnation-disbelieved", LEVEL_ERROR, .text =
	"{peer} reports incarnation (run number) {epoch} of this member, which no second member "
	"confirms: the report is ignored"},
    [DECISION_RECORD_DISBELIEVED] = {"commands-disbelieved", LEVEL_ERROR, .text =
	"{role}: {peer} reports new operator commands all the time: only one per second is "
	"accepted; the key of {peer} may be compromised"},
    [DECISION_FOUND_OFF] = {"found-off", LEVEL_WARNING, .text =
	"{peer} is powered off: no heartbeat for {span}, and its fence agent, run by {other}, "
	"confirms it"},
    [DECISION_STATUS_WORKS] = {"fence-status-works", LEVEL_INFO, .text =
	"the fence agent of {peer} works: it reports the node powered on, and took {span} to "
	"answer"},
    [DECISION_STATUS_FAILS] = {"fence-status-fails", LEVEL_WARNING, .write = write_status_fails},
    [DECISION_LEFT_OUT] = {"member-noisy", LEVEL_ERROR, .text =
	"{peer} changes what it reports all the time: only one line a second about it is logged; "
	"the key of {peer} may be compromised"},
    [DECISION_UNLISTED] = {"claim-ignored", LEVEL_ERROR, .text =
	"{role}: the claim of {peer} is ignored: it is not among the role's nodes in this "
	"configuration, nor in one that a second member has"},
    [DECISION_TOO_MANY_ROLES] = {"too-many-roles", LEVEL_ERROR, .text =
	"{peer} claims more than {count} roles that no other member has: the rest get no vote "
	"here until a second node or this member has read the same configuration"},
    [DECISION_WAITS] = {"waiting", LEVEL_INFO, .text =
	"{role}: {constraint}: delaying the start for at most {span}"},
    [DECISION_WAITED] = {"waited", LEVEL_WARNING, .text =
	"{role}: {constraint}; waited for {span}: starting this role anyway"},
    [DECISION_DEFERRED] = {"deferred", LEVEL_WARNING, .write = write_deferred},
    [DECISION_HELD] = {"held", LEVEL_ERROR, .text =
	"{role}: held without a majority at epoch {epoch}, as requested: another node may run it,"
	" too"},
    [DECISION_FLAPS] = {"failover-limit", LEVEL_WARNING, .text =
	"{role}: failed over as often as failover_limit allows ({count}): no further failover "
	"for {span}"},
    [DECISION_QUARANTINED] = {"quarantined", LEVEL_WARNING, .text =
	"{peer} has dropped out {count} times: in quarantine for {span}; it acquires only roles "
	"that no other node can run"},
    [DECISION_QUARANTINE_CLEARED] = {"quarantine-cleared", LEVEL_INFO, .text =
	"{peer} is out of quarantine: cleared by an operator"},
    [DECISION_DISARMED] = {"maintenance", LEVEL_WARNING, .write = disarmed},
    [DECISION_ARMED] = {"maintenance-over", LEVEL_WARNING, .write = armed},
    [DECISION_WITNESS_NEEDED] = {"witness-needed", LEVEL_WARNING, .text =
	"{role}: its lease needs the vote of witness {peer}: too few other members answer"},
    [DECISION_WITNESS_SPARE] = {"witness-spare", LEVEL_INFO, .text =
	"{role}: the members are a majority without the witness again; the vote of {peer} is no "
	"longer needed"},
    [DECISION_WITNESS_EMPTY] = {"witness-empty", LEVEL_WARNING, .write = write_witness_empty},
    [DECISION_WITNESS_VOTES] = {"witness-votes", LEVEL_INFO, .text = "{peer} votes"},
    [DECISION_GENERATION] = {"voters-changed", LEVEL_WARNING, .write = write_generation},
    [DECISION_ALONE] = {"continues-alone", LEVEL_WARNING, .text =
	"this node is continuing alone: {peer} was fenced or has shut down"},
    [DECISION_FORCED] = {"quorum-forced", LEVEL_WARNING, .write = write_forced},
    [DECISION_FORCE_OPEN] = {"forced-quorum-open", LEVEL_WARNING, .text =
	"the forced quorum is now in effect: all its voters were heard and the votes that they "
	"promised earlier have expired, so their votes now count"},
    [DECISION_FORCE_CONTESTED] = {"force-contested", LEVEL_ERROR, .text =
	"the quorum forced on {peer} waits for all members, which may have a majority of their "
	"own; connect them, or switch them off and force the quorum again"},
    [DECISION_FENCE_DELAYED] = {"fence-delayed", LEVEL_WARNING, .text =
	"fencing {peer} in {span}: if it is only cut off, it may fence this node first"},
    [DECISION_FENCE_BARRED] = {"fence-barred", LEVEL_ERROR, .text =
	"not fencing {peer}: it may have continued without this node; waiting for it (if it is "
	"off and stays off: force-quorum --others-are-off)"},
    [DECISION_PARTNER_FORGOT] = {"partner-state-lost", LEVEL_WARNING, .text =
	"{peer} has lost its state and may have run alone before: operator commands given there "
	"would be lost, so nothing runs until `failoverd force-quorum` accepts that"},
    [DECISION_ALONE_NOT_STORED] = {"alone-not-stored", LEVEL_ERROR, .write = write_alone_unstored},
};
/* clang-format on */

/* Copies `text`, with each {name} replaced by that part of the decision. */
static void expand(const char *text, const struct words *w, char *out, size_t size)
{
	char epoch[24], count[12], total[12];
	const struct template_part parts[] = {
	    {"{role}", w->role},   {"{peer}", w->peer},
	    {"{other}", w->other}, {"{span}", w->span},
	    {"{epoch}", epoch},    {"{count}", count},
	    {"{total}", total},    {"{constraint}", w->constraint}};
	snprintf(epoch, sizeof epoch, "%" PRIu64, w->decision->epoch);
	snprintf(count, sizeof count, "%" PRIu32, w->decision->count);
	snprintf(total, sizeof total, "%" PRIu32, w->decision->total);
	template_expand(text, parts, sizeof parts / sizeof parts[0], out, size);
}

enum log_level decision_level(const struct decision *decision)
{
	assert((unsigned)decision->kind < DECISIONS);
	return sentences[decision->kind].level;
}

void decision_format(const struct setup *setup, const struct decision *decision, char *out,
                     size_t size)
{
	struct words words;
	assert((unsigned)decision->kind < DECISIONS);
	words_of(setup, decision, &words);
	const struct sentence *sentence = &sentences[decision->kind];
	if (sentence->text != NULL)
		expand(sentence->text, &words, out, size);
	else
		sentence->write(&words, out, size);
}

const char *decision_word(enum decision_kind kind)
{
	assert((unsigned)kind < DECISIONS);
	return sentences[kind].word;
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
	    [OBSTACLE_DISARMED] = "maintenance",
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
