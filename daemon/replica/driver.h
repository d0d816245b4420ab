/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the verbs of one driver, each within its timeout, and keeps track of the server that `start`
 * leaves running. None of these processes is in the guard's ledger, because a replica needs no
 * lease.
 */
#pragma once

#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"
#include "proto/state/copy_state.h"

/* The outcome of a driver verb. All texts in it are redacted. */
struct driver_result {
	bool has_failed; /* the verb reported a failure, or was killed */
	bool has_status;
	bool is_unready;           /* the printed status has ready=no */
	bool is_recovering;        /* the printed status has recovering=yes */
	bool fails_to_archive;     /* the printed status has archiving-fails=yes */
	int64_t process;           /* the value of process= in the printed status, or 0 */
	struct copy_status status; /* the status that the driver printed, plus `asked_at` */
	/* the paths in the printed status; borrowed until the next verb, and only with a status */
	const struct disk_paths *disks;
	char detail[DETAIL_BYTES]; /* the value of detail= in the printed status */
	/* the verb's last human-readable line, or another description of the failure, or "" */
	char reason[DETAIL_BYTES];
	char kept[DETAIL_BYTES]; /* the verb's last line about data that it has set aside, or "" */
};

struct driver_options {
	const struct resource_context *context; /* borrowed until driver_close */
	const struct config_resource *config;   /* copied, as is the role's name */
	const char *role;
	const char *secret; /* a borrowed buffer of DRIVER_SECRET_BYTES, read again for each verb */
	/* Called from the event loop when a verb has ended. None of the verb's processes is still
	 * running, unless it cannot be killed. */
	void (*ended)(void *owner, const struct driver_result *result);
	/* Called for each progress= line of the verb; see driver_progress. */
	void (*progressed)(void *owner);
	void *owner; /* passed to the callbacks */
};

struct driver;

/* Creates a driver without starting anything. May block on the name service. Returns NULL if out of
 * memory. */
struct driver *driver_open(const struct driver_options *options);
/* Frees the driver and kills a running verb; the server keeps running. Accepts NULL. */
void driver_close(struct driver *driver);
const struct config_resource *driver_config(const struct driver *driver);

/* Adopts the server that an earlier worker started, if there is one. Must be called before the
 * first verb. */
enum code driver_adopt(struct driver *driver, struct error *error);
/* Runs a verb; the `ended` callback follows. Only one verb may run at a time. A verb that starts
 * the server first kills the remaining processes of the previous server; `stop` kills them when it
 * has finished. */
void driver_run(struct driver *driver, enum copy_verb verb, const struct copy_order *order,
                struct resource_reason reason);
/* Returns whether the verb may leave a server running. */
bool driver_verb_starts_server(enum copy_verb verb, const struct copy_order *order);
/* Kills the running verb. Returns true if the verb was `status`, which is then over at once,
 * without a call of `ended`. */
bool driver_cancel(struct driver *driver);
/* Kills the processes that `start` left running. Returns false if there are none. */
bool driver_kill_server(struct driver *driver);
/* Writes how far the last verb has come, redacted, to `text`: its last progress= line, or the last
 * human-readable line of a running `rebuild`. Writes "" if there is none. */
void driver_progress(const struct driver *driver, char text[DETAIL_BYTES]);

/* The run record DRIVER_RECORD states that the copy may be running, and how to stop it. */
#define DRIVER_RECORD "copy"
#define DRIVER_SERVER "server"
void driver_record(const struct driver *driver);
void driver_forget(const struct driver *driver);
/* The parts of a driver that have run records, for the startup cleanup. DRIVER_RECORD comes
 * first. */
extern const struct resource_part driver_parts[];
