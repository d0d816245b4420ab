/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member reports about its ability to acquire and keep roles. readiness.c has the rules.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

enum readiness {
	READY,
	/* A node reports these three for each role; see role_report.readiness. */
	READINESS_DISK,    /* it would have to write its state first, and cannot */
	READINESS_FENCE,   /* it would have to fence the owner, and its agent fails or is missing */
	READINESS_LIMIT,   /* failover_limit */
	READINESS_QUORUM,  /* it would not get the votes of a majority */
	READINESS_WITNESS, /* it would, if it could write to the passive witness */
	READINESS_MUTE,    /* it abstains, or is recovering its state */
	READINESS_UNHEARD, /* it is down, or no recent heartbeat of it is known here */
};
enum { READINESS_REASONS = READINESS_UNHEARD + 1 };

/* One word for JSON, and a clause about the node ("it cannot ..."); "" for READY. */
const char *readiness_word(enum readiness readiness);
const char *readiness_text(enum readiness readiness);

/* All zero: nothing is wrong. */
struct readiness_report {
	/* The voters whose vote the sender cannot get now: bit i is voters.ids[i]. */
	uint16_t lacks;
	bool disk_fails;      /* its state cannot be written */
	bool cannot_vote;     /* and a vote for a new owner would have to be stored first */
	bool witness_refuses; /* it can read the passive witness, but not write to it */
	bool may_go_alone;    /* see two_node_may_continue */
	bool lacks_guard;     /* its guard has died; only reported, decides nothing */
};
