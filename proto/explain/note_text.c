/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One table for each kind of reason; see note_text.h.
 */
#include "proto/explain/note_text.h"

#include "proto/explain/note.h"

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
