/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Addresses with interfaces of their own: a VLAN, a link address, or both. In a network of its own.
 */
#include <check.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "config/value.h"
#include "daemon/platform/network.h"
#include "tests/daemon/fixtures/address_fixture.h"
#include "tests/daemon/fixtures/net_fixture.h"
#include "tests/lab/tools/question.h"
#include "tests/suite.h"

enum { ANSWER_BYTES = 512 };

static const uint8_t FIRST[MAC_ADDRESS_BYTES] = {2, 0x10, 0x20, 0x30, 0x40, 0x50};
static const uint8_t SECOND[MAC_ADDRESS_BYTES] = {2, 0x10, 0x20, 0x30, 0x40, 0x51};

static struct network *open_lab(void)
{
	struct network *network = NULL;
	net_fixture_enter();
	ck_assert_int_eq(network_open(&network, NULL), CODE_OK);
	net_fixture_ip("address add 10.9.0.1/24 dev left0");
	net_fixture_ip("address add fd00:9::1/64 dev left0 nodad");
	return network;
}

static struct network_address apart(const char *text, uint16_t vlan, const uint8_t *mac)
{
	struct network_address address = {.interface = "left0", .vlan = vlan};
	ck_assert_int_eq(value_network(text, &address.address, &address.prefix, NULL), CODE_OK);
	if (mac != NULL)
		memcpy(address.mac, mac, sizeof address.mac);
	return address;
}

static bool stands(struct network *network, const struct network_address *address)
{
	bool is = false;
	ck_assert_int_eq(network_is_in_place(network, address, &is, NULL), CODE_OK);
	return is;
}

static void must_remove(struct network *network, const struct network_address *address)
{
	struct error error;
	enum code code = network_remove(network, address, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
	ck_assert(!address_is_present(network, address));
}

static void must_clear(struct network *network, const struct network_address *address)
{
	struct error error;
	must_remove(network, address);
	enum code code = network_clear(network, address, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
}

/* A neighbour asks for the address: how many stations answer, and the last that does. */
static unsigned ask(const char *from, const struct network_address *address,
                    uint8_t mac[MAC_ADDRESS_BYTES])
{
	uint8_t asker[MAC_ADDRESS_BYTES], frame[ANSWER_BYTES];
	char text[ADDRESS_TEXT_BYTES];
	struct question question;
	uint32_t number;
	unsigned count = 0;
	size_t length;
	address_format(&address->address, text);
	net_fixture_mac(from, asker);
	ck_assert(question_init(&question, text, asker));
	length = question_frame(&question, 1, frame);
	int fd = net_fixture_listen(from);
	net_fixture_send(from, frame, length);
	while ((length = net_fixture_receive(fd, frame, sizeof frame)) > 0)
		if (question_answered(&question, frame, length, &number, mac))
			count++;
	close(fd);
	return count;
}

static const char *const families[] = {"10.9.0.100/24", "fd00:9::100/64"};

START_TEST(neighbours_hear_the_station_of_the_address_and_no_other)
{
	struct network *network = open_lab();
	const struct network_address address = apart(families[_i], 0, FIRST);
	const struct network_address host =
	    apart(_i == 0 ? "10.9.0.1/24" : "fd00:9::1/64", 0, NULL);
	uint8_t mac[MAC_ADDRESS_BYTES];
	address_must_add(network, &address);
	address_must_add(network, &address);
	ck_assert(stands(network, &address));
	ck_assert_uint_eq(ask("right0", &address, mac), 1);
	ck_assert_mem_eq(mac, FIRST, sizeof mac);
	/* Nor does that station speak for the host. */
	ck_assert_uint_eq(ask("right0", &host, mac), 1);
	ck_assert_mem_ne(mac, FIRST, sizeof mac);
	must_remove(network, &address);
	ck_assert_uint_eq(ask("right0", &address, mac), 0);
	must_remove(network, &address);
	network_close(network);
}
END_TEST

/* Whatever it was set to. */
START_TEST(the_interface_below_is_left_as_it_was)
{
	static const char arp_ignore[] = "/proc/sys/net/ipv4/conf/left0/arp_ignore";
	const struct network_address first = apart(families[0], 0, FIRST);
	const struct network_address second = apart(families[1], 0, SECOND);
	struct network *network = open_lab();
	for (char before = '0'; before <= '2'; before += 2) {
		char text[2] = {before, '\0'}, now[8] = "";
		net_fixture_write(arp_ignore, text);
		address_must_add(network, &first);
		address_must_add(network, &second);
		must_remove(network, &first);
		must_remove(network, &second);
		must_clear(network, &first);
		must_clear(network, &second);
		FILE *file = fopen(arp_ignore, "re");
		ck_assert_ptr_nonnull(fgets(now, sizeof now, file));
		(void)fclose(file);
		ck_assert_int_eq(now[0], before);
		ck_assert(!net_fixture_ip_says("link show", "macvlan"));
		ck_assert(!net_fixture_ip_says("link show", "vip-"));
	}
	network_close(network);
}
END_TEST

/* From fe80::1 to all nodes: the network 2001:db8:5::/64, and a default route. */
static const uint8_t router[] =
    "\x33\x33\0\0\0\x01\x02\0\0\0\0\x01\x86\xdd\x60\0\0\0\0\x30\x3a\xff"
    "\xfe\x80\0\0\0\0\0\0\0\0\0\0\0\0\0\x01\xff\x02\0\0\0\0\0\0\0\0\0\0\0\0\0\x01"
    "\x86\0\x39\xc3\x40\0\x07\x08\0\0\0\0\0\0\0\0"
    "\x03\x04\x40\xc0\0\x01\x51\x80\0\0\x38\x40\0\0\0\0\x20\x01\x0d\xb8\0\x05\0\0\0\0\0\0\0\0\0\0";

START_TEST(it_has_no_other_address_and_no_route_of_a_router)
{
	struct network *network = open_lab();
	const struct network_address address = apart(families[_i], 0, FIRST);
	address_must_add(network, &address);
	net_fixture_send("right0", router, sizeof router - 1);
	for (int i = 0; i < 100 && !net_fixture_ip_says("-6 address show dev left0", "2001:db8:5:");
	     i++)
		;
	ck_assert_msg(net_fixture_ip_says("-6 address show dev left0", "2001:db8:5:"), "it came");
	ck_assert(!net_fixture_ip_says("-6 address show dev vip-20304050", "2001:db8:5:"));
	ck_assert(!net_fixture_ip_says("-6 address show dev vip-20304050", "fe80:"));
	ck_assert(!net_fixture_ip_says("-6 route show dev vip-20304050", "default"));
	/* Nor does the host talk to its own network over it. */
	ck_assert(!net_fixture_ip_says("route show dev vip-20304050", "10.9.0.0"));
	ck_assert(!net_fixture_ip_says("-6 route show dev vip-20304050", "fd00:9::/64"));
	network_close(network);
}
END_TEST

START_TEST(an_interface_that_was_switched_off_or_deleted_is_made_anew)
{
	static const char *const deeds[] = {"link set vip-20304050 down", "link del vip-20304050"};
	struct network *network = open_lab();
	const struct network_address address = apart(families[0], 0, FIRST);
	for (size_t i = 0; i < 2; i++) {
		address_must_add(network, &address);
		net_fixture_ip(deeds[i]);
		ck_assert(!stands(network, &address));
		address_must_add(network, &address);
		ck_assert(stands(network, &address));
	}
	/* The address went by itself: its station is still somebody. */
	net_fixture_ip("address flush dev vip-20304050");
	ck_assert(address_is_present(network, &address));
	must_remove(network, &address);
	network_close(network);
}
END_TEST

/* As that of nearly every distribution has. */
static bool has_vlans(struct network *network, const char *test)
{
	const struct network_address address = apart("10.7.0.100/24", 7, NULL);
	struct error error;
	if (network_can_make_subinterface(network, &address, &error) == CODE_OK)
		return true;
	ck_assert_str_eq(error.text,
	                 "cannot create a vlan interface on top of left0: the kernel has no "
	                 "module for this kind of interface");
	printf("%s: skipped: this kernel has no VLANs\n", test);
	network_close(network);
	return false;
}

START_TEST(it_follows_the_name_to_another_interface)
{
	struct network *network = open_lab();
	if (!has_vlans(network, __func__))
		return;
	const struct network_address address = apart(families[0], 7, FIRST);
	address_must_add(network, &address);
	net_fixture_ip("link set left0 down");
	net_fixture_ip("link set left0 name other0");
	net_fixture_ip("link set other0 up");
	net_fixture_ip("link add left0 type veth peer name spare0");
	net_fixture_ip("link set left0 up");
	ck_assert(!stands(network, &address));
	must_clear(network, &address);
	address_must_add(network, &address);
	ck_assert(stands(network, &address));
	ck_assert(!net_fixture_ip_says("link show", "left0.7@other0"));
	network_close(network);
}
END_TEST

START_TEST(a_vlan_is_there_as_long_as_one_address_needs_it)
{
	struct network *network = open_lab();
	if (!has_vlans(network, __func__))
		return;
	const struct network_address plain = apart("10.7.0.100/24", 7, NULL);
	const struct network_address own = apart("10.7.0.101/24", 7, SECOND);
	uint8_t mac[MAC_ADDRESS_BYTES];
	address_must_add(network, &plain);
	address_must_add(network, &own);
	net_fixture_ip("link add link right0 name right0.7 type vlan id 7");
	net_fixture_ip("link set right0.7 up");
	ck_assert(stands(network, &plain) && stands(network, &own));
	ck_assert(net_fixture_ip_says("-d link show left0.7", "vlan protocol 802.1Q id 7"));
	ck_assert_uint_eq(ask("right0.7", &plain, mac), 1);
	ck_assert_uint_eq(ask("right0.7", &own, mac), 1);
	ck_assert_mem_eq(mac, SECOND, sizeof mac);
	must_clear(network, &plain);
	ck_assert(stands(network, &own));
	must_clear(network, &own);
	ck_assert(!net_fixture_ip_says("link show", "left0.7"));
	network_close(network);
}
END_TEST

START_TEST(a_vlan_of_the_host_is_used_and_left)
{
	struct network *network = open_lab();
	if (!has_vlans(network, __func__))
		return;
	const struct network_address address = apart("10.7.0.100/24", 7, _i == 0 ? NULL : FIRST);
	net_fixture_ip("link add link left0 name office type vlan id 7");
	net_fixture_ip("link set office up");
	address_must_add(network, &address);
	ck_assert(stands(network, &address));
	ck_assert(!net_fixture_ip_says("link show", "left0.7"));
	must_clear(network, &address);
	ck_assert(net_fixture_ip_says("link show", "office"));
	network_close(network);
}
END_TEST

START_TEST(what_cannot_be_made_is_reported)
{
	struct network *network = open_lab();
	const struct network_address address = apart(families[0], 0, FIRST);
	struct error error;
	ck_assert_int_eq(network_can_make_subinterface(network, &address, &error), CODE_OK);
	net_fixture_ip("link add br0 type bridge");
	net_fixture_ip("link set left0 master br0");
	ck_assert_int_ne(network_add(network, &address, NETWORK_FOR_EVER, &error), CODE_OK);
	ck_assert_str_eq(error.text,
	                 "cannot create a macvlan interface on top of left0: the parent "
	                 "interface is "
	                 "a port of a bridge or bond, or has macvlans of another mode");
	ck_assert(!address_is_present(network, &address));
	network_close(network);
}
END_TEST

START_TEST(a_setting_that_drops_its_packets_is_named)
{
	struct network *network = open_lab();
	const struct network_address address = apart(families[0], 0, FIRST);
	char why[NETWORK_WHY_BYTES];
	ck_assert_int_eq(network_answers(network, &address, why), CODE_OK);
	address_must_add(network, &address);
	ck_assert_int_eq(network_answers(network, &address, why), CODE_OK);
	net_fixture_write("/proc/sys/net/ipv4/conf/all/rp_filter", "1");
	ck_assert_int_eq(network_answers(network, &address, why), CODE_UNSUPPORTED);
	ck_assert_str_eq(why, "net.ipv4.conf.all.rp_filter is 1; set this sysctl to 0 or 2");
	network_close(network);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    the_interface_below_is_left_as_it_was,
	    an_interface_that_was_switched_off_or_deleted_is_made_anew,
	    what_cannot_be_made_is_reported,
	    a_setting_that_drops_its_packets_is_named,
	    it_follows_the_name_to_another_interface,
	    a_vlan_is_there_as_long_as_one_address_needs_it,
	};
	const struct suite suite = {
	    .name = "apart",
	    .seconds = 60,
	    .is_possible = net_fixture_is_possible,
	    .loops = {{neighbours_hear_the_station_of_the_address_and_no_other, 2},
	              {it_has_no_other_address_and_no_route_of_a_router, 2},
	              {a_vlan_of_the_host_is_used_and_left, 2}},
	};
	return suite_run(&suite, tests);
}
