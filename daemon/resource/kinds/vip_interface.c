/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Comparison of what an interface was with what it is.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/resource/kinds/vip.h"

static bool lacks_own(const struct footing *footing)
{
	return footing->link.state == LINK_UP && footing->had_own && !footing->has_own;
}

/* The wait begins once, when the interface could be used but for its own address. */
static void keep_wait(struct footing *footing, struct span grace, struct instant now)
{
	if (!lacks_own(footing))
		footing->waits_for = INSTANT_PAST;
	else if (footing->waits_for.ns == INSTANT_PAST.ns) {
		footing->waits_for = instant_plus(now, span_ms(FOOTING_WAIT_S * 1000));
		footing->grace = instant_plus(now, grace);
	}
}

void footing_begin(struct footing *footing, const struct network_link *link, bool has_own)
{
	*footing = (struct footing){
	    .link = *link, .had_own = has_own, .has_own = has_own, .waits_for = INSTANT_PAST};
}

static bool is_other(const struct network_link *a, const struct network_link *b)
{
	return strcmp(a->interface, b->interface) != 0 || a->mtu != b->mtu ||
	       a->master != b->master || memcmp(a->station, b->station, sizeof a->station) != 0;
}

unsigned footing_follow(struct footing *footing, const struct network_link *link,
                        struct instant now)
{
	const struct network_link before = footing->link;
	footing->link = *link;
	/* Another interface owes nothing to what this one had. */
	if (link->index != 0 && before.index != 0 && link->index != before.index)
		footing->had_own = footing->has_own = false;
	keep_wait(footing, span_ms(0), now);
	if (link->state != LINK_UP)
		return 0;
	if (before.state != LINK_UP || before.index != link->index ||
	    before.is_part != link->is_part)
		return FOOTING_ANNOUNCE | FOOTING_RESTORE;
	return is_other(&before, link) ? FOOTING_ANNOUNCE : 0;
}

bool footing_own(struct footing *footing, bool has_own, struct instant now)
{
	bool is_news = footing->has_own != has_own;
	footing->has_own = has_own;
	footing->had_own = footing->had_own || has_own;
	keep_wait(footing, span_ms(FOOTING_GRACE_MS), now);
	return is_news;
}

bool footing_waits(const struct footing *footing, struct instant now)
{
	return instant_before(now, footing->waits_for);
}

struct instant footing_deadline(const struct footing *footing, struct instant now)
{
	if (!footing_waits(footing, now))
		return INSTANT_NEVER;
	return instant_before(now, footing->grace) ? footing->grace : footing->waits_for;
}

bool footing_is_fit(const struct footing *footing, bool is_owner, bool stands, struct instant now,
                    char *why, size_t size)
{
	const struct network_link *link = &footing->link;
	bool has_grace = is_owner && instant_before(now, footing->grace);
	const char *problem = NULL;
	if (link->state == LINK_ABSENT)
		problem = "does not exist";
	else if (link->is_part)
		problem = "is a part of another one, which takes what arrives there";
	else if (link->state == LINK_DOWN)
		problem = "is down or has no carrier";
	else if (!stands && !has_grace && footing_waits(footing, now))
		problem = "has no address of its own yet";
	(void)snprintf(why, size, "%s", problem == NULL ? "is up" : problem);
	return problem == NULL;
}

/*
 * The interface under a virtual address: looked at, followed, and judged by vip.h. Never
 * touches the address.
 */

void vip_tell_fitness(struct vip *vip)
{
	char problem[DETAIL_BYTES / 2], why[DETAIL_BYTES];
	struct instant now = platform_now();
	struct instant due = footing_deadline(&vip->footing, now);
	bool is_fit = footing_is_fit(&vip->footing, vip->state == VIP_HERE, vip->stands, now,
	                             problem, sizeof problem);
	snprintf(why, sizeof why, "interface %s %s", vip->address.interface, problem);
	if (instant_before(due, INSTANT_NEVER))
		timer_set(vip->waiter, instant_since(due, now));
	resource_set_fit(vip->resource, is_fit, why);
}

bool vip_has_own(const struct vip *vip)
{
	bool has = false;
	return vip->address.index != 0 &&
	       (network_has_own(vip->resource->site->network, vip->address.index,
	                        vip->address.address.family, &has, NULL) != CODE_OK ||
	        has);
}

unsigned vip_follow_link(struct vip *vip, const struct network_link *link)
{
	unsigned change = footing_follow(&vip->footing, link, platform_now());
	vip->address.index = link->index;
	(void)footing_own(&vip->footing, vip_has_own(vip), platform_now());
	return change;
}

unsigned vip_look_at_link(struct vip *vip)
{
	struct network_link link;
	(void)network_link(vip->resource->site->network, vip->address.interface, &link);
	return vip_follow_link(vip, &link);
}

/* News keep what is known of its interface true, unless the name is another one's now. */
void vip_confirm_link(struct vip *vip)
{
	if (vip->footing.link.state != LINK_UP ||
	    network_index(vip->resource->site->network, vip->address.interface) !=
	        vip->address.index)
		(void)vip_look_at_link(vip);
}

/* True: not yet, because the manager of the host is to come first. */
bool vip_waits(struct vip *vip)
{
	const struct resource_site *site = vip->resource->site;
	if (!footing_waits(&vip->footing, platform_now())) {
		if (vip->is_waiting && !vip->footing.has_own)
			log_write(site->log, LEVEL_WARNING,
			          "resource %s: interface %s has had no address of its own for %d "
			          "s; %s no longer waits",
			          vip->resource->config->name, vip->address.interface,
			          FOOTING_WAIT_S, vip->text);
		vip->is_waiting = false;
		return false;
	}
	if (!vip->is_waiting)
		log_write(site->log, LEVEL_INFO,
		          "resource %s: %s waits up to %d s until interface %s has an address of "
		          "its own again",
		          vip->resource->config->name, vip->text, FOOTING_WAIT_S,
		          vip->address.interface);
	vip->is_waiting = true;
	return true;
}
