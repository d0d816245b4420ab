/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Everything a member can ask its shell for. Effects of one step may be applied in any order; what
 * must wait for something (a disk, a resource) waits in the member until the event that says it is
 * done, never in the shell.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/explain/decision.h"
#include "proto/wire/heartbeat.h"

enum effect_kind {
	EFFECT_START,   /* start the resources of role, handing them epoch; answer STARTED or FAILED
	                 */
	EFFECT_RELEASE, /* bring them down; answer RELEASED. May follow a START that is not
	                   answered, and a graceful RELEASE may be followed by a forced one */
	EFFECT_ANSWER,  /* to the command that came as EVENT_REQUEST with this handle */
	EFFECT_DECISION, /* a decision, for the log */
	EFFECT_LEFT,     /* answers EVENT_LEAVE: nothing is owned any more, the process may end */
	EFFECT_FENCE,    /* switch a member off; answer FENCED */
	EFFECT_FENCE_CANCEL, /* never mind; not to be answered any more */
	/* Ask whether a member is off, and switch nothing; answer STATUS, unless an EFFECT_FENCE
	 * against that member comes first. */
	EFFECT_STATUS,
	EFFECT_CLEAR,    /* an operator has cleared the failures of role here; no answer */
	EFFECT_RESTART,  /* restart or reload resources of role in place; answer RESTARTED */
	EFFECT_MAINTAIN, /* begin or end a maintenance that another member asks for; no answer */
};

struct effect {
	enum effect_kind kind;
	union {
		struct {
			uint8_t role; /* index in setup.roles */
			uint64_t epoch;
			bool forced;       /* RELEASE: the lease is over; kill */
			struct span limit; /* forced: everything is down within this */
			/* For the commands of the resources: */
			const char *cause; /* of the start or release: a word of cause.c */
			uint8_t previous;  /* who owned the role before; NO_MEMBER: not known */
		} resources;
		struct {
			uint64_t handle;
			struct answer answer;
		} answer;
		struct decision decision;
		struct {
			uint8_t member;       /* index */
			uint32_t incarnation; /* highest of its incarnations that was heard of */
			uint8_t role;         /* that waits for it: index in setup.roles */
		} fence;
		struct {
			uint8_t member; /* index */
			uint32_t number;
			bool is_test; /* any agent with a status may answer */
		} status;
		struct {
			uint8_t role;      /* index in setup.roles */
			uint64_t resource; /* its name_id; 0: the whole role */
			bool reloads;
		} restart;
		const struct request *maintain; /* borrowed until the next step */
	} as;
};

/* Work that shortens an outage. It needs no answer, and safety does not depend on it. Unlike
 * decisions, hints are never dropped. */
struct hints {
	uint64_t sought; /* roles, a bit each, for which votes were requested: prepare the start */
	uint64_t sought_epoch[ROLES_MAX]; /* valid for those roles only */
	uint16_t silent;                  /* members that fell silent: expect their roles */
	/* Neighbours may have missed this node's addresses: announce them again. */
	bool was_paused, has_peer_returned;
	/* Since both the deadline and the step before; not positive for a step in time. */
	struct span late;
};

struct effects {
	/* NULL; else the rule of invariants.h that this step broke. Then nothing of the step may be
	 * carried out, kept or sent: the process ends, and the next one continues from what was
	 * kept before. */
	const char *broken;
	bool send;    /* a heartbeat is due: take its pages from member_next_page */
	bool persist; /* member_durable changed: write it, then EVENT_PERSISTED */
	/* The passive witness is to be asked: take the request from member_witness_request, and
	 * answer with EVENT_WITNESS. A later request replaces one that was not answered. */
	bool ask_witness;
	struct hints hints;
	uint16_t count;
	struct effect items[EFFECTS_MAX];
};

/* For the journal, and for the commands of resources. */
const char *release_word(enum release_reason reason);
