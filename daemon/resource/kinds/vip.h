/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The inside of kind `vip`: what its files share. Nobody else includes it.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/print.h"
#include "daemon/base/timer.h"
#include "daemon/platform/network.h"
#include "daemon/resource/resource.h"
#include "proto/base/clock.h"

/* --- footing:
 * What the address of a role stands on: the interface of its name, and what it means for the
 * address that something about the interface has changed. Pure: knows no kernel and no clock.
 *
 * An interface is not ready for a role's address while it lacks an address of its own that it has
 * had before. The manager of the host (NetworkManager, systemd-networkd, a DHCP client) takes its
 * addresses away when carrier is lost and puts them back some time after it returned; one that
 * finds a foreign address there first may take the interface for configured by somebody else, and
 * never configure it again (NetworkManager: "connected (externally)"). So a role's address waits,
 * but no longer than FOOTING_WAIT_S: the time for which a switch with spanning tree keeps a port
 * shut, during which no DHCP client can succeed. After that the address is worth more than the
 * host's own.
 *
 * An owner whose interface is configured anew under it, with carrier all the time, does not give
 * the role away for the moment that takes: only after FOOTING_GRACE_MS, when waiting costs more
 * than a move.
 */

enum { FOOTING_WAIT_S = 30, FOOTING_GRACE_MS = 1000 };

struct footing {
	struct network_link link;
	bool had_own, has_own;    /* addresses of the interface itself, of the role's family */
	struct instant waits_for; /* the end of the wait; INSTANT_PAST: it does not lack one */
	struct instant grace;     /* the end of it */
};

/* What a change asks of the address that stands there, as bits. */
enum footing_change {
	FOOTING_ANNOUNCE = 1, /* tell the neighbours again */
	FOOTING_RESTORE = 2,  /* it may have gone, or have to go elsewhere */
};

/* The interface as it is at first; `has_own` as of then. */
void footing_begin(struct footing *footing, const struct network_link *link, bool has_own);
/* The interface of the name is this one now. Returns enum footing_change. */
unsigned footing_follow(struct footing *footing, const struct network_link *link,
                        struct instant now);
/* True: that is news. */
bool footing_own(struct footing *footing, bool has_own, struct instant now);

/* Whether an address that is not there has to wait at `now`. */
bool footing_waits(const struct footing *footing, struct instant now);
/* When the answers of the two below may change without any news, after `now`. */
struct instant footing_deadline(const struct footing *footing, struct instant now);
/* Whether the role can be here; if not, `why` says what is in the way. `is_owner`: it is here.
 * `stands`: its address is there already, and has nothing to wait for. */
bool footing_is_fit(const struct footing *footing, bool is_owner, bool stands, struct instant now,
                    char *why, size_t size);

enum vip_state {
	VIP_AWAY,
	VIP_COMING, /* to be added when its interface is ready */
	VIP_HERE,
	VIP_LEAVING,
};

enum { VIP_RETRY_MS = 20 }; /* before what failed is tried again */

/* What its record was drafted for. */
struct vip_draft {
	uint64_t epoch; /* 0: there is none */
	unsigned index; /* of the interface */
};

struct vip {
	struct resource *resource;
	struct network_address address;
	char text[ADDRESS_TEXT_BYTES];
	enum vip_state state;
	struct footing footing;
	bool stands;             /* here, and seen on its interface */
	bool is_waiting;         /* and it was said */
	bool is_doubted;         /* it came, and whether the host answers for it was not seen */
	struct timer *waiter;    /* owned; for the end of a wait */
	struct timer *announcer; /* owned */
	unsigned pause;          /* the next one in BURST */
	bool is_losing;          /* the last announcement was lost */
	struct network_conflicts *ear; /* owned; for rivals; NULL: never needed so far */
	struct timer *retry;           /* owned */
	struct timer *counter;         /* owned; for lines about repairs that are not due yet */
	struct instant said_at;        /* the last announcement */
	struct clearing *clearing;     /* under way; NULL: none is */
	struct vip_draft draft;
};

/* On the interface of its name; its index is not known yet. */
struct network_address vip_address(const struct config_resource *config);

/* What an earlier incarnation of the daemon left: the members of struct resource_ops. */
extern const struct resource_part vip_parts[];
enum code vip_adopt(struct resource *resource, enum group_found *found, struct error *error);
enum code vip_sweep(const struct cleaning *cleaning, const struct config_resource *config,
                    struct error *error);

/* For a start at this epoch. A draft that fails only makes that start slower. */
void vip_draft_record(struct vip *vip, uint64_t epoch);
void vip_discard_draft(struct vip *vip);
/* As run_tracking_leave. */
enum code vip_leave_trail(struct vip *vip, struct error *error);

/* Has an interface of its own removed, in a thread; `done` is called in the loop, unless
 * vip_forget_clearing comes first. */
void vip_clear(struct vip *vip, void (*done)(void *vip));
void vip_forget_clearing(struct vip *vip);

/* Announces the address, and goes on with the burst or what follows it. */
void vip_say(void *vip);
void vip_say_once(struct vip *vip); /* and then as behind a burst */
void vip_begin_burst(struct vip *vip);
/* Likewise, unless it has announced within the last moment: then a little later. */
void vip_rouse(struct vip *vip);
/* For rivals, where the link has such signs. */
void vip_open_ear(struct vip *vip);

/* The interface of its name, as it is now or as news tell; returns enum footing_change. */
unsigned vip_look_at_link(struct vip *vip);
unsigned vip_follow_link(struct vip *vip, const struct network_link *link);
/* Looks only if there is a doubt: for where somebody waits. */
void vip_confirm_link(struct vip *vip);
/* Whether the interface has an address of its own. What cannot be looked up is taken to be there: a
 * wait is a favour to others. */
bool vip_has_own(const struct vip *vip);
/* Whether the address, which is not there, has to wait for one; says so once. */
bool vip_waits(struct vip *vip);
/* Whether its repairs are to be further apart; comes back by itself. */
bool vip_pauses(struct vip *vip);
/* Removes the address; logs it if others of the host went along. `error` is not NULL. */
enum code vip_remove(struct vip *vip, struct error *error);
/* It is here again after it was gone; `ran_out`: by itself. */
void vip_put_back(struct vip *vip, bool ran_out);
void vip_tell_repairs(void *vip);
/* To the part that decides where the role runs. */
void vip_tell_fitness(struct vip *vip);
