/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Addresses on interfaces of Windows, with a table of functions in place of the system's: it has
 * the addresses that were added to it, and says of them what the test wants.
 */
#include "daemon/platform/windows/net/network.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

#include "config/value.h"
#include "daemon/platform/windows/net/fallback.h"
#include "daemon/platform/windows/net/sockets.h"
#include "tests/suite.h"

enum { ROWS_MAX = 8, LINKS = 3, QUESTIONS = 3, ETHERNET = 7, SECOND = 12, FILTER = 13 };

static struct system {
	ULONG row_count, link_count;
	MIB_UNICASTIPADDRESS_ROW rows[ROWS_MAX];
	MIB_IF_ROW2 links[LINKS];
	ULONG questions; /* DadTransmits of every interface */
	ULONGLONG ends;  /* when all addresses expire; 0: never */
	enum { IGNORES, HALVES, NEVER_RENEWS, ROUNDS_UP } timer;
	_Atomic uint64_t asked;  /* a bit for the last byte of each target */
	NL_DAD_STATE state;      /* of what is added */
	unsigned looks;          /* until it is usable, if it is tentative */
	bool is_stubborn;        /* what is removed is there again */
	_Atomic unsigned tables; /* that were not given back */
} windows;

static void WINAPI free_table(void *table)
{
	windows.tables--;
	free(table);
}

static void WINAPI begin_address(MIB_UNICASTIPADDRESS_ROW *row)
{
	memset(row, 0, sizeof *row);
	row->ValidLifetime = row->PreferredLifetime = UINT32_MAX;
	row->OnLinkPrefixLength = UINT8_MAX;
}

static void start_timer(ULONG seconds)
{
	if (seconds == UINT32_MAX || windows.timer == IGNORES ||
	    (windows.timer == NEVER_RENEWS && windows.ends != 0))
		return;
	windows.ends = GetTickCount64() + seconds * (windows.timer == HALVES ? 500 : 1000);
	if (windows.timer == ROUNDS_UP)
		windows.ends += 1000 - windows.ends % 1000;
}

static DWORD WINAPI set_address(const MIB_UNICASTIPADDRESS_ROW *row)
{
	start_timer(row->ValidLifetime);
	windows.rows[0] = *row;
	return NO_ERROR;
}

static bool is_same(const MIB_UNICASTIPADDRESS_ROW *a, const MIB_UNICASTIPADDRESS_ROW *b)
{
	return a->InterfaceIndex == b->InterfaceIndex &&
	       memcmp(&a->Address, &b->Address, sizeof a->Address) == 0;
}

static bool has_link(ULONG index)
{
	for (ULONG i = 0; i < windows.link_count; i++)
		if (windows.links[i].InterfaceIndex == index)
			return true;
	return false;
}

static DWORD WINAPI create_address(const MIB_UNICASTIPADDRESS_ROW *row)
{
	start_timer(row->ValidLifetime);
	if (!has_link(row->InterfaceIndex))
		return ERROR_NOT_FOUND;
	for (ULONG i = 0; i < windows.row_count; i++)
		if (is_same(&windows.rows[i], row))
			return ERROR_OBJECT_ALREADY_EXISTS;
	ck_assert_uint_lt(windows.row_count, ROWS_MAX);
	windows.rows[windows.row_count] = *row;
	windows.rows[windows.row_count++].DadState = windows.state;
	return NO_ERROR;
}

static DWORD WINAPI delete_address(const MIB_UNICASTIPADDRESS_ROW *row)
{
	for (ULONG i = 0; i < windows.row_count; i++) {
		if (!is_same(&windows.rows[i], row))
			continue;
		if (!windows.is_stubborn)
			windows.rows[i] = windows.rows[--windows.row_count];
		return NO_ERROR;
	}
	return ERROR_NOT_FOUND;
}

static DWORD WINAPI refuse(const MIB_UNICASTIPADDRESS_ROW *row)
{
	(void)row;
	return ERROR_ACCESS_DENIED;
}

static void settle(void)
{
	if (windows.ends != 0 && GetTickCount64() >= windows.ends)
		windows.ends = windows.row_count = 0;
	if (windows.looks > 0 && --windows.looks == 0)
		for (ULONG i = 0; i < windows.row_count; i++)
			windows.rows[i].DadState = IpDadStatePreferred;
}

static DWORD WINAPI get_addresses(ADDRESS_FAMILY family, MIB_UNICASTIPADDRESS_TABLE **table)
{
	MIB_UNICASTIPADDRESS_TABLE *made = calloc(1, sizeof *made + sizeof windows.rows);
	settle();
	for (ULONG i = 0; i < windows.row_count; i++)
		if (family == AF_UNSPEC || windows.rows[i].Address.si_family == family)
			made->Table[made->NumEntries++] = windows.rows[i];
	windows.tables++;
	*table = made;
	return NO_ERROR;
}

static DWORD WINAPI get_links(MIB_IF_TABLE2 **table)
{
	MIB_IF_TABLE2 *made = calloc(1, sizeof *made + sizeof windows.links);
	made->NumEntries = windows.link_count;
	memcpy(made->Table, windows.links, windows.link_count * sizeof windows.links[0]);
	windows.tables++;
	*table = made;
	return NO_ERROR;
}

static DWORD WINAPI get_link(MIB_IF_ROW2 *row)
{
	for (ULONG i = 0; i < windows.link_count; i++)
		if (windows.links[i].InterfaceIndex == row->InterfaceIndex) {
			*row = windows.links[i];
			return NO_ERROR;
		}
	return ERROR_FILE_NOT_FOUND;
}

static DWORD WINAPI get_interface(MIB_IPINTERFACE_ROW *row)
{
	if (!has_link(row->InterfaceIndex))
		return ERROR_NOT_FOUND;
	row->DadTransmits = windows.questions;
	return NO_ERROR;
}

static SOCKADDR_INET host(uint8_t last)
{
	return (SOCKADDR_INET){
	    .Ipv4 = {.sin_family = AF_INET,
	             .sin_addr.s_addr = last == 0 ? 0 : htonl(0x0a000000u | last)}};
}

static DWORD WINAPI get_routes(ADDRESS_FAMILY family, MIB_IPFORWARD_TABLE2 **table)
{
	const MIB_IPFORWARD_ROW2 rows[] = {
	    {.InterfaceIndex = ETHERNET, .NextHop = host(0)},
	    {.InterfaceIndex = SECOND, .NextHop = host(60)},
	    {.InterfaceIndex = ETHERNET, .NextHop = host(61)},
	    {.InterfaceIndex = ETHERNET, .NextHop = host(62)},
	};
	(void)family;
	*table = malloc(sizeof **table + sizeof rows);
	(*table)->NumEntries = sizeof rows / sizeof *rows;
	memcpy((*table)->Table, rows, sizeof rows);
	windows.tables++;
	return NO_ERROR;
}

static DWORD WINAPI get_neighbours(ADDRESS_FAMILY family, MIB_IPNET_TABLE2 **table)
{
	const MIB_IPNET_ROW2 rows[] = {
	    {.InterfaceIndex = ETHERNET, .Address = host(61), .State = NlnsPermanent},
	    {.InterfaceIndex = ETHERNET, .Address = host(50), .State = NlnsStale},
	    {.InterfaceIndex = ETHERNET, .Address = host(5), .State = NlnsUnreachable},
	    {.InterfaceIndex = SECOND, .Address = host(6), .State = NlnsReachable},
	    {.InterfaceIndex = ETHERNET, .Address = host(7), .State = NlnsStale},
	};
	(void)family;
	*table = malloc(sizeof **table + sizeof rows);
	(*table)->NumEntries = sizeof rows / sizeof *rows;
	memcpy((*table)->Table, rows, sizeof rows);
	windows.tables++;
	return NO_ERROR;
}

static DWORD WINAPI resolve(MIB_IPNET_ROW2 *row, const SOCKADDR_INET *source)
{
	if (source->Ipv4.sin_addr.s_addr == host(50).Ipv4.sin_addr.s_addr)
		windows.asked |= UINT64_C(1) << row->Address.Ipv4.sin_addr.s_impno;
	return NO_ERROR;
}

static struct ip_api api;
static struct network *network;

static void add_link(ULONG index, const wchar_t *alias, const GUID *guid)
{
	MIB_IF_ROW2 *link = &windows.links[windows.link_count++];
	link->InterfaceIndex = index;
	link->InterfaceGuid = *guid;
	link->Type = IF_TYPE_ETHERNET_CSMACD;
	link->OperStatus = IfOperStatusUp;
	link->MediaConnectState = MediaConnectStateConnected;
	link->PhysicalAddressLength = 6;
	link->PhysicalAddress[5] = (UCHAR)index;
	(void)wcscpy(link->Alias, alias);
}

static void open_all(void)
{
	static const GUID first = {0x1, 0x2, 0x3, {1, 2, 3, 4, 5, 6, 7, 8}}, others = {0};
	memset(&windows, 0, sizeof windows);
	windows.questions = QUESTIONS;
	windows.state = IpDadStatePreferred;
	add_link(FILTER, L"Ethernet 2", &others); /* before the one that it belongs to */
	windows.links[0].InterfaceAndOperStatusFlags.FilterInterface = 1;
	add_link(ETHERNET, L"Ethernet", &first);
	add_link(SECOND, L"Ethernet 2", &others);
	api = (struct ip_api){.free_table = free_table,
	                      .begin_address = begin_address,
	                      .set_address = set_address,
	                      .create_address = create_address,
	                      .delete_address = delete_address,
	                      .get_addresses = get_addresses,
	                      .get_links = get_links,
	                      .get_link = get_link,
	                      .get_interface = get_interface,
	                      .get_routes = get_routes,
	                      .get_neighbours = get_neighbours,
	                      .resolve = resolve};
	ck_assert_int_eq(network_open_by(&network, &api, true, NULL), CODE_OK);
}

static void close_all(void)
{
	network_close(network);
	ck_assert_uint_eq(windows.tables, 0);
}

static struct network_address role_address(const char *text, const char *interface)
{
	struct network_address address = {.prefix = 24};
	ck_assert_int_eq(value_address(text, &address.address, NULL), CODE_OK);
	(void)snprintf(address.interface, sizeof address.interface, "%s", interface);
	return address;
}

/* One that the host has for itself. */
static void give_own(const char *text, ULONG index)
{
	const struct network_address own = role_address(text, "");
	MIB_UNICASTIPADDRESS_ROW *row = &windows.rows[windows.row_count++];
	memset(row, 0, sizeof *row);
	(void)sockaddr_fill(&own.address, 0, &row->Address);
	row->InterfaceIndex = index;
	row->DadState = IpDadStatePreferred;
}

START_TEST(an_added_address_is_no_source_and_usable_at_once)
{
	const struct network_address address = role_address("10.0.0.100", "Ethernet 2");
	bool stands = false, has_own = true;
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, NULL), CODE_OK);
	ck_assert_uint_eq(windows.row_count, 1);
	ck_assert_uint_eq(windows.rows[0].InterfaceIndex, SECOND);
	ck_assert_uint_eq(windows.rows[0].OnLinkPrefixLength, 24);
	ck_assert(windows.rows[0].SkipAsSource);
	ck_assert_uint_eq(windows.rows[0].ValidLifetime, UINT32_MAX);
	ck_assert_int_eq(network_is_in_place(network, &address, &stands, NULL), CODE_OK);
	ck_assert(stands);
	ck_assert_int_eq(network_has_own(network, SECOND, ADDRESS_IPV4, &has_own, NULL), CODE_OK);
	ck_assert(!has_own);
	/* Again: it is there already. */
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, NULL), CODE_OK);
	ck_assert_uint_eq(windows.row_count, 1);
}
END_TEST

START_TEST(an_address_is_added_when_it_is_usable)
{
	const struct network_address address = role_address("2001:db8::100", "Ethernet");
	windows.state = IpDadStateTentative;
	windows.looks = 5;
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, NULL), CODE_OK);
	ck_assert_uint_eq(windows.looks, 0);
	ck_assert_int_eq(windows.rows[0].DadState, IpDadStatePreferred);
}
END_TEST

START_TEST(an_address_that_stays_tentative_is_not_waited_for_longer_than_a_second)
{
	const struct network_address address = role_address("10.0.0.100", "Ethernet");
	struct error error;
	windows.state = IpDadStateTentative;
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, &error), CODE_TIMEOUT);
	ck_assert_ptr_nonnull(strstr(error.text, "tentative"));
}
END_TEST

START_TEST(an_address_of_another_host_is_taken_back)
{
	const struct network_address address = role_address("10.0.0.100", "Ethernet");
	struct error error;
	windows.state = IpDadStateDuplicate;
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, &error), CODE_EXISTS);
	ck_assert_ptr_nonnull(strstr(error.text, "10.0.0.100"));
	ck_assert_uint_eq(windows.row_count, 0);
}
END_TEST

START_TEST(an_interface_that_is_gone_is_named)
{
	struct network_address address = role_address("10.0.0.100", "Ethernet 3");
	struct error error;
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, &error), CODE_NOT_FOUND);
	ck_assert_str_eq(error.text, "interface Ethernet 3 does not exist");
	address.index = 99; /* it was there when it was looked up */
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, &error), CODE_NOT_FOUND);
	ck_assert_str_eq(error.text, "interface Ethernet 3 does not exist");
}
END_TEST

START_TEST(an_address_is_removed_wherever_it_is)
{
	const struct network_address address = role_address("10.0.0.100", "Ethernet");
	bool is_present = true;
	give_own("10.0.0.1", ETHERNET);
	give_own("10.0.0.100", ETHERNET);
	give_own("10.0.0.100", SECOND);
	ck_assert_int_eq(network_remove(network, &address, NULL), CODE_OK);
	ck_assert_uint_eq(windows.row_count, 1);
	ck_assert_int_eq(network_present(network, &address, &is_present, NULL), CODE_OK);
	ck_assert(!is_present);
	ck_assert_int_eq(network_remove(network, &address, NULL), CODE_OK);
}
END_TEST

static DWORD WINAPI lack_protocol(ADDRESS_FAMILY family, MIB_UNICASTIPADDRESS_TABLE **table)
{
	return family == AF_INET6 ? ERROR_NOT_SUPPORTED : get_addresses(family, table);
}

/* A removal that fails is a failed stop, after which the role may not start elsewhere. */
START_TEST(a_host_without_ipv6_has_no_such_address)
{
	const struct network_address address = role_address("2001:db8::100", "Ethernet");
	bool has = true;
	api.get_addresses = lack_protocol;
	ck_assert_int_eq(network_remove(network, &address, NULL), CODE_OK);
	ck_assert_int_eq(network_has_own(network, ETHERNET, ADDRESS_IPV6, &has, NULL), CODE_OK);
	ck_assert(!has);
}
END_TEST

START_TEST(an_address_that_does_not_go_is_no_success)
{
	const struct network_address address = role_address("10.0.0.100", "Ethernet");
	struct error error;
	give_own("10.0.0.100", SECOND);
	windows.is_stubborn = true;
	ck_assert_int_eq(network_remove(network, &address, &error), CODE_SYSTEM);
	ck_assert_ptr_nonnull(strstr(error.text, "interface 12"));
	api.delete_address = refuse;
	ck_assert_int_eq(network_remove(network, &address, &error), CODE_DENIED);
}
END_TEST

START_TEST(a_system_without_the_functions_says_so)
{
	const struct network_address address = role_address("10.0.0.100", "Ethernet");
	struct error error;
	api.create_address = NULL;
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, &error),
	                 CODE_UNSUPPORTED);
	ck_assert_ptr_nonnull(strstr(error.text, "CreateUnicastIpAddressEntry"));
	/* Nothing is there, so nothing has to be removed. */
	api.delete_address = NULL;
	ck_assert_int_eq(network_remove(network, &address, &error), CODE_OK);
	give_own("10.0.0.100", ETHERNET);
	ck_assert_int_eq(network_remove(network, &address, &error), CODE_UNSUPPORTED);
}
END_TEST

START_TEST(an_interface_has_several_names)
{
	static const struct {
		const char *name;
		unsigned index;
	} names[] = {
	    {"Ethernet", ETHERNET},
	    {"ethernet 2", SECOND},
	    {"12", SECOND},
	    {"99", 0},
	    {"Ethernet 3", 0},
	    {"10.1.0.0/16", SECOND},
	    {"", 0},
	    {"10.2.0.0/16", 0},
	    {"10.0.0.0/24", ETHERNET},
	    {"{00000001-0002-0003-0102-030405060708}", ETHERNET},
	};
	give_own("10.0.0.1", ETHERNET);
	give_own("10.1.2.3", SECOND);
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		ck_assert_msg(network_index(network, names[i].name) == names[i].index, "%s",
		              names[i].name);
}
END_TEST

START_TEST(an_interface_without_a_cable_is_down)
{
	struct network_link link;
	ck_assert_int_eq(network_link(network, "Ethernet", &link), LINK_UP);
	ck_assert_str_eq(link.interface, "Ethernet");
	ck_assert_uint_eq(link.mac[5], ETHERNET);
	windows.links[1].MediaConnectState = MediaConnectStateDisconnected;
	ck_assert_int_eq(network_link(network, "Ethernet", &link), LINK_DOWN);
	windows.link_count = 1;
	ck_assert_int_eq(network_link(network, "Ethernet", &link), LINK_ABSENT);
}
END_TEST

START_TEST(adding_an_address_again_renews_it)
{
	const struct network_address address = role_address("10.0.0.100", "Ethernet");
	ck_assert_int_eq(network_extend(network, &address, 9, NULL), CODE_NOT_FOUND);
	for (uint32_t seconds = 2; seconds <= 3; seconds++) {
		ck_assert_int_eq(network_add(network, &address, seconds, NULL), CODE_OK);
		ck_assert_uint_eq(windows.rows[0].ValidLifetime, seconds);
		ck_assert_uint_eq(windows.rows[0].PreferredLifetime, seconds);
		ck_assert(windows.rows[0].SkipAsSource);
	}
}
END_TEST

/* A busy machine may leave a trial undecided. One that passes is in tests/real/mixed. */
START_TEST(faulty_lifetimes_do_not_pass_the_trial)
{
	const struct network_address spare = role_address("169.254.255.1", "Ethernet");
	HANDLE never = CreateEventW(NULL, TRUE, FALSE, NULL);
	for (windows.timer = IGNORES; windows.timer <= ROUNDS_UP; windows.timer++) {
		windows.ends = 0;
		ck_assert_int_ne(expiry_trial(network, &spare, never, NULL), CODE_OK);
		ck_assert_uint_eq(windows.row_count, 0);
	}
	CloseHandle(never);
}
END_TEST

START_TEST(gateways_and_live_neighbours_of_the_interface_are_asked)
{
	const struct network_address address = role_address("10.0.0.50", "Ethernet");
	const uint64_t wanted = UINT64_C(1) << 62 | 1 << 7;
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, NULL), CODE_OK);
	ck_assert_int_eq(network_announce(network, &address, NULL), CODE_OK);
	for (int i = 0; i < 2000 && (windows.asked & wanted) != wanted; i++)
		Sleep(10);
	ck_assert_uint_eq(windows.asked, wanted);
}
END_TEST

START_TEST(what_hinders_an_announcement_is_named)
{
	struct network_address address = role_address("10.0.0.100", "Ethernet");
	struct error error;
	for (address.prefix = 30; address.prefix <= 32; address.prefix++)
		ck_assert_int_eq(network_can_announce(network, &address, &error),
		                 address.prefix == 30 ? CODE_OK : CODE_UNSUPPORTED);
	address.prefix = 24;
	windows.questions = 0;
	ck_assert_int_eq(network_can_announce(network, &address, &error), CODE_UNSUPPORTED);
	ck_assert_ptr_nonnull(strstr(error.text, "interface 7 dadtransmits=3"));
}
END_TEST

/* --- news */

struct heard {
	unsigned count;
	struct network_change changes[ROWS_MAX];
};

static void hear(void *context, const struct network_change *change)
{
	struct heard *heard = context;
	ck_assert_uint_lt(heard->count, ROWS_MAX);
	heard->changes[heard->count++] = *change;
}

/* Without a word of Windows it looks once a second. */
static struct heard read_news(void)
{
	struct heard heard = {.count = 0};
	for (int i = 0; i < 400 && heard.count == 0; i++) {
		network_news_read(network, hear, &heard);
		Sleep(5);
	}
	return heard;
}

START_TEST(a_change_is_reported_once)
{
	const struct network_address address = role_address("10.0.0.100", "Ethernet");
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, NULL), CODE_OK);
	struct heard heard = read_news();
	ck_assert_uint_eq(heard.count, 1);
	ck_assert_int_eq(heard.changes[0].news, NEWS_ADDRESS_HERE);
	ck_assert_uint_eq(heard.changes[0].index, ETHERNET);
	ck_assert_mem_eq(&heard.changes[0].address, &address.address, sizeof address.address);
	ck_assert(!heard.changes[0].is_own);
	windows.row_count = 0;
	windows.link_count = 2;
	heard = read_news();
	ck_assert_uint_eq(heard.count, 2);
	ck_assert_int_eq(heard.changes[0].news, NEWS_LINK);
	ck_assert_int_eq(heard.changes[0].link.state, LINK_ABSENT);
	ck_assert_uint_eq(heard.changes[0].index, SECOND);
	ck_assert_int_eq(heard.changes[1].news, NEWS_ADDRESS_GONE);
}
END_TEST

START_TEST(an_address_that_turns_out_a_duplicate_is_gone)
{
	give_own("10.0.0.100", ETHERNET);
	windows.rows[0].SkipAsSource = TRUE;
	ck_assert_int_eq(read_news().changes[0].news, NEWS_ADDRESS_HERE);
	windows.rows[0].DadState = IpDadStateDuplicate;
	const struct heard heard = read_news();
	ck_assert_uint_eq(heard.count, 1);
	ck_assert_int_eq(heard.changes[0].news, NEWS_ADDRESS_GONE);
}
END_TEST

START_TEST(the_address_of_a_renamed_interface_is_still_removed)
{
	struct network_address address = role_address("10.0.0.100", "Ethernet");
	address.index = ETHERNET;
	ck_assert_int_eq(network_add(network, &address, NETWORK_FOR_EVER, NULL), CODE_OK);
	(void)wcscpy(windows.links[1].Alias, L"Clients");
	(void)wcscpy(windows.links[2].Alias, L"Ethernet");
	const struct heard heard = read_news();
	ck_assert_int_eq(heard.changes[0].news, NEWS_LINK);
	ck_assert_uint_eq(heard.changes[0].index, ETHERNET);
	ck_assert_str_eq(heard.changes[0].link.interface, "Clients");
	ck_assert_uint_eq(network_index(network, "Ethernet"), SECOND);
	ck_assert_int_eq(network_remove(network, &address, NULL), CODE_OK);
	ck_assert_uint_eq(windows.row_count, 0);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_added_address_is_no_source_and_usable_at_once,
	    an_address_is_added_when_it_is_usable,
	    an_address_that_stays_tentative_is_not_waited_for_longer_than_a_second,
	    an_address_of_another_host_is_taken_back,
	    an_interface_that_is_gone_is_named,
	    an_address_is_removed_wherever_it_is,
	    a_host_without_ipv6_has_no_such_address,
	    an_address_that_does_not_go_is_no_success,
	    a_system_without_the_functions_says_so,
	    an_interface_has_several_names,
	    an_interface_without_a_cable_is_down,
	    adding_an_address_again_renews_it,
	    faulty_lifetimes_do_not_pass_the_trial,
	    gateways_and_live_neighbours_of_the_interface_are_asked,
	    what_hinders_an_announcement_is_named,
	    a_change_is_reported_once,
	    an_address_that_turns_out_a_duplicate_is_gone,
	    the_address_of_a_renamed_interface_is_still_removed,
	};
	const struct suite suite = {
	    .name = "network of Windows",
	    .setup = open_all,
	    .teardown = close_all,
	};
	return suite_run(&suite, tests);
}
