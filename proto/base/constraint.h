/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The reasons why one role keeps another off a node, as data and as English text.
 * policy/placement.c decides which reason applies.
 */
#pragma once

#include <stdint.h>

struct setup;

enum constraint_kind {
	CONSTRAINT_NONE,
	CONSTRAINT_NEVER_WITH, /* the other role is on the node, and the two never share a node */
	/* this role runs only with the other role, which is not owned on the node */
	CONSTRAINT_WITH,
	CONSTRAINT_FOLLOWER, /* the other role follows this role, and cannot run on the node */
	CONSTRAINT_AFTER,    /* this role starts after the other role, which is not up anywhere */
	CONSTRAINT_CAPACITY, /* the other role is on the node, which has no capacity for both */
	CONSTRAINT_LOAD,     /* the node lacks the capacity even for this role alone */
	CONSTRAINT_REPLICA,  /* the node has no current copy of the other role's data */
	/* the node has the other role's primary, and another node has a current replica */
	CONSTRAINT_PRIMARY,
	/* the other role follows this role, and can run only on another node */
	CONSTRAINT_INFLUENCE,
	CONSTRAINT_STUCK, /* the other role follows this role, and has not stopped successfully */
};
enum { CONSTRAINT_KINDS = CONSTRAINT_STUCK + 1 };

struct constraint {
	enum constraint_kind kind;
	uint8_t role; /* the other role, as an index into setup.roles */
};

enum { CONSTRAINT_TEXT_BYTES = 160 };

/* Describes a constraint in words that suit any node, such as "never on the same node as web".
 * CONSTRAINT_NONE gives an empty string. */
void constraint_text(const struct setup *setup, struct constraint constraint,
                     char out[CONSTRAINT_TEXT_BYTES]);
