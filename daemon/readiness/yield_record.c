/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The hand-over record has an entry for each role that this node yields. A difference in the
 * version needs no entry, because such a node hands over a role that it has got.
 */
#include "daemon/readiness/yield_record.h"

enum {
	/* A new worker hears the other members within one heartbeat, and hosts.c needs three
	 * comparisons to judge a clock. One more heartbeat may be lost. */
	SETTLING_HEARTBEATS = 5,
	/* The nodes repeat the reports of their matches once a second, and one may be lost. */
	REPORTS_MS = 2000,
};

static const char WHY[] = "this host differed from the other nodes before the daemon was reloaded "
			  "or restarted, and the new comparison is not complete yet";

/* Returns whether the configuration has a rule by which this node could yield the role. */
static bool has_rule(const struct config *config, uint8_t role)
{
	for (uint8_t i = 0; i < config->match_count; i++)
		if (config->matches[i].role == role && config->matches[i].binds)
			return true;
	return config->clock_refuse.ns > 0;
}

/* Returns whether this host still has to read something that a binding match compares. */
static bool has_pending_match(const struct yield_record_settings *settings, uint8_t role)
{
	for (uint8_t i = 0; i < settings->config->match_count; i++) {
		const struct match_item *item = matcher_item(settings->matcher, i);

		if (item->match->role == role && item->match->binds && item->is_ours &&
		    !item->is_known)
			return true;
	}
	return false;
}

/* Returns whether another node of the role has not been heard yet, or has just started. */
static bool has_unknown_node(const struct role_view *view, uint8_t self)
{
	for (uint8_t i = 0; i < view->candidate_count; i++) {
		const struct candidate_view *node = &view->candidates[i];

		if (node->member != self &&
		    (!node->reachable || !node->known || node->effect == BARS_BRIEFLY))
			return true;
	}
	return false;
}

/* Once the other nodes are known, this node yields only to a node that can own the role. So the
 * record leaves a role without a candidate for at most SETTLING_HEARTBEATS. */
static bool goes_on_yielding(const struct yield_record *record, uint8_t role, struct instant now)
{
	const struct yield_record_settings *settings = &record->settings;
	const struct setup *setup = &settings->config->setup;
	const struct instant settled = instant_plus(
	    record->opened_at, span_times(setup->timing.heartbeat, SETTLING_HEARTBEATS));
	struct role_view view;

	member_view_role(settings->member, role, now, &view);
	if (view.claim != CLAIM_NONE || !has_rule(settings->config, role))
		return false;
	if (instant_before(now, settled) && has_unknown_node(&view, setup->self))
		return true;
	return host_role_has_other_node(&view, setup->self) &&
	       (instant_before(now, instant_plus(settled, span_ms(REPORTS_MS))) ||
	        has_pending_match(settings, role));
}

void yield_record_open(struct yield_record *record, const struct yield_record_settings *settings,
                       struct instant now)
{
	*record = (struct yield_record){.settings = *settings, .opened_at = now};
	for (uint8_t r = 0; r < settings->config->setup.role_count; r++) {
		if (handover_find(settings->handover, HANDOVER_YIELDS,
		                  settings->config->setup.roles[r].name, &(size_t){0}) == NULL)
			continue;
		record->recorded |= (uint64_t)1 << r;
		if (goes_on_yielding(record, r, now))
			settings->fitness(settings->context, r, CONDITION_YIELDED, WHY);
	}
}

static void update_entry(struct yield_record *record, uint8_t role)
{
	const struct yield_record_settings *settings = &record->settings;
	const char *name = settings->config->setup.roles[role].name;
	const bool yields = host_role_has(&settings->roles[role], TRAIT_CARRIED);

	if (yields == ((record->recorded >> role & 1) != 0))
		return;
	record->recorded ^= (uint64_t)1 << role;
	if (yields)
		handover_put(settings->handover, HANDOVER_YIELDS, name, "", 0);
	else
		handover_remove(settings->handover, HANDOVER_YIELDS, name);
}

void yield_record_turn(struct yield_record *record, struct instant now)
{
	const struct yield_record_settings *settings = &record->settings;

	for (uint8_t r = 0; r < settings->config->setup.role_count; r++) {
		if (host_role_text(&settings->roles[r], CONDITION_YIELDED)[0] != '\0' &&
		    !goes_on_yielding(record, r, now))
			settings->fitness(settings->context, r, CONDITION_YIELDED, NULL);
		update_entry(record, r);
	}
}
