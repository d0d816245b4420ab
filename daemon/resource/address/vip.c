/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `vip`: a virtual IP address on an interface, announced to the neighbours while it is here.
 * Every action completes and reports its result at once, except for a stop that has connections to
 * reset.
 */
#include "daemon/resource/address/vip.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/vip.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/io/handover.h"
#include "daemon/platform/connections.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/tracking.h"

/* The run record. Writing it takes longer than adding the address, so it is drafted while this node
 * waits for votes. Drafts are never read. An unused draft stays until the next draft replaces it,
 * the resource is closed, or the next worker cleans up. */

static void vip_discard_draft(struct vip *vip)
{
	const struct resource *resource = vip->resource;
	if (vip->draft.epoch != 0)
		run_record_discard(resource->context->run_dir, vip_parts->what,
		                   resource->config->name);
	vip->draft.epoch = 0;
}

static void describe(const struct vip *vip, uint64_t epoch, struct run_record *run_record)
{
	tracking_init_record(vip->resource, RECORD_ADDRESS, run_record);
	run_record->epoch = epoch;
	run_record->address = vip->address;
}

/* Drafts the run record for a start at this epoch. A failure only makes that start slower. */
static void vip_draft_record(struct vip *vip, uint64_t epoch)
{
	const struct resource *resource = vip->resource;
	struct run_record run_record;
	describe(vip, epoch, &run_record);
	vip->draft = (struct vip_draft){.epoch = epoch, .index = vip->address.index};
	if (!run_record_draft(resource->context->run_dir, vip_parts->what, &run_record))
		vip_discard_draft(vip);
}

/* Writes the address's run record like tracking_add, using the draft if it still matches. */
static enum code vip_write_record(struct vip *vip, struct error *error)
{
	const struct resource *resource = vip->resource;
	struct run_record run_record;
	describe(vip, resource->epoch, &run_record);
	if (vip->draft.epoch != resource->epoch || vip->draft.index != vip->address.index) {
		vip_discard_draft(vip);
		return tracking_add(resource, vip_parts->what, &run_record, error);
	}
	vip->draft.epoch = 0;
	return tracking_commit(resource, vip_parts->what, &run_record, error);
}

/* --- repairs after a removal by another program; interference.h has the limits */

/* Whether the next repair must wait; if so, schedules it. */
static bool vip_pauses(struct vip *vip)
{
	const struct repairs *repairs = &vip->resource->repairs;
	const struct instant due = repairs_due(repairs), now = platform_now();
	if (!repairs->is_open || instant_reached(now, due))
		return false;
	timer_set(vip->retry, instant_since(due, now));
	return true;
}

static void vip_log_repairs(void *context)
{
	struct vip *vip = context;
	struct repairs *repairs = &vip->resource->repairs;
	const char *name = vip->resource->config->name;
	const struct instant now = platform_now();
	char text[REPAIRS_TEXT_BYTES];
	repairs_text(repairs, now, text);
	if (!instant_reached(now, repairs_log_at(repairs)))
		return;
	if (repairs_mark_logged(repairs, now))
		log_write(vip->resource->context->log, LEVEL_WARNING,
		          "resource %s: another program removed %s; restored the address%s%s", name,
		          vip->text,
		          repairs->by[0] != '\0' ? "; the program that removed it was " : "",
		          repairs->by);
	else
		log_write(vip->resource->context->log, LEVEL_WARNING,
		          "resource %s: another program keeps removing %s; restored each time: %s",
		          name, vip->text, text);
}

/* Records and logs that the address has been restored. `ran_out` means that its lifetime had
 * expired. */
static void vip_restored(struct vip *vip, bool ran_out)
{
	struct repairs *repairs = &vip->resource->repairs;
	const struct resource *resource = vip->resource;
	const struct instant now = platform_now();
	if (ran_out) {
		repairs_give_up(repairs);
		log_write(resource->context->log, LEVEL_WARNING,
		          "resource %s: address %s expired on its interface before the role's "
		          "lease was renewed; restored the address",
		          resource->config->name, vip->text);
		return;
	}
	if (repairs_end(repairs, now))
		vip_log_repairs(vip);
	else if (instant_before(now, repairs_log_at(repairs)) &&
	         instant_before(repairs_log_at(repairs), INSTANT_NEVER))
		timer_set(vip->counter, instant_since(repairs_log_at(repairs), now));
}

/* Removes the address, and logs an error if that also removed other addresses of the host. `error`
 * must not be NULL. */
static enum code vip_remove(struct vip *vip, struct error *error)
{
	const struct resource_context *context = vip->resource->context;
	enum code code =
	    address_lifetime_remove(context->lifetime, context->network, &vip->address, error);
	if (code != CODE_DAMAGED)
		return code;
	log_write(context->log, LEVEL_ERROR, "resource %s: %s", vip->resource->config->name,
	          error->text);
	return CODE_OK;
}

static void resume(void *context);

/* Clears the connections and the subinterface of the removed address, unless it is needed again. */
static void clear_up(struct vip *vip)
{
	vip->needs_clearing = true;
	if (vip->state == VIP_ABSENT)
		vip_clear(vip, resume);
}

/* Adopting or removing an address that an earlier worker left. The address need not have a run
 * record: a configured address that is present before the daemon has added anything can have no
 * other owner. */

enum { LINE_BYTES = 256 };

/* Returns whether the run record describes the configured address. The interface matches by name,
 * or by the index that the name has now. Any interface matches if the configuration names none. */
static bool matches(const struct resource_context *context, const struct config_resource *config,
                    const struct run_record *run_record)
{
	const struct network_address asked = vip_address(config), *found = &run_record->address;
	return asked.address.family == found->address.family && asked.prefix == found->prefix &&
	       memcmp(asked.address.bytes, found->address.bytes, sizeof asked.address.bytes) == 0 &&
	       asked.vlan == found->vlan && memcmp(asked.mac, found->mac, sizeof asked.mac) == 0 &&
	       (config->interface[0] == '\0' || strcmp(asked.interface, found->interface) == 0 ||
	        (found->index != 0 &&
	         network_index(context->network, asked.interface) == found->index));
}

static enum code define(const struct resource_context *context, const struct run_record *run_record,
                        struct config_resource *config, struct error *error)
{
	const struct network_address *address = &run_record->address;
	(void)context, (void)error;
	config->type = RESOURCE_VIP;
	config->address = address->address;
	config->prefix = address->prefix;
	config->vlan = address->vlan;
	memcpy(config->interface, address->interface, sizeof config->interface);
	memcpy(config->mac, address->mac, sizeof config->mac);
	return CODE_OK;
}

static enum code remove_and_report(const struct cleaning *cleaning, const char *resource,
                                   const struct network_address *address, struct error *error)
{
	struct error why;
	enum code code = network_remove(cleaning->context.network, address, &why);
	if (code != CODE_DAMAGED)
		return code == CODE_OK ? code : error_set(error, code, "%s", why.text);
	(void)error_wrap(&why, "the first address of a network");
	clean_report_found(cleaning, resource, why.text);
	return CODE_OK;
}

/* Removes the address from whichever interface has it, because its own interface may have been
 * renamed or replaced. */
static enum code remove_address(const struct cleaning *cleaning, const char *resource,
                                const struct network_address *address, struct error *error)
{
	bool is_here = false;
	char text[ADDRESS_TEXT_BYTES], detail[LINE_BYTES];
	struct network_place place;
	enum code code = network_present(cleaning->context.network, address, &is_here, error);
	if (code == CODE_OK && !is_here && network_has_subinterface(address))
		return network_clear(cleaning->context.network, address, error);
	if (code != CODE_OK || !is_here)
		return code;
	/* If no interface has the address, name the configured interface: the address may have
	 * expired, and left only its MAC address. */
	if (network_find(cleaning->context.network, &address->address, &place, NULL) != CODE_OK)
		memcpy(place.interface, address->interface, sizeof place.interface);
	address_format(&address->address, text);
	snprintf(detail, sizeof detail, "%s on interface %s: removed", text, place.interface);
	code = remove_and_report(cleaning, resource, address, error);
	if (code == CODE_OK)
		code = network_present(cleaning->context.network, address, &is_here, error);
	if (code == CODE_OK && is_here)
		return error_set(error, CODE_SYSTEM, "cannot remove address %s from interface %s",
		                 text, place.interface);
	if (code != CODE_OK)
		return code;
	clean_report_found(cleaning, resource, detail);
	return network_has_subinterface(address)
	           ? network_clear(cleaning->context.network, address, error)
	           : CODE_OK;
}

static enum code end(const struct cleaning *cleaning, const struct run_record *run_record,
                     struct error *error)
{
	size_t count;
	const enum code code =
	    remove_address(cleaning, run_record->resource, &run_record->address, error);
	/* Connections are reset only after the removal, because another node may have the address
	 * by now. */
	if (code == CODE_OK && connections_may_exist())
		(void)connections_reset(&run_record->address.address, false, &count, NULL);
	return code;
}

/* Checks whether the address is in place, or at least on this host. The second query is skipped if
 * possible, because each query lists all addresses while the leases wait. */
static enum code find_address(struct vip *vip, bool *is_present, bool *is_here, struct error *error)
{
	struct network *network = vip->resource->context->network;
	vip_confirm_link(vip);
	(void)network_is_in_place(network, &vip->address, is_present, NULL);
	*is_here = *is_present;
	return *is_present ? CODE_OK : network_present(network, &vip->address, is_here, error);
}

/* Adopts the address in the run record, if it is still on this host. An absent address was removed
 * by the guard, or never added, and a start brings it back. Without a lease neither a start nor a
 * stop follows, so its connections and subinterface are cleared here. */
static enum code vip_adopt(struct resource *resource, enum found *found, struct error *error)
{
	struct vip *vip = resource->kind;
	const struct resource_context *context = resource->context;
	struct run_record record;
	bool is_present = false, is_here = false;
	*found = FOUND_NOTHING;
	enum code code = tracking_find(resource, "address", &record, error);
	if (code == CODE_NOT_FOUND)
		return CODE_OK;
	if (code == CODE_OK)
		vip_recall_link(vip, record.address.index);
	if (code == CODE_OK)
		code = find_address(vip, &is_present, &is_here, error);
	if (code == CODE_OK && !is_here && !resource_may_act(resource)) {
		vip->has_connections = true;
		clear_up(vip);
	}
	/* Take over renewing the address's lifetime, which is still the one that the previous
	 * worker gave it. */
	if (code == CODE_OK && is_here)
		code = address_lifetime_adopt(context->lifetime, context->network,
		                              resource_role(resource), &vip->address, error);
	if (code != CODE_OK || !is_here)
		return code;
	vip->is_present = is_present;
	vip->has_connections = true;
	vip->state = VIP_PRESENT;
	/* Schedule a recheck if the address needs one: its interface name may refer to another
	 * interface by now, or the host's own address may have changed. */
	if (!vip->is_present || network_needs_care(context->network, &vip->address))
		timer_set(vip->retry, span_ms(VIP_RETRY_MS));
	log_write(
	    context->log, LEVEL_INFO,
	    "resource %s: address %s is still on interface %s, and the new daemon has adopted it",
	    resource->config->name, vip->text, vip->address.interface);
	/* One announcement is enough, because this host has answered for the address all along. */
	vip_announce_once(vip);
	vip_watch_conflicts(vip);
	*found = FOUND_UP;
	return CODE_OK;
}

const struct resource_part vip_parts[] = {
    {"address", .is_in_ledger = true, .kind = LEDGER_ADDRESS, .is_adopted = true,
     .matches = matches, .define = define, .end = end},
    {.what = NULL},
};

/* Returns whether the resource's address is being adopted, under any resource name. */
static bool is_kept(const struct cleaning *cleaning, const struct config_resource *resource)
{
	for (size_t i = 0; i < cleaning->adopted_address_count; i++)
		if (memcmp(&cleaning->adopted_addresses[i], &resource->address,
		           sizeof resource->address) == 0)
			return true;
	return false;
}

static enum code vip_sweep(const struct cleaning *cleaning, const struct config_resource *config,
                           struct error *error)
{
	const struct network_address address = vip_address(config);
	if (is_kept(cleaning, config))
		return CODE_OK;
	return remove_address(cleaning, config->name, &address, error);
}

/* --- adding, keeping, removing */

static void stop_announcing(struct vip *vip, enum vip_state state)
{
	vip->state = state;
	repairs_give_up(&vip->resource->repairs);
	timer_stop(vip->counter);
	vip->is_present = vip->is_waiting = false;
	timer_stop(vip->announcer);
	timer_stop(vip->retry);
}

/* Adds the address if the lease is valid. Checks the lease again afterwards, because the process
 * may have been paused for any length of time between the check and the addition. */
static enum code add(struct vip *vip, bool *had_right, struct error *error)
{
	const struct resource_context *context = vip->resource->context;
	struct error removal;
	*had_right = resource_may_act(vip->resource);
	if (!*had_right)
		return CODE_OK;
	/* The record is written each time, because the guard marks an address that it removed in
	 * its ledger. */
	enum code code = vip_write_record(vip, error);
	if (code != CODE_OK)
		return code;
	code = address_lifetime_add(context->lifetime, context->network,
	                            resource_role(vip->resource), &vip->address, error);
	*had_right = resource_may_act(vip->resource);
	vip->is_present = code == CODE_OK && *had_right;
	if (vip->is_present)
		vip_announce_soon(vip);
	else if (vip_remove(vip, &removal) != CODE_OK)
		code = error_set(error, CODE_SYSTEM, "%s may be partly added: %s", vip->text,
		                 removal.text);
	return code;
}

static void come(struct vip *vip)
{
	struct resource *resource = vip->resource;
	struct error error;
	bool had_right = false;
	vip_cancel_teardown(vip);
	if (vip_is_in_teardown(vip) || vip_waits(vip)) {
		vip->state = VIP_ADDING;
		/* another resource's teardown gives no callback, so poll */
		if (vip->teardown == NULL && vip_is_in_teardown(vip))
			timer_set(vip->retry, span_ms(1));
		return;
	}
	enum code code = add(vip, &had_right, &error);
	vip->state = VIP_ABSENT;
	if (code != CODE_OK) {
		resource_report_problem(resource, REPORT_FAILED, "%s", error.text);
	} else if (!had_right) {
		tracking_remove(resource, "address");
		resource_report(resource, REPORT_REFUSED);
		clear_up(vip);
	} else {
		vip->state = VIP_PRESENT;
		vip->has_connections = true;
		vip_watch_conflicts(vip);
		vip->is_doubted = true;
		resource_report(resource, REPORT_UP);
	}
}

static void vip_prepare(struct resource *resource, uint64_t epoch)
{
	vip_draft_record(resource->kind, epoch);
	vip_watch_conflicts(resource->kind); /* also opens the socket for announcements */
}

static void vip_start(struct resource *resource)
{
	struct vip *vip = resource->kind;
	vip_confirm_link(vip);
	/* announce at once: another node may have had the address meanwhile */
	vip->announced_at = INSTANT_PAST;
	come(vip);
	vip_report_fitness(vip);
}

/* Removes the address and verifies that no interface of this host has it. Retries for as long as it
 * takes, because the role is not down while the address is here. */
static void leave(struct vip *vip)
{
	struct resource *resource = vip->resource;
	struct error error;
	bool is_here = true;
	const struct resource_context *context = resource->context;
	vip_cancel_teardown(vip);
	timer_stop(vip->retry);
	enum code code = vip_remove(vip, &error);
	if (code == CODE_OK)
		code = network_present(context->network, &vip->address, &is_here, &error);
	if (code == CODE_OK && is_here)
		code = error_set(&error, CODE_SYSTEM,
		                 "address %s is still on this host after its removal; retrying",
		                 vip->text);
	if (code != CODE_OK) {
		snprintf(resource->detail, sizeof resource->detail, "%.*s", DETAIL_BYTES - 1,
		         error.text);
		timer_set(vip->retry, span_ms(VIP_RETRY_MS));
		return;
	}
	vip->state = VIP_ABSENT;
	tracking_remove(resource, "address");
	resource_report(resource, REPORT_DOWN);
	clear_up(vip);
}

/* Removes the address, but spaces out removals of subinterfaces. The kernel needs tens of
 * milliseconds to bring down an interface with its own MAC address, and the leases of all roles
 * must be renewed in between. */
static void leave_in_turn(struct vip *vip)
{
	struct instant *next_at = &vip->resource->context->teardowns->next_at;
	if (!network_has_subinterface(&vip->address)) {
		leave(vip);
	} else if (instant_before(platform_now(), *next_at)) {
		timer_set(vip->retry, span_ms(VIP_TURN_MS));
	} else {
		/* Block other removals first: the report from leave() may begin to stop the next
		 * address. */
		*next_at = INSTANT_NEVER;
		leave(vip);
		*next_at = instant_plus(platform_now(), span_ms(VIP_TURN_MS));
	}
}

/* Resets the connections and then removes the address. The wait for the reset is limited, because
 * there may be a million connections, or every thread may be waiting for a disk. */
static void vip_stop(struct resource *resource)
{
	struct vip *vip = resource->kind;
	const bool reaches_clients = vip->is_present && vip->interface_state.link.state == LINK_UP;
	if (vip->state == VIP_REMOVING)
		return;
	stop_announcing(vip, VIP_REMOVING);
	if (reaches_clients && vip_reset_connections(vip, resume))
		timer_set(vip->retry, span_ms(VIP_RESET_MS));
	else
		leave_in_turn(vip);
}

static void vip_kill(struct resource *resource, struct span limit)
{
	struct vip *vip = resource->kind;
	(void)limit;
	stop_announcing(vip, VIP_REMOVING);
	leave(vip);
}

/* Restores the address. It is removed first, because the interface's name may now refer to another
 * interface, and the address must be on that interface only. */
static void put_back(struct vip *vip)
{
	const struct resource_context *context = vip->resource->context;
	struct error error;
	enum code code = CODE_OK;
	bool had_right = false,
	     ran_out = address_lifetime_ran_out(context->lifetime, &vip->address);
	vip->is_present = false;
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
		vip_restored(vip, ran_out);
}

/* Returns whether the address is in place. A failed query does not show that the address is gone,
 * so the query is repeated later. */
static bool looks_fine(struct vip *vip)
{
	bool is_present = false;
	enum code code =
	    network_is_in_place(vip->resource->context->network, &vip->address, &is_present, NULL);
	if (code == CODE_OK)
		vip->is_present = is_present;
	else
		timer_set(vip->retry, span_ms(VIP_RETRY_MS));
	return vip->is_present;
}

/* Restores an address that has vanished with the link, which does not count as a removal. An
 * address that is still there is added once more, to restore what depends on the carrier or on the
 * host's own addresses: the route to its network, and its position behind those addresses. */
static void search_address(struct vip *vip)
{
	const struct resource_context *context = vip->resource->context;
	if (!looks_fine(vip))
		put_back(vip);
	else if (resource_may_act(vip->resource))
		(void)address_lifetime_add(context->lifetime, context->network,
		                           resource_role(vip->resource), &vip->address, NULL);
}

/* Checks whether another program has removed the address, and restores it if so. */
static void check_removal(struct vip *vip, const char *by)
{
	if (looks_fine(vip))
		return;
	if (repairs_begin(&vip->resource->repairs, by, platform_now()))
		resource_report_problem(
		    vip->resource, REPORT_FAILED,
		    "another program removes address %s each time it is restored", vip->text);
	else
		put_back(vip);
}

static bool is_on_link(const struct vip *vip)
{
	return vip->state == VIP_PRESENT && vip->interface_state.link.state == LINK_UP;
}

/* Continues whatever the address's state was waiting for. */
static void resume(void *context)
{
	struct vip *vip = context;
	switch (vip->state) {
	case VIP_ABSENT:
		vip_clear(vip, resume);
		break;
	case VIP_ADDING:
		if (vip->interface_state.link.state == LINK_UP)
			come(vip);
		break;
	case VIP_PRESENT:
		if (is_on_link(vip))
			search_address(vip);
		break;
	case VIP_REMOVING:
		leave_in_turn(vip);
		break;
	}
	vip_report_fitness(vip);
}

/* Timers run before notifications are read. An address that has just vanished is left for one turn
 * of the loop to its notification, which counts the removal and names the program. */
static void on_timer(void *context)
{
	struct vip *vip = context;
	if (is_on_link(vip) && vip->is_present && !looks_fine(vip))
		timer_set(vip->retry, span_ms(VIP_TURN_MS));
	else
		resume(vip);
}

/* --- network events */

/* Checks the address and conflict detection again: the interface may have changed, and the old one
 * may not have supported conflict detection. */
static void restore(struct vip *vip)
{
	vip_watch_conflicts(vip);
	search_address(vip);
}

static void announce_again(struct vip *vip, const char *interface)
{
	if (!is_on_link(vip) || !vip->is_present)
		return;
	log_write(
	    vip->resource->context->log, LEVEL_INFO,
	    "resource %s: interface %s has changed; announcing address %s to the network again",
	    vip->resource->config->name, interface, vip->text);
	vip_begin_burst(vip);
}

static void on_tracked(struct vip *vip, const struct network_change *change)
{
	if (vip->resource->config->track.count == 0)
		return;
	const char *returned = vip_update_tracked(vip, change);
	vip_report_fitness(vip);
	if (returned != NULL)
		announce_again(vip, returned);
}

static void link_changed(struct vip *vip, unsigned change)
{
	if (vip->state == VIP_ADDING && vip->interface_state.link.state == LINK_UP)
		come(vip);
	if (is_on_link(vip) && (change & INTERFACE_RESTORE) != 0)
		restore(vip);
	vip_report_fitness(vip);
	if ((change & INTERFACE_ANNOUNCE) != 0)
		announce_again(vip, vip->address.interface);
}

/* Returns whether `link` is the address's own subinterface. Changing that interface or bringing it
 * down takes the address off the network, but not off the host. */
static bool is_of_own_link(const struct vip *vip, const struct network_link *link)
{
	static const uint8_t none[MAC_ADDRESS_BYTES];
	return memcmp(link->mac, none, sizeof none) != 0 &&
	       memcmp(link->mac, vip->address.mac, sizeof none) == 0;
}

static void on_link_event(struct vip *vip, const struct network_change *change)
{
	const unsigned index = vip_link_index(vip);
	if (is_of_own_link(vip, &change->link) && is_on_link(vip))
		check_removal(vip, "");
	/* Query the kernel if the interface name now refers to another interface, or to none. */
	if (index != vip->address.index)
		link_changed(vip, vip_query_link(vip));
	/* Use the state in the event, so that a brief loss of carrier is noticed. */
	else if (index != 0 && change->index == index)
		link_changed(vip, vip_update_link(vip, &change->link) |
		                      (change->is_failover ? INTERFACE_ANNOUNCE : 0));
}

static bool is_same(const struct address *a, const struct address *b)
{
	return a->family == b->family &&
	       memcmp(a->bytes, b->bytes, a->family == ADDRESS_IPV4 ? 4 : 16) == 0;
}

static bool vip_announce(struct resource *resource)
{
	struct vip *vip = resource->kind;
	if (vip->state != VIP_PRESENT)
		return false;
	vip_begin_burst(vip);
	return true;
}

static void on_own_address(struct vip *vip)
{
	(void)interface_state_set_own(&vip->interface_state, vip_has_own(vip), platform_now());
	resume(vip);
}

static void on_address_event(struct vip *vip, const struct network_change *change)
{
	const bool is_its_link = change->index == vip->address.index;
	if (!is_same(&change->address, &vip->address.address)) {
		if (change->is_own && vip->resource->config->interface[0] == '\0')
			link_changed(vip, vip_follow_network(vip));
		/* Handle a change of the host's own address if it can affect the virtual address:
		 * on the same interface, on any interface with a VLAN (the host may have its own
		 * interface for it), or in the same network, where it takes the prefix over. */
		if ((is_its_link || vip->address.vlan != 0 ||
		     address_is_in_network(vip->resource->config, &change->address)) &&
		    change->is_own && change->address.family == vip->address.address.family)
			on_own_address(vip);
	} else if (!is_its_link && !network_has_subinterface(&vip->address)) {
		return;
	} else if (change->news == NEWS_ADDRESS_GONE && is_on_link(vip)) {
		/* Check whether the address is really gone, since the event may be a late one for
		 * our own removal. Without a link this is skipped: the address returns with the
		 * carrier. */
		check_removal(vip, change->by);
		vip_report_fitness(vip);
	}
}

static void vip_network(struct resource *resource, const struct network_change *change)
{
	struct vip *vip = resource->kind;
	switch (change->news) {
	case NEWS_LINK:
		on_link_event(vip, change);
		on_tracked(vip, change);
		break;
	case NEWS_ADDRESS_GONE:
	case NEWS_ADDRESS_HERE:
		on_address_event(vip, change);
		break;
	case NEWS_ROUTE:
		if (is_on_link(vip) && change->route.prefix == vip->address.prefix &&
		    address_is_in_network(resource->config, &change->address) &&
		    !is_same(&change->address, &vip->address.address))
			timer_set(vip->retry, span_ms(VIP_RETRY_MS));
		break;
	case NEWS_MISSED:
		link_changed(vip, vip_query_link(vip));
		on_tracked(vip, NULL);
		if (is_on_link(vip))
			check_removal(vip, "");
		if (is_on_link(vip) && vip->is_present)
			search_address(vip); /* the host's own addresses may have changed */
		break;
	}
}

static const struct keyvalue_field interference_fields[] = {
    {"repairs", KEYVALUE_NUMBER, offsetof(struct resource, repairs.total), 4},
    {"logged", KEYVALUE_NUMBER, offsetof(struct resource, repairs.logged), 4},
    {"repaired-at", KEYVALUE_NUMBER, offsetof(struct resource, repairs.back_at), 8},
    {"by", KEYVALUE_TEXT, offsetof(struct resource, repairs.by), REPAIRS_BY_BYTES},
    {"second", KEYVALUE_NUMBER, offsetof(struct resource, repairs.second), 8},
    {"counts", KEYVALUE_BYTES, offsetof(struct resource, repairs.counts), 2 * REPAIRS_MINUTE_S},
    {"conflict", KEYVALUE_BYTES, offsetof(struct resource, conflict),
     sizeof(struct address_conflict)},
};
static const struct keyvalue_format interference = {"interference 1", interference_fields, 7, 7};

static void vip_close(struct resource *resource)
{
	struct vip *vip = resource->kind;
	if (resource->repairs.total > 0 || resource->conflict.signs > 0)
		handover_carry(resource->context->handover, HANDOVER_SAVE, vip->text, &interference,
		               resource);
	timer_close(vip->announcer);
	timer_close(vip->waiter);
	timer_close(vip->counter);
	timer_close(vip->retry);
	network_conflicts_close(vip->conflicts);
	vip_forget_teardown(vip);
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
	handover_carry(resource->context->handover, HANDOVER_LOAD, vip->text, &interference,
	               resource);
	resource->kind = vip;
	vip->announcer = timer_open(resource->context->loop, vip_send_announcement, vip);
	vip->waiter = timer_open(resource->context->loop, on_timer, vip);
	vip->retry = timer_open(resource->context->loop, on_timer, vip);
	vip->counter = timer_open(resource->context->loop, vip_log_repairs, vip);
	if (vip->announcer == NULL || vip->waiter == NULL || vip->retry == NULL ||
	    vip->counter == NULL) {
		vip_close(resource);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	(void)network_link(resource->context->network, vip->address.interface, &link);
	vip_set_link(vip, &link);
	interface_state_init(&vip->interface_state, &link, vip_has_own(vip));
	(void)vip_update_tracked(vip, NULL);
	vip_report_fitness(vip);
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
