/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the address of a role is to its host: never the host's own, removed under any name of its
 * interface, and nothing that takes others along. Real interfaces in a network of the test's own.
 */
#include "daemon/platform/network.h"

#include <arpa/inet.h>
#include <check.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/daemon/fixtures/address_fixture.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/suite.h"

static const char PROMOTE[] = "/proc/sys/net/ipv4/conf/left0/promote_secondaries";

static struct network *open_lab(void)
{
	struct network *network = NULL;
	struct error error;
	net_fixture_enter();
	FILE *promote = fopen(PROMOTE, "we");
	ck_assert(promote != NULL && fputs("0", promote) >= 0 && fclose(promote) == 0);
	ck_assert_msg(network_open(&network, &error) == CODE_OK, "%s", error.text);
	return network;
}

static void must_remove(struct network *network, const struct network_address *address)
{
	struct error error;
	enum code code = network_remove(network, address, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
	ck_assert(!address_is_present(network, address));
}

/* From which address the host would talk to `to`. */
static const char *source_for(const char *to)
{
	static char text[INET6_ADDRSTRLEN];
	struct sockaddr_in6 six = {.sin6_family = AF_INET6, .sin6_port = htons(9)};
	struct sockaddr_in four = {.sin_family = AF_INET, .sin_port = htons(9)};
	bool is_four = inet_pton(AF_INET, to, &four.sin_addr) == 1;
	int fd = socket(is_four ? AF_INET : AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (!is_four)
		ck_assert_int_eq(inet_pton(AF_INET6, to, &six.sin6_addr), 1);
	struct sockaddr *end = is_four ? (struct sockaddr *)&four : (struct sockaddr *)&six;
	socklen_t length = is_four ? sizeof four : sizeof six;
	ck_assert_msg(connect(fd, end, length) == 0, "no way to %s", to);
	ck_assert_int_eq(getsockname(fd, end, &length), 0);
	close(fd);
	const void *at = is_four ? (const void *)&four.sin_addr : (const void *)&six.sin6_addr;
	return inet_ntop(is_four ? AF_INET : AF_INET6, at, text, sizeof text);
}

/* Fault 35: the host's own address is taken away and put back behind that of the role. */
START_TEST(the_host_never_talks_from_the_address_of_a_role)
{
	static const struct {
		const char *role, *add, *to;
	} rows[] = {
	    {"10.9.0.100/24", "10.9.0.1/24", "10.9.0.2"},
	    {"10.9.0.100/32", "10.9.0.1/24", "10.9.0.2"},
	    {"10.9.0.100/16", "10.9.0.1/24", "10.9.0.2"},
	    {"10.9.0.100/25", "10.9.0.1/24", "10.9.0.2"},
	    {"10.9.0.100/24", "10.9.0.1/24", "10.8.0.2"}, /* a route without a source */
	    {"fd00:9::100/64", "fd00:9::1/64", "fd00:9::2"},
	    {"fd00:9::100/48", "fd00:9::1/64", "fd00:9::2"},
	    {"fd00:9::100/128", "fd00:9::1/64", "fd00:9::2"},
	    {"fd00:9::100/64", "fd00:9::1/64",
	     "fd00:9::101"}, /* more bits in common with the role */
	};
	struct network *network = open_lab();
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct network_address address = address_on_left(rows[i].role);
		char words[128], own[64];
		address_must_add(network, &address);
		bool is_six = address.address.family == AF_INET6;
		snprintf(words, sizeof words, "address add %s dev left0%s", rows[i].add,
		         is_six ? " nodad" : "");
		net_fixture_ip(words);
		net_fixture_ip("route replace 10.8.0.0/16 dev left0");
		address_must_add(network, &address); /* as is done whenever the host's own change */
		snprintf(own, sizeof own, "%.*s", (int)strcspn(rows[i].add, "/"), rows[i].add);
		ck_assert_msg(strcmp(source_for(rows[i].to), own) == 0, "%s to %s from %s",
		              rows[i].role, rows[i].to, source_for(rows[i].to));
		must_remove(network, &address);
		ck_assert_str_eq(source_for(rows[i].to), own); /* and it stays */
		snprintf(words, sizeof words, "address del %s dev left0", rows[i].add);
		net_fixture_ip(words);
	}
	network_close(network);
}
END_TEST

START_TEST(the_network_of_an_address_is_reached_where_the_host_has_no_other)
{
	struct network *network = open_lab();
	struct network_address first = address_on_left("10.9.0.100/24"),
			       second = address_on_left("10.9.0.101/24");
	address_must_add(network, &first);
	address_must_add(network, &second);
	ck_assert(net_fixture_ip_says("route get 10.9.0.2 from 10.9.0.100", "dev left0"));
	net_fixture_ip("address add 10.9.0.1/24 dev left0");
	address_must_add(network, &first);
	ck_assert(!net_fixture_ip_says("route show", "src 10.9.0.100"));
	net_fixture_ip("address del 10.9.0.1/24 dev left0");
	address_must_add(network, &first);
	ck_assert(net_fixture_ip_says("route get 10.9.0.2 from 10.9.0.100", "dev left0"));
	must_remove(network, &first);
	ck_assert(net_fixture_ip_says("route get 10.9.0.2 from 10.9.0.101", "dev left0"));
	/* The kernel forgets the route with the link. */
	net_fixture_ip("link set left0 down");
	address_must_add(network, &second);
	net_fixture_ip("link set left0 up");
	address_must_add(network, &second);
	ck_assert(net_fixture_ip_says("route get 10.9.0.2 from 10.9.0.101", "dev left0"));
	must_remove(network, &second);
	ck_assert(!net_fixture_ip_says("route show", "10.9.0.0/24"));
	network_close(network);
}
END_TEST

static void make_sysctls_read_only(void)
{
	if (unshare(CLONE_NEWNS) != 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0 ||
	    mount("/proc/sys", "/proc/sys", NULL, MS_BIND, NULL) != 0 ||
	    mount(NULL, "/proc/sys", NULL, MS_BIND | MS_REMOUNT | MS_RDONLY, NULL) != 0)
		return;
	ck_assert_ptr_null(fopen(PROMOTE, "we"));
}

/* Fault 22: somebody configured the role's address as the first of the interface. */
START_TEST(removing_an_address_somebody_else_added_first_leaves_the_hosts_own)
{
	struct network *network = open_lab();
	struct network_address address = address_on_left("10.9.0.100/24");
	net_fixture_ip("address add 10.9.0.100/24 dev left0");
	net_fixture_ip("address add 10.9.0.1/24 dev left0");
	make_sysctls_read_only();
	must_remove(network, &address);
	ck_assert(net_fixture_ip_says("address show dev left0", "10.9.0.1/24"));
	ck_assert(net_fixture_ip_says("route show", "10.9.0.0/24"));
	network_close(network);
}
END_TEST

static bool are_settings_ignored, is_watching_steps;
static unsigned steps_watched;

ssize_t __real_mnl_socket_sendto(const void *socket, const void *request, size_t length);
ssize_t __wrap_mnl_socket_sendto(const void *socket, void *request, size_t length);

/* A kernel that acknowledges a setting of an interface and does not have it afterwards. */
ssize_t __wrap_mnl_socket_sendto(const void *socket, void *request, size_t length)
{
	struct nlmsghdr *message = request;
	if (are_settings_ignored && message->nlmsg_type == RTM_SETLINK)
		length = message->nlmsg_len = NLMSG_LENGTH(sizeof(struct ifinfomsg));
	if (is_watching_steps) {
		ck_assert(net_fixture_ip_says("route show table local", "local 10.9.0.100 "));
		steps_watched++;
	}
	return __real_mnl_socket_sendto(socket, request, length);
}

START_TEST(addresses_that_go_with_that_of_a_role_are_put_back_and_reported)
{
	struct network *network = open_lab();
	struct network_address address = address_on_left("10.9.0.100/24");
	struct error error;
	net_fixture_ip("address add 10.9.0.100/24 dev left0");
	net_fixture_ip("address add 10.9.0.1/24 brd + dev left0");
	net_fixture_ip("address add 10.9.0.7/24 dev left0 label left0:a");
	are_settings_ignored = true;
	ck_assert_int_eq(network_remove(network, &address, &error), CODE_DAMAGED);
	ck_assert_ptr_nonnull(strstr(error.text, "promote_secondaries"));
	ck_assert_ptr_nonnull(strstr(error.text, "2 of 2 are restored"));
	ck_assert(!address_is_present(network, &address));
	ck_assert(net_fixture_ip_says("address show dev left0", "10.9.0.1/24 brd 10.9.0.255"));
	ck_assert(net_fixture_ip_says("address show dev left0", "secondary left0:a"));
	ck_assert(net_fixture_ip_says("route show", "10.9.0.0/24"));

	/* Alone in its network it takes nothing along. */
	address = address_on_left("10.8.0.100/24");
	net_fixture_ip("address add 10.8.0.100/24 dev left0");
	must_remove(network, &address);
	are_settings_ignored = false;
	network_close(network);
}
END_TEST

START_TEST(an_address_is_removed_under_whatever_name_its_interface_has)
{
	static const char *const texts[] = {"10.9.0.100/24", "fd00:9::100/64"};
	struct network *network = open_lab();
	net_fixture_ip("link add spare0 type veth peer name spare1");
	for (int i = 0; i < 2; i++) {
		struct network_address address = address_on_left(texts[i]);
		address.index = network_index(network, "left0");
		address_must_add(network, &address);
		net_fixture_ip("link set left0 name other0");
		must_remove(network, &address);
		net_fixture_ip("link set other0 name left0");
		address_must_add(network, &address);
		net_fixture_ip("link set left0 name other0"); /* swapped */
		net_fixture_ip("link set spare0 name left0");
		must_remove(network, &address);
		net_fixture_ip("link set left0 name spare0");
		net_fixture_ip("link set other0 name left0");
		char words[64];
		snprintf(words, sizeof words, "address add %s dev lo", texts[i]);
		net_fixture_ip(words);
		must_remove(network, &address);
	}
	network_close(network);
}
END_TEST

START_TEST(an_interface_has_the_same_index_under_its_alternative_name)
{
	struct network *network = open_lab();
	struct network_link link;
	unsigned index = network_index(network, "left0");
	net_fixture_ip("link property add dev left0 altname uplink");
	ck_assert_uint_eq(network_index(network, "uplink"), index);
	ck_assert_int_eq(network_link(network, "uplink", &link), LINK_UP);
	ck_assert_uint_eq(link.index, index);
	ck_assert_str_eq(link.interface, "left0");
	struct network_address address = address_on_left("10.9.0.100/24");
	snprintf(address.interface, sizeof address.interface, "uplink");
	address_must_add(network, &address);
	ck_assert(net_fixture_ip_says("address show dev left0", "10.9.0.100"));
	ck_assert_int_eq(network_announce(network, &address, NULL), CODE_OK);
	network_close(network);
}
END_TEST

START_TEST(a_part_of_a_bridge_is_known_as_such)
{
	struct network *network = open_lab();
	struct network_link link;
	net_fixture_ip("link add br0 type bridge");
	net_fixture_ip("link set left0 master br0");
	(void)network_link(network, "left0", &link);
	ck_assert(link.is_part);
	ck_assert_uint_eq(link.master, network_index(network, "br0"));
	net_fixture_ip("link set left0 nomaster");
	(void)network_link(network, "left0", &link);
	ck_assert(!link.is_part && link.master == 0);
	network_close(network);
}
END_TEST

START_TEST(a_network_on_the_loopback_interface_is_known_as_taken)
{
	struct network *network = open_lab();
	struct network_address address = address_on_left("10.8.0.100/24");
	struct network_place place;
	net_fixture_ip("link set lo up");
	net_fixture_ip("address add 10.8.0.100/22 dev lo");
	ck_assert_int_eq(network_find(network, &address.address, &place, NULL), CODE_OK);
	ck_assert_str_eq(place.interface, "lo");
	ck_assert_str_eq(place.swallowed, "10.8.0.0/22");
	network_close(network);
}
END_TEST

static void set_ignored(const char *interface, int value)
{
	char path[96];
	snprintf(path, sizeof path, "/proc/sys/net/ipv4/conf/%s/arp_ignore", interface);
	FILE *file = fopen(path, "w");
	ck_assert_ptr_nonnull(file);
	ck_assert_int_gt(fprintf(file, "%d", value), 0);
	ck_assert_int_eq(fclose(file), 0);
}

START_TEST(an_interface_that_answers_for_no_role_says_by_which_setting)
{
	struct network *network = open_lab();
	struct network_address address = address_on_left("10.9.0.100/24"),
			       six = address_on_left("fd00:9::100/64");
	char why[NETWORK_WHY_BYTES];
	net_fixture_ip("address add 10.9.0.1/24 dev left0");
	for (int value = 0; value <= 3; value++) {
		set_ignored("left0", value);
		ck_assert_int_eq(network_answers(network, &address, why), CODE_OK);
	}
	struct network_address apart = address;
	apart.mac[0] = 2;
	ck_assert_int_eq(network_answers(network, &apart, why), CODE_UNSUPPORTED);
	net_fixture_ip("address del 10.9.0.1/24 dev left0");
	set_ignored("left0", 2);
	/* The prefix of an address that is alone makes its neighbours part of the network. */
	ck_assert_int_eq(network_answers(network, &address, why), CODE_OK);
	address.prefix = 32;
	ck_assert_int_eq(network_answers(network, &address, why), CODE_UNSUPPORTED);
	ck_assert_str_eq(why, "net.ipv4.conf.left0.arp_ignore is 2; set this sysctl to 0 or 1");
	ck_assert_int_eq(network_answers(network, &six, why), CODE_OK);
	set_ignored("left0", 0);
	set_ignored("all", 8);
	ck_assert_int_eq(network_answers(network, &address, why), CODE_UNSUPPORTED);
	ck_assert_str_eq(why, "net.ipv4.conf.all.arp_ignore is 8; set this sysctl to 0 or 1");
	set_ignored("all", 0);
	network_close(network);
}
END_TEST

static bool has_own(struct network *network, uint8_t family)
{
	bool has = false;
	ck_assert_int_eq(
	    network_has_own(network, network_index(network, "left0"), family, &has, NULL), CODE_OK);
	return has;
}

START_TEST(an_address_of_a_role_is_none_of_the_hosts_own)
{
	struct network *network = open_lab();
	struct network_address four = address_on_left("10.9.0.100/24"),
			       six = address_on_left("fd00:9::100/64");
	address_must_add(network, &four);
	address_must_add(network, &six);
	ck_assert(!has_own(network, AF_INET) && !has_own(network, AF_INET6));
	net_fixture_ip("address add 10.9.0.1/24 dev left0");
	ck_assert(has_own(network, AF_INET) && !has_own(network, AF_INET6));
	net_fixture_ip("address add fd00:9::1/64 dev left0");
	ck_assert(has_own(network, AF_INET6));
	net_fixture_ip("address del 10.9.0.1/24 dev left0");
	ck_assert(!has_own(network, AF_INET));
	net_fixture_ip("address add 10.9.0.1/32 dev left0");
	ck_assert(has_own(network, AF_INET));
	net_fixture_ip("address del 10.9.0.1/32 dev left0");
	net_fixture_ip("address add 10.9.0.1/24 dev left0 valid_lft 100 preferred_lft 0");
	ck_assert(has_own(network, AF_INET));
	network_close(network);
}
END_TEST

static void count_routes(void *context, const struct network_change *change)
{
	*(unsigned *)context += change->news == NEWS_ROUTE;
}

START_TEST(the_routes_that_a_routing_daemon_withdraws_are_no_news)
{
	struct network *network = open_lab();
	struct network_address address = address_on_left("10.9.0.100/24");
	unsigned count = 0;
	address_must_add(network, &address);
	net_fixture_ip("route add 10.8.0.0/16 dev left0 proto bird");
	net_fixture_ip("route del 10.8.0.0/16");
	net_fixture_ip("route del 10.9.0.0/24");
	network_news_read(network, count_routes, &count);
	ck_assert_uint_eq(count, 1);
	network_close(network);
}
END_TEST

START_TEST(an_address_stays_local_while_it_steps_behind_the_hosts_own)
{
	struct network *network = open_lab();
	struct network_address address = address_on_left("10.9.0.100/32");
	address_must_add(network, &address);
	net_fixture_ip("route add 10.8.0.0/16 dev left0 src 10.9.0.100");
	net_fixture_ip("address add 10.9.0.1/32 dev left0");
	ck_assert(network_needs_care(network, &address));
	steps_watched = 0;
	is_watching_steps = true;
	address_must_add(network, &address);
	is_watching_steps = false;
	ck_assert_uint_gt(steps_watched, 0);
	ck_assert(!network_needs_care(network, &address));
	ck_assert(
	    net_fixture_ip_says("-brief -4 address show left0", " 10.9.0.1/32 10.9.0.100/32 \n"));
	ck_assert(net_fixture_ip_says("route show", "10.8.0.0/16"));

	/* Secondary addresses come last whatever is done, until one is promoted. */
	net_fixture_write(PROMOTE, "1");
	net_fixture_ip("address add 10.7.0.1/24 dev left0");
	net_fixture_ip("address add 10.7.0.2/24 dev left0");
	address_must_add(network, &address);
	ck_assert(!network_needs_care(network, &address));
	net_fixture_ip("address del 10.7.0.1/24 dev left0");
	ck_assert(network_needs_care(network, &address));
	network_close(network);
}
END_TEST

START_TEST(what_a_worker_leaves_in_the_middle_of_that_is_found_and_removed)
{
	struct network *network = open_lab();
	struct network_address address = address_on_left("10.9.0.100/24");
	bool stands = true;
	net_fixture_ip("address add 10.9.0.100 peer 0.0.0.0/32 dev left0");
	ck_assert(address_is_present(network, &address));
	ck_assert_int_eq(network_is_in_place(network, &address, &stands, NULL), CODE_OK);
	ck_assert(!stands);
	ck_assert_int_eq(network_extend(network, &address, 5, NULL), CODE_NOT_FOUND);
	address_must_add(network, &address);
	must_remove(network, &address);
	network_close(network);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_host_never_talks_from_the_address_of_a_role,
	    the_network_of_an_address_is_reached_where_the_host_has_no_other,
	    removing_an_address_somebody_else_added_first_leaves_the_hosts_own,
	    addresses_that_go_with_that_of_a_role_are_put_back_and_reported,
	    an_address_is_removed_under_whatever_name_its_interface_has,
	    an_interface_has_the_same_index_under_its_alternative_name,
	    a_part_of_a_bridge_is_known_as_such,
	    an_address_of_a_role_is_none_of_the_hosts_own,
	    the_routes_that_a_routing_daemon_withdraws_are_no_news,
	    an_address_stays_local_while_it_steps_behind_the_hosts_own,
	    what_a_worker_leaves_in_the_middle_of_that_is_found_and_removed,
	    a_network_on_the_loopback_interface_is_known_as_taken,
	    an_interface_that_answers_for_no_role_says_by_which_setting,
	};
	const struct suite suite = {
	    .name = "address",
	    .seconds = 60,
	    .is_possible = net_fixture_is_possible,
	};
	return suite_run(&suite, tests);
}
