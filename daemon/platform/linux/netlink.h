/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The inside of struct network: a socket for requests, one for notifications, and two for frames.
 */
#pragma once

#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <stdint.h>

#include "daemon/platform/network.h"

enum { NETLINK_BUFFER_BYTES = 32768 };

/* The protocol of the route that network_flush_route_cache adds and deletes. The kernel has
 * assigned no RTPROT_ name to it. */
enum { OWN_PROTOCOL = 250 };
/* The protocol of the routes and rules of roles, which has no name either. */
enum { ROLE_PROTOCOL = 251 };
/* The metric of the daemon's routes. */
static const uint32_t BEHIND_ALL_OTHERS = UINT32_MAX;
/* The metric of a role's address that has its own prefix; see address.c. */
static const uint32_t ROLE_METRIC = UINT32_MAX - 1;

/*
 * The packet socket of an address family, for announcements and rivals. Not one for each address:
 * they are slow to close, one after the other (guard_channel.h).
 */
struct network_frames {
	int fd;                           /* -1: not opened yet, or not allowed */
	struct network_conflicts *rivals; /* the first of a list; each is owned by who opened it */
	struct watch *watch;              /* owned; NULL: the list is empty */
};

struct network {
	struct mnl_socket *requests;
	struct mnl_socket *news; /* NULL: deaf */
	int control;             /* any socket, for questions by ioctl */
	struct network_frames arp, ipv6;
	struct guard_channel *guard; /* borrowed; NULL: none has a copy of those */
	uint32_t sequence;
};

/* Sends `request` and reads its whole answer, `each` for each message of it (may be NULL). Waits at
 * most a second. 0, or an errno: ETIMEDOUT when the kernel did not answer, which leaves open
 * whether it acted. */
int netlink_ask(struct network *network, struct nlmsghdr *request, mnl_cb_t each, void *context);

/* Has the listener, if there can be one, hear this RTNLGRP_ group as well. 0, or an errno. */
int netlink_subscribe(struct network *network, int group);

/* Asks for the addresses of a family on the interface, or on all (0). Old kernels answer for all
 * interfaces, so `each` has to look. Returns as netlink_ask; an interface that is gone has none. */
int netlink_each_address(struct network *network, uint8_t family, unsigned index, mnl_cb_t each,
                         void *context);

/* For mnl_attr_parse of a message about an address; the context is an array of IFA_MAX + 1
 * `const struct nlattr *`, all NULL. */
int netlink_take_ifa(const struct nlattr *attribute, void *context);

/* Parses a message about an interface; false: it is about something else. */
bool netlink_read_link(const struct nlmsghdr *message, struct network_link *link);

/* What network_interfaces collects. */
struct netlink_interfaces {
	unsigned *indexes; /* NETWORK_INTERFACES_MAX */
	size_t count;
};

/* The IPv4 setting of the interface with this IPV4_DEVCONF_ number; 0 if it cannot be read. */
uint32_t netlink_setting(struct network *network, unsigned index, unsigned number);
/* 0, or an errno. */
int netlink_set(struct network *network, unsigned index, unsigned number, uint32_t value);
/* The number in a file of /proc/sys; 0 if it cannot be read. */
uint32_t netlink_read_sysctl(const char *path);
/* The interface takes no address and no route that a router announces. 0, or an errno: it still
 * does. */
int netlink_ignore_routers(unsigned index);

/* The interface that the address belongs on, if it is there and up as far as it is the address's
 * own; 0: absent. */
unsigned netlink_place(struct network *network, const struct network_address *address);
/* Makes what is missing of it above the interface of its name; *place is 0 when that one is absent.
 * Codes as network_add. */
enum code netlink_make_place(struct network *network, const struct network_address *address,
                             unsigned *place, struct error *error);
/* Whether the address has a link address for itself. */
bool netlink_has_station(const struct network_address *address);
/* Switches off the address's private link address. Returns 0 or an errno. */
int netlink_silence(struct network *network, const struct network_address *address);
int netlink_is_silent(struct network *network, const struct network_address *address, bool *is);

/* How many secondary addresses a removal deleted, and how many of them were restored. */
struct netlink_loss {
	unsigned lost, restored;
};

/* For how many seconds the host still reaches the neighbours of an IPv6 address over the interface
 * without a gateway; 0: it does not, or for ever. */
uint32_t netlink_on_link_for(struct network *network, const struct network_address *address,
                             unsigned index);

/* *link is the interface on which `to` is a neighbour; 0: it is behind a gateway. Unless `index` is
 * 0, only that interface counts, and what has no route there is taken for a neighbour. Returns 0,
 * or why there is no route. */
int netlink_link_to(struct network *network, const struct address *to, unsigned index,
                    unsigned *link);

struct netlink_neighbour {
	struct address address;
	unsigned index; /* of its interface */
};

/* Whether packets to the address stay on this host; `index` may be 0. */
bool netlink_is_local(struct network *network, const struct address *address, unsigned index);

/* Replaces a destination, whose index may be 0, by the neighbour that gets its packets. False:
 * there is none. */
bool netlink_next_hop(struct network *network, const struct address *from,
                      struct netlink_neighbour *hop);

enum { LOOPBACK_INDEX = 1 }; /* in every network namespace (Linux, net/core/dev.c) */

/* An entry of the kernel's table of addresses. */
struct netlink_address {
	struct address local;
	unsigned index; /* of its interface */
	uint8_t prefix;
	uint32_t flags; /* IFA_F_ */
	bool has_peer;  /* false for the peer 0.0.0.0 only */
	bool is_marked; /* it has the metric ROLE_METRIC */
	bool is_own;    /* it is one of the host's own; see network_has_own */
};

/* Parses a message about an IP address; false: it is about something else. */
bool netlink_read_address(const struct nlmsghdr *message, struct netlink_address *address);
/* Whether two addresses have the same family, and the same first `bits` bits. */
bool netlink_share_prefix(const struct address *a, const struct address *b, unsigned bits);

/* Has the network of an IPv4 address be reached from it over the interface, behind all other ways,
 * or not any more. The route goes with the address, too. 0, or an errno. */
int netlink_set_route(struct network *network, const struct network_address *address,
                      unsigned index, bool is_wanted);
/* Adds the route that the kernel makes for an IPv4 address with its prefix, in case another program
 * has deleted it. 0, or an errno. */
int netlink_restore_prefix_route(struct network *network, const struct network_address *address,
                                 unsigned index);
