/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps no picture of the host's addresses: looks again whenever something may have changed.
 */
#include "daemon/resource/vip/strays.h"

#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/type.h"
#include "daemon/platform/platform.h"

enum {
	LOOK_SOON_MS = 1,      /* in the loop rather than in a step of the member */
	LOOK_EVERY_MS = 60000, /* in case news were lost */
	TELL_EVERY_MS =
	    10000, /* about one address: who adds and removes it without end fills no log */
};

static const struct config *config_of(const struct strays *strays)
{
	return strays->settings.config;
}

static bool has_claim(const struct strays *strays, uint8_t role)
{
	return strays->settings.leases->end[role].ns != INSTANT_PAST.ns;
}

static void report(const struct strays *strays, uint8_t role, uint8_t resource)
{
	const struct network_place *place = &strays->found[resource];
	const struct strays_hooks *hooks = &strays->settings.hooks;
	const struct config_resource *of = &config_of(strays)->resources[resource];
	char address[ADDRESS_TEXT_BYTES];
	address_format(&of->address, address);
	if (place->interface[0] == '\0')
		log_write(strays->settings.log, LEVEL_INFO,
		          "resource %s: %s is no longer on this host", of->name, address);
	else if (place->swallowed[0] != '\0')
		log_write(strays->settings.log, LEVEL_ERROR,
		          "resource %s: %s is on interface %s of this host, which does not own %s "
		          "and so reaches no other host in %s: remove it there",
		          of->name, address, place->interface,
		          config_of(strays)->setup.roles[role].name, place->swallowed);
	else
		log_write(strays->settings.log, LEVEL_ERROR,
		          "resource %s: %s is on interface %s of this host, which does not own %s: "
		          "configured by another program or by hand; remove it there (%s)",
		          of->name, address, place->interface,
		          config_of(strays)->setup.roles[role].name,
		          hooks->is_silent(hooks->context, role)
		              ? "the packet gate keeps it silent"
		              : "both this host and the owner may answer");
}

/* The resources of the role that are addresses, from *at on; false: there are no more. */
static bool next_address(const struct config *config, uint8_t role, uint8_t *at, uint8_t *resource)
{
	while (*at < config->roles[role].resource_count) {
		*resource = config->roles[role].resources[(*at)++];
		if (type_is_address(&config->resources[*resource]))
			return true;
	}
	return false;
}

/* A role, or one `claimed` here, that has the address. An address can be in two roles while one of
 * them ends because the file gave its address to the other. */
static bool is_of_a_role(const struct strays *strays, const struct address *address, bool claimed)
{
	const struct config *config = config_of(strays);
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		uint8_t at = 0, resource;
		while ((!claimed || has_claim(strays, r)) &&
		       next_address(config, r, &at, &resource))
			if (memcmp(address, &config->resources[resource].address,
			           sizeof *address) == 0)
				return true;
	}
	return false;
}

static void look_for(struct strays *strays, uint8_t resource)
{
	const struct config_resource *of = &config_of(strays)->resources[resource];
	struct network_place place, *found = &strays->found[resource];
	if (is_of_a_role(strays, &of->address, true)) {
		/* It is where it belongs, or is taken away before the claim ends. */
		memset(found, 0, sizeof *found);
		strays->is_told[resource] = true;
		return;
	}
	enum code code = network_find(strays->network, &of->address, &place, NULL);
	if ((code != CODE_OK && code != CODE_NOT_FOUND) || memcmp(&place, found, sizeof place) == 0)
		return;
	*found = place;
	strays->is_told[resource] = false;
}

/* Tells what is not told yet, as soon as it may; returns when that is. */
static struct instant tell_once(struct strays *strays, uint8_t role, uint8_t resource,
                                struct instant now)
{
	if (strays->is_told[resource])
		return INSTANT_NEVER;
	if (instant_before(now, strays->may_tell[resource]))
		return strays->may_tell[resource];
	report(strays, role, resource);
	strays->is_told[resource] = true;
	strays->may_tell[resource] = instant_plus(now, span_ms(TELL_EVERY_MS));
	return INSTANT_NEVER;
}

static void look(uv_timer_t *timer)
{
	struct strays *strays = timer->data;
	const struct config *config = config_of(strays);
	struct instant now = platform_now(), next = instant_plus(now, span_ms(LOOK_EVERY_MS));
	bool is_any = false;
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		uint8_t at = 0, resource;
		while (next_address(config, r, &at, &resource)) {
			look_for(strays, resource);
			next = instant_earlier(next, tell_once(strays, r, resource, now));
			is_any = is_any || strays->found[resource].interface[0] != '\0';
		}
	}
	int64_t wait_ms = instant_since(next, now).ns / 1000000 + 1;
	(void)uv_timer_start(timer, look, (uint64_t)wait_ms, 0);
	if (is_any == strays->is_any)
		return;
	strays->is_any = is_any;
	strays->settings.hooks.changed(strays->settings.hooks.context, is_any);
}

void strays_follow(struct strays *strays)
{
	bool is_due = false;
	for (uint8_t r = 0; r < config_of(strays)->setup.role_count; r++) {
		bool has = has_claim(strays, r);
		is_due = is_due || has != strays->had_claim[r];
		strays->had_claim[r] = has;
	}
	if (is_due && strays->is_open)
		(void)uv_timer_start(&strays->look, look, LOOK_SOON_MS, 0);
}

void strays_hear(struct strays *strays, const struct network_change *change)
{
	/* An owner hears each renewal of its addresses, and looks anyway when its claim ends. */
	bool is_due = change->news == NEWS_MISSED ||
	              (change->news != NEWS_LINK && is_of_a_role(strays, &change->address, false) &&
	               !is_of_a_role(strays, &change->address, true));
	if (is_due && strays->is_open)
		(void)uv_timer_start(&strays->look, look, LOOK_SOON_MS, 0);
}

const struct network_place *strays_find(const struct strays *strays, uint8_t resource)
{
	const struct network_place *place = &strays->found[resource];
	return place->interface[0] == '\0' ? NULL : place;
}

enum code strays_open(struct strays *strays, const struct strays_settings *settings,
                      struct error *error)
{
	for (unsigned i = 0; i < CONFIG_RESOURCES_MAX; i++) {
		strays->is_told[i] = true;
		strays->may_tell[i] = INSTANT_PAST;
	}
	strays->settings = *settings;
	enum code code = network_open_deaf(&strays->network, error);
	if (code != CODE_OK)
		return code;
	(void)uv_timer_init(settings->loop, &strays->look); /* cannot fail */
	strays->look.data = strays;
	strays->is_open = true;
	(void)uv_timer_start(&strays->look, look, LOOK_SOON_MS, 0);
	return CODE_OK;
}

void strays_close(struct strays *strays)
{
	if (strays->is_open)
		uv_close((uv_handle_t *)&strays->look, NULL);
	strays->is_open = false;
	network_close(strays->network);
	strays->network = NULL;
}
