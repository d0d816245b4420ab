/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The connection tracking table of the host's packet filter. Nothing here logs, and any thread may
 * call it.
 */
#pragma once

#include <stddef.h>

#include "config/address.h"
#include "proto/base/error.h"

/* Returns false if the connection tracking table is empty, or the system has none. Does not
 * block. */
bool conntrack_has_entries(void);

/* Selects the UDP flows that clients have sent to any of the `destinations`. */
struct conntrack_filter {
	const struct address *destinations;
	size_t count;
};

/* Deletes and counts the entries of the selected flows that have had no reply or whose server has
 * gone. Blocks for some milliseconds, plus a few microseconds for each entry of the table. */
enum code conntrack_delete(const struct conntrack_filter *filter, size_t *deleted,
                           struct error *error);
