/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each role has the slot of its number. After a rename a retired role has the same address as one
 * of the file, which does not start before the retired one is down (retire_allows): so the address
 * is the retired role's while that has a claim, and the other's from then on.
 */
#include "daemon/self_fencing/slots.h"

#include <string.h>

#include "config/type.h"
#include "daemon/platform/gate.h"

bool slots_next_address(const struct config *config, uint8_t role, uint8_t *at,
                        struct network_address *address)
{
	const struct config_role *listed = &config->roles[role];
	while (*at < listed->resource_count) {
		const struct config_resource *found = &config->resources[listed->resources[*at]];
		(*at)++;
		if (!type_is_address(found))
			continue;
		*address =
		    (struct network_address){.address = found->address, .prefix = found->prefix};
		memcpy(address->interface, found->interface, sizeof address->interface);
		return true;
	}
	return false;
}

bool slots_has_address(const struct config *config, uint8_t role)
{
	struct network_address address;
	uint8_t at = 0;
	return slots_next_address(config, role, &at, &address);
}

static bool lists_address(const struct config *config, uint8_t role, const struct address *wanted)
{
	struct network_address address;
	uint8_t at = 0;
	while (slots_next_address(config, role, &at, &address))
		if (memcmp(&address.address, wanted, sizeof *wanted) == 0)
			return true;
	return false;
}

static bool has_claim(const struct leases *leases, uint8_t role)
{
	return leases->end[role].ns != INSTANT_PAST.ns;
}

static int precedence(const struct config *config, const struct leases *leases, uint8_t role)
{
	if (!config->setup.roles[role].retired)
		return 0;
	return has_claim(leases, role) ? 1 : -1;
}

uint8_t slots_find(const struct config *config, const struct leases *leases, uint8_t role,
                   const struct address *address)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (precedence(config, leases, r) > precedence(config, leases, role) &&
		    lists_address(config, r, address))
			role = r;
	return role;
}

bool slots_have_moved(const struct config *config, const struct leases *leases,
                      const struct gate *gate)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		struct network_address address;
		uint8_t at = 0;
		unsigned slot = r;
		while (slots_next_address(config, r, &at, &address))
			if (gate_slot_of(gate, &address.address, &slot) &&
			    slot != slots_find(config, leases, r, &address.address))
				return true;
	}
	return false;
}

uint64_t slots_of_resource(const struct config *config, const char *resource)
{
	uint64_t roles = 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++)
			if (strcmp(config->resources[config->roles[r].resources[i]].name,
			           resource) == 0)
				roles |= UINT64_C(1) << r;
	return roles;
}

bool slots_hold_gated(const struct config *config, const struct leases *leases)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (config->setup.roles[r].is_gated && has_claim(leases, r))
			return true;
	return false;
}
