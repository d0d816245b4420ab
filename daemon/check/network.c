/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether the interface of a virtual address serves, and whether the address is here already.
 */
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "config/print.h"
#include "config/text.h"
#include "daemon/check/checks.h"
#include "daemon/check/report.h"
#include "daemon/platform/network.h"
#include "daemon/resource/kinds/vip.h"

/*
 * Whether several networks between the members are several for this host, too. Two addresses on one
 * interface are cut together. And what is sent leaves by the interface that the route to the other
 * member says, whichever address it is sent from: of two interfaces in one network the first.
 */

struct paths {
	struct check *check;
	struct network *network; /* owned */
	const struct config_member *self;
	unsigned index[PATHS_MAX]; /* of the interface; 0: not known */
	struct network_place place[PATHS_MAX];
};

static void look(struct paths *paths)
{
	for (uint8_t i = 0; i < paths->self->address_count; i++)
		if (network_find(paths->network, &paths->self->addresses[i], &paths->place[i],
		                 NULL) == CODE_OK)
			paths->index[i] = network_index(paths->network, paths->place[i].interface);
}

static void check_sharing(struct paths *paths, uint8_t path)
{
	struct error error;

	for (uint8_t i = 0; i < path; i++) {
		if (paths->index[i] == 0 || paths->index[i] != paths->index[path])
			continue;
		(void)error_set(
		    &error, CODE_INVALID,
		    "networks %u and %u share the interface %s here: they fail together", i + 1u,
		    path + 1u, paths->place[path].interface);
		check_warn(paths->check, "address", error.text);
		return;
	}
}

static bool leaves_elsewhere(struct paths *paths, uint8_t path, const struct address *to)
{
	const struct address *from = &paths->self->addresses[path];
	struct network_link link;
	struct error error;
	unsigned index = 0;
	char text[ADDRESS_TEXT_BYTES];

	if (to->family != from->family ||
	    network_route(paths->network, from, to, &index, NULL) != CODE_OK ||
	    index == paths->index[path])
		return false;
	if (!network_link_of(paths->network, index, &link))
		return false;
	address_format(to, text);
	(void)error_set(&error, CODE_INVALID,
	                "datagrams over network %u to %s leave through %s, not through %s, which "
	                "has the address: give each interface a network of its own, or bond them",
	                path + 1u, text, link.interface, paths->place[path].interface);
	check_warn(paths->check, "address", error.text);
	return true;
}

static void check_way(struct paths *paths, uint8_t path)
{
	const struct config *config = paths->check->config;

	for (uint8_t m = 0; m < config->setup.member_count && paths->index[path] != 0; m++)
		if (m != config->setup.self && path < config->members[m].address_count &&
		    leaves_elsewhere(paths, path, &config->members[m].addresses[path]))
			return;
}

void check_paths(struct check *check)
{
	struct paths paths = {.check = check,
	                      .self = &check->config->members[check->config->setup.self]};

	if (paths.self->address_count < 2 ||
	    network_open_unsubscribed(&paths.network, NULL) != CODE_OK)
		return;
	look(&paths);
	for (uint8_t i = 0; i < paths.self->address_count; i++) {
		check_sharing(&paths, i);
		check_way(&paths, i);
	}
	network_close(paths.network);
}

enum { LIST_BYTES = 128 };

/* An address that is here although nobody runs the role: from an earlier incarnation, or another
 * program's. */
static void check_leftover(struct check *check, struct network *network,
                           const struct config_resource *resource)
{
	const struct network_address address = vip_address(resource);
	bool present = false;

	if (check->guard == 0 && network_present(network, &address, &present, NULL) == CODE_OK &&
	    present)
		check_warn(check, resource->name,
		           "its address is on this host although the daemon is not running; the "
		           "daemon removes it when it starts");
}

/* What the interface's own IPv4 addresses say of a role's. */
enum place { PLACE_ALONE, PLACE_AMONG, PLACE_ELSEWHERE, PLACE_NOBODYS };

/* In the network of an own address with this mask. The first and the last address of a network with
 * room for them belong to nobody, and the last is taken for everybody. */
static enum place place_in(const struct address *address, const uv_interface_address_t *own)
{
	enum { ROOM = 3 };
	uint32_t bits, net, mask;
	memcpy(&bits, address->bytes, sizeof bits);
	memcpy(&net, &own->address.address4.sin_addr, sizeof net);
	memcpy(&mask, &own->netmask.netmask4.sin_addr, sizeof mask);
	const uint32_t hosts = ntohl(~mask), host = ntohl(bits) & hosts;
	if (hosts == 0)
		return PLACE_ALONE; /* as those of roles are */
	if (((bits ^ net) & mask) != 0)
		return PLACE_ELSEWHERE;
	return hosts >= ROOM && (host == 0 || host == hosts) ? PLACE_NOBODYS : PLACE_AMONG;
}

static enum place place_of(const struct address *address, const char *interface)
{
	uv_interface_address_t *all = NULL;
	int count = 0;
	enum place found = PLACE_ALONE;
	if (address->family != ADDRESS_IPV4 || uv_interface_addresses(&all, &count) != 0)
		return PLACE_ALONE;
	for (int i = 0; i < count; i++) {
		const bool counts =
		    all[i].address.address4.sin_family == AF_INET &&
		    strcmp(all[i].name, interface) == 0 &&
		    memcmp(&all[i].address.address4.sin_addr, address->bytes, 4) != 0;
		const enum place place = counts ? place_in(address, &all[i]) : PLACE_ALONE;
		if (place == PLACE_AMONG || place == PLACE_NOBODYS || found == PLACE_ALONE)
			found = place;
	}
	uv_free_interface_addresses(all, count);
	return found;
}

/* It can serve; can the address belong there? */
static void check_place(struct check *check, const struct config_resource *resource,
                        const char *interface)
{
	char text[ADDRESS_TEXT_BYTES];
	struct error error;
	address_format(&resource->address, text);
	switch (place_of(&resource->address, interface)) {
	case PLACE_ALONE:
	case PLACE_AMONG:
		check_fine(resource->name, resource->interface);
		return;
	case PLACE_ELSEWHERE:
		(void)error_set(&error, CODE_OK,
		                "%s, which has its own addresses in other networks than %s/%u",
		                resource->interface, text, resource->prefix);
		check_fine(resource->name, error.text);
		return;
	case PLACE_NOBODYS:
		(void)error_set(&error, CODE_INVALID,
		                "%s is the first or the last address of the network on interface "
		                "%s, which no host can have",
		                text, resource->interface);
		check_lack(check, resource->name, &error);
		return;
	}
}

/* In a VLAN the interface's own addresses say nothing. */
static void check_vlan(const struct config_resource *resource)
{
	struct error error;
	(void)error_set(&error, CODE_OK, "%s, VLAN %u", resource->interface,
	                (unsigned)resource->vlan);
	check_fine(resource->name, error.text);
}

/* What arrives at a port of a bridge or bond is taken by that one, so an address there is never
 * heard. */
static void check_part(struct check *check, const struct config_resource *resource,
                       const struct network_link *link)
{
	struct error error;
	if (!link->is_part && resource->vlan != 0) {
		check_vlan(resource);
		return;
	}
	if (!link->is_part) {
		check_place(check, resource, link->interface);
		return;
	}
	(void)error_set(&error, CODE_INVALID,
	                "interface %s is a port of a bridge or bond: its role cannot run here; use "
	                "the bridge or bond instead",
	                resource->interface);
	check_lack(check, resource->name, &error);
}

/* Administrators of switches have to know its MAC address. */
static void check_apart(struct check *check, struct network *network,
                        const struct config_resource *resource)
{
	const struct network_address address = vip_address(resource);
	const uint8_t *mac = resource->station;
	struct error error;

	if (!network_has_subinterface(&address))
		return;
	if (network_can_make_subinterface(network, &address, &error) != CODE_OK) {
		check_lack(check, resource->name, &error);
		return;
	}
	if (!resource->mac_is_virtual)
		return;
	(void)error_set(&error, CODE_OK, "its MAC address is %02x:%02x:%02x:%02x:%02x:%02x", mac[0],
	                mac[1], mac[2], mac[3], mac[4], mac[5]);
	check_fine(resource->name, error.text);
}

/* An interface may be told not to answer for such addresses; then nobody finds the role. */
static void check_answers(struct check *check, struct network *network,
                          const struct config_resource *resource)
{
	const struct network_address address = vip_address(resource);
	char why[NETWORK_WHY_BYTES];
	struct error error;

	if (network_answers(network, &address, why) == CODE_OK)
		return;
	(void)error_set(
	    &error, CODE_UNSUPPORTED,
	    "this host would not answer ARP requests for its address on interface %s (%s)",
	    resource->interface, why);
	check_warn(check, resource->name, error.text);
}

/* Those that have an address, as "eth0, eth1". */
static void list_interfaces(char out[LIST_BYTES])
{
	uv_interface_address_t *all = NULL;
	const char *last = "";
	int count = 0;
	out[0] = '\0';
	if (uv_interface_addresses(&all, &count) != 0)
		return;
	for (int i = 0; i < count; i++) {
		const bool counts = all[i].address.address4.sin_family == AF_INET &&
		                    !all[i].is_internal && strcmp(all[i].name, last) != 0;
		if (counts)
			text_append_item(out, LIST_BYTES, ", ", all[i].name);
		last = counts ? all[i].name : last;
	}
	uv_free_interface_addresses(all, count);
}

void vip_check(struct check *check, const struct config_resource *resource)
{
	struct network *network = NULL;
	struct error error = {0};
	struct network_link link;
	char others[LIST_BYTES];

	if (network_open(&network, &error) != CODE_OK) {
		check_lack(check, resource->name, &error);
		return;
	}
	switch (network_link(network, resource->interface, &link)) {
	case LINK_ABSENT:
		list_interfaces(others);
		(void)error_set(&error, CODE_NOT_FOUND,
		                "interface %s does not exist on this host%s%s", resource->interface,
		                others[0] == '\0' ? "" : ", which has ", others);
		check_lack(check, resource->name, &error);
		break;
	case LINK_DOWN:
		(void)error_set(
		    &error, CODE_NOT_FOUND,
		    "interface %s is down or has no carrier: the address cannot be used here",
		    resource->interface);
		check_warn(check, resource->name, error.text);
		break;
	case LINK_UP:
		check_part(check, resource, &link);
		break;
	}
	check_apart(check, network, resource);
	check_answers(check, network, resource);
	check_leftover(check, network, resource);
	network_close(network);
}
