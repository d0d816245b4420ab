/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A condition is something that keeps a node from a role, or that an operator should know about the
 * node. Its code says why, and is for people. Its effect says what elections do about it, and is
 * all that the policy reads.
 *
 * To add a reason, append a code and its row here, and raise it where it is detected.
 */
#pragma once

#include <stdint.h>

/* The ways to bar a node differ in what ends the bar, and so in whether others wait for the node.
 * The numbers are those of a role report, which has four bits for them. A member takes an unknown
 * number as BARS. */
enum condition_effect {
	ALLOWS = 0,
	WARNS = ALLOWS, /* the condition is only shown */
	YIELDS = 8,     /* the node takes over if no other node can, but accepts no planned move */
	BARS = 4,       /* until someone repairs the node */
	BARS_UNLISTED = 1,
	BARS_LEAVING = 2,
	BARS_PAUSED = 3,
	BARS_UNTIL_RETRY = 5,
	BARS_BY_PLACEMENT = 6, /* until the scheduler has moved another role */
	BARS_AS_FOLLOWER = 7,  /* until the system that the role follows is active on the node */
	BARS_UNTIL_SYNC = 9,
	BARS_BRIEFLY = 15, /* the bar ends by itself in a moment, so it is worth waiting for */
};
enum { CONDITION_EFFECTS = 16 };

/* The codes are sent as numbers, so new ones go at the end. Of several that bar a node, the lowest
 * is shown. */
enum condition_code {
	/* A member knows the first CONDITION_EFFECTS codes from role reports and votes alone. Each
	 * effect has the number of the code that describes it in general. */
	CONDITION_NONE,
	CONDITION_UNLISTED,
	CONDITION_LEAVING,
	CONDITION_PAUSED,
	CONDITION_RESOURCE,
	CONDITION_FAILED,
	CONDITION_CONSTRAINT,
	CONDITION_FOLLOW,
	CONDITION_DIFFERS,
	CONDITION_STALE,
	CONDITION_LEASE,
	CONDITION_NETWORK,
	CONDITION_MUTE,
	CONDITION_DISK,
	CONDITION_QUORUM,
	CONDITION_CHECKING,

	CONDITION_FENCE,
	CONDITION_LIMIT,
	CONDITION_WITNESS,
	CONDITION_VOTER_DISK,
	CONDITION_UNHEARD,
	CONDITION_WATCHDOG,
	CONDITION_RESET,
	CONDITION_GATE,
	CONDITION_MATCH,
	CONDITION_CLOCK,
	CONDITION_VERSION,
	CONDITION_YIELDED,
	CONDITION_UNFENCING,
	CONDITION_STANDBY,
	CONDITION_INSTALLED,
	CONDITION_DRIVER,
	CONDITION_CHECK,
	CONDITION_PENALTY,
	CONDITION_COPY,
	CONDITION_UNSTOPPED,
	CONDITION_OWNER_FENCED,
	CONDITION_PROBLEM,
	CONDITION_RISK,
	CONDITION_FINDING,
	CONDITION_DISK_SICK,
	CONDITION_DISK_WEAK,
	CONDITION_DISK_LOW,

	CONDITION_CODES
};

enum condition_trait {
	/* The condition only predicts that a start would fail, so it warns whenever barring the
	 * node could cause an outage; see host_role_must_stand_back. */
	TRAIT_PREDICTS = 1 << 0,
	/* The condition is to be expected on the member that is upgraded first. */
	TRAIT_OF_UPGRADES = 1 << 1,
	/* A new worker cannot detect the condition again at once; see yield_record.h. */
	TRAIT_CARRIED = 1 << 2,
};

struct condition_row {
	const char *word; /* for JSON and the journal */
	enum condition_effect effect;
	const char *text;    /* a clause about the node, for when the node has sent none */
	const char *refusal; /* replaces `text` in the answer to a command; may be absent */
	unsigned traits;     /* a set of enum condition_trait */
};

/* The table is here so that a code and its row are in one file. Use condition_row to read it. */
static const struct condition_row CONDITION_TABLE[CONDITION_CODES] = {
    [CONDITION_NONE] = {"fit", ALLOWS, "", .refusal = "the node is not ready"},
    [CONDITION_UNLISTED] = {"not-listed", BARS_UNLISTED,
                            .text = "the role is not in that node's configuration"},
    [CONDITION_LEAVING] = {"leaving", BARS_LEAVING,
                           .text = "the daemon on that node is shutting down"},
    [CONDITION_PAUSED] = {"paused", BARS_PAUSED, "the node is paused",
                          .refusal = "the node is paused: run `failoverd resume` for it first"},
    [CONDITION_RESOURCE] = {"resource-unfit", BARS,
                            .text = "the node lacks something that a resource of the role "
                                    "needs: see `failoverd status` there"},
    [CONDITION_FAILED] = {"failed-here", BARS_UNTIL_RETRY,
                          .text = "the role failed on that node recently or may still run "
                                  "there: see `failoverd status` and the log there"},
    [CONDITION_CONSTRAINT] = {"constraint", BARS_BY_PLACEMENT,
                              .text = "a placement constraint with another role keeps the "
                                      "role off that node: see `failoverd status`"},
    [CONDITION_FOLLOW] = {"follows", BARS_AS_FOLLOWER,
                          .text = "the external system that decides where the role runs is "
                                  "not active on that node"},
    [CONDITION_DIFFERS] =
	{"last-resort", YIELDS,
         .text = "the node differs from the others in its clock, its version or an item "
                 "that a [match] section compares: see `failoverd status`"},
    [CONDITION_STALE] = {"stale", BARS_UNTIL_SYNC,
                         .text =
                             "the node's copy of the data is not in sync: see `failoverd status`"},
    [CONDITION_LEASE] = {"lease-cannot-be-held", BARS_UNTIL_RETRY,
                         .text = "the node's lease is too short for the response times of "
                                 "the voters: see the log there"},
    [CONDITION_NETWORK] = {"not-heard-on-network", BARS,
                           .text = "clients cannot reach that node on the role's network"},
    [CONDITION_MUTE] =
	{"may-not-vote-yet", BARS_BRIEFLY, "the node has just started and may not vote yet",
         .refusal = "the daemon on that node has just started and will vote in a few seconds"},
    [CONDITION_DISK] =
	{"disk-not-writable", BARS, "the node cannot write its state to disk",
         .refusal = "the node cannot write its state to disk: see `failoverd status` there"},
    [CONDITION_QUORUM] = {"no-quorum", BARS,
                          "the node cannot get a majority of the remaining voters",
                          .refusal = "the node does not reach a majority of the voters: "
                                     "see `failoverd status` there"},
    [CONDITION_CHECKING] = {"checking", BARS_BRIEFLY,
                            .text = "the standby command, which checks that the node is "
                                    "ready, has not answered yet"},
    [CONDITION_FENCE] = {"cannot-fence", BARS,
                         .text = "the node has no working fence agent for the role's owner"},
    [CONDITION_LIMIT] = {"failover-limit", BARS, .text = "failover_limit is reached"},
    [CONDITION_WITNESS] = {"witness-not-writable", BARS,
                           .text = "the node cannot write to the witness"},
    [CONDITION_VOTER_DISK] =
	{"voter-disk-not-writable", BARS,
         .text = "the node needs the vote of a member that cannot write its state to disk"},
    [CONDITION_UNHEARD] = {"unreachable", BARS, .text = "the node is unreachable"},
    [CONDITION_WATCHDOG] = {"watchdog", BARS, .text = "the node's watchdog does not work"},
    [CONDITION_RESET] = {"cannot-reset", BARS,
                         .text = "a stop may hang, and the node cannot reset itself"},
    [CONDITION_GATE] = {"gate", BARS, .text = "the node lacks the required packet gate"},
    [CONDITION_MATCH] = {"match", YIELDS, "the node fails the comparison of a [match]",
                         .traits = TRAIT_OF_UPGRADES | TRAIT_CARRIED},
    [CONDITION_CLOCK] = {"clock", YIELDS, "the node's clock differs from the others",
                         .traits = TRAIT_CARRIED},
    [CONDITION_VERSION] = {"version", YIELDS, "the node's version is too old or too new",
                           .traits = TRAIT_OF_UPGRADES},
    [CONDITION_YIELDED] = {"comparing", YIELDS,
                           "the node differed from the others, and has not compared itself again",
                           .traits = TRAIT_OF_UPGRADES | TRAIT_CARRIED},
    [CONDITION_UNFENCING] = {"not-unfenced", BARS, .text = "the node has no access to its storage"},
    [CONDITION_STANDBY] = {"standby", BARS, .text = "a standby command fails on the node"},
    [CONDITION_INSTALLED] = {"not-installed", BARS, "the node lacks a unit or an agent",
                             .traits = TRAIT_PREDICTS},
    [CONDITION_DRIVER] = {"driver", BARS, "the node's copy cannot work as the primary",
                          .traits = TRAIT_PREDICTS},
    [CONDITION_CHECK] = {"check", BARS, "the periodic check finds that a resource lacks something",
                         .traits = TRAIT_PREDICTS},
    [CONDITION_PENALTY] = {"penalty", WARNS, .text = "a ranking probe fails on the node"},
    [CONDITION_COPY] = {"copy", WARNS, .text = "the driver has a remark on the node's copy"},
    [CONDITION_UNSTOPPED] = {"unstopped", WARNS,
                             .text = "a resource that has left the role does not stop"},
    [CONDITION_OWNER_FENCED] = {"owner-fenced", WARNS,
                                .text = "the owner cannot restore its access to the storage"},
    [CONDITION_DISK_SICK] = {"disk-sick", BARS, "a file system of the role does not work",
                             .traits = TRAIT_PREDICTS},
    [CONDITION_DISK_WEAK] = {"disk-weak", WARNS,
                             .text = "a file system of the role is slow or nearly full"},
    [CONDITION_DISK_LOW] = {"disk-low", WARNS, .text = "a file system of the role is filling up"},
    /* The next three are about a member, not about one of its roles. */
    [CONDITION_PROBLEM] = {"problem", WARNS,
                           .text = "only the member sees a fault that makes the cluster unhealthy"},
    [CONDITION_RISK] = {"risk", WARNS,
                        .text = "only the member sees a fault that makes the cluster degraded"},
    [CONDITION_FINDING] = {"finding", WARNS,
                           .text =
                               "the member's status has a finding that all members should have"},
};

enum { CONDITION_TEXT_BYTES = 256 };

struct condition {
	enum condition_code code; /* a member of a later release may send an unknown code */
	/* The effect at present. It is that of the code's row, unless the detector knows better. */
	enum condition_effect effect;
	char text[CONDITION_TEXT_BYTES]; /* the particulars; "" if the condition has ended */
};

/* Returns a condition with the effect of the code's row. A text that is too long is cut, and a null
 * pointer is taken as "". */
struct condition condition_make(enum condition_code code, const char *text);
/* Returns the row of the code, or that of CONDITION_RESOURCE for an unknown code. */
const struct condition_row *condition_row(enum condition_code code);
const char *condition_word(enum condition_code code);
const char *condition_text(enum condition_code code);
/* Returns why a node with the condition cannot be the target of a command. */
const char *condition_refusal(enum condition_code code);
/* Returns the code that describes an effect, for when nothing more is known. */
enum condition_code condition_of_effect(enum condition_effect effect);
/* Returns the code itself if members of every release know it, and otherwise that of its effect. */
enum condition_code condition_general(enum condition_code code);
/* Returns whether `a` explains better than `b` why a node cannot own a role. `b` may be null. A
 * condition that only warns explains nothing. */
bool condition_precedes(const struct condition *a, const struct condition *b);
