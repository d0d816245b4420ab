/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The parts of the fallback: filter.c and expiry_trial.c.
 */
#pragma once

#include "daemon/platform/windows/network.h"

#include "daemon/platform/fallback.h"

/* Waits up to `ms` milliseconds, and returns whether the event `stop` is set. A wait that fails
 * only passes the time: the thread that asks must not end for it, as nobody would notice. */
static inline bool fallback_is_stopped(HANDLE stop, DWORD ms)
{
	const DWORD result = WaitForSingleObject(stop, ms);
	if (result == WAIT_FAILED)
		Sleep(ms);
	return result == WAIT_OBJECT_0;
}

struct filter_list {
	unsigned count;
	struct filter_address {
		struct address address;
		bool is_retired; /* no longer configured: blocked only while the host has it */
	} items[CONFIG_RESOURCES_MAX];
};

/* Keeps exactly these addresses blocked, and permitted while this process lives. Without a `list`
 * it only permits. It is never freed. NULL: out of memory. */
struct filter *filter_open(const char *run_dir, DWORD guard, const struct filter_list *list);
enum fallback_state filter_state(const struct filter *filter, struct error *detail);

/* Measures with the address whether lifetimes are renewed and end in time, and removes it again.
 * Blocks for some seconds, or until the event `stop` is set. CODE_UNSUPPORTED: they do not work.
 * Other codes: it is not known yet. */
enum code expiry_trial(struct network *network, const struct network_address *spare, HANDLE stop,
                       struct error *error);
