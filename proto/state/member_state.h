/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The memory of a member. Public so that its owner can allocate it; only proto/ looks inside. Fixed
 * in size by limits.h, and without pointers except to the setup that it borrows.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/generation.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/base/stamp.h"
#include "proto/explain/decision.h"
#include "proto/lease/voter.h"
#include "proto/record/witness_votes.h"
#include "proto/state/copy_state.h"
#include "proto/state/margin.h"
#include "proto/state/peer_state.h"
#include "proto/state/ranking_state.h"
#include "proto/state/snapshot_state.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/path.h"
#include "proto/wire/replay_window.h"
#include "proto/wire/sent.h"

/* What a peer said last, in the generation that its newest page names. */
struct membership_peer {
	bool has_section;   /* the peer's heartbeats have a generation_report */
	struct stamp since; /* the peer entered its generation, or settled, before this page */
	bool has_parted;    /* the peer and this member have parted into different generations */
	struct instant parted_at;
	/* The peer's last generation section, while it sends one; stamp 0: none has arrived. */
	struct stamp stamp;
	bool is_unsettled, is_contested;
	uint64_t promised, accepted;
	struct change change;
	struct stance stance;
};

struct membership {
	struct succession stored; /* the generation on disk, which the pages and rules use */
	/* The generation that is being written to replace `stored`; equal to `stored` if there is
	 * none. */
	struct succession next;
	struct voters next_voters;
	uint64_t next_write_seq; /* the snapshot that writes `next`; 0: no write is pending */
	uint64_t previous;       /* the digest of the preceding generation; 0 if unknown */
	uint64_t successor;      /* the next generation's digest, once a peer is in it; else 0 */
	struct voters successor_voters;
	bool speaks;    /* this member's heartbeats have a generation section */
	bool page_due;  /* the page with the generation section is still to be made */
	uint16_t stirs; /* peers with a generation section, another generation or lost state */
	/* The state of settling into a generation; see handover.c. */
	struct span longest; /* the longest promise that a peer declared while settling */
	bool is_informed;
	struct instant settles_at; /* when this member settles, once it is informed */
	/* The state of choosing the next generation; see paxos.c. */
	struct stance stance;
	struct instant ballot_until; /* when this member's ballot ends, or its next begins */
	struct membership_peer peers[MEMBERS_MAX];
};

/* The state of one node of a two-node cluster; see two_node.c. */
struct pair {
	bool is_current; /* the partner has not continued without this node */
	bool is_missing; /* the partner is to be fenced */
	bool is_due;     /* the delay before fencing the partner is over */
	bool is_off;     /* the partner was fenced, and no new process of it has been heard */
	bool is_logged;  /* it was logged that this node may not fence the partner */
	bool is_gone;    /* the partner was off or had left when the pending generation was made */
	bool is_stuck;   /* a disk write has taken a whole lease, which was logged */
	bool has_warned; /* it was logged that the partner lost what it may have done alone */
	enum side side;  /* see EVENT_SIDE */
	uint64_t trial;  /* the snapshot that shows whether the disk works; 0: none */
	struct instant stuck_at;
	struct stamp heard;           /* the partner's newest page, as of the last step */
	struct instant spared_since;  /* when a process of either node was last new */
	struct instant contact_until; /* the end of contact with the partner; turns start here */
	struct instant own_until;     /* when roles renewed by this node's vote alone are down */
};

/* What this member knows of the passive witness, and asks it for; see passive.c. */
struct passive {
	struct witness_votes votes; /* the newest votes that were read from the witness */
	uint64_t highest;           /* the highest version that was read */
	bool is_known;              /* `votes` are the newest that the witness ever had */
	/* Unless is_known: since when the store has had older votes, or none; INSTANT_NEVER if it
	 * was not read yet. */
	struct instant older_since;
	struct witness_mark older;
	bool is_foreign;  /* the store holds votes of another cluster, or unreadable ones */
	bool is_marking;  /* the request writes whose votes these are, if nothing else */
	bool is_logged;   /* the value of is_known that was last logged */
	uint64_t missing; /* the set of roles for which `votes` have no plausible entry */
	struct instant missing_since[ROLES_MAX]; /* since when each role is in `missing` */
	uint64_t requests;                       /* counts the requests to the witness */
	bool is_asked;                           /* the last request is in progress */
	bool is_silent;                          /* the last finished request got no answer */
	struct instant asked_at;
	uint64_t writes; /* roles whose votes the request writes, as a set */
	bool completes;  /* the request declares the witness's record complete */
	uint64_t needed; /* roles whose lease here rests on the witness's vote */
	/* Until when the last two writes that another process made in this member's name count as
	 * recent; the newer write first. */
	struct instant clone_write_until[2];
};

/* How the lease clock runs against the host's oscillator; see clock_correction.c. */
struct slew {
	bool known;
	struct span least; /* the clock's least lag since lost time was last corrected */
	struct span most;  /* the clock's greatest lag since gained time was last corrected */
	struct instant marked_at;
	struct span marked; /* the clock's lag at `marked_at` */
	int64_t ppm;        /* how slow the clock ran in the last window; negative: fast */
	unsigned windows;   /* measuring windows in a row that contradict `is_logged` */
	bool is_logged;     /* it was logged that the slew exceeds what promises allow for */
};

/* Why an owner starts the resources. */
enum start_cause {
	START_FIRST,    /* no other node was supposed to run the role */
	START_MOVE,     /* another node released the role and named a successor */
	START_TAKEOVER, /* another node was supposed to run the role, and was lost */
};

/* What policy notes about a claim. Safety does not depend on it. */
struct claim_policy {
	struct instant deadline;       /* when this member stops seeking */
	struct instant seek_after;     /* the end of the back-off before seeking again */
	struct instant open_since;     /* since when nothing hinders seeking, or INSTANT_NEVER */
	struct span turn_delay;        /* how long after `open_since` this node's turn comes */
	struct instant reserved_since; /* since when only OBSTACLE_RESERVED holds, or never */
	uint16_t repeated_for;         /* members that have spent an epoch of this attempt */
	bool was_split;      /* a node that is not heard here had the votes that the claim needs */
	uint8_t waits_noted; /* lines logged about a start that waits for another role */
	bool placed;         /* an operator moved the role: here, or to the successor */
	bool ignores_penalties; /* an operator moved the role here, and no penalty changed since */
	enum start_cause cause;
	uint64_t previous; /* the id of the role's previous owner; 0 if unknown */
	/* The role's maintenance, valid only while the claim is holding; see maintenance.c. */
	enum maintained maintained;
	struct instant maintained_until; /* the end of MAINTAINED_ROLE; for display */
	bool failure_due; /* the resources have failed, and the release is deferred */
	bool kills;       /* the release does not wait for an orderly stop; see disk_health.c */
	bool deferral_noted;
	bool is_resumed; /* the claim is from an earlier incarnation, and older than `since` */
};

/* This member's claim to one role. Only proto/lease/ writes it, except for `policy`. */
struct claim {
	enum claim_state state;
	struct instant since;        /* when this state began */
	uint64_t epoch;              /* the epoch of the current or last attempt */
	uint64_t won;                /* the last epoch that was won; 0: none on this boot */
	uint64_t first_seq;          /* this incarnation's first page with the claim */
	struct instant lease_end;    /* the end of the lease; only lease.c writes it */
	struct instant confirmed_at; /* a majority answered a page sent at this time or later */
	struct span release_limit;   /* the time for a release after lease_end; see release.c */
	uint64_t proven_epoch;       /* the epoch whose lease needs proofs that resources work */
	struct instant proven_until; /* the end of the last proof, which limits the lease */
	bool is_held;                /* the lease rests on no majority; see hold.c */
	/* The next six fields describe the release of the claim. */
	enum release_reason reason;
	uint64_t successor;
	bool release_due;         /* EFFECT_RELEASE is still to come; see claim_stop */
	bool forced;              /* the lease ended before the resources were down */
	struct instant forced_at; /* when the release became forced */
	bool may_run;             /* a stop has failed, or has outlasted `release` */
	/* The resources that may be up under the claim, and with those that the file adds; see
	 * sharing.c. */
	struct identities covers, grown;
	bool grows;      /* the file adds resources that are not covered yet */
	bool crowded;    /* old and new resources are too many together: the claim is given up */
	bool grow_noted; /* the wait to cover the added resources was logged */
	uint8_t grow_refused;   /* failed attempts in a row to cover the added resources */
	uint64_t grow_seq;      /* first page that said `grown`; 0: the pages say `covers` */
	struct instant grow_at; /* when the attempt to grow ends, or the next begins */
	/* What the claim's pages have declared as role_report.release; see release.c. */
	struct span declared;         /* the least of the pages after `raised_after` */
	struct span declared_earlier; /* the least of all pages */
	uint64_t raised_after;        /* the last page before a longer release was declared */
	bool is_gated;                /* the lease needs votes for a gated release */
	struct claim_policy policy;
};

/* A command being carried out by this member as owner. */
struct operation {
	bool active;
	uint64_t requester, request; /* the requester's member id, and the request's id */
	enum request_kind kind;
	bool already; /* the command had nothing to change */
};

/* Whether a replica applies what it receives within max_lag. */
enum replay_lag { REPLAY_UNKNOWN, REPLAY_TIMELY, REPLAY_LATE };

/* What a role with `with_replica` knows about the local copy of that role; see read_only.c. */
struct read_only {
	bool is_current; /* the role may run here */
	bool is_primary;
	enum replay_lag replay;
	uint64_t mark;              /* a position that the copy has yet to apply; 0: none */
	struct instant marked_at;   /* when the copy had received `mark` */
	struct instant stays_until; /* a disconnected replica keeps the role until then */
};

struct role {
	uint64_t id;
	struct voter voter;
	/* This member's newest page when it gave its vote; 0 if an earlier incarnation gave the
	 * vote. */
	uint64_t granted_at_seq;
	/* The non-expiring vote that is stored on disk; see record.c. */
	struct stored_vote stored_vote;
	uint64_t vote_write_seq; /* the snapshot that the vote waits for; 0: pages show the vote */
	/* The state for taking back renewals; see retract.c. */
	struct instant firm_until; /* the promise is never shortened to before this time */
	struct span last_promise;
	bool is_retracted; /* the promise was shortened, and its end is yet to be announced */
	uint64_t refused_claimant, refused_epoch; /* the last refusal that was logged */

	/* Only for roles of setup that list this member among their nodes: */
	struct claim claim;
	enum role_phase phase;
	struct span release; /* the release that the role needs on this host; see EVENT_RELEASE */
	enum condition_effect
	    host_effect;         /* the effect of the host's conditions; see EVENT_FITNESS */
	uint16_t penalty;        /* this node's probe penalty; see EVENT_PENALTY */
	struct role_disks disks; /* see EVENT_DISKS */
	struct ranking ranking;
	struct influence influence;
	struct read_only read_only;
	uint8_t failures;
	struct instant failed_at; /* the last failure here; INSTANT_PAST: none is known */
	struct peer_failure peer_failure;
	struct instant retry_at;
	uint8_t short_reigns;          /* leases in a row that ended soon after they were won */
	struct instant lease_retry_at; /* no seeking before this time, after a short reign */
	struct instant up_since;
	struct instant better_since; /* since when a better node is fit; for failback */
	struct instant returned_at;  /* the last failback from this node, or INSTANT_PAST */
	uint8_t returns;             /* failbacks in a row that did not last */
	struct operation operation;
	uint64_t handed_epoch;          /* last epoch whose `none` named a successor */
	uint64_t successor;             /* the successor that was named at `handed_epoch` */
	struct instant successor_until; /* other nodes wait for the successor until then */
	bool successor_placed;          /* an operator chose the successor */
	uint64_t noted_owner_epoch;
	uint64_t last_owner;              /* the owner at noted_owner_epoch; 0 if unknown */
	struct instant owner_heard_at;    /* when another member last said it holds the role */
	struct span owner_stored;         /* that owner's longest promise; see rejoin.c */
	uint64_t lost_epoch;              /* the epoch of the last lost owner; see flapping.c */
	struct instant failovers_full_at; /* failover_limit's bucket; see rate_limit.h */
	enum obstacle obstacle;  /* what kept this member from seeking when it last had no claim */
	enum obstacle explained; /* the last obstacle that was logged */
	struct instant unowned_since;
	struct instant explain_at; /* no obstacle is logged before this time */
	uint8_t fence_target; /* the node to fence first, as of the last step; NO_MEMBER: none */
	bool fence_due;       /* it is this member's turn to fence `fence_target` */
	struct instant fence_since; /* since when a target and fence_rank apply, or never */
	uint8_t fence_rank;
	uint8_t fence_failed_on; /* the node that could not be fenced, or NO_MEMBER */
	struct instant fence_retry_at;

	struct record stored;      /* the record on disk, which the pages report */
	struct record record;      /* the newest known record */
	uint64_t record_write_seq; /* the first snapshot that contains `record` */

	uint16_t better_connected;    /* see EVENT_REACH */
	struct instant unheard_since; /* see client_path.c; INSTANT_NEVER if the node is heard */
	struct instant added_until;   /* a new role waits for a preferred node; see candidacy.c */

	struct identities promised; /* the resources that the vote in force covers */

	struct operation restart;     /* the last restart or reload; see restart.c */
	enum verdict restart_verdict; /* the result of `restart`, once it is over */

	struct replication replication; /* only proto/replica/ writes it */
};

/* A command typed on this member, not answered yet. */
struct own_request {
	struct request request;
	/* The request is not sent yet, because its `follows` is still unknown. */
	bool is_held_back;
	uint64_t handle;
	struct instant expires;
};

struct owed_answer {
	struct answer answer;
	struct instant expires;
};

struct member {
	const struct setup *setup; /* borrowed */
	struct timing timing;
	struct timing granted; /* the last timing that the leases rested on; see timing.c */
	bool is_prolonged;     /* longer leases are requested; see member_prolong */
	uint64_t gates;        /* the roles behind a packet gate; see EVENT_GATES */
	struct voters voters;
	uint64_t voters_id; /* the digest of `voters` and their generation */
	bool file_voters_differ;
	uint64_t roles_id; /* roles_digest of setup */
	uint64_t self_id;
	uint64_t random;

	uint32_t incarnation;
	uint64_t seq;

	struct instant now; /* the time of the last step */
	uint16_t minute;    /* the minute of the day at the last step */
	struct instant wake;
	struct instant started_at;
	struct instant joined_at; /* when the state reached disk and sending began, or never */
	struct instant outbid_at; /* when this member last had to take a new incarnation */
	uint32_t outbid_count;    /* how often in a row this member was outbid */
	struct slew slew;
	struct span stood;              /* how long the clock stopped; not logged yet */
	struct instant stood_at;        /* when the stopped clock was noticed */
	struct instant reconfirm_since; /* when a long pause ended, or INSTANT_PAST */
	struct instant heartbeat_at;    /* when the last heartbeat began */
	struct instant next_heartbeat;
	uint8_t page_count;             /* the number of pages in the last heartbeat */
	bool changed;                   /* there is news that the peers should hear at once */
	struct instant hurries_full_at; /* the rate limit on early heartbeats; see pace.c */
	bool pages_due;
	uint8_t next_page_role;
	uint8_t next_dropouts;        /* the member whose dropouts are reported next */
	bool fenced_page, first_page; /* these pages of the heartbeat are still to be made */

	bool has_kept; /* the previous incarnation's memory was found at the start */
	bool abstaining;
	struct instant abstain_until;
	/* This member's state id; see recovery.c. */
	uint32_t state_id, next_state_id; /* the id on the pages, and the id being written */
	uint64_t state_id_write_seq;      /* the snapshot that writes next_state_id */
	bool relearning; /* this member lacks a cluster, or the state that it voted with */
	bool paused;
	bool is_pause_recalled; /* another member reminded this node of its pause */
	uint32_t pause_counter;
	bool leaving, left;
	bool stray;        /* the host runs a resource of a role to which it has no claim */
	bool has_watchdog; /* a watchdog works here, required or not; see retract.c */
	bool disk_fails, witness_fails; /* write failures, as EVENT_WRITES reported them */
	bool lacks_guard;               /* the guard has died, as EVENT_WRITES reported */
	struct instant votes_lacked_at; /* when a majority was last out of reach; readiness.c */
	bool reports_disks;             /* there has been an EVENT_DISKS */
	bool quorum_seen;
	uint8_t dead_paths; /* the set of paths on which no member is heard; see silent_paths.c */
	struct instant paths_changed_at; /* when an unlogged change of paths began, or never */
	struct disarm disarm;
	struct pair pair;
	bool is_too_far; /* the voters answer too slowly for the lease */

	/* Disk: what the newest snapshot holds, and what is known to be written. */
	uint64_t write_seq;
	uint64_t persisted;
	uint64_t reserved_epoch, reserved_on_disk, reserved_write_seq;
	struct span longest_promise, longest_on_disk;
	struct span longest_needed;  /* the longest promise requested since needed_since */
	struct instant needed_since; /* when longest_needed was last reset */
	struct long_promises long_promises;
	struct span corrected;          /* sum of recent clock corrections; see retract.c */
	struct instant corrected_until; /* when the corrections stop affecting any promise */
	uint64_t incarnation_write_seq, longest_write_seq;
	uint64_t paused_write_seq;
	struct operation pausing; /* a pause or resume waiting for the disk */

	uint64_t epoch_followed;   /* the highest epoch believed from a peer; see peer_limits.c */
	uint64_t epoch_approached; /* last step towards a distant epoch; see peer_limits.c */
	uint64_t epoch_floor;      /* the highest `top` of the roles that were forgotten */
	uint64_t epoch_jump; /* any epoch up to this may have been used; 0: known (epochs.c) */
	uint8_t role_count;
	uint8_t order[ROLES_MAX]; /* the order in which roles decide; see placement_begin */
	uint64_t leaders;         /* the set of roles that other roles are `with` */
	struct replay_window heard[MEMBERS_MAX];

	struct margin margin;

	uint32_t request_counter;
	uint8_t request_count;
	struct own_request requests[REQUESTS_MAX];
	uint8_t owed_count;
	struct owed_answer owed[ANSWERS_MAX];

	/* The large tables come last, so in a small cluster all fields above share a memory
	 * page. */
	struct membership membership;
	struct role roles[ROLES_MAX]; /* the setup's roles come first */
	struct peer peers[MEMBERS_MAX];
	struct passive passive;
	struct sent_log sent;
};
