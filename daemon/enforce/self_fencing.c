/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Opens the self-fencing layers and passes the leases to them, the guard's ledger first.
 */
#include "daemon/enforce/self_fencing.h"

#include <assert.h>

#include "daemon/enforce/layer.h"
#include "daemon/platform/fallback.h"

void leases_read(struct leases *leases, const struct member *member, uint8_t role_count)
{
	leases->count = role_count;
	for (uint8_t r = 0; r < role_count; r++) {
		leases->end[r] = member_lease_end(member, r);
		leases->release[r] = member_release_limit(member, r);
	}
}

/* Returns whether address lifetimes were found to work, as of the last step, which passed the
 * result on. */
static bool is_measured(const struct self_fencing *self_fencing)
{
	return self_fencing->fallback_logged[FALLBACK_LIFETIME] == FALLBACK_ACTIVE;
}

bool self_fencing_has_lifetime(const struct self_fencing *self_fencing)
{
	return address_lifetime_is_possible(self_fencing->settings.config->setup.timing) ||
	       is_measured(self_fencing);
}

static void follow_fallback(struct self_fencing *self_fencing)
{
	static_assert(sizeof self_fencing->fallback_logged == FALLBACK_LAYERS, "one for each");
	for (enum fallback_layer layer = 0; layer < FALLBACK_LAYERS; layer++) {
		uint8_t *logged = &self_fencing->fallback_logged[layer];
		struct error detail;

		if (fallback_state(self_fencing->fallback, layer, NULL) == *logged)
			continue;
		const enum fallback_state state =
		    fallback_state(self_fencing->fallback, layer, &detail);
		*logged = (uint8_t)state;
		log_write(self_fencing->settings.log,
		          detail.code == CODE_OK ? LEVEL_INFO : LEVEL_WARNING, "address %s: %s: %s",
		          fallback_name(layer), fallback_word(state), detail.text);
	}
}

/* Passes the leases to the two layers in the kernel: the packet gate and address lifetimes. */
static void update_addresses(struct self_fencing *self_fencing)
{
	const struct layer_settings *settings = &self_fencing->settings;
	const struct leases *leases = settings->leases;

	gatekeeper_update(&self_fencing->gatekeeper);
	if (self_fencing->fallback != NULL)
		follow_fallback(self_fencing);
	for (uint8_t r = 0; r < leases->count; r++) {
		const struct lifetime_lease lease = {
		    .end = leases->end[r],
		    .gone_by = instant_plus(leases->end[r], leases->release[r]),
		    .is_silent_after = gatekeeper_silences(&self_fencing->gatekeeper, r),
		    .is_measured = is_measured(self_fencing),
		};

		settings->limit_addresses(settings->context, r, lease);
	}
}

static void update_memory(struct self_fencing *self_fencing)
{
	const struct layer_settings *settings = &self_fencing->settings;
	const struct setup *setup = &settings->config->setup;
	const struct leases *known = settings->leases;
	struct memory_lease leases[ROLES_MAX];

	if (self_fencing->memory == NULL)
		return;
	member_keep(settings->member, &self_fencing->kept);
	for (uint8_t r = 0; r < known->count; r++)
		leases[r] = (struct memory_lease){
		    .role = setup->roles[r].id, .end = known->end[r], .release = known->release[r]};
	if (shared_memory_update(self_fencing->memory, &self_fencing->kept, leases, known->count))
		settings->wake_guard(settings->context);
}

enum code self_fencing_open(struct self_fencing *self_fencing,
                            const struct layer_settings *settings, struct error *error)
{
	struct shared_memory *memory = self_fencing->memory;
	enum code code;

	self_fencing->settings = *settings;
	self_fencing->fallback =
	    fallback_open(settings->config, settings->run_dir,
	                  memory != NULL ? atomic_load(&memory->guard_pid) : 0);
	for (enum fallback_layer layer = 0; layer < FALLBACK_LAYERS; layer++)
		self_fencing->fallback_logged[layer] = FALLBACK_PENDING;
	watchdog_layer_open(&self_fencing->watchdog, settings);
	code = slow_stops_open(&self_fencing->slow_stops, settings, &self_fencing->watchdog, error);
	if (code == CODE_OK)
		code = escalator_open(&self_fencing->escalator, settings, error);
	return code == CODE_OK ? gatekeeper_open(&self_fencing->gatekeeper, settings, error) : code;
}

void self_fencing_update(struct self_fencing *self_fencing)
{
	update_memory(self_fencing);
	update_addresses(self_fencing);
	watchdog_layer_update(&self_fencing->watchdog);
	slow_stops_update(&self_fencing->slow_stops);
	escalator_update(&self_fencing->escalator);
}

bool self_fencing_allow(const struct self_fencing *self_fencing, uint8_t role)
{
	return watchdog_feeder_allows(&self_fencing->watchdog.feeder, role) &&
	       slow_stops_allow(&self_fencing->slow_stops, role);
}

void self_fencing_turn(struct self_fencing *self_fencing)
{
	if (self_fencing->memory != NULL)
		atomic_store(&self_fencing->memory->worker_turned_at, platform_now().ns);
}

struct instant self_fencing_deadline(const struct self_fencing *self_fencing)
{
	const struct shared_memory *memory = self_fencing->memory;
	struct instant next = INSTANT_NEVER;

	if (memory == NULL)
		return next;
	const struct instant turned_at = {atomic_load(&memory->worker_turned_at)};

	for (size_t i = 0; i < ROLES_MAX; i++) {
		const struct instant end = {atomic_load(&memory->roles[i].lease_end)};

		if (instant_before(turned_at, end))
			next = instant_earlier(next, end);
	}
	return next;
}

void self_fencing_close(struct self_fencing *self_fencing)
{
	fallback_close(self_fencing->fallback);
	self_fencing->fallback = NULL;
	gatekeeper_close(&self_fencing->gatekeeper);
	escalator_close(&self_fencing->escalator);
	slow_stops_close(&self_fencing->slow_stops);
	watchdog_layer_close(&self_fencing->watchdog);
}
