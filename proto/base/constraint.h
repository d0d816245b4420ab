/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What keeps a role from a node because of another role: data, and its English. policy/placement.c
 * decides it.
 */
#pragma once

#include <stdint.h>

struct setup;

enum constraint_kind {
	CONSTRAINT_NONE,
	CONSTRAINT_NEVER_WITH, /* the role is there, and both never share a node */
	CONSTRAINT_WITH,       /* it is only where the role is owned, which is not there */
	CONSTRAINT_FOLLOWER,   /* the role is only where this one is, and cannot run there */
	CONSTRAINT_AFTER,      /* it starts when the role is up, which is up nowhere */
	CONSTRAINT_CAPACITY,   /* the role is there, and the node has no capacity for both */
	CONSTRAINT_LOAD,       /* the node has not even the capacity for it alone */
	CONSTRAINT_REPLICA,    /* the node has no current copy of the role's data */
	CONSTRAINT_PRIMARY,    /* the node has the role's primary, and another a current replica */
	CONSTRAINT_INFLUENCE,  /* the role follows this one, and can run only on another node */
	CONSTRAINT_STUCK,      /* the role follows this one, and its stop has not succeeded */
};
enum { CONSTRAINT_KINDS = CONSTRAINT_STUCK + 1 };

struct constraint {
	enum constraint_kind kind;
	uint8_t role; /* the other one: index in setup.roles */
};

enum { CONSTRAINT_TEXT_BYTES = 160 };

/* The same words for this node and for another: "never on the same node as web". "" for none. */
void constraint_text(const struct setup *setup, struct constraint constraint,
                     char out[CONSTRAINT_TEXT_BYTES]);
