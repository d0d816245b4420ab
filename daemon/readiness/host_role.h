/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this host knows about a role apart from the member's state: whether the role is started
 * here, and the conditions that the host has detected. Their joint effect goes into the heartbeats,
 * by which all members judge moves, forecasts and the status.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/condition.h"

struct role_view;

enum { HOST_ROLE_WHY_BYTES = 160 };

/* Raises a condition of the role on this host, or ends it if `why` is NULL. */
typedef void fitness_hook(void *context, uint8_t role, enum condition_code code, const char *why);

struct host_role {
	bool active;    /* the role was started here, and is not yet released */
	bool is_up;     /* the active role's start has succeeded */
	uint64_t epoch; /* the epoch of the role's last start or release */
	/* the epoch of a request for votes that this host has not prepared for yet, or 0 */
	uint64_t sought;
	bool stands_back; /* the conditions that only predict a failure bar the node, too */
	char failure[HOST_ROLE_WHY_BYTES]; /* the role's last failure here, or "" */
	uint16_t penalty;                  /* the role's penalty on this host, or PENALTY_UNKNOWN */
	/* The last start of the role here after the loss of an owner. `from` is that owner's index
	 * in setup.members. */
	struct {
		bool has_happened;
		uint8_t from;
		struct instant at;
	} takeover;
	uint64_t raised; /* the codes that have been raised since this worker began, one bit each */
	struct condition conditions[CONDITION_CODES]; /* by code; valid for the codes in `raised` */
};

static_assert(CONDITION_CODES < 64, "host_role.raised must have a bit for each code");

/* Stores a condition, or its end. Returns whether that has changed anything. */
bool host_role_set(struct host_role *role, const struct condition *condition);
/* Returns the text of one condition, or "" if the role does not have it. The text is borrowed. */
const char *host_role_text(const struct host_role *role, enum condition_code code);
/* Returns the text of the condition that best explains why the role cannot run here, or "" if it
 * can. Conditions with one of the traits in `except` are left out. The text is borrowed. */
const char *host_role_bar(const struct host_role *role, unsigned except);
/* Returns the joint effect of the role's conditions. */
enum condition_effect host_role_effect(const struct host_role *role);
/* Returns whether the role has a condition with the trait, whatever its effect. */
bool host_role_has(const struct host_role *role, enum condition_trait trait);
/* Returns whether a node other than the member `self` owns the role, or could own it. */
bool host_role_has_other_node(const struct role_view *view, uint8_t self);
/* Returns the next value of role->stands_back, given the member's current view of the role. */
bool host_role_must_stand_back(const struct host_role *role, const struct role_view *view);
/* Sets role->stands_back, and with it the effect of the predictions. */
void host_role_stand_back(struct host_role *role, bool stands_back);
