/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Everything a member can ask its shell for. Effects of one step may be applied in any order; what
 * must wait for something (a disk, a resource) waits in the member until the event that says it is
 * done, never in the shell.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/explain/decision.h"
#include "proto/wire/heartbeat.h"

enum effect_kind {
	/* start the role's resources with `epoch`; answer EVENT_STARTED or EVENT_FAILED */
	EFFECT_START,
	/* Stop the role's resources; answer EVENT_RELEASED. It may follow an unanswered
	 * EFFECT_START, and a graceful release may be followed by a forced one. */
	EFFECT_RELEASE,
	EFFECT_ANSWER,   /* the answer to the command that came as EVENT_REQUEST with this handle */
	EFFECT_DECISION, /* a decision, for the log */
	EFFECT_LEFT,  /* answers EVENT_LEAVE: no role is owned any more, so the process may exit */
	EFFECT_FENCE, /* switch a member off; answer EVENT_FENCED */
	EFFECT_FENCE_CANCEL, /* cancel an EFFECT_FENCE, which must then not be answered */
	/* Query whether a member is off, without switching anything. Answer EVENT_STATUS, unless an
	 * EFFECT_FENCE against that member comes first. */
	EFFECT_STATUS,
	EFFECT_CLEAR, /* an operator has cleared the role's failures on this node; no answer */
	/* restart or reload the role's resources in place; answer EVENT_RESTARTED */
	EFFECT_RESTART,
	EFFECT_MAINTAIN, /* begin or end a maintenance that another member asks for; no answer */
};

struct effect {
	enum effect_kind kind;
	union {
		struct {
			uint8_t role; /* index in setup.roles */
			uint64_t epoch;
			/* for EFFECT_RELEASE: kill the resources, as when the lease is over */
			bool forced;
			/* for a forced release: the time to bring everything down */
			struct span limit;
			/* The next two fields are passed to the commands of the resources. */

			/* why the role starts or is released; a word from cause.c */
			const char *cause;
			uint8_t previous; /* the role's previous owner; NO_MEMBER if unknown */
		} resources;
		struct {
			uint64_t handle;
			struct answer answer;
		} answer;
		struct decision decision;
		struct {
			uint8_t member; /* the member to fence, as an index in setup.members */
			/* the target's highest incarnation that was heard of */
			uint32_t incarnation;
			/* the role that waits for the fencing, as an index in setup.roles */
			uint8_t role;
		} fence;
		struct {
			uint8_t member; /* the member to query, as an index in setup.members */
			uint32_t number;
			/* only a test, so any agent with a status action may answer */
			bool is_test;
		} status;
		struct {
			uint8_t role;      /* index in setup.roles */
			uint64_t resource; /* the resource's name_id, or 0 for the whole role */
			bool reloads;
		} restart;
		const struct request *maintain; /* borrowed until the next step */
	} as;
};

/* Work that shortens an outage. It needs no answer, and safety does not depend on it. Unlike
 * decisions, hints are never dropped. */
struct hints {
	uint64_t sought; /* the set of roles for which votes were requested: prepare their start */
	uint64_t sought_epoch[ROLES_MAX]; /* valid only for the roles in `sought` */
	uint16_t silent; /* the set of members that fell silent: expect to take over their roles */
	/* Neighbours may have missed this node's addresses: announce them again. */
	bool was_paused, has_peer_returned;
	/* How late this step is, counted from the later of its deadline and the previous step; not
	 * positive for a step that is on time. */
	struct span late;
};

struct effects {
	/* NULL, or the invariant (invariants.h) that this step broke. In that case nothing of the
	 * step may be carried out, kept or sent: the process exits, and the next process continues
	 * from what was kept before. */
	const char *broken;
	bool send;    /* a heartbeat is due: take its pages from member_next_page */
	bool persist; /* member_durable has changed: write it, then send EVENT_PERSISTED */
	/* The passive witness is to be asked: take the request from member_witness_request, and
	 * answer with EVENT_WITNESS. A later request replaces one that was not answered. */
	bool ask_witness;
	struct hints hints;
	uint16_t count;
	struct effect items[EFFECTS_MAX];
};

/* Returns the word for a release reason, as the journal and the commands of resources get it. */
const char *release_word(enum release_reason reason);
