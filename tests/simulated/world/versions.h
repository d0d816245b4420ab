/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Hosts with different versions of failoverd: what daemon/readiness/hosts.c makes of them, at each
 * deadline of a member. Decides nothing: proto/explain/version_skew.h does.
 */
#pragma once

#include <stdint.h>

struct world;

/* Tells the member of `host` where it leaves its roles to others, and where not any more. */
void versions_follow(struct world *world, uint8_t host);
