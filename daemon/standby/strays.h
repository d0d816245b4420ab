/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Strays: resources that are up on this host although it has no claim to their role. This list is
 * the one source for the log, the journal, the notifications, the status and the other members.
 *
 * Stray addresses are found here, from network changes. They are not removed, because an address
 * that this daemon did not add may be part of the host's configuration; the packet gate keeps it
 * silent. All other kinds are found and stopped by standby.h.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/io/log.h"
#include "daemon/platform/network.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/wire/reports.h"

static_assert(ROLES_MAX <= 64, "a set of roles fits 64 bits");

enum { STRAY_TEXT_BYTES = 320 };

struct strays_hooks {
	void *context; /* borrowed until strays_close */
	/* Whether the packet gate keeps the addresses of the role silent here. */
	bool (*is_silent)(void *context, uint8_t role);
	/* Whether this daemon is still stopping it under an earlier configuration. */
	bool (*has_orphan)(void *context, uint8_t resource);
	/* Whether there is any now. Called from the loop, outside of a step of the member. */
	void (*changed)(void *context, bool is_any);
	/* For the journal and the notifications: one was found, or is gone. `text` was logged. */
	void (*record)(void *context, uint8_t role, uint8_t resource, bool runs, const char *text);
};

struct strays_settings {
	const struct config *config; /* borrowed until strays_close, as are the next three */
	const struct leases *leases;
	struct log *log;
	uv_loop_t *loop;
	/* Describes a leftover of a role that the configuration lacks. Borrowed; NULL: none. */
	const char *unadopted;
	struct strays_hooks hooks;
};

/* Digests of how a resource is monitored and stopped; 0: it is not. */
struct stray_marks {
	uint64_t seen, stopped;
};

struct stray {
	struct stray_marks marks;
	/* RESOURCE_STRAY, RESOURCE_WAS_STRAY, or RESOURCE_DOWN if it never was one. */
	enum resource_state state;
	struct instant since;
	/* What is being done about it, or how it ended; "": without this daemon's help. */
	char detail[RESOURCE_DETAIL_BYTES];
	struct network_place place; /* of an address; interface "": nowhere */
	uint8_t role;               /* the first that lists it */
	uint64_t roles;             /* under which it may be up: bit r for role r */
	bool is_unrecorded;         /* the last change */
	bool is_recorded_running;
	struct instant quiet_until; /* limits the rate of records */
};

struct strays {
	struct strays_settings settings;
	struct network *network; /* owned */
	uv_timer_t look;
	bool is_open;                /* `look` is a handle of the loop */
	bool is_any;                 /* as last passed to `changed` */
	uint64_t claims;             /* the roles that this host holds or is releasing */
	slot_set stopped[ROLES_MAX]; /* of each of them: the slots that its release has stopped */
	uint64_t changes;            /* counts those of the two */
	uint64_t unchecked;          /* roles whose strays are not known well enough to unfence */
	struct stray of[CONFIG_RESOURCES_MAX];
};

/* Schedules the first check. *strays must be all zero. */
enum code strays_open(struct strays *strays, const struct strays_settings *settings,
                      struct error *error);
/* After each step of the member: claims that came or went. Writes to memory and nothing else. */
void strays_update(struct strays *strays);
/* The claim to the role no longer covers these slots (bits). Writes to memory and nothing else. */
void strays_set_stopped(struct strays *strays, uint8_t role, slot_set slots);
/* A change of a role's address schedules a check. */
void strays_hear(struct strays *strays, const struct network_change *change);
/* Whether this host has a claim to a role that lists the resource, or another that cannot be told
 * apart from it, and has not stopped that for a release. */
bool strays_is_claimed(const struct strays *strays, uint8_t resource);
/* Whether the resource runs here without a claim now; `detail` as in struct stray, and cut to fit.
 * Calls the hooks, so never from inside a step of the member. */
void strays_set(struct strays *strays, uint8_t resource, bool runs, const char *detail);
/* NULL: it is no stray, nor has it been one recently. */
const struct stray *strays_get(const struct strays *strays, uint8_t resource, struct instant now);
/* Where the resource's address is without a claim; NULL: nowhere. */
const struct network_place *strays_find(const struct strays *strays, uint8_t resource);
/* "runs on beta, which does not own its role: DETAIL", or "ran". */
void stray_text(char text[STRAY_TEXT_BYTES], const char *node, bool runs, const char *detail);
/* The handle is closed in the next turn of the loop. */
void strays_close(struct strays *strays);
