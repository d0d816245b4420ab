/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reversibly handing a service of the host over to a role: listing what services_fix and a stop
 * would change, and saving and restoring those settings. All functions block, and need the rights
 * of an administrator.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/service_check.h"
#include "proto/base/error.h"

struct service_change {
	const char *service; /* the named service, or another service that starts or needs it */
	const char *how;     /* describes the change: "recovery actions removed" */
	bool is_setting; /* false if this service is merely stopped along with the named service */
};

/* Reports each change that services_fix would make, and each other service that a stop would take
 * along; the change is borrowed for the call. Changes nothing. Returns CODE_UNSUPPORTED if the
 * changes could not be made or undone; the error then says what to do by hand. */
enum code services_plan(const char *name,
                        void (*found)(void *context, const struct service_change *change),
                        void *context, struct error *error);

enum { SERVICE_SAVED_WORDS = 2100 };

/* The saved settings of a service, as plain bytes that a later process on the same host can read
 * from a file. */
struct service_saved {
	char name[SERVICE_NAME_BYTES];
	bool runs; /* services_restore starts the service; the caller may change this */
	uint64_t opaque[SERVICE_SAVED_WORDS];
};

/* Saves the settings of one service that services_fix may change, and whether it runs. */
enum code services_save(const char *name, struct service_saved *saved, struct error *error);

/* Restores the saved settings, and starts the service if `runs` is set. A failed step does not
 * prevent the remaining steps; the last error is returned. Returns CODE_DAMAGED if services_save
 * did not write these bytes. */
enum code services_restore(const struct service_saved *saved, struct error *error);
