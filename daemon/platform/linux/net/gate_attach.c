/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Attaches the gate's programs to interfaces and control groups.
 *
 * XDP is not used: it allows only one program, attaching restarts many network cards, and it costs
 * a third to two thirds of TCP throughput where packets were merged before. Also, conflict
 * detection sees packets before the classifiers, but not those that XDP drops.
 */
#include "daemon/platform/linux/net/gate_attach.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <libmnl/libmnl.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/platform/blocking.h"
#include "daemon/platform/linux/net/gate_layout.h"
#include "daemon/platform/linux/net/gate_load.h"
#include "daemon/platform/linux/net/netlink.h"

/* Before Linux 6.6 the gate is a classic filter, which stays until it is removed. The filter has
 * its own handle at the first priority, which other filters share. Each filter function returns 0
 * or an errno; a missing interface counts as success for a removal. */

enum { FILTER_PRIORITY = 1, FILTER_HANDLE = 0xfa110, REQUEST_BYTES = 128 };

static struct bpf_tc_hook tc_hook_at(unsigned index, enum bpf_tc_attach_point point)
{
	struct bpf_tc_hook hook;
	/* A daemon that found the program already loaded has not silenced libbpf yet. */
	(void)libbpf_set_print(NULL);
	memset(&hook, 0, sizeof hook);
	hook.sz = sizeof hook;
	hook.ifindex = (int)index;
	hook.attach_point = point;
	return hook;
}

static enum bpf_tc_attach_point point_of(enum gate_filter_place place)
{
	return place == FILTER_ARRIVING ? BPF_TC_INGRESS : BPF_TC_EGRESS;
}

static struct bpf_tc_opts ours(void)
{
	struct bpf_tc_opts options;
	memset(&options, 0, sizeof options);
	options.sz = sizeof options;
	options.priority = FILTER_PRIORITY;
	options.handle = FILTER_HANDLE;
	return options;
}

/* Creates the queueing discipline that filters need. Sets *made if it did not exist before. */
static int gate_filter_make_room(unsigned index, bool *made)
{
	struct bpf_tc_hook hook = tc_hook_at(index, BPF_TC_INGRESS | BPF_TC_EGRESS);
	int result = bpf_tc_hook_create(&hook);
	*made = result == 0;
	return result == -EEXIST ? 0 : -result;
}

/* Attaches the program as a filter before all others, atomically replacing the gate's old
 * filter. */
static int gate_filter_put(unsigned index, enum gate_filter_place place, int program)
{
	struct bpf_tc_hook hook = tc_hook_at(index, point_of(place));
	struct bpf_tc_opts options = ours();
	options.prog_fd = program;
	options.flags = BPF_TC_F_REPLACE;
	return -bpf_tc_attach(&hook, &options);
}

/* Returns whether the errno means that the interface, queueing discipline or filter does not exist,
 * so there is nothing to remove. */
static bool is_gone(int reason)
{
	return reason == ENODEV || reason == ENOENT || reason == EINVAL;
}

static int gate_filter_take(unsigned index, enum gate_filter_place place)
{
	struct bpf_tc_hook hook = tc_hook_at(index, point_of(place));
	const struct bpf_tc_opts options = ours();
	int reason = -bpf_tc_detach(&hook, &options);
	return is_gone(reason) ? 0 : reason;
}

static int one_found(const struct nlmsghdr *message, void *context)
{
	bool *found = context;
	if (message->nlmsg_type == RTM_NEWTFILTER)
		*found = true;
	return MNL_CB_OK;
}

static int search_filters(struct network *network, unsigned index, uint32_t place, bool *found)
{
	char buffer[REQUEST_BYTES];
	struct nlmsghdr *message = mnl_nlmsg_put_header(buffer);
	message->nlmsg_type = RTM_GETTFILTER;
	message->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	struct tcmsg *body = mnl_nlmsg_put_extra_header(message, sizeof *body);
	body->tcm_ifindex = (int)index;
	body->tcm_parent = TC_H_MAKE(TC_H_CLSACT, place);
	return netlink_ask(network, message, one_found, found);
}

/* Removes the queueing discipline that the gate created, unless it has gained other filters. */
static int gate_filter_give_back_room(unsigned index)
{
	struct network *network = NULL;
	bool found = false;
	if (network_open(&network, NULL) != CODE_OK)
		return EIO;
	int reason = search_filters(network, index, TC_H_MIN_INGRESS, &found);
	if (reason == 0)
		reason = search_filters(network, index, TC_H_MIN_EGRESS, &found);
	network_close(network);
	if (reason == 0 && !found) {
		struct bpf_tc_hook hook = tc_hook_at(index, BPF_TC_INGRESS | BPF_TC_EGRESS);
		reason = -bpf_tc_hook_destroy(&hook);
	}
	return is_gone(reason) ? 0 : reason;
}

enum { DIRECTIONS = 2 };

/* Constants of the kernel's stable interface that some of the headers we build with lack. */
enum { LINK_AT_INGRESS = 46, LINK_AT_EGRESS = 47, LINK_BEFORE_ALL = 1 << 3 };

static const struct {
	enum pin_kind link, filter;
	int link_place;
	enum gate_filter_place filter_place;
} ways[DIRECTIONS] = {
    {PIN_LINK_IN, PIN_FILTER_IN, LINK_AT_INGRESS, FILTER_ARRIVING},
    {PIN_LINK_OUT, PIN_FILTER_OUT, LINK_AT_EGRESS, FILTER_LEAVING},
};

static enum code failure(const char *what, unsigned index, int reason, struct error *error)
{
	char name[IF_NAMESIZE] = "that is gone";
	(void)if_indextoname(index, name);
	return error_set(error, reason == EPERM ? CODE_DENIED : CODE_SYSTEM,
	                 "cannot %s the packet gate on interface %s: %s", what, name,
	                 strerror(reason));
}

static int open_link(const char *directory, struct pin pin)
{
	char path[PIN_PATH_BYTES];
	pin_path(directory, pin, path);
	return bpf_obj_get(path);
}

/* Returns the index of the link's interface, or 0 if the interface is gone. */
static unsigned link_index(int link)
{
	struct bpf_link_info info;
	unsigned length = sizeof info;
	memset(&info, 0, sizeof info);
	if (bpf_obj_get_info_by_fd(link, &info, &length) != 0)
		return 0;
	/* The index is at the same offset for every kind of link. */
	return info.xdp.ifindex;
}

static bool link_stands(const char *directory, struct pin pin)
{
	int link = open_link(directory, pin);
	if (link < 0)
		return false;
	bool stands = link_index(link) == pin.index;
	(void)close(link);
	return stands;
}

/* Attaches and pins a program as a link. Returns 0 or an errno; EINVAL means that this kernel has
 * no such links. */
static int attach_link(const struct gate_hooks *hooks, unsigned way, unsigned index)
{
	const struct pin pin = {ways[way].link, index};
	char path[PIN_PATH_BYTES];
	struct bpf_link_create_opts options;
	if (link_stands(hooks->directory, pin))
		return 0;
	memset(&options, 0, sizeof options);
	options.sz = sizeof options;
	options.flags = LINK_BEFORE_ALL;
	int link = bpf_link_create(hooks->programs[way], (int)index,
	                           (enum bpf_attach_type)ways[way].link_place, &options);
	if (link < 0)
		return errno;
	/* An existing pin belongs to an earlier interface with the same index. */
	(void)pin_unlink(hooks->directory, pin, NULL);
	pin_path(hooks->directory, pin, path);
	int reason = bpf_obj_pin(link, path) == 0 ? 0 : errno;
	(void)close(link);
	return reason;
}

static int make_mark(const struct gate_hooks *hooks, struct pin pin)
{
	char path[PIN_PATH_BYTES];
	pin_path(hooks->directory, pin, path);
	return bpf_obj_pin(hooks->mark, path) == 0 || errno == EEXIST ? 0 : errno;
}

/* Attaches a program as a classic filter. The marker file is created first: a filter without a
 * marker would never be removed. */
static int attach_filter(const struct gate_hooks *hooks, unsigned way, unsigned index)
{
	const struct pin qdisc = {PIN_QDISC, index}, filter = {ways[way].filter, index};
	bool made = false;
	int reason = gate_filter_make_room(index, &made);
	if (reason == 0 && made)
		reason = make_mark(hooks, qdisc);
	if (reason == 0)
		reason = make_mark(hooks, filter);
	if (reason == 0)
		reason = gate_filter_put(index, ways[way].filter_place, hooks->programs[way]);
	return reason;
}

enum code gate_attach(const struct gate_hooks *hooks, unsigned index, struct error *error)
{
	for (unsigned way = 0; way < DIRECTIONS; way++) {
		blocking_begin("the kernel's network lock");
		int reason = attach_link(hooks, way, index);
		if (reason == EINVAL)
			reason = attach_filter(hooks, way, index);
		blocking_end();
		if (reason != 0)
			return failure("put", index, reason, error);
	}
	return CODE_OK;
}

static int renew_link(const struct gate_hooks *hooks, struct pin pin, unsigned way)
{
	int link = open_link(hooks->directory, pin);
	if (link < 0)
		return errno;
	bool stands = link_index(link) == pin.index;
	int reason = 0;
	if (stands && bpf_link_update(link, hooks->programs[way], NULL) != 0)
		reason = errno;
	(void)close(link);
	if (!stands)
		(void)pin_unlink(hooks->directory, pin, NULL);
	return reason;
}

static int renew_filter(const struct gate_hooks *hooks, struct pin pin, unsigned way)
{
	char name[IF_NAMESIZE];
	if (if_indextoname(pin.index, name) != NULL)
		return attach_filter(hooks, way, pin.index);
	(void)pin_unlink(hooks->directory, pin, NULL);
	(void)pin_unlink(hooks->directory, (struct pin){PIN_QDISC, pin.index}, NULL);
	return 0;
}

enum code gate_reattach(const struct gate_hooks *hooks, struct error *error)
{
	struct pin_list list;
	enum code code = pin_list(hooks->directory, &list, error);
	for (size_t i = 0; i < list.count && code == CODE_OK; i++) {
		const struct pin pin = list.pins[i];
		int reason = 0;
		for (unsigned way = 0; way < DIRECTIONS; way++) {
			if (pin.kind == ways[way].link)
				reason = renew_link(hooks, pin, way);
			else if (pin.kind == ways[way].filter)
				reason = renew_filter(hooks, pin, way);
			if (reason != 0)
				code = failure("renew", pin.index, reason, error);
		}
	}
	return code;
}

static int detach_link(const char *directory, struct pin pin)
{
	int link = open_link(directory, pin);
	if (link < 0)
		return errno;
	int reason = bpf_link_detach(link) == 0 ? 0 : errno;
	(void)close(link);
	return reason;
}

static int detach_one(const char *directory, struct pin pin)
{
	switch (pin.kind) {
	case PIN_LINK_IN:
	case PIN_LINK_OUT:
		return detach_link(directory, pin);
	case PIN_FILTER_IN:
		return gate_filter_take(pin.index, FILTER_ARRIVING);
	case PIN_FILTER_OUT:
		return gate_filter_take(pin.index, FILTER_LEAVING);
	case PIN_QDISC:
		return gate_filter_give_back_room(pin.index);
	}
	return 0;
}

static bool is_among(unsigned index, const unsigned *list, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (list[i] == index)
			return true;
	return false;
}

enum code gate_detach(const char *directory, const unsigned *keep, size_t keep_count,
                      struct error *error)
{
	struct pin_list list;
	enum code code = pin_list(directory, &list, error);
	/* Follow the order of the kinds, so that the queueing discipline is removed after its
	 * filters. */
	for (unsigned kind = 0; kind < PIN_KINDS; kind++) {
		for (size_t i = 0; i < list.count; i++) {
			const struct pin pin = list.pins[i];
			if ((unsigned)pin.kind != kind || is_among(pin.index, keep, keep_count))
				continue;
			blocking_begin("the kernel's network lock");
			int reason = detach_one(directory, pin);
			blocking_end();
			if (reason != 0)
				code = failure("take down", pin.index, reason, error);
			else if (pin_unlink(directory, pin, error) != CODE_OK)
				code = CODE_SYSTEM;
		}
	}
	return code;
}

/* The gate's program works only on interfaces whose packets begin with an Ethernet header. */
enum code gate_can_attach(unsigned index, struct error *error)
{
	struct ifreq request;
	memset(&request, 0, sizeof request);
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	bool is_known = fd >= 0 && if_indextoname(index, request.ifr_name) != NULL &&
	                ioctl(fd, SIOCGIFHWADDR, &request) == 0;
	(void)close(fd);
	if (!is_known)
		return error_set(error, CODE_NOT_FOUND, "interface number %u does not exist",
		                 index);
	if (request.ifr_hwaddr.sa_family != ARPHRD_ETHER &&
	    request.ifr_hwaddr.sa_family != ARPHRD_LOOPBACK)
		return error_set(
		    error, CODE_UNSUPPORTED,
		    "interface %s is not Ethernet: the packet gate cannot be attached to it",
		    request.ifr_name);
	return CODE_OK;
}

/* Control groups. Their pinned links are named like pinned programs, so a version with another
 * program removes them: that version would not renew their lease ends, and the links would silence
 * a service that it owns. */

enum { NUMBER_BYTES = 24 };

static const char way[] = "link";

static void path_of(const char *directory, uint64_t id, char path[PIN_PATH_BYTES])
{
	char number[NUMBER_BYTES];
	(void)snprintf(number, sizeof number, "%" PRIu64, id);
	pin_program_path(directory, way, number, path);
}

/* Attaches the program to the control group and pins the link, unless the pin exists. Returns 0, or
 * a negative errno as libbpf does. */
static int link_once(int program, int group, const char *path)
{
	if (access(path, F_OK) == 0)
		return 0;
	const int link = bpf_link_create(program, group, BPF_CGROUP_INET_EGRESS, NULL);
	if (link < 0)
		return link;
	const int failed = bpf_obj_pin(link, path);
	(void)close(link);
	return failed;
}

enum code gate_group_attach(const struct gate_load *load, const char *directory, int group,
                            uint64_t slots, struct error *error)
{
	const struct gate_group value = {.slots = slots};
	struct bpf_cgroup_storage_key key = {.attach_type = BPF_CGROUP_INET_EGRESS};
	char path[PIN_PATH_BYTES];
	struct stat facts;
	if (load->program_group < 0 || load->groups < 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "this kernel has no BPF for control groups (CONFIG_CGROUP_BPF)");
	if (fstat(group, &facts) != 0)
		return error_set(error, CODE_SYSTEM,
		                 "cannot examine the resource's control group: %s",
		                 strerror(errno));
	/* On a 64-bit system the inode number is the group's id, which no later group gets. */
	key.cgroup_inode_id = facts.st_ino;
	path_of(directory, key.cgroup_inode_id, path);
	int failed = link_once(load->program_group, group, path);
	if (failed == 0)
		failed = bpf_map_update_elem(load->groups, &key, &value, BPF_ANY);
	return failed == 0
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM,
	                       "cannot attach the packet gate to the resource's control group: %s",
	                       strerror(-failed));
}

/* Returns the id of the next control group that has a pinned link, or 0 if there are no more. */
static uint64_t next_id(DIR *stream, const char *directory)
{
	char path[PIN_PATH_BYTES];
	pin_program_path(directory, way, "", path);
	const char *start = strrchr(path, '/') + 1;
	for (const struct dirent *entry; (entry = readdir(stream)) != NULL;)
		if (strncmp(entry->d_name, start, strlen(start)) == 0)
			return strtoull(entry->d_name + strlen(start), NULL, 10);
	return 0;
}

void gate_group_fence(const struct gate_load *load, const char *directory, uint64_t expired,
                      uint64_t valid)
{
	const struct gate_group fenced = {.is_fenced = true};
	struct bpf_cgroup_storage_key key = {.attach_type = BPF_CGROUP_INET_EGRESS};
	struct gate_group group;
	DIR *stream = opendir(directory);
	if (stream == NULL)
		return;
	while ((key.cgroup_inode_id = next_id(stream, directory)) != 0)
		if (bpf_map_lookup_elem(load->groups, &key, &group) == 0 &&
		    (group.slots & expired) != 0 && (group.slots & valid) == 0)
			(void)bpf_map_update_elem(load->groups, &key, &fenced, BPF_ANY);
	(void)closedir(stream);
}

void gate_group_forget_gone(const struct gate_load *load, const char *directory)
{
	struct bpf_cgroup_storage_key key = {.attach_type = BPF_CGROUP_INET_EGRESS};
	struct gate_group group;
	char path[PIN_PATH_BYTES];
	DIR *stream = opendir(directory);
	if (stream == NULL)
		return;
	while ((key.cgroup_inode_id = next_id(stream, directory)) != 0) {
		path_of(directory, key.cgroup_inode_id, path);
		if (bpf_map_lookup_elem(load->groups, &key, &group) == -ENOENT)
			(void)unlink(path);
	}
	(void)closedir(stream);
}
