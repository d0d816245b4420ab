/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Settings of an interface, as sysctl knows them. Those of IPv4 are read and set by messages and
 * not by /proc/sys, which a sandbox may have made read-only; those of IPv6 have no such message.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/ip.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemon/platform/linux/netlink.h"

enum { REQUEST_BYTES = 128, PATH_BYTES = 96 };

struct setting {
	unsigned number; /* IPV4_DEVCONF_ */
	uint32_t value;
};

static int take_setting(const struct nlattr *attribute, void *context)
{
	struct setting *setting = context;
	const uint32_t *values = mnl_attr_get_payload(attribute);
	if (mnl_attr_get_type(attribute) == IFLA_INET_CONF &&
	    mnl_attr_get_payload_len(attribute) >= setting->number * sizeof *values)
		setting->value = values[setting->number - 1];
	return MNL_CB_OK;
}

static int take_family(const struct nlattr *attribute, void *context)
{
	return mnl_attr_get_type(attribute) == AF_INET
	           ? mnl_attr_parse_nested(attribute, take_setting, context)
	           : MNL_CB_OK;
}

static int take_families(const struct nlattr *attribute, void *context)
{
	return mnl_attr_get_type(attribute) == IFLA_AF_SPEC
	           ? mnl_attr_parse_nested(attribute, take_family, context)
	           : MNL_CB_OK;
}

static int take_link(const struct nlmsghdr *message, void *context)
{
	if (message->nlmsg_type == RTM_NEWLINK)
		(void)mnl_attr_parse(message, sizeof(struct ifinfomsg), take_families, context);
	/* An answer to such a question is one message without an end. */
	return MNL_CB_STOP;
}

uint32_t netlink_setting(struct network *network, unsigned index, unsigned number)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct setting setting = {.number = number};
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	message->nlmsg_type = RTM_GETLINK;
	message->nlmsg_flags = NLM_F_REQUEST;
	struct ifinfomsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->ifi_index = (int)index;
	(void)netlink_ask(network, message, take_link, &setting);
	return setting.value;
}

int netlink_set(struct network *network, unsigned index, unsigned number, uint32_t value)
{
	char buffer[REQUEST_BYTES] __attribute__((aligned(8)));
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	message->nlmsg_type = RTM_SETLINK;
	message->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
	struct ifinfomsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->ifi_index = (int)index;
	struct nlattr *families = mnl_attr_nest_start(message, IFLA_AF_SPEC);
	struct nlattr *four = mnl_attr_nest_start(message, AF_INET);
	struct nlattr *settings = mnl_attr_nest_start(message, IFLA_INET_CONF);
	mnl_attr_put_u32(message, (uint16_t)number, value);
	mnl_attr_nest_end(message, settings);
	mnl_attr_nest_end(message, four);
	mnl_attr_nest_end(message, families);
	return netlink_ask(network, message, NULL, NULL);
}

/* A number of /proc/sys; 0 where there is none. */
static uint32_t read_number(const char *path)
{
	unsigned value = 0;
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return 0;
	if (fscanf(file, "%u", &value) != 1)
		value = 0;
	(void)fclose(file);
	return value;
}

static void path_of_six(unsigned index, const char *setting, char path[PATH_BYTES])
{
	char name[IF_NAMESIZE] = "-";
	(void)if_indextoname(index, name);
	snprintf(path, PATH_BYTES, "/proc/sys/net/ipv6/conf/%s/%s", name, setting);
}

int netlink_ignore_routers(unsigned index)
{
	char path[PATH_BYTES];
	path_of_six(index, "disable_ipv6", path);
	if (read_number(path) != 0)
		return 0;
	path_of_six(index, "accept_ra", path);
	if (read_number(path) == 0)
		return 0;
	int fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return errno;
	int reason = write(fd, "0", 1) == 1 ? 0 : errno;
	(void)close(fd);
	return reason;
}

/* Settings that keep neighbours from an answer. Each counts as the larger of what the interface has
 * and what "all" has. An IPv4 address of a role has scope "host" (address.c): with arp_ignore 3 the
 * kernel answers for no such address, with 8 for none at all, and 4 to 7 are reserved. Answers from
 * an interface of its own may leave by the one below it, which rp_filter 1 refuses. (Linux,
 * ip-sysctl.) */
static const struct obstacle {
	const char *name;
	unsigned number;
	uint32_t from, to;
	bool is_for_apart;
	const char *expected;
} obstacles[] = {
    {"arp_ignore", IPV4_DEVCONF_ARP_IGNORE, 3, UINT32_MAX, false, "0, 1 or 2 serve"},
    {"rp_filter", IPV4_DEVCONF_RP_FILTER, 1, 1, true, "0 or 2 serve"},
};

enum code network_answers(struct network *network, const struct network_address *address,
                          char why[NETWORK_WHY_BYTES])
{
	const unsigned own = netlink_place(network, address);
	const unsigned index = own != 0 ? own : network_index(network, address->interface);
	why[0] = '\0';
	if (address->address.family != AF_INET || index == 0)
		return CODE_OK;
	for (size_t i = 0; i < sizeof obstacles / sizeof *obstacles; i++) {
		const struct obstacle *at = &obstacles[i];
		char path[PATH_BYTES];
		snprintf(path, sizeof path, "/proc/sys/net/ipv4/conf/all/%s", at->name);
		/* What there is not yet gets no such setting of its own. */
		const bool is_made = !at->is_for_apart || own != 0;
		const uint32_t here = is_made ? netlink_setting(network, index, at->number) : 0;
		const uint32_t all = read_number(path), value = all > here ? all : here;
		if (value < at->from || value > at->to ||
		    (at->is_for_apart && !network_is_apart(address)))
			continue;
		snprintf(why, NETWORK_WHY_BYTES, "net.ipv4.conf.%s.%s is %u; %s",
		         all > here ? "all" : address->interface, at->name, value, at->expected);
		return CODE_UNSUPPORTED;
	}
	return CODE_OK;
}
