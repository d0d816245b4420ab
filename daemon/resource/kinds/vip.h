/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Internals of the kind `vip`, shared by vip*.c.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/print.h"
#include "daemon/base/timer.h"
#include "daemon/platform/network.h"
#include "daemon/resource/resource.h"
#include "proto/base/clock.h"

/*
 * The state of the interface under a virtual address.
 *
 * An interface is not ready while it lacks an address of its own that it had before. The host's
 * network manager (NetworkManager, systemd-networkd, a DHCP client) removes its addresses when
 * carrier is lost, and restores them some time after it returns. If it finds a foreign address
 * there first, it may consider the interface externally managed and never configure it again
 * (NetworkManager: "connected (externally)"). So a virtual address waits, but at most
 * INTERFACE_WAIT_S: the time for which spanning tree blocks a switch port, during which DHCP cannot
 * succeed. After that the virtual address matters more than the host's own.
 *
 * An owner whose interface is reconfigured without loss of carrier gives up the role only after
 * INTERFACE_GRACE_MS, when waiting costs more than a move.
 */

enum { INTERFACE_WAIT_S = 30, INTERFACE_GRACE_MS = 1000 };

struct interface_state {
	struct network_link link;
	bool had_own, has_own;    /* addresses of the interface itself, of the role's family */
	struct instant waits_for; /* the end of the wait; INSTANT_PAST: it does not lack one */
	struct instant grace;     /* the end of the grace period */
};

/* What a change of the interface requires, as bits. */
enum interface_state_change {
	INTERFACE_ANNOUNCE = 1, /* announce the address again */
	INTERFACE_RESTORE = 2,  /* it may have gone, or have to go elsewhere */
};

/* Takes the initial state. */
void interface_state_init(struct interface_state *state, const struct network_link *link,
                          bool has_own);
/* Takes the current state of the named interface. Returns enum interface_state_change. */
unsigned interface_state_update(struct interface_state *state, const struct network_link *link,
                                struct instant now);
/* True: that is a change. */
bool interface_state_set_own(struct interface_state *state, bool has_own, struct instant now);

/* Whether an address that is not there has to wait at `now`. */
bool interface_state_waits(const struct interface_state *state, struct instant now);
/* The next time after `now` at which waiting or fitness may change without an event. */
struct instant interface_state_deadline(const struct interface_state *state, struct instant now);
/* Whether the role can run here; if not, `why` has the reason. `is_owner`: the role is here.
 * `is_present`: its address is already present, and need not wait. */
bool interface_state_is_fit(const struct interface_state *state, bool is_owner, bool is_present,
                            struct instant now, char *why, size_t size);

enum vip_state {
	VIP_ABSENT,
	VIP_ADDING, /* to be added when its interface is ready */
	VIP_PRESENT,
	VIP_REMOVING,
};

enum {
	VIP_RETRY_MS = 20,   /* before what failed is tried again */
	VIP_TURN_MS = 2,     /* enough for a timer to wait for the next turn of the loop */
	VIP_RESET_MS = 1000, /* a stop waits this long at most for the reset of connections */
};

/* What its record was drafted for. */
struct vip_draft {
	uint64_t epoch; /* 0: there is none */
	unsigned index; /* of the interface */
};

/* An interface of the key `track`. */
struct tracked {
	unsigned index; /* 0: absent */
	enum link_state state;
};

struct vip {
	struct resource *resource;
	struct network_address address;
	char text[ADDRESS_TEXT_BYTES];
	enum vip_state state;
	struct interface_state interface_state;
	struct tracked tracked[CONFIG_TRACKED_MAX];
	bool is_present;                     /* here, and seen on its interface */
	bool is_waiting;                     /* and that was logged */
	bool is_doubted;                     /* added, and ARP replies are not verified yet */
	struct timer *waiter;                /* owned; for the end of a wait */
	struct timer *announcer;             /* owned */
	unsigned pause;                      /* the next one in BURST */
	bool is_losing;                      /* the last announcement was lost */
	struct network_conflicts *conflicts; /* owned; NULL: not opened yet */
	struct timer *retry;                 /* owned */
	struct timer *counter;       /* owned; for lines about repairs that are not due yet */
	struct instant announced_at; /* the last announcement */
	struct teardown *teardown;   /* under way; NULL: none is */
	bool has_connections;        /* perhaps: it was up since they were last reset */
	bool needs_clearing;         /* see vip_clear */
	struct vip_draft draft;
};

/* On the interface of its name; its index is not filled in. */
struct network_address vip_address(const struct config_resource *config);

/* Leftovers of an earlier worker; see struct resource_ops. */
extern const struct resource_part vip_parts[];

/* Announces the address, and schedules the next announcement. */
void vip_send_announcement(void *vip);
void vip_announce_once(struct vip *vip); /* without a burst */
void vip_begin_burst(struct vip *vip);
/* Begins a burst, after a short delay if the address was just announced. */
void vip_announce_soon(struct vip *vip);
/* Starts conflict detection, if the link supports it. */
void vip_watch_conflicts(struct vip *vip);

/* Each has a thread do its work, and calls `done` from the loop afterwards. */

/* Resets the connections of the address, which is about to be removed. False: there are none, and
 * `done` is not called. */
bool vip_reset_connections(struct vip *vip, void (*done)(void *vip));
/* If `needs_clearing` is set: drops the connections and the subinterface of the removed address. */
void vip_clear(struct vip *vip, void (*done)(void *vip));
/* Withdraws a reset for which no thread was free yet; `done` is still called. */
void vip_cancel_teardown(struct vip *vip);
/* `done` is not called. */
void vip_forget_teardown(struct vip *vip);
/* Whether a thread has work on its address, for this resource or for another. */
bool vip_is_in_teardown(const struct vip *vip);
/* Before `teardowns` is freed; the threads continue. */
void vip_abandon_teardowns(struct teardowns *teardowns);

/* Updates the interface state from the kernel or from an event; returns enum
 * interface_state_change. */
unsigned vip_query_link(struct vip *vip);
unsigned vip_update_link(struct vip *vip, const struct network_link *link);
/* Notes the index of the interface, and its name if the file gives none. */
void vip_set_link(struct vip *vip, const struct network_link *link);
/* The index of the interface that the address belongs on, as far as links decide that; 0: none. */
unsigned vip_link_index(const struct vip *vip);
/* Both are for an address without the key `interface`. The first is called when the host's own
 * addresses have changed, and returns as vip_query_link. The second takes the interface of an
 * earlier worker if no interface is in the address's network now. */
unsigned vip_follow_network(struct vip *vip);
void vip_recall_link(struct vip *vip, unsigned index);
/* Queries only if in doubt; for the path of a takeover. */
void vip_confirm_link(struct vip *vip);
/* Whether the interface has an address of its own. True if the lookup fails: the wait is only a
 * courtesy. */
bool vip_has_own(const struct vip *vip);
/* Whether the absent address must wait for one; logs that once. */
bool vip_waits(struct vip *vip);
/* Updates the tracked interfaces from an event about a link, or from the kernel (NULL). Returns the
 * name of one that has come back, or NULL. */
const char *vip_update_tracked(struct vip *vip, const struct network_change *change);
/* Reports whether the interface and those tracked are usable. */
void vip_report_fitness(struct vip *vip);
