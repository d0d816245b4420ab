/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this host knows about a role apart from the member's state: whether the role is started
 * here, and why it cannot run. This is the only list of such reasons. The first reason that counts
 * marks the node as unfit in its heartbeats, by which all members judge moves, forecasts and the
 * status.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"

struct role_view;

enum { HOST_ROLE_WHY_BYTES = 160 };

/* The parts that can declare a role unable to run on this host. */
enum fitness_source {
	FIT_RESOURCES,
	FIT_WATCHDOG,
	FIT_RESET, /* a stop may hang, and the host cannot reset itself */
	FIT_GATE,
	FIT_MATCH,
	FIT_CLOCK,
	FIT_VERSION,
	FIT_YIELDED, /* the previous worker had the objection FIT_MATCH or FIT_CLOCK */
	FIT_UNFENCING,
	FIT_STANDBY, /* a `standby` command fails */
	/* FIT_INSTALLED, FIT_DRIVER and FIT_CHECK only predict that a start would fail; see
	 * host_role_must_stand_back. */
	FIT_INSTALLED, /* a unit or an agent is missing */
	FIT_DRIVER,    /* the driver says that its copy cannot work as the primary */
	FIT_CHECK,     /* the periodic check finds that a resource lacks something */
	FIT_CHECKING,  /* a `standby` command has not answered yet */
};
enum { FITNESS_SOURCES = FIT_CHECKING + 1 };

/* Reports why the role cannot run on this host. `why` is NULL if the source has no objection. */
typedef void fitness_hook(void *context, uint8_t role, enum fitness_source source, const char *why);

struct host_role {
	bool active;    /* the role was started here, and is not yet released */
	bool is_up;     /* the active role's start has succeeded */
	uint64_t epoch; /* the epoch of the role's last start or release */
	/* the epoch of a request for votes that this host has not prepared for yet, or 0 */
	uint64_t sought;
	char unfit[FITNESS_SOURCES][HOST_ROLE_WHY_BYTES]; /* each source's objection, or "" */
	bool stands_back;    /* the sources that only predict a failure count, too */
	bool is_last_resort; /* qualifies the FIT_MATCH objection; see matcher_settings */
	char failure[HOST_ROLE_WHY_BYTES]; /* the role's last failure here, or "" */
	uint16_t penalty;                  /* the role's penalty on this host, or PENALTY_UNKNOWN */
	char penalty_why[HOST_ROLE_WHY_BYTES]; /* the ranking probes that fail here */
	/* The last start of the role here after the loss of an owner. `from` is that owner's index
	 * in setup.members. */
	struct {
		bool has_happened;
		uint8_t from;
		struct instant at;
	} takeover;
};

/* Stores a copy of one source's objection, or clears it if `why` is NULL. Returns whether the
 * member has to be notified. */
bool host_role_set(struct host_role *role, enum fitness_source source, const char *why);
/* Returns the first reason that counts against running the role here, or "" if none does. The text
 * is borrowed. */
const char *host_role_why(const struct host_role *role);
/* Returns whether `source` has the only objection that counts against the role. */
bool host_role_lacks_only(const struct host_role *role, enum fitness_source source);
/* Returns whether the only objection is that this node differs from the others in a [match], its
 * clock or its version. */
bool host_role_only_yields(const struct host_role *role);
/* Returns whether a node other than the member `self` owns the role, or could own it. */
bool host_role_has_other_node(const struct role_view *view, uint8_t self);
/* Returns whether any source predicts that a start of the role would fail. */
bool host_role_is_doubted(const struct host_role *role);
/* Returns the next value of role->stands_back, given the member's current view of the role. */
bool host_role_must_stand_back(const struct host_role *role, const struct role_view *view);
