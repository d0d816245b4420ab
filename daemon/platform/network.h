/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Addresses on interfaces, link state and its changes, announcements to neighbours (gratuitous ARP,
 * neighbour advertisements), and detection of address conflicts. Nothing here logs, and only the
 * functions that say so block.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "proto/base/error.h"

/* Where an address belongs. The index identifies the interface, because names can be changed and
 * swapped while interfaces are up. The name serves for messages, and until the index is looked
 * up. */
struct network_address {
	struct address address;
	uint8_t prefix; /* of the network around it */
	char interface[CONFIG_INTERFACE_BYTES];
	unsigned index; /* 0: whatever has the name now */
	/* An address can have a subinterface of its own on the named interface: a VLAN, a private
	 * link address, or both. network_add creates what is missing and puts the address only
	 * there. network_remove silences that link address; network_clear removes the
	 * subinterface. */
	uint16_t vlan;                  /* 0: none */
	uint8_t station[STATION_BYTES]; /* zeroes: that of the interface */
};

struct network; /* a connection to this host's network configuration */

/* Needs no privilege: what does fails later, by itself, with CODE_DENIED. */
enum code network_open(struct network **network, struct error *error);
/* The same without notifications: network_listen and network_news_read cannot be used with
 * it. */
enum code network_open_unsubscribed(struct network **network, struct error *error);
void network_close(struct network *network); /* accepts NULL */

struct guard_channel;

/* What is slow to close, and would so delay the next worker, is shared with the guard from now on.
 * `guard` is borrowed for as long as addresses are announced or watched; NULL: there is none. */
void network_share(struct network *network, struct guard_channel *guard);

enum { NETWORK_TEXT_BYTES = ADDRESS_TEXT_BYTES + 4 }; /* an address, and "/128" */

/* How long an address stays by itself, in whole seconds; or for as long as the host runs. */
enum { NETWORK_FOR_EVER = 0 };
/* Whether this system is known to remove an address in time. Elsewhere that has to be measured
 * first: fallback.h. */
bool network_expires(void);

/*
 * Adds the address to its interface, usable at once. The system removes it after `seconds`, late
 * rather than early. The host does not choose it as a source while the interface has another
 * suitable address, whichever was added first, and removing it removes no other. The network of its
 * prefix is reachable from it even if the host has no other address there. Repeat the call after
 * the interface was down or its own addresses changed, to update the route and the order. If the
 * address provides that route, the listener hears NEWS_ROUTE from now on. CODE_OK even if it was
 * present. CODE_NOT_FOUND: no such interface. CODE_DENIED. CODE_TIMEOUT: no answer; it may have
 * been added. Waits at most a second for the system's network lock.
 */
enum code network_add(struct network *network, const struct network_address *address,
                      uint32_t seconds, struct error *error);

/* Has the system remove the address `seconds` from now, wherever it is on this host; changes
 * nothing else about it. CODE_NOT_FOUND: it is not there, and is not added. One that is removed
 * during the call may be put back: a kernel may have no request that only changes. Other codes,
 * and waits, as network_add. */
enum code network_extend(struct network *network, const struct network_address *address,
                         uint32_t seconds, struct error *error);

/*
 * Removes the address from every interface of this host, whatever its prefix: a host answers for
 * its addresses on all of them, and the one it was added to may have another name by now. CODE_OK
 * even when it is nowhere. CODE_DAMAGED: it is gone, but took other addresses of the host along,
 * which must be reported. Other codes: it may still be there. Waits as network_add.
 */
enum code network_remove(struct network *network, const struct network_address *address,
                         struct error *error);

/* Whether any interface of this host has the address, with any prefix, or the link address that
 * only this address has. */
enum code network_present(struct network *network, const struct network_address *address,
                          bool *present, struct error *error);
/* Whether it is on its own interface, as network_add would have it there. */
enum code network_is_in_place(struct network *network, const struct network_address *address,
                              bool *stands, struct error *error);

/* Whether network_add has to be repeated for an address that is taken over from an earlier process.
 * That is so if it precedes an address of the host's own, keeps a prefix that it now shares with
 * one, or provides the route to its network, which has to be watched. */
bool network_needs_care(struct network *network, const struct network_address *address);

/* Where an address was found on this host. */
struct network_place {
	char interface[CONFIG_INTERFACE_BYTES];
	/* The network, as "10.0.0.0/24", that this host treats as local because the address is on
	 * loopback with that prefix; other hosts in it are unreachable. "": none. */
	char swallowed[NETWORK_TEXT_BYTES];
};

/* CODE_NOT_FOUND: it is nowhere, and `place` is all zero. Waits as network_add. */
enum code network_find(struct network *network, const struct address *address,
                       struct network_place *place, struct error *error);

/* Whether an address has an interface of its own. */
bool network_has_subinterface(const struct network_address *address);
/* Deletes that interface after network_remove. Blocks for tens of milliseconds: not for the event
 * loop. CODE_OK if the interface does not exist. */
enum code network_clear(struct network *network, const struct network_address *address,
                        struct error *error);

/* A question of `check`: could this host make one for it? Changes nothing. CODE_OK where it cannot
 * be known. Else a sentence on what is missing. Waits as network_add. */
enum code network_can_make_subinterface(struct network *network,
                                        const struct network_address *address, struct error *error);

enum { NETWORK_WHY_BYTES = 96 };

/* Whether the system answers neighbours that ask for a role's address on the interface. CODE_OK:
 * yes, or unknown. CODE_UNSUPPORTED: no, and `why` names the setting that prevents it. Waits as
 * network_add. */
enum code network_answers(struct network *network, const struct network_address *address,
                          char why[NETWORK_WHY_BYTES]);

/* Whether the interface has an address of the family from which the host's own connections may
 * start: not one of a role, and not one that means another host on every link. */
enum code network_has_own(struct network *network, unsigned index, uint8_t family, bool *has,
                          struct error *error);

enum link_state {
	LINK_ABSENT, /* no such interface */
	LINK_DOWN,   /* switched off or without carrier */
	LINK_UP,
};

/* A snapshot of an interface. */
struct network_link {
	unsigned index; /* identifies it while it exists, whatever its name; 0: absent */
	enum link_state state;
	char interface[CONFIG_INTERFACE_BYTES]; /* its name */
	uint8_t station[6];                     /* its link address; zeroes: none of this kind */
	uint32_t mtu;
	unsigned master; /* index of the interface it belongs to; 0: none */
	bool is_part;    /* what arrives is handed on to that one: a port of a bridge or bond */
};

/* `interface` is a name, or an alternative one. All zero but for the state when it is absent.
 * Waits as network_add. */
enum link_state network_link(struct network *network, const char *interface,
                             struct network_link *link);
/* The same by its index; false: there is none. */
bool network_link_of(struct network *network, unsigned index, struct network_link *link);
/* A question of `check`: is the interface a bridge to which the ports of guests lend a carrier when
 * its uplink has none? If so, `uplink` is the port that most likely is that. Waits as network_add.
 */
bool network_hides_uplink(struct network *network, unsigned index, struct network_link *uplink);
/* The outgoing interface from an address of this host to another host.
 * CODE_NOT_FOUND: no route. Waits as network_add. */
enum code network_route(struct network *network, const struct address *from,
                        const struct address *to, unsigned *index, struct error *error);
/* Only the index; 0: absent. It waits only for a network, such as "10.0.0.0/24", which stands for
 * the interface that has an address of the host's own there. */
unsigned network_index(struct network *network, const char *interface);

enum network_news {
	NEWS_ADDRESS_GONE, /* address, is_own, index */
	NEWS_ADDRESS_HERE, /* address, is_own, index */
	NEWS_LINK,         /* link; index is set even if it is now absent */
	NEWS_ROUTE,  /* a route to `address` was deleted, replaced or overtaken; all zero: a rule */
	NEWS_MISSED, /* some news were lost: look again at everything */
};

enum { NETWORK_BY_BYTES = 48 };

struct network_change {
	enum network_news news;
	unsigned index;
	struct address address;
	bool is_own; /* the address; see network_has_own */
	/* Of an address that is gone: who removed it, as "process 7 (ip)"; "": not known, or the
	 * system itself. */
	char by[NETWORK_BY_BYTES];
	struct network_link link;
	bool is_failover; /* announce again: a bond changed its port, or similar */
	/* Of a route. Another program has put it before those with the same destination, table and
	 * metric if it overtakes. */
	struct {
		bool overtakes;
		uint8_t prefix;
		uint32_t table, metric;
	} route;
};

enum { NETWORK_INTERFACES_MAX = 256 };

/* The interfaces by which frames for this host itself can come in over an Ethernet: not those that
 * hand them on to another one of this host, as the ports of a bridge do. `indexes` has room for
 * NETWORK_INTERFACES_MAX; those beyond are left out. */
enum code network_interfaces(struct network *network, unsigned *indexes, size_t *count,
                             struct error *error);

struct network_listener;

/* Calls `heard` from the loop with each change since network_open, in order; some turns of the loop
 * for many. To be closed before `network` is. `context` is borrowed until then. */
enum code network_listen(struct network_listener **listener, struct network *network,
                         uv_loop_t *loop,
                         void (*heard)(void *context, const struct network_change *change),
                         void *context, struct error *error);
/* No address depends on the news: a system that has to look for what it has missed need not. */
void network_listener_rest(struct network_listener *listener);
void network_listener_close(struct network_listener *listener); /* accepts NULL */

/* The same without a loop: hands over what has arrived, in order; returns when there is no more, or
 * after enough for one turn of a loop. */
void network_news_read(struct network *network,
                       void (*heard)(void *context, const struct network_change *change),
                       void *context);

/* Announces the address on the link in every form that neighbours need, and probes for conflicts;
 * network_conflicts_open reports the answers. CODE_OK: the system accepted every frame, or the link
 * needs none. Count other results as losses, but never stop for them: the next announcement makes
 * up. */
enum code network_announce(struct network *network, const struct network_address *address,
                           struct error *error);

/* Makes this host's connected sockets notice that the address has become local. Call it repeatedly:
 * the local route of an IPv6 address may appear only some time after network_add, and a socket that
 * sends before that caches the route to the previous owner again. */
void network_flush_route_cache(struct network *network, const struct address *address);

/* For `check`. CODE_UNSUPPORTED: neighbours may miss a move of the address; `error` says why. */
enum code network_can_announce(struct network *network, const struct network_address *address,
                               struct error *error);

/* Only asks which station has the address, like any host with a packet for it. That claims nothing,
 * and disturbs no host that is adding the address. network_conflicts_open reports the answers.
 * CODE_OK: it was sent. */
enum code network_inquire(struct network *network, const struct network_address *address);

struct network_conflicts;

struct rival_hooks {
	void *context; /* borrowed until network_conflicts_close */
	/* False: what has arrived is dropped unseen, which is far cheaper. */
	bool (*cares)(const void *context);
	void (*heard)(void *context, const uint8_t station[6]);
};

/*
 * Calls `heard` from the loop when another station claims the address; echoes of this one, and
 * answers by another interface of this host, do not count. It follows the address to another
 * interface. All of one `network` use the same loop. `network` and `address` are borrowed until
 * network_conflicts_close. CODE_UNSUPPORTED: conflicts cannot be detected on this link.
 */
enum code network_conflicts_open(struct network_conflicts **rivals, struct network *network,
                                 uv_loop_t *loop, const struct network_address *address,
                                 const struct rival_hooks *hooks, struct error *error);
void network_conflicts_close(struct network_conflicts *rivals); /* accepts NULL */
