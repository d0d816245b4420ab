/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this host knows about a role apart from the member's state: whether it is started here, and
 * why it cannot run.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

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
	FIT_STANDBY,
};
enum { FITNESS_SOURCES = FIT_STANDBY + 1 };

/* Reports why the role cannot run on this host; `why` NULL: that source has no objection. */
typedef void fitness_hook(void *context, uint8_t role, enum fitness_source source, const char *why);

struct host_role {
	bool active;      /* started, and not yet released */
	bool is_up;       /* while it is active: its start has succeeded */
	bool is_adopting; /* taken over from an earlier worker, and not found up yet */
	uint64_t epoch;   /* of the last start or release */
	uint64_t sought;  /* epoch of a request for votes that is not prepared for yet; 0: none */
	char unfit[FITNESS_SOURCES][HOST_ROLE_WHY_BYTES]; /* of each source; "" when fit */
	bool is_last_resort;                              /* with FIT_MATCH; see matcher_settings */
	char failure[HOST_ROLE_WHY_BYTES];     /* of the last failure here, "" for none */
	uint16_t penalty;                      /* or PENALTY_UNKNOWN */
	char penalty_why[HOST_ROLE_WHY_BYTES]; /* the ranking probes that fail here */
};

/* The first reason why the role cannot run here; "": it can. */
static inline const char *host_role_why(const struct host_role *role)
{
	unsigned source = 0;

	while (source < FITNESS_SOURCES - 1 && role->unfit[source][0] == '\0')
		source++;
	return role->unfit[source];
}

/* Whether that source is the only one with an objection. */
static inline bool host_role_lacks_only(const struct host_role *role, enum fitness_source source)
{
	for (unsigned i = 0; i < FITNESS_SOURCES; i++)
		if ((role->unfit[i][0] != '\0') != (i == source))
			return false;
	return true;
}

/* Whether it cannot run here only for reasons that lapse when no other node is ready. */
static inline bool host_role_only_yields(const struct host_role *role)
{
	for (unsigned i = 0; i < FITNESS_SOURCES; i++)
		if (role->unfit[i][0] != '\0' && i != FIT_CLOCK && i != FIT_VERSION &&
		    (i != FIT_MATCH || !role->is_last_resort))
			return false;
	return host_role_why(role)[0] != '\0';
}
