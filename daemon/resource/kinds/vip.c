/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `vip`: an address on an interface, announced to the neighbours for as long as it is here.
 * Every act is done and answered at once. Knows no other resource of the role.
 */
#include "daemon/resource/kinds/vip.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/print.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/leftover.h"
#include "daemon/resource/tracking.h"

/*
 * The record of an address. Writing it takes longer than adding the address, so it is drafted while
 * this node waits for votes. Nothing reads a draft. One that is not needed stays until the next one
 * replaces it, the resource is closed, or the next worker cleans up.
 */

static void describe(const struct vip *vip, uint64_t epoch, struct leftover *leftover)
{
	run_tracking_begin(vip->resource, LEFTOVER_ADDRESS, leftover);
	leftover->epoch = epoch;
	leftover->address = vip->address;
}

void vip_draft_record(struct vip *vip, uint64_t epoch)
{
	const struct resource *resource = vip->resource;
	struct leftover leftover;
	describe(vip, epoch, &leftover);
	vip->draft = (struct vip_draft){.epoch = epoch, .index = vip->address.index};
	if (!leftover_draft(resource->site->run_dir, vip_parts->what, &leftover))
		vip_discard_draft(vip);
}

void vip_discard_draft(struct vip *vip)
{
	const struct resource *resource = vip->resource;
	if (vip->draft.epoch != 0)
		leftover_discard(resource->site->run_dir, vip_parts->what, resource->config->name);
	vip->draft.epoch = 0;
}

enum code vip_leave_trail(struct vip *vip, struct error *error)
{
	const struct resource *resource = vip->resource;
	struct leftover leftover;
	describe(vip, resource->epoch, &leftover);
	if (vip->draft.epoch != resource->epoch || vip->draft.index != vip->address.index) {
		vip_discard_draft(vip);
		return run_tracking_leave(resource, vip_parts->what, &leftover, error);
	}
	vip->draft.epoch = 0;
	return run_tracking_commit(resource, vip_parts->what, &leftover, error);
}

/*
 * A virtual address that somebody else removes: when it may be put back, and what is reported,
 * also of addresses that go with it. The limits are in interference.h.
 */

bool vip_pauses(struct vip *vip)
{
	const struct repairs *repairs = &vip->resource->repairs;
	const struct instant due = repairs_due(repairs), now = platform_now();
	if (!repairs->is_open || instant_reached(now, due))
		return false;
	timer_set(vip->retry, instant_since(due, now));
	return true;
}

void vip_tell_repairs(void *context)
{
	struct vip *vip = context;
	struct repairs *repairs = &vip->resource->repairs;
	const char *name = vip->resource->config->name;
	const struct instant now = platform_now();
	char text[REPAIRS_TEXT_BYTES];
	repairs_text(repairs, now, text);
	if (!instant_reached(now, repairs_tell_at(repairs)))
		return;
	if (repairs_tell(repairs, now))
		log_write(vip->resource->site->log, LEVEL_WARNING,
		          "resource %s: another program removed %s; restored%s%s", name, vip->text,
		          repairs->by[0] != '\0' ? "; it was " : "", repairs->by);
	else
		log_write(vip->resource->site->log, LEVEL_WARNING,
		          "resource %s: another program keeps removing %s; restored each time: %s",
		          name, vip->text, text);
}

void vip_put_back(struct vip *vip, bool ran_out)
{
	struct repairs *repairs = &vip->resource->repairs;
	const struct resource *resource = vip->resource;
	const struct instant now = platform_now();
	if (ran_out) {
		repairs_give_up(repairs);
		log_write(resource->site->log, LEVEL_WARNING,
		          "resource %s: %s expired before its lease was confirmed again; restored",
		          resource->config->name, vip->text);
		return;
	}
	if (repairs_end(repairs, now))
		vip_tell_repairs(vip);
	else if (instant_before(now, repairs_tell_at(repairs)) &&
	         instant_before(repairs_tell_at(repairs), INSTANT_NEVER))
		timer_set(vip->counter, instant_since(repairs_tell_at(repairs), now));
}

enum code vip_remove(struct vip *vip, struct error *error)
{
	const struct resource_site *site = vip->resource->site;
	enum code code =
	    address_lifetime_remove(site->lifetime, site->network, &vip->address, error);
	if (code != CODE_DAMAGED)
		return code;
	log_write(site->log, LEVEL_ERROR, "resource %s: %s", vip->resource->config->name,
	          error->text);
	return CODE_OK;
}

/*
 * Removes the interface that an address had for itself. The kernel takes tens of milliseconds for
 * that, so it is done beside the loop, after the address is down. Meanwhile the address does not
 * come back: its new interface could be taken for the old one.
 */

struct clearing {
	uv_work_t work;
	struct network_address address;
	struct vip *vip; /* NULL: it is closed */
	void (*done)(void *vip);
};

static void clear(uv_work_t *work)
{
	const struct clearing *clearing = work->data;
	struct network *network = NULL;
	/* What stays is switched off, and removed by the next incarnation of the daemon. */
	if (network_open_unsubscribed(&network, NULL) == CODE_OK)
		(void)network_clear(network, &clearing->address, NULL);
	network_close(network);
}

static void cleared(uv_work_t *work, int status)
{
	struct clearing *clearing = work->data;
	struct vip *vip = clearing->vip;
	(void)status;
	if (vip != NULL) {
		vip->clearing = NULL;
		clearing->done(vip);
	}
	free(clearing);
}

void vip_clear(struct vip *vip, void (*done)(void *vip))
{
	if (!network_has_subinterface(&vip->address) || vip->clearing != NULL)
		return;
	struct clearing *clearing = calloc(1, sizeof *clearing);
	if (clearing == NULL)
		return;
	*clearing = (struct clearing){.address = vip->address, .vip = vip, .done = done};
	clearing->work.data = clearing;
	if (uv_queue_work(vip->resource->site->loop, &clearing->work, clear, cleared) == 0)
		vip->clearing = clearing;
	else
		free(clearing);
}

void vip_forget_clearing(struct vip *vip)
{
	if (vip->clearing != NULL)
		vip->clearing->vip = NULL;
	vip->clearing = NULL;
}

/*
 * An address that an earlier incarnation of the daemon left: taken over or removed. There need not
 * be a record of it: what is here of the configuration before the daemon has added anything is
 * nobody else's.
 */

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
	if (code == CODE_OK && !is_here && network_has_subinterface(address))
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
	return network_has_subinterface(address)
	           ? network_clear(cleaning->site.network, address, error)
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
	(void)network_is_in_place(network, &vip->address, stands, NULL);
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

/* --- coming, staying, leaving */

static void fall_silent(struct vip *vip, enum vip_state state)
{
	vip->state = state;
	repairs_give_up(&vip->resource->repairs);
	timer_stop(vip->counter);
	vip->stands = vip->is_waiting = false;
	timer_stop(vip->announcer);
	timer_stop(vip->retry);
}

/* Also asks again for the right to act after the act: between asking and adding, the process may
 * have been stopped for any length of time. */
static enum code add(struct vip *vip, bool *had_right, struct error *error)
{
	const struct resource_site *site = vip->resource->site;
	*had_right = resource_may_act(vip->resource);
	if (!*had_right)
		return CODE_OK;
	/* Each time: what the guard removed is in its ledger as such. */
	enum code code = vip_leave_trail(vip, error);
	if (code != CODE_OK)
		return code;
	code = address_lifetime_add(site->lifetime, site->network, resource_role(vip->resource),
	                            &vip->address, error);
	*had_right = resource_may_act(vip->resource);
	vip->stands = code == CODE_OK && *had_right;
	if (vip->stands)
		vip_rouse(vip);
	else if (vip_remove(vip, &(struct error){0}) != CODE_OK)
		code = error_set(error, CODE_SYSTEM, "%s may be partly added", vip->text);
	return code;
}

static void resume(void *context);

/* Of an interface of its own, unless it is needed again already. */
static void clear_up(struct vip *vip)
{
	if (vip->state == VIP_AWAY)
		vip_clear(vip, resume);
}

static void come(struct vip *vip)
{
	struct resource *resource = vip->resource;
	struct error error;
	bool had_right = false;
	if (vip->clearing != NULL || vip_waits(vip)) {
		vip->state = VIP_COMING;
		return;
	}
	enum code code = add(vip, &had_right, &error);
	vip->state = VIP_AWAY;
	if (code != CODE_OK) {
		resource_report_problem(resource, REPORT_FAILED, "%s", error.text);
	} else if (!had_right) {
		run_tracking_forget(resource, "address");
		resource_report(resource, REPORT_REFUSED);
		clear_up(vip);
	} else {
		vip->state = VIP_HERE;
		vip_open_ear(vip);
		vip->is_doubted = true;
		resource_report(resource, REPORT_UP);
	}
}

static void vip_prepare(struct resource *resource, uint64_t epoch)
{
	vip_draft_record(resource->kind, epoch);
	vip_open_ear(resource->kind); /* also opens the socket for announcements */
}

static void vip_start(struct resource *resource)
{
	struct vip *vip = resource->kind;
	vip_confirm_link(vip);
	vip->said_at = INSTANT_PAST; /* somebody else may have had it meanwhile */
	come(vip);
	vip_tell_fitness(vip);
}

/* Removed and seen to be on no interface of this host, or tried again for as long as it takes:
 * while the address is here the role is not down. */
static void leave(struct vip *vip)
{
	struct resource *resource = vip->resource;
	struct error error;
	bool is_here = true;
	const struct resource_site *site = resource->site;
	enum code code = vip_remove(vip, &error);
	if (code == CODE_OK)
		code = network_present(site->network, &vip->address, &is_here, &error);
	if (code == CODE_OK && is_here)
		code = error_set(&error, CODE_SYSTEM, "%s is still on this host", vip->text);
	if (code != CODE_OK) {
		snprintf(resource->detail, sizeof resource->detail, "%.*s", DETAIL_BYTES - 1,
		         error.text);
		timer_set(vip->retry, span_ms(VIP_RETRY_MS));
		return;
	}
	vip->state = VIP_AWAY;
	run_tracking_forget(resource, "address");
	resource_report(resource, REPORT_DOWN);
	clear_up(vip);
}

static void vip_stop(struct resource *resource)
{
	struct vip *vip = resource->kind;
	fall_silent(vip, VIP_LEAVING);
	leave(vip);
}

static void vip_kill(struct resource *resource, struct span limit)
{
	(void)limit;
	vip_stop(resource);
}

/* To its interface, and to no other: the name may have become another one's. */
static void put_back(struct vip *vip)
{
	const struct resource_site *site = vip->resource->site;
	struct error error;
	enum code code = CODE_OK;
	bool had_right = false, ran_out = address_lifetime_ran_out(site->lifetime, &vip->address);
	vip->stands = false;
	if (vip_waits(vip) || vip_pauses(vip))
		return;
	if (resource_may_act(vip->resource))
		code = vip_remove(vip, &error);
	if (code == CODE_OK)
		code = add(vip, &had_right, &error);
	if ((code == CODE_OK && !had_right) ||
	    (code != CODE_OK && repairs_miss(&vip->resource->repairs)))
		timer_set(vip->retry, span_ms(VIP_RETRY_MS));
	else if (code != CODE_OK)
		resource_report_problem(vip->resource, REPORT_FAILED, "%s", error.text);
	else
		vip_put_back(vip, ran_out);
}

static bool looks_fine(struct vip *vip)
{
	bool stands = false;
	enum code code =
	    network_is_in_place(vip->resource->site->network, &vip->address, &stands, NULL);
	vip->stands = code == CODE_OK && stands;
	return vip->stands;
}

/* It may have gone with the link: nobody took it away. */
static void look_for_address(struct vip *vip)
{
	if (!looks_fine(vip))
		put_back(vip);
}

/* Somebody may have taken it away. */
static void look_for_removal(struct vip *vip, const char *by)
{
	if (looks_fine(vip))
		return;
	if (repairs_begin(&vip->resource->repairs, by, platform_now()))
		resource_report_problem(vip->resource, REPORT_FAILED,
		                        "another program removes %s each time it is restored",
		                        vip->text);
	else
		put_back(vip);
}

static bool is_on_link(const struct vip *vip)
{
	return vip->state == VIP_HERE && vip->footing.link.state == LINK_UP;
}

/* Whatever the state waits for may be there now. */
static void resume(void *context)
{
	struct vip *vip = context;
	switch (vip->state) {
	case VIP_AWAY:
		break;
	case VIP_COMING:
		if (vip->footing.link.state == LINK_UP)
			come(vip);
		break;
	case VIP_HERE:
		if (is_on_link(vip))
			look_for_address(vip);
		break;
	case VIP_LEAVING:
		leave(vip);
		break;
	}
	vip_tell_fitness(vip);
}

/* --- news */

/* Added once more, for what belongs to it and went with the carrier or has to follow the host's own
 * addresses: the way to its network. */
static void complete(struct vip *vip)
{
	const struct resource_site *site = vip->resource->site;
	if (vip->stands && resource_may_act(vip->resource))
		(void)address_lifetime_add(site->lifetime, site->network,
		                           resource_role(vip->resource), &vip->address, NULL);
}

/* The interface may have changed, and the old one may have had no way to hear rivals. */
static void restore(struct vip *vip)
{
	vip_open_ear(vip);
	look_for_address(vip);
	complete(vip);
}

static void link_changed(struct vip *vip, unsigned change)
{
	if (vip->state == VIP_COMING && vip->footing.link.state == LINK_UP)
		come(vip);
	if (is_on_link(vip) && (change & FOOTING_RESTORE) != 0)
		restore(vip);
	vip_tell_fitness(vip);
	if (!is_on_link(vip) || (change & FOOTING_ANNOUNCE) == 0 || !vip->stands)
		return;
	log_write(vip->resource->site->log, LEVEL_INFO,
	          "resource %s: interface %s has changed; announcing %s again",
	          vip->resource->config->name, vip->address.interface, vip->text);
	vip_begin_burst(vip);
}

/* An interface that only the address has was changed, or switched off: that takes the address off
 * the link, but not off the host. */
static bool is_of_own_link(const struct vip *vip, const struct network_link *link)
{
	static const uint8_t none[STATION_BYTES];
	return memcmp(link->station, none, sizeof none) != 0 &&
	       memcmp(link->station, vip->address.station, sizeof none) == 0;
}

static void hear_link(struct vip *vip, const struct network_change *change)
{
	unsigned index = network_index(vip->resource->site->network, vip->address.interface);
	if (is_of_own_link(vip, &change->link) && is_on_link(vip))
		look_for_removal(vip, "");
	/* The name stands for another interface than before, or for none. */
	if (index != vip->address.index)
		link_changed(vip, vip_look_at_link(vip));
	/* As it was told, so that a carrier that was lost for a moment is noticed. */
	else if (index != 0 && change->index == index)
		link_changed(vip, vip_follow_link(vip, &change->link) |
		                      (change->is_failover ? FOOTING_ANNOUNCE : 0));
}

static bool is_same(const struct address *a, const struct address *b)
{
	return a->family == b->family &&
	       memcmp(a->bytes, b->bytes, a->family == ADDRESS_IPV4 ? 4 : 16) == 0;
}

static bool vip_announce(struct resource *resource)
{
	struct vip *vip = resource->kind;
	if (vip->state != VIP_HERE)
		return false;
	vip_begin_burst(vip);
	return true;
}

static void hear_own(struct vip *vip)
{
	(void)footing_own(&vip->footing, vip_has_own(vip), platform_now());
	resume(vip);
	if (is_on_link(vip))
		complete(vip);
}

static void hear_address(struct vip *vip, const struct network_change *change)
{
	const bool is_its_link = change->index == vip->address.index;
	if (!is_same(&change->address, &vip->address.address)) {
		if (is_its_link && change->is_own &&
		    change->address.family == vip->address.address.family)
			hear_own(vip);
	} else if (!is_its_link && !network_has_subinterface(&vip->address)) {
		return;
	} else if (change->news == NEWS_ADDRESS_GONE && is_on_link(vip)) {
		/* Its own removal, heard late, is recognised by looking. Without a link it comes
		 * back with the carrier. */
		look_for_removal(vip, change->by);
		vip_tell_fitness(vip);
	}
}

static void vip_network(struct resource *resource, const struct network_change *change)
{
	struct vip *vip = resource->kind;
	switch (change->news) {
	case NEWS_LINK:
		hear_link(vip, change);
		break;
	case NEWS_ADDRESS_GONE:
	case NEWS_ADDRESS_HERE:
		hear_address(vip, change);
		break;
	case NEWS_MISSED:
		link_changed(vip, vip_look_at_link(vip));
		if (is_on_link(vip))
			look_for_removal(vip, "");
		break;
	}
}

static void vip_close(struct resource *resource)
{
	struct vip *vip = resource->kind;
	timer_close(vip->announcer);
	timer_close(vip->waiter);
	timer_close(vip->counter);
	timer_close(vip->retry);
	network_conflicts_close(vip->ear);
	vip_forget_clearing(vip);
	vip_discard_draft(vip);
	free(vip);
}

static enum code vip_open(struct resource *resource, struct error *error)
{
	struct network_link link;
	struct vip *vip = calloc(1, sizeof *vip);
	if (vip == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	vip->resource = resource;
	vip->address = vip_address(resource->config);
	address_format(&vip->address.address, vip->text);
	resource->kind = vip;
	vip->announcer = timer_open(resource->site->loop, vip_say, vip);
	vip->waiter = timer_open(resource->site->loop, resume, vip);
	vip->retry = timer_open(resource->site->loop, resume, vip);
	vip->counter = timer_open(resource->site->loop, vip_tell_repairs, vip);
	if (vip->announcer == NULL || vip->waiter == NULL || vip->retry == NULL ||
	    vip->counter == NULL) {
		vip_close(resource);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	(void)network_link(resource->site->network, vip->address.interface, &link);
	vip->address.index = link.index;
	footing_begin(&vip->footing, &link, vip_has_own(vip));
	vip_tell_fitness(vip);
	return CODE_OK;
}

const struct resource_ops vip_ops = {
    .open = vip_open,
    .close = vip_close,
    .adopt = vip_adopt,
    .prepare = vip_prepare,
    .start = vip_start,
    .stop = vip_stop,
    .kill = vip_kill,
    .announce = vip_announce,
    .network = vip_network,
    .parts = vip_parts,
    .sweep = vip_sweep,
};
