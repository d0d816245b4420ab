/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document says of the nodes that a role lists.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/clock.h"

struct role_view;
struct status_sources;

/* Adds "nodes" to the object of a role: whether each is ready, and why not. */
void status_nodes(cJSON *to, const struct status_sources *from, const struct role_view *view,
                  struct instant now);
/* Adds a sentence for each standby that lacks something. That matters even while another is ready:
 * a replica, for one, may need its peers to take over. */
void status_nodes_risks(cJSON *risks, const struct status_sources *from,
                        const struct role_view *view, struct instant now);
