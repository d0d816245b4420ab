/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A few members in one process on a perfect network with one clock: for tests of single rules,
 * where the simulated world of tests/simulated/world would hide what is tested. Disks write at
 * once, resources start and stop at once unless told otherwise.
 */
#pragma once

#include "proto/member.h"

enum { CLUSTER_MEMBERS = 3, CLUSTER_DECISIONS = 1000 };

/* Far more than ever wait. They are large, and meson's tests fill all memory that they allocate. */
enum { CLUSTER_QUEUE = 256 };

/* What waits to be processed; in order, at once. */
struct cluster_message {
	uint8_t to;
	struct event event;
	struct heartbeat page; /* of EVENT_HEARTBEAT */
};

/* What a passive witness keeps. */
struct cluster_store {
	struct witness_votes votes;
	unsigned reads, writes;
	bool silent;                  /* answers nobody, and does nothing */
	bool cached[CLUSTER_MEMBERS]; /* reads of that member find what its last one found */
	struct witness_request requests[CLUSTER_MEMBERS]; /* the last of each */
	struct witness_votes answers[CLUSTER_MEMBERS];    /* on their way */
};

struct cluster {
	struct instant now;
	struct setup setups[CLUSTER_MEMBERS];
	struct member members[CLUSTER_MEMBERS];
	bool dead[CLUSTER_MEMBERS];
	bool deaf[CLUSTER_MEMBERS];      /* receives nothing */
	bool mute[CLUSTER_MEMBERS];      /* sends nothing */
	bool disk_full[CLUSTER_MEMBERS]; /* never persisted */
	bool slow_stop;                  /* RELEASED comes from the test */
	bool slow_start;
	/* Nothing proves that its resources are down after a release: RELEASED comes from the test.
	 * What may be up by then counts for nobody, the others have waited for it. */
	bool unproven[CLUSTER_MEMBERS];
	struct fence_asked { /* the last time somebody was to be switched off */
		unsigned count, cancelled;
		uint8_t by, member;
		uint32_t incarnation;
	} fence;
	struct status_asked { /* the last time an agent was only asked */
		unsigned count;
		uint8_t by, member;
		uint32_t number;
	} status;
	struct cluster_store store;
	bool up[CLUSTER_MEMBERS];
	unsigned starts[CLUSTER_MEMBERS];
	unsigned maintenances; /* begun or ended for another member */
	unsigned restarts;     /* asked for on any member; RESTARTED comes from the test */
	struct cluster_cause { /* of the last start or release */
		const char *word;
		uint8_t previous;
	} causes[CLUSTER_MEMBERS];
	bool paused[CLUSTER_MEMBERS]; /* runs nothing; `missed` is the test's to set */
	uint16_t minute;              /* of the day */
	/* The clock of a member shows so much less than `now`: it stood still. */
	struct span missed[CLUSTER_MEMBERS];
	/* Changes what `liar` says; NULL: nobody lies. */
	void (*lie)(struct cluster *c, struct heartbeat *page);
	uint8_t liar;
	uint64_t lied; /* the lie's own */
	struct answer last_answer;
	uint64_t last_handle;
	unsigned answers;
	unsigned decision_count;
	enum decision_kind decisions[CLUSTER_DECISIONS];
	uint8_t decision_member[CLUSTER_DECISIONS];
	bool loud;            /* print narration */
	unsigned first, last; /* queue */
	struct cluster_message queue[CLUSTER_QUEUE];
	struct effects out;
};

/* alpha, beta: nodes; w1: a witness, or a third node when `third_is_node`. One role "ledger". */
struct cluster *cluster_new(bool third_is_node);
/* The third member is a passive witness without any votes yet. */
struct cluster *cluster_new_passive(void);
/* The same a minute later: alpha owns the role, and the witness has a vote for it. */
struct cluster *cluster_new_with_votes(void);
/* Then alpha and beta do not hear each other any more, and alpha owns it by the witness. */
struct cluster *cluster_new_parted(void);
void cluster_free(struct cluster *c);
void cluster_boot(struct cluster *c, uint8_t member, const struct durable *durable,
                  const struct kept *kept);
void cluster_kill(struct cluster *c, uint8_t member);
void cluster_step(struct cluster *c, uint8_t member, struct event event);
/* The last request of the member reaches the store now, whether it was silent or not. */
void cluster_store_late(struct cluster *c, uint8_t member);
void cluster_run(struct cluster *c, struct span span);
/* Owner of the role: the one member whose resources are up; NO_MEMBER. More than one aborts. */
uint8_t cluster_owner(const struct cluster *c);
/* A new cluster, run until the first member has owned the role for some seconds. */
struct cluster *cluster_settled(bool third_is_node);
/* Forces the quorum on `member` with all members, as after lost states, and lets it open. */
void cluster_force_all(struct cluster *c, uint8_t member);
void cluster_request(struct cluster *c, uint8_t member, enum request_kind kind, uint8_t target);
/* The answer to the last EFFECT_FENCE; `is_off` takes the power of that member. */
void cluster_fenced(struct cluster *c, bool is_off);
/* The answer to the last EFFECT_STATUS. */
void cluster_status(struct cluster *c, enum power power);
bool cluster_decided(const struct cluster *c, uint8_t member, enum decision_kind kind);
