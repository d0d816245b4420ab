/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document says of the resources on this node.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/clock.h"

struct status_sources;

/* Adds "resources" to the document, unless it is the overview, and to `warnings` what an operator
 * should know of them. */
void status_resources(cJSON *to, cJSON *warnings, const struct status_sources *from,
                      struct instant now);
/* Adds "detail" to the object of this node in a role, an index of the configuration: why it is not
 * ready, how the role failed here, or who uses its address. */
void status_own_detail(cJSON *to, const struct status_sources *from, uint8_t role);
/* Adds "resources" to the object of a role, an index of the configuration: those of its owner, as
 * far as this member knows. */
void status_owned(cJSON *to, const struct status_sources *from, uint8_t role, uint8_t owner,
                  struct instant now);

struct role_view;
struct status_verdict;
/* The word for the phase of a role on its owner: "up" only while its critical resources run. */
const char *status_phase(const struct status_sources *from, const struct role_view *view,
                         struct instant now);
/* For a role of the configuration that has come up on its owner: adds a problem if a critical
 * resource is not up now, and a risk for another that has failed there. */
void status_missing(const struct status_verdict *verdict, const struct status_sources *from,
                    const struct role_view *view, struct instant now);

struct resource_heard;
/* A resource of the configuration as its owner last reported it, or as it is if this node is the
 * owner; then without the note. False: not known. */
bool status_look_at(const struct status_sources *from, uint8_t resource, uint8_t owner,
                    struct instant now, struct resource_heard *seen);
