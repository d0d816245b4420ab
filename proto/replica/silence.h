/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether a primary that cannot be demoted counts as down all the same.
 */
#pragma once

#include <stdint.h>

struct member;

/* What the host knows of the server of a copy, after it has tried to kill that server. */
struct server_facts {
	/* the driver has stated that the primary consists of processes only */
	bool is_only_processes;
	/* each of these processes has exited, or has a fatal signal pending */
	bool is_killed;
};

/* Returns whether the local copy can no longer acknowledge a write that a later primary lacks. The
 * caller must have killed any running verb other than `demote` and `status`, must run no other
 * until the role is released, and must start no server while a killed process remains. */
bool silence_is_proven(const struct member *m, uint8_t role, struct server_facts server);
