/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Handing a service of the host over to a role in a way that can be undone: what services_fix and a
 * stop would change, and the saving and restoring of that. All functions block, and need the rights
 * of an administrator.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/platform/service_check.h"
#include "proto/base/error.h"

struct service_change {
	const char *service; /* the one that was named, or another that starts it or needs it */
	const char *how;     /* for people: "recovery actions removed" */
	bool is_setting;     /* false: that other service only stops with the named one */
};

/* Reports each change that services_fix would make, and each other service that a stop would take
 * along; the change is borrowed for the call. Changes nothing. CODE_UNSUPPORTED: the changes could
 * not be made or undone, and the error says what to do by hand. */
enum code services_plan(const char *name,
                        void (*found)(void *context, const struct service_change *change),
                        void *context, struct error *error);

enum { SERVICE_SAVED_WORDS = 2100 };

/* Plain bytes, which a later process on the same host can read from a file. */
struct service_saved {
	char name[SERVICE_NAME_BYTES];
	bool runs; /* services_restore starts it; the caller may change that */
	uint64_t opaque[SERVICE_SAVED_WORDS];
};

/* Saves the settings of one service that services_fix may change, and whether it runs. */
enum code services_save(const char *name, struct service_saved *saved, struct error *error);

/* Restores the saved settings, and starts the service if `runs` is set. A failed step does not
 * prevent the remaining steps; the last error is returned. CODE_DAMAGED: services_save did not
 * write these bytes. */
enum code services_restore(const struct service_saved *saved, struct error *error);
