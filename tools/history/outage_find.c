/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Picks the outage that a user means by a time: the one under way then, or else the last before.
 */
#include "tools/history/outage.h"

/* The last outage that had ended by `at_ms`, and the outage after it. A missing outage has NULL
 * `entries`. */
struct around {
	int64_t at_ms;
	struct incident before, after;
};

static void keep_if_near(void *context, const struct incident *incident)
{
	struct around *around = context;
	if (around->after.entries != NULL)
		return;
	if (incident->is_over && incident->entries[incident->end - 1].time_ms <= around->at_ms)
		around->before = *incident;
	else
		around->after = *incident;
}

bool outage_find(const struct journal_entry *entries, size_t count, const char *role, int64_t at_ms,
                 struct incident *incident)
{
	struct around around = {.at_ms = at_ms};
	outage_each(entries, count, role, keep_if_near, &around);
	if (around.after.entries != NULL) {
		*incident = around.after;
		outage_measure(incident);
		if (incident->began.earliest_ms <= at_ms)
			return true;
	}
	if (around.before.entries == NULL)
		return false;
	*incident = around.before;
	outage_measure(incident);
	return true;
}
