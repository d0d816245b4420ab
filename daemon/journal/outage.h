/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds an outage of a role in the merged journals of the members: from when it was last up until
 * it was up again, however many owners tried in between. Pure.
 */
#pragma once

#include "daemon/journal/incident.h"

/* The last one that began until `at_ms` (since 1970); the first start of a role counts as one.
 * False: there is none. */
bool outage_find(const struct journal_entry *entries, size_t count, const char *role, int64_t at_ms,
                 struct incident *incident);
