/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What follows from bad news about one resource, as `critical`, `restart` and a maintenance say.
 * Pure. The group carries out the consequence of a failure, and the role that of the others.
 */
#pragma once

#include "daemon/resource/group_slot.h"

enum trouble {
	TROUBLE_FAILED, /* its start failed, or it broke */
	TROUBLE_UNFIT,  /* the host lacks something that it needs, such as a carrier */
	TROUBLE_STALE,  /* with probe_lease: a probe has not succeeded for as long as the lease */
};

enum consequence {
	CONSEQUENCE_NONE,     /* it is stopped on purpose, and does not have to work */
	CONSEQUENCE_DEFERRED, /* until the maintenance ends */
	CONSEQUENCE_RESTART,  /* in place */
	CONSEQUENCE_OMISSION, /* the role continues without it */
	CONSEQUENCE_FAILOVER, /* the role leaves this node */
};

struct circumstances {
	struct instant now;
	bool is_maintained; /* the resource or its role */
	bool is_released;   /* its role is down or on its way down */
};

enum consequence consequence_of(enum trouble trouble, const struct group_slot *slot,
                                struct circumstances circumstances);
