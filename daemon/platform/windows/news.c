/* SPDX-License-Identifier: Apache-2.0 */
/*
 * News about addresses and links. Windows only says that something has changed, and other systems
 * that run this program not even that: so both are looked at again then, and at intervals, and
 * what differs is told.
 */
#include "daemon/platform/windows/network.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/windows/sockaddr.h"

enum {
	LOOK_EVERY_MS = 1000,
	/* Where Windows announces changes: a look costs as much as a second of heartbeats. */
	LOOK_ANYWAY_MS = 10000,
	ADDRESSES_MAX = 1024, /* those beyond are not followed */
};

struct seen_address {
	unsigned index;
	bool is_own;
	struct address address;
};

/* Both as they were at one moment, in the order of the system. */
struct seen {
	unsigned link_count, address_count;
	struct network_link links[NETWORK_INTERFACES_MAX];
	struct seen_address addresses[ADDRESSES_MAX];
};

struct picture {
	struct seen last, now; /* `now` is scratch */
	struct instant look_at;
	_Atomic(bool) has_changed; /* set by threads of Windows */
};

struct network_listener {
	struct network *network; /* borrowed, as is the context */
	void (*heard)(void *context, const struct network_change *change);
	void *context;
	HANDLE link_news, address_news; /* NULL: Windows does not tell */
	uv_timer_t look;
	uv_async_t wake;
	unsigned open; /* handles */
};

/* --- looking */

static bool see_links(const struct ip_api *api, struct seen *seen)
{
	MIB_IF_TABLE2 *table = NULL;
	seen->link_count = 0;
	if (api->get_links(&table) != NO_ERROR)
		return false;
	for (ULONG i = 0; i < table->NumEntries; i++)
		if (!link_is_filter(&table->Table[i]) && seen->link_count < NETWORK_INTERFACES_MAX)
			link_read(api, &table->Table[i], &seen->links[seen->link_count++]);
	api->free_table(table);
	return true;
}

static bool see_addresses(const struct ip_api *api, struct seen *seen)
{
	MIB_UNICASTIPADDRESS_TABLE *table = NULL;
	seen->address_count = 0;
	if (api->get_addresses(AF_UNSPEC, &table) != NO_ERROR)
		return false;
	for (ULONG i = 0; i < table->NumEntries && seen->address_count < ADDRESSES_MAX; i++) {
		const MIB_UNICASTIPADDRESS_ROW *row = &table->Table[i];
		struct seen_address *next = &seen->addresses[seen->address_count];
		memset(next, 0, sizeof *next);
		next->index = row->InterfaceIndex;
		next->is_own = address_is_own(row);
		seen->address_count += sockaddr_read(&row->Address, &next->address);
	}
	api->free_table(table);
	return true;
}

static const struct network_link *find_link(const struct seen *seen, unsigned index)
{
	for (unsigned i = 0; i < seen->link_count; i++)
		if (seen->links[i].index == index)
			return &seen->links[i];
	return NULL;
}

static bool has_address(const struct seen *seen, const struct seen_address *address)
{
	for (unsigned i = 0; i < seen->address_count; i++)
		if (memcmp(&seen->addresses[i], address, sizeof *address) == 0)
			return true;
	return false;
}

/* --- telling */

struct ear {
	void (*heard)(void *context, const struct network_change *change);
	void *context;
};

static void tell_link(const struct ear *ear, const struct network_link *link, bool is_gone)
{
	struct network_change change;
	memset(&change, 0, sizeof change);
	change.news = NEWS_LINK;
	change.index = link->index;
	change.link = *link;
	if (is_gone)
		change.link.state = LINK_ABSENT;
	ear->heard(ear->context, &change);
}

/* What is in one picture and not in the other. */
static void tell_addresses(const struct ear *ear, const struct seen *in, const struct seen *not_in,
                           enum network_news news)
{
	for (unsigned i = 0; i < in->address_count; i++) {
		const struct seen_address *one = &in->addresses[i];
		struct network_change change;
		if (has_address(not_in, one))
			continue;
		memset(&change, 0, sizeof change);
		change.news = news;
		change.index = one->index;
		change.address = one->address;
		change.is_own = one->is_own;
		ear->heard(ear->context, &change);
	}
}

static void tell_differences(const struct ear *ear, const struct seen *last, const struct seen *now)
{
	for (unsigned i = 0; i < last->link_count; i++)
		if (find_link(now, last->links[i].index) == NULL)
			tell_link(ear, &last->links[i], true);
	tell_addresses(ear, last, now, NEWS_ADDRESS_GONE);
	for (unsigned i = 0; i < now->link_count; i++) {
		const struct network_link *link = &now->links[i];
		const struct network_link *before = find_link(last, link->index);
		if (before == NULL || memcmp(before, link, sizeof *link) != 0)
			tell_link(ear, link, false);
	}
	tell_addresses(ear, now, last, NEWS_ADDRESS_HERE);
}

void network_news_read(struct network *network,
                       void (*heard)(void *context, const struct network_change *change),
                       void *context)
{
	struct picture *picture = network->known;
	const struct ear ear = {heard, context};
	const struct instant now = platform_now();
	if (!picture->has_changed && instant_before(now, picture->look_at))
		return;
	/* Before looking: a change during that is looked at again. */
	picture->has_changed = false;
	picture->look_at = instant_plus(now, span_ms(LOOK_EVERY_MS));
	if (!see_links(network->api, &picture->now) || !see_addresses(network->api, &picture->now))
		return;
	tell_differences(&ear, &picture->last, &picture->now);
	memcpy(&picture->last, &picture->now, sizeof picture->last);
}

enum code news_open(struct network *network, struct error *error)
{
	struct picture *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	if (!see_links(network->api, &made->last) || !see_addresses(network->api, &made->last)) {
		free(made);
		return error_set(error, CODE_SYSTEM,
		                 "Windows does not tell the interfaces and addresses of this host");
	}
	made->look_at = instant_plus(platform_now(), span_ms(LOOK_EVERY_MS));
	network->known = made;
	return CODE_OK;
}

/* --- in a loop */

static void wake(struct network_listener *listener)
{
	listener->network->known->has_changed = true;
	(void)uv_async_send(&listener->wake);
}

static void WINAPI on_link(void *context, MIB_IPINTERFACE_ROW *row, MIB_NOTIFICATION_TYPE type)
{
	(void)row;
	(void)type;
	wake(context);
}

static void WINAPI on_address(void *context, MIB_UNICASTIPADDRESS_ROW *row,
                              MIB_NOTIFICATION_TYPE type)
{
	(void)row;
	(void)type;
	wake(context);
}

static void on_time(uv_timer_t *look)
{
	const struct network_listener *listener = look->data;
	/* The clock of the loop may be ahead of `look_at`. */
	listener->network->known->has_changed = true;
	network_news_read(listener->network, listener->heard, listener->context);
}

static void on_wake(uv_async_t *async)
{
	const struct network_listener *listener = async->data;
	network_news_read(listener->network, listener->heard, listener->context);
}

/* True: Windows has agreed to tell of both links and addresses. */
static bool subscribe(struct network_listener *listener)
{
	const struct ip_api *api = listener->network->api;
	if (api->tell_no_more == NULL || api->tell_links == NULL || api->tell_addresses == NULL)
		return false;
	const DWORD links =
	    api->tell_links(AF_UNSPEC, on_link, listener, FALSE, &listener->link_news);
	const DWORD addresses =
	    api->tell_addresses(AF_UNSPEC, on_address, listener, FALSE, &listener->address_news);
	return links == NO_ERROR && addresses == NO_ERROR;
}

enum code network_listen(struct network_listener **listener, struct network *network,
                         uv_loop_t *loop,
                         void (*heard)(void *context, const struct network_change *change),
                         void *context, struct error *error)
{
	struct network_listener *made = calloc(1, sizeof *made);
	const int failed = made == NULL ? UV_ENOMEM : uv_async_init(loop, &made->wake, on_wake);
	if (failed != 0) {
		free(made);
		return error_set(error, CODE_SYSTEM, "cannot watch the network: %s",
		                 uv_strerror(failed));
	}
	made->network = network;
	made->heard = heard;
	made->context = context;
	(void)uv_timer_init(loop, &made->look); /* cannot fail, nor can its start */
	made->wake.data = made->look.data = made;
	made->open = 2;
	/* The first look finds what changed before Windows was asked to tell. */
	(void)uv_timer_start(&made->look, on_time, LOOK_EVERY_MS,
	                     subscribe(made) ? LOOK_ANYWAY_MS : LOOK_EVERY_MS);
	*listener = made;
	return CODE_OK;
}

void network_listener_rest(struct network_listener *listener)
{
	(void)uv_timer_stop(&listener->look);
}

static void on_closed(uv_handle_t *handle)
{
	struct network_listener *listener = handle->data;
	if (--listener->open == 0)
		free(listener);
}

void network_listener_close(struct network_listener *listener)
{
	if (listener == NULL)
		return;
	if (listener->link_news != NULL)
		(void)listener->network->api->tell_no_more(listener->link_news);
	if (listener->address_news != NULL)
		(void)listener->network->api->tell_no_more(listener->address_news);
	uv_close((uv_handle_t *)&listener->look, on_closed);
	uv_close((uv_handle_t *)&listener->wake, on_closed);
}
