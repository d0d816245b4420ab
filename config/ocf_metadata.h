/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an OCF resource agent says of itself in XML (ra-api-1.dtd): which parameters and which
 * time-outs it wants, and whether it can be promoted. A tolerant reader of these few attributes;
 * knows no other XML.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/option.h"
#include "config/times.h"

enum {
	METADATA_BYTES = 64 * 1024,   /* five times what the longest of resource-agents has */
	METADATA_PARAMETERS_MAX = 96, /* three times as many */
};

struct ocf_metadata {
	unsigned parameter_count;
	struct {
		char name[OPTION_NAME_BYTES];
		bool is_required; /* and has no default */
	} parameters[METADATA_PARAMETERS_MAX];
	struct action_times advised; /* 0: nothing */
	unsigned depth;              /* of the monitor that this advice is for */
	bool is_promotable;          /* it has an action `promote` */
};

/* Never fails: what cannot be understood is skipped, and of too much the first counts. Of several
 * monitors the deepest counts that is not deeper than `depth`. */
void ocf_metadata_read(const char *text, size_t length, unsigned depth,
                       struct ocf_metadata *metadata);
