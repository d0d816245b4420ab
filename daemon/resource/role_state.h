/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is known of one role on this node. Private to role.c, role_acts.c and the runner.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/base/timer.h"
#include "daemon/resource/group.h"
#include "daemon/resource/hook.h"
#include "daemon/resource/maintenance.h"
#include "daemon/resource/outgoing.h"
#include "daemon/resource/resource.h"
#include "daemon/resource/runner_hooks.h"

enum { WHY_BYTES = DETAIL_BYTES + NAME_BYTES + 16 };

/* Hooks to be told in the next turn of the loop. */
struct untold {
	bool fitness, dropped, started, failed, released, proven, maintenance, restarted;
	bool answered, stop_failed;
	enum verdict verdict; /* of runner_command */
	uint64_t epoch;       /* of the release */
	char why[WHY_BYTES];
	char restart_problem[WHY_BYTES]; /* "": none */
};

/* What all roles of a runner share. */
struct role_site {
	const struct config *config;
	struct resource_site resources;
	struct runner_hooks hooks;
	struct hook_debts *debts;  /* owned by the runner; NULL: no role has a hook */
	bool followers_are_due;    /* role_followers_update is, with the next role_tell */
	struct outgoing *outgoing; /* owned by the runner; NULL: there are none */
	/* Whether the role must not start anything yet. role_resume follows when that may be
	 * over. */
	bool (*is_blocked)(struct role_site *site, uint8_t role);
	void (*retired)(struct role_site *site);   /* a role that was retiring is down */
	void (*tell_soon)(struct role_site *site); /* has role_tell called from the loop */
};

/* Whether clients are served, as the journal last had it. */
enum service { SERVICE_STARTING, SERVICE_ADOPTED, SERVICE_UP, SERVICE_INTERRUPTED };

struct local_role {
	struct role_site *site; /* borrowed */
	uint8_t index;          /* in config->roles */
	bool is_listed;         /* this node may own it; if not, there are no resources */
	bool is_busy;           /* acts are being carried out further up the stack */
	struct group group;
	struct resource resources[CONFIG_ROLE_RESOURCES_MAX];
	struct timer *alarm; /* owned */
	struct hook *hook;   /* owned; NULL: it has none */
	struct untold untold;
	enum service service;
	struct instant interrupted_at; /* while SERVICE_INTERRUPTED */
	struct occasion occasion;      /* of the last start or release */
	struct maintenance maintenance[MAINTENANCE_SCOPES];
	bool is_spared[CONFIG_ROLE_RESOURCES_MAX]; /* it failed in that time */
	bool awaits_followers; /* its restart on request is not answered before they are up */
	bool is_dropping;      /* what it adopted and does not want is not known to be down yet */
	struct instant proven_at;      /* as the hook `proven` last had it */
	bool awaits_hook;              /* its start does */
	bool awaits_leader;            /* its start does, until that is up; see role_followers.h */
	bool is_retiring;              /* adopted only to be given up, and not down yet */
	bool is_releasing;             /* from the request of a release until its answer */
	bool is_release_due;           /* its release waits for outgoing resources */
	struct instant expected_until; /* of runner_expect; 0: it never was */
};
