/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this host knows about a role apart from the member's state: whether it is started here, and
 * why it cannot run. This is the one list of such reasons. The first that counts makes the node
 * unfit in its heartbeats, by which all members judge moves, forecasts and the status.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"

struct role_view;

enum { HOST_ROLE_WHY_BYTES = 160 };

/* The parts that can declare a role unable to run on this host. */
enum fitness_source {
	FIT_RESOURCES,
	FIT_WATCHDOG,
	FIT_GATE,
	FIT_MATCH,
	FIT_CLOCK,
	FIT_VERSION,
	FIT_UNFENCING,
	FIT_STANDBY, /* a `standby` command fails */
	/* These three only predict that a start would fail; see host_role_must_stand_back. */
	FIT_INSTALLED, /* a unit or an agent is missing */
	FIT_DRIVER,    /* the driver says that its copy cannot work as the primary */
	FIT_CHECK,     /* the periodic check finds that a resource lacks something */
	FIT_CHECKING,  /* a `standby` command has not answered yet */
};
enum { FITNESS_SOURCES = FIT_CHECKING + 1 };

/* Reports why the role cannot run on this host; `why` NULL: that source has no objection. */
typedef void fitness_hook(void *context, uint8_t role, enum fitness_source source, const char *why);

struct host_role {
	bool active;     /* started, and not yet released */
	bool is_up;      /* while it is active: its start has succeeded */
	uint64_t epoch;  /* of the last start or release */
	uint64_t sought; /* epoch of a request for votes that is not prepared for yet; 0: none */
	char unfit[FITNESS_SOURCES][HOST_ROLE_WHY_BYTES]; /* of each source; "" when fit */
	bool stands_back;                                 /* the predictions among them count */
	bool is_last_resort;                              /* with FIT_MATCH; see matcher_settings */
	char failure[HOST_ROLE_WHY_BYTES];     /* of the last failure here, "" for none */
	uint16_t penalty;                      /* or PENALTY_UNKNOWN */
	char penalty_why[HOST_ROLE_WHY_BYTES]; /* the ranking probes that fail here */
	/* The last start here after the loss of an owner, which is an index in setup.members. */
	struct {
		bool has_happened;
		uint8_t from;
		struct instant at;
	} takeover;
};

/* Stores a copy of the reason of one source; NULL: it has none. Returns whether the member has to
 * be told. */
bool host_role_set(struct host_role *role, enum fitness_source source, const char *why);
/* The first reason that counts against running the role here, which is borrowed; "": none does. */
const char *host_role_why(const struct host_role *role);
/* Whether that source has the only reason that counts. */
bool host_role_lacks_only(const struct host_role *role, enum fitness_source source);
/* Whether the node only differs from others, in a [match], its clock or its version. */
bool host_role_only_yields(const struct host_role *role);
/* Whether any source predicts that a start would fail. */
bool host_role_is_doubted(const struct host_role *role);
/* The next value of `stands_back`, for the role as the member sees it now. */
bool host_role_must_stand_back(const struct host_role *role, const struct role_view *view);
