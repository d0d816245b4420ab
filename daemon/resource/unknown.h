/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What may run on this host and cannot be stopped from here: its record is damaged, of another
 * version or possibly forged, or the attempt to end it has failed. It gets a record without
 * commands or process ids, and is adopted as an outgoing resource whose stop fails until an
 * operator clears it.
 */
#pragma once

#include "daemon/resource/cleaning.h"
#include "daemon/resource/resource.h"

/* Has no `end`. */
extern const struct resource_part unknown_parts[];
/* Only for outgoing.h: it cannot start. */
extern const struct resource_ops unknown_ops;

/*
 * Records `resource` as unknown and reports `why`. `role` NULL: the one that lists the resource, or
 * else one of the same name. The file `name` in the run directory, unless NULL, is renamed for
 * inspection. Blocks.
 */
enum code unknown_record(const struct runner_cleaning *asked, const struct resource_site *site,
                         const char *name, const char *resource, const char *role, const char *why,
                         struct error *error);
