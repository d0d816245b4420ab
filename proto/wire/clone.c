/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Counts how often new and old pages of a peer alternate on one path. Old pages alone are no sign
 * of a clone: they also come from a member that has lost its state, and over a slow second path.
 */
#include "proto/wire/clone.h"

enum { SIGNS_NEEDED = 6, LASTING_MS = 2000, MEMORY_MS = 2000, MEMORY_HEARTBEATS = 6 };

static bool is_recent(const struct clone_evidence *evidence, struct instant now)
{
	return evidence->signs > 0 &&
	       instant_before(now, instant_plus(evidence->last_at, evidence->memory));
}

void clone_note_admitted(struct clone_evidence *evidence, uint8_t path, struct span heartbeat)
{
	evidence->admitted_on |= (uint8_t)(1u << path);
	evidence->memory = span_plus(span_ms(MEMORY_MS), span_times(heartbeat, MEMORY_HEARTBEATS));
}

void clone_note_refused(struct clone_evidence *evidence, uint8_t path, struct instant now)
{
	if ((evidence->admitted_on >> path & 1) == 0)
		return;
	if (!is_recent(evidence, now)) {
		evidence->signs = 0;
		evidence->first_at = now;
	}
	if (evidence->signs < SIGNS_NEEDED)
		evidence->signs++;
	evidence->admitted_on = 0;
	evidence->last_at = now;
}

bool clone_is_suspected(const struct clone_evidence *evidence, struct instant now)
{
	return evidence->signs == SIGNS_NEEDED && is_recent(evidence, now) &&
	       instant_since(evidence->last_at, evidence->first_at).ns >= span_ms(LASTING_MS).ns;
}
