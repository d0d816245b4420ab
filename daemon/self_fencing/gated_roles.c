/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first look is news even where there is no gate: the last worker may have had one.
 */
#include "daemon/self_fencing/gated_roles.h"

#include "config/print.h"

static void report(const struct gatekeeper *keeper, uint8_t role, bool is_silenced)
{
	const struct setup *setup = &keeper->settings.config->setup;
	char release[SPAN_TEXT_BYTES];

	span_text((is_silenced ? timing_gated(setup->timing) : setup->timing).release, release);
	log_write(keeper->settings.log, is_silenced ? LEVEL_INFO : LEVEL_WARNING,
	          "%s: %s packet gate here, so its release is %s", setup->roles[role].name,
	          is_silenced ? "behind the" : "no", release);
}

bool gated_roles_look(struct gated_roles *roles, const struct gatekeeper *keeper)
{
	const struct setup *setup = &keeper->settings.config->setup;
	bool is_news = false;

	for (uint8_t r = 0; r < setup->role_count; r++) {
		const uint64_t bit = UINT64_C(1) << r;
		const bool is_silenced = gatekeeper_silences(keeper, r);

		if (!setup->roles[r].is_gated || !setup_role_lists(&setup->roles[r], setup->self) ||
		    (roles->is_known && is_silenced == ((roles->silenced & bit) != 0)))
			continue;
		roles->silenced = is_silenced ? roles->silenced | bit : roles->silenced & ~bit;
		report(keeper, r, is_silenced);
		is_news = true;
	}
	roles->is_known = true;
	return is_news;
}
