/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The memory of a member. Public so that its owner can allocate it; only proto/ looks inside. Fixed
 * in size by limits.h, and without pointers except to the setup that it borrows.
 */
#pragma once

#include <stdbool.h>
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
	bool has_section;   /* its heartbeats have a generation_report */
	struct stamp since; /* it entered that generation, or settled there, before this page */
	bool has_parted;    /* from the generation of this member */
	struct instant parted_at;
	/* Its last section, while it sends one; stamp 0: none has arrived. */
	struct stamp stamp;
	bool is_unsettled, is_contested;
	uint64_t promised, accepted;
	struct change change;
	struct stance stance;
};

struct membership {
	struct succession stored; /* on disk: what the pages say, and the rules go by */
	/* The same, or what is being written in its place ... */
	struct succession next;
	struct voters next_voters;
	uint64_t next_write_seq; /* ... by this snapshot; 0: nothing is */
	uint64_t previous;       /* digest of the generation that this one succeeds; 0: not known */
	uint64_t successor;      /* digest of the next one, once a peer is in it; else 0 */
	struct voters successor_voters;
	bool speaks;    /* heartbeats have the section */
	bool page_due;  /* which is still to be made */
	uint16_t stirs; /* peers that send it, are in another generation or lost their state */
	/* See handover.c. */
	struct span longest; /* promise that a peer has declared meanwhile */
	bool is_informed;
	struct instant settles_at; /* once it is informed */
	/* See paxos.c. */
	struct stance stance;
	struct instant ballot_until; /* its own is given up then, or the next one begun */
	struct membership_peer peers[MEMBERS_MAX];
};

/* See two_node.c. */
struct pair {
	bool is_current; /* the partner has not continued without this node */
	bool is_missing; /* the partner is to be fenced, */
	bool is_due;     /* and the delay is over */
	bool is_off;     /* it was, and no new process of it has been heard */
	bool is_logged;  /* that this node may not fence it */
	bool is_gone; /* it was off or had left when the generation that is being stored was made */
	bool is_stuck;   /* a write has taken a lease, which was logged */
	bool has_warned; /* that the partner has lost what it may have done alone */
	uint64_t trial;  /* the snapshot that shows whether the disk works; 0: none */
	struct instant stuck_at;
	struct stamp heard;           /* of the partner, as of the last step */
	struct instant spared_since;  /* its process or this one is new */
	struct instant contact_until; /* the partner was reachable; turns count from then */
	struct instant own_until;     /* what was renewed by its own vote alone is down by then */
};

/* What this member knows of the passive witness, and asks it for; see passive.c. */
struct passive {
	struct witness_votes votes; /* the newest that were read */
	uint64_t highest;           /* the highest version that was read */
	bool is_known;              /* they are the newest that there were */
	/* Else something older is there, or nothing, and was since then; INSTANT_NEVER: it was not
	 * read yet. */
	struct instant older_since;
	struct witness_mark older;
	bool is_foreign;  /* the store holds votes of another cluster, or unreadable ones */
	bool is_marking;  /* the request writes the cluster id into unused votes */
	bool is_logged;   /* what is_known was when people last read of it */
	uint64_t missing; /* roles of which they say nothing that can be meant, as a set ... */
	struct instant missing_since[ROLES_MAX]; /* ... since then */
	uint64_t requests;                       /* made so far */
	bool is_asked;                           /* the last of them is under way */
	bool is_silent;                          /* the last that ended had no answer */
	struct instant asked_at;
	uint64_t writes; /* roles whose votes the request writes, as a set */
	bool completes;  /* it declares the record complete */
	uint64_t needed; /* roles whose lease here rests on its vote */
	/* The last two writes in this member's name that another process has made count as recent
	 * until then; the newer one first. */
	struct instant clone_write_until[2];
};

/* How the lease clock goes beside the oscillator of the host; see clock_correction.c. */
struct slew {
	bool known;
	struct span least; /* behind by this when it was last put right, or by less since */
	struct span most;  /* the same of what was gained, or by more since */
	struct instant marked_at;
	struct span marked; /* behind by this then */
	int64_t ppm;        /* over the last window: slow by this; negative: fast */
	unsigned windows;   /* in a row that contradict `is_logged` */
	bool is_logged;     /* that it is beyond what promises allow for */
};

/* Why an owner starts the resources. */
enum start_cause {
	CAUSE_START,    /* no other node was to have them up */
	CAUSE_MOVE,     /* another node released them and named a successor */
	CAUSE_TAKEOVER, /* another node was to have them up, and was lost */
};

/* What policy notes about a claim. Safety does not depend on it. */
struct claim_policy {
	struct instant deadline;   /* of seeking */
	struct instant seek_after; /* back-off */
	struct instant open_since; /* nothing has kept it from seeking since; INSTANT_NEVER: no */
	struct span turn_delay;    /* after that */
	struct instant reserved_since; /* only OBSTACLE_RESERVED holds; INSTANT_NEVER: no */
	uint16_t repeated_for;         /* members that have spent an epoch of this attempt */
	bool was_split;         /* a node that is not heard here had the votes that it needs */
	uint8_t waits_noted;    /* lines logged about a start that waits for another role */
	bool placed;            /* an operator moved the role: here, or to the successor */
	bool ignores_penalties; /* an operator moved it here, and they have not changed since */
	enum start_cause cause;
	uint64_t previous; /* who owned the role before; 0: not known */
	/* Only while it is holding; see maintenance.c. */
	enum maintained maintained;
	struct instant maintained_until; /* of MAINTAINED_ROLE; for display */
	bool failure_due; /* the resources have failed, and the release is deferred */
	bool deferral_noted;
	bool is_resumed; /* from an earlier incarnation, so it is older than `since` says */
};

/* This member's claim to one role. Only proto/lease/ writes it, except for `policy`. */
struct claim {
	enum claim_state state;
	struct instant since;        /* when this state began */
	uint64_t epoch;              /* of this or the last attempt */
	uint64_t won;                /* of the last attempt that succeeded; 0: none on this boot */
	uint64_t first_seq;          /* first page that carried it in this incarnation */
	struct instant lease_end;    /* only lease.c writes it */
	struct instant confirmed_at; /* a majority answered a page sent then or later */
	struct span release_limit;   /* shortest `release` declared by the pages that count */
	uint64_t proven_epoch;       /* at this epoch the lease needs proofs that the resources */
	struct instant proven_until; /* work, and goes no further than that */
	bool is_held;                /* the lease rests on no majority; see hold.c */
	/* The release. */
	enum release_reason reason;
	uint64_t successor;
	bool release_due;         /* EFFECT_RELEASE is still to come; see claim_stop */
	bool forced;              /* the lease ended before the resources were down, */
	struct instant forced_at; /* which was noticed then */
	bool may_run;             /* a stop has failed, or has outlasted `release` */
	/* What may be up under it, and what its file has in addition; see sharing.c. */
	struct identities covers, grown;
	bool grows;             /* not covered yet */
	bool crowded;           /* both together are too many: the claim is given up */
	bool grow_noted;        /* the wait was logged */
	uint8_t grow_refused;   /* attempts in a row */
	uint64_t grow_seq;      /* first page that said `grown`; 0: the pages say `covers` */
	struct instant grow_at; /* the present attempt ends, or the next begins */
	/* See gated.c. */
	bool is_gated;      /* its lease needs votes that were given for pages that said `gated` */
	uint64_t gated_seq; /* the last such page of this incarnation; 0: none */
	struct claim_policy policy;
};

/* A command being carried out by this member as owner. */
struct operation {
	bool active;
	uint64_t requester, request; /* member id, request id */
	enum request_kind kind;
	bool already; /* nothing had to change */
};

/* Whether a replica applies what it receives within max_lag. */
enum replay_lag { REPLAY_UNKNOWN, REPLAY_TIMELY, REPLAY_LATE };

/* What a role with `with_replica` knows about the local copy of that role; see read_only.c. */
struct read_only {
	bool is_current; /* the role may run here */
	bool is_primary;
	enum replay_lag replay;
	uint64_t mark;              /* a position that the copy has yet to apply; 0: none */
	struct instant marked_at;   /* when it had received that position */
	struct instant stays_until; /* a disconnected replica keeps the role until then */
};

struct role {
	uint64_t id;
	struct voter voter;
	/* The newest page of this member when it gave that vote; 0: of an earlier incarnation of
	 * it. */
	uint64_t granted_at_seq;
	/* See record.c. */
	struct stored_vote stored_vote;
	uint64_t vote_write_seq; /* first snapshot with its holder; 0: the pages show the vote */
	/* See retract.c. */
	struct instant firm_until; /* the promise is not shortened to less */
	struct span last_promise;
	bool is_retracted; /* it was shortened, and its end is still to be announced */
	uint64_t refused_claimant, refused_epoch; /* last refusal that was noted */

	/* Only for roles of setup that list this member among their nodes: */
	struct claim claim;
	enum role_phase phase;
	bool resources_fit;
	bool follows, yields, is_checking; /* as in EVENT_FITNESS */
	uint16_t penalty;                  /* as in EVENT_PENALTY */
	struct ranking ranking;
	struct influence influence;
	struct read_only read_only;
	uint8_t failures;
	struct instant failed_at; /* the last failure here; INSTANT_PAST: none is known */
	struct peer_failure peer_failure;
	struct instant retry_at;
	uint8_t short_reigns;          /* leases in a row that ended soon after they were won */
	struct instant lease_retry_at; /* not before, after such a one */
	struct instant up_since;
	struct instant better_since; /* a better node is fit since; for failback */
	struct instant returned_at;  /* given back by failback; INSTANT_PAST: not yet */
	uint8_t returns;             /* in a row that did not last */
	struct operation operation;
	uint64_t handed_epoch;          /* last epoch whose `none` named a successor */
	uint64_t successor;             /* that successor */
	struct instant successor_until; /* others hold back so long */
	bool successor_placed;          /* an operator chose it */
	uint64_t noted_owner_epoch;
	uint64_t last_owner;              /* at that epoch; 0: not known */
	struct instant owner_heard_at;    /* another member last said that it holds the role, */
	struct span owner_stored;         /* and its longest promise then; see rejoin.c */
	uint64_t lost_epoch;              /* the last at which an owner was lost; see flapping.c */
	struct instant failovers_full_at; /* see rate_limit.h */
	enum obstacle obstacle;           /* to seeking it, as of the last step without a claim */
	enum obstacle explained;          /* last one that was noted */
	struct instant unowned_since;
	struct instant explain_at; /* not before */
	uint8_t fence_target; /* the node to fence first, as of the last step; NO_MEMBER: none */
	bool fence_due;       /* and it is this member's turn to see to it */
	struct instant fence_since; /* a target is there, and this its rank; INSTANT_NEVER: none */
	uint8_t fence_rank;
	uint8_t fence_failed_on; /* NO_MEMBER: it did not fail */
	struct instant fence_retry_at;

	struct record stored;      /* on disk: what the pages say */
	struct record record;      /* newest known */
	uint64_t record_write_seq; /* snapshot that first contains it */

	struct instant unheard_since; /* see client_path.c; INSTANT_NEVER: it is heard */
	struct instant added_until;   /* left to a preferred node so long; see candidacy.c */

	struct identities promised; /* what the vote in force is for */

	struct operation restart;     /* the last restart or reload; see restart.c */
	enum verdict restart_verdict; /* once that is over */

	struct replication replication; /* only proto/replica/ writes it */
};

/* A command typed on this member, not answered yet. */
struct own_request {
	struct request request;
	/* What it follows is not known yet, so it is not sent. */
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
	struct timing granted; /* the last that its leases rested on; see timing.c */
	bool is_prolonged;     /* see member_prolong */
	uint64_t gates;        /* as in EVENT_GATES */
	struct voters voters;
	uint64_t voters_id; /* digest of voters, in their generation */
	bool file_voters_differ;
	uint64_t roles_id; /* roles_digest of setup */
	uint64_t self_id;
	uint64_t random;

	uint32_t incarnation;
	uint64_t seq;

	struct instant now; /* of the last step */
	uint16_t minute;    /* likewise */
	struct instant wake;
	struct instant started_at;
	struct instant
	    joined_at; /* its state is on disk: from then on it sends; before: not reached */
	struct instant outbid_at; /* when it last took another incarnation, */
	uint32_t outbid_count;    /* and how often in a row */
	struct slew slew;
	struct span stood;              /* the clock stopped for so long; not logged yet */
	struct instant stood_at;        /* it was found out */
	struct instant reconfirm_since; /* a long gap ended then; INSTANT_PAST: none */
	struct instant heartbeat_at;    /* the last one began */
	struct instant next_heartbeat;
	uint8_t page_count;             /* of the last heartbeat */
	bool changed;                   /* something the others should know at once */
	struct instant hurries_full_at; /* heartbeats before their time; see pace.c */
	bool pages_due;
	uint8_t next_page_role;
	uint8_t next_dropouts;        /* the member whose dropouts are reported next */
	bool fenced_page, first_page; /* still to be made */

	bool has_kept; /* the memory of its previous incarnation */
	bool abstaining;
	struct instant abstain_until;
	/* See recovery.c. */
	uint32_t state_id, next_state_id; /* what the pages say, and what is being written ... */
	uint64_t state_id_write_seq;      /* ... by this snapshot */
	bool relearning;                  /* it lacks a cluster, or the state that it voted with */
	bool paused;
	uint32_t pause_counter;
	bool leaving, left;
	bool stray;                     /* as page->stray */
	bool has_watchdog;              /* one works here, required or not; see retract.c */
	bool disk_fails, witness_fails; /* as in EVENT_WRITES */
	bool lacks_guard;               /* likewise */
	struct instant votes_lacked_at; /* it could not have got a majority; see readiness.c */
	bool quorum_seen;
	uint8_t dead_paths;              /* bits: no member is heard on it; see silent_paths.c */
	struct instant paths_changed_at; /* and is not said yet; INSTANT_NEVER: all is */
	struct disarm disarm;
	struct pair pair;
	bool is_too_far; /* the voters answer too slowly for the lease */

	/* Disk: what the newest snapshot holds, and what is known to be written. */
	uint64_t write_seq;
	uint64_t persisted;
	uint64_t reserved_epoch, reserved_on_disk, reserved_write_seq;
	struct span longest_promise, longest_on_disk;
	struct span longest_needed;     /* of the promises asked for ... */
	struct instant needed_since;    /* ... from then on */
	struct span corrected;          /* sum of recent clock corrections; see retract.c */
	struct instant corrected_until; /* after this they affect no promise */
	uint64_t incarnation_write_seq, longest_write_seq;
	uint64_t paused_write_seq;
	struct operation pausing; /* a pause or resume waiting for the disk */

	uint64_t epoch_followed;   /* highest that another was followed to; see peer_limits.c */
	uint64_t epoch_approached; /* last step towards a distant epoch; see peer_limits.c */
	uint64_t epoch_floor;      /* top of roles that were forgotten */
	uint64_t epoch_jump;       /* up to here any may have been used; 0: known; see epochs.c */
	uint8_t role_count;
	uint8_t order[ROLES_MAX]; /* in which roles decide; see placement_begin */
	uint64_t leaders;         /* those that others are with, as a set */
	struct replay_window heard[MEMBERS_MAX];

	struct margin margin;

	uint32_t request_counter;
	uint8_t request_count;
	struct own_request requests[REQUESTS_MAX];
	uint8_t owed_count;
	struct owed_answer owed[ANSWERS_MAX];

	/* The large tables come last: of a small cluster, all above shares a page of memory. */
	struct membership membership;
	struct role roles[ROLES_MAX]; /* those of setup first */
	struct peer peers[MEMBERS_MAX];
	struct passive passive;
	struct sent_log sent;
};
