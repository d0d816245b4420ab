/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An address that an earlier incarnation of the daemon left: taken over or removed. There need not
 * be a record of it: what is here of the configuration before the daemon has added anything is
 * nobody else's.
 */
#include "daemon/resource/vip/vip.h"

#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/resource/clean.h"
#include "daemon/resource/run_tracking.h"

enum { LINE_BYTES = 256 };

struct network_address vip_address(const struct config_resource *resource)
{
	struct network_address address = {.address = resource->address, .prefix = resource->prefix};
	memcpy(address.interface, resource->interface, sizeof address.interface);
	address.vlan = resource->vlan;
	memcpy(address.station, resource->station, sizeof address.station);
	return address;
}

/* On the same interface, if not by its name then by what the name stands for now. */
static bool matches(const struct resource_site *site, const struct config_resource *config,
                    const struct leftover *leftover)
{
	const struct network_address asked = vip_address(config), *found = &leftover->address;
	return asked.address.family == found->address.family && asked.prefix == found->prefix &&
	       memcmp(asked.address.bytes, found->address.bytes, sizeof asked.address.bytes) == 0 &&
	       asked.vlan == found->vlan &&
	       memcmp(asked.station, found->station, sizeof asked.station) == 0 &&
	       (strcmp(asked.interface, found->interface) == 0 ||
	        (found->index != 0 &&
	         network_index(site->network, asked.interface) == found->index));
}

static enum code define(const struct resource_site *site, const struct leftover *leftover,
                        struct config_resource *config, struct error *error)
{
	const struct network_address *address = &leftover->address;
	(void)site, (void)error;
	config->type = RESOURCE_VIP;
	config->address = address->address;
	config->prefix = address->prefix;
	config->vlan = address->vlan;
	memcpy(config->interface, address->interface, sizeof config->interface);
	memcpy(config->station, address->station, sizeof config->station);
	return CODE_OK;
}

static enum code remove_and_tell(const struct cleaning *cleaning, const char *resource,
                                 const struct network_address *address, struct error *error)
{
	struct error why;
	enum code code = network_remove(cleaning->site.network, address, &why);
	if (code != CODE_DAMAGED)
		return code == CODE_OK ? code : error_set(error, code, "%s", why.text);
	(void)error_wrap(&why, "the first address of a network");
	clean_report(cleaning, resource, why.text);
	return CODE_OK;
}

/* Wherever it is: its interface may have another name by now, or be another one. */
static enum code remove_address(const struct cleaning *cleaning, const char *resource,
                                const struct network_address *address, struct error *error)
{
	bool is_here = false;
	char text[ADDRESS_TEXT_BYTES], detail[LINE_BYTES];
	struct network_place place;
	enum code code = network_present(cleaning->site.network, address, &is_here, error);
	if (code == CODE_OK && !is_here && network_is_apart(address))
		return network_clear(cleaning->site.network, address, error);
	if (code != CODE_OK || !is_here)
		return code;
	if (network_find(cleaning->site.network, &address->address, &place, NULL) != CODE_OK)
		snprintf(place.interface, sizeof place.interface, "that is gone");
	address_format(&address->address, text);
	snprintf(detail, sizeof detail, "%s on interface %s: removed", text, place.interface);
	code = remove_and_tell(cleaning, resource, address, error);
	if (code == CODE_OK)
		code = network_present(cleaning->site.network, address, &is_here, error);
	if (code == CODE_OK && is_here)
		return error_set(error, CODE_SYSTEM, "%s on interface %s cannot be removed", text,
		                 place.interface);
	if (code != CODE_OK)
		return code;
	clean_report(cleaning, resource, detail);
	return network_is_apart(address) ? network_clear(cleaning->site.network, address, error)
	                                 : CODE_OK;
}

static enum code end(const struct cleaning *cleaning, const struct leftover *leftover,
                     struct error *error)
{
	return remove_address(cleaning, leftover->resource, &leftover->address, error);
}

/* Each question lists all addresses, and the leases wait: usually one is enough. */
static enum code find_address(struct vip *vip, bool *stands, bool *is_here, struct error *error)
{
	struct network *network = vip->resource->site->network;
	vip_confirm_link(vip);
	(void)network_stands(network, &vip->address, stands, NULL);
	*is_here = *stands;
	return *stands ? CODE_OK : network_present(network, &vip->address, is_here, error);
}

/* One that is not there although it was recorded was removed by the guard, or never added: it comes
 * back by a start. */
enum code vip_adopt(struct resource *resource, enum group_found *found, struct error *error)
{
	struct vip *vip = resource->kind;
	const struct resource_site *site = resource->site;
	struct leftover record;
	bool stands = false, is_here = false;
	*found = FOUND_NOTHING;
	enum code code = run_tracking_find(resource, "address", &record, error);
	if (code == CODE_NOT_FOUND)
		return CODE_OK;
	if (code == CODE_OK)
		code = find_address(vip, &stands, &is_here, error);
	/* It has the end that the incarnation before gave it, which nobody puts off any more. */
	if (code == CODE_OK && is_here)
		code = address_lifetime_adopt(site->lifetime, site->network,
		                              resource_role(resource), &vip->address, error);
	if (code != CODE_OK || !is_here)
		return code;
	vip->stands = stands;
	vip->state = VIP_HERE;
	/* The name may stand for another interface by now. */
	if (!vip->stands)
		timer_set(vip->retry, span_ms(VIP_RETRY_MS));
	log_write(site->log, LEVEL_INFO, "resource %s: %s on interface %s continues",
	          resource->config->name, vip->text, vip->address.interface);
	/* Once: those who asked in the meantime got no worse answer than before. */
	vip_say_once(vip);
	vip_open_ear(vip);
	*found = FOUND_UP;
	return CODE_OK;
}

const struct resource_part vip_parts[] = {
    {"address", .is_in_ledger = true, .kind = LEDGER_ADDRESS, .is_adopted = true,
     .matches = matches, .define = define, .end = end},
    {.what = NULL},
};

/* Under whatever name. */
static bool is_kept(const struct cleaning *cleaning, const struct config_resource *resource)
{
	for (size_t i = 0; i < cleaning->adopted_address_count; i++)
		if (memcmp(&cleaning->adopted_addresses[i], &resource->address,
		           sizeof resource->address) == 0)
			return true;
	return false;
}

enum code vip_sweep(const struct cleaning *cleaning, const struct config_resource *config,
                    struct error *error)
{
	const struct network_address address = vip_address(config);
	if (is_kept(cleaning, config))
		return CODE_OK;
	return remove_address(cleaning, config->name, &address, error);
}
