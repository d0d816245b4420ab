/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The [fence NODE] sections: their rules, and what they imply for a node.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "config/rules.h"

/* Returns the fence agent that is asked whether the member is already off, or NULL. */
const struct config_fence *fences_for_status(const struct config *config, uint8_t member);
/* The name of the agent's program without its directory; borrowed from the section. */
const char *fence_agent_name(const struct config_fence *fence);
/* Returns the value of the option `name`, which agents also accept spelled with dashes, or NULL if
 * the option is not set. The result is borrowed from the section. */
const char *fence_setting(const struct config_fence *fence, const char *name);
/* Returns the name or number by which the agent knows the node, or "" if the section has none. The
 * result is borrowed from the section. */
const char *fence_plug(const struct config_fence *fence);
/* Whether the agent switches an outlet of a power distribution unit, of which a machine with
 * redundant power supplies uses several. */
bool fence_is_outlet(const struct config_fence *fence);
/* Returns true if two outlet agents name the same outlet of the same power distribution unit. */
bool fence_is_same_outlet(const struct config_fence *a, const struct config_fence *b);
/* The name by which a fence agent knows an option. A name that is also a key of [fence NODE], such
 * as `timeout`, is written and stored as param.NAME. The result is borrowed from `stored`. */
const char *option_agent_name(const char *stored);
/* Adds an option of a fence agent, as option_add does. Returns CODE_INVALID for a reserved name or
 * a bad value. */
enum code option_add_fence(struct agent_options *options, const char *name, const char *value,
                           struct error *error);
/* Fills in the fencing fields of the setup. */
void fences_complete(struct config *config);

extern const struct rule fence_rules[];
