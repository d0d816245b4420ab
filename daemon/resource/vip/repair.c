/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A virtual address that somebody else removes: when it may be put back, and what is reported,
 * also of addresses that go with it. The limits are in repairs.h.
 */
#include "daemon/resource/vip/vip.h"

#include "daemon/enforce/address_lifetime.h"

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
