/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What members tell each other of the resources of their roles. For people: no rule reads it.
 */
#pragma once

#include <stdint.h>

#include "proto/base/limits.h"

enum resource_state {
	RESOURCE_DOWN,
	RESOURCE_STARTING,
	RESOURCE_UP,
	RESOURCE_STOPPING,
	RESOURCE_FAILED,  /* not critical, restarts used up; or the one that made its role fail */
	RESOURCE_STOPPED, /* by hand, and its grace period is not over */
	/* Of a role that the sender does not own: */
	RESOURCE_STRAY,     /* it runs there */
	RESOURCE_WAS_STRAY, /* it did so recently */
	RESOURCE_UNFIT,     /* the role cannot run there; `note` continues the reason in `detail` */
};
enum { RESOURCE_STATES = RESOURCE_UNFIT + 1 };

/* One resource of a role that the sender owns, or a stray. */
struct resource_report {
	uint64_t role;
	uint64_t resource; /* name_id of its name */
	enum resource_state state;
	uint32_t seconds;                   /* in that state; UINT32_MAX: not known */
	char detail[RESOURCE_DETAIL_BYTES]; /* its last error, "" for none; see byte_of_text */
	uint32_t maintenance_s;             /* left of its own maintenance; 0: there is none */
	char note[RESOURCE_DETAIL_BYTES];   /* of that, or else of the maintenance of its role */
};
