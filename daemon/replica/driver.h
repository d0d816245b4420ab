/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the verbs of one driver, each within its time limit, and keeps track of the server that
 * `start` leaves behind. Nothing of it is in the guard's ledger: a replica needs no lease.
 */
#pragma once

#include "daemon/resource/resource.h"
#include "daemon/resource/run_record.h"
#include "proto/state/copy_state.h"

/* Its texts are redacted. */
struct driver_result {
	bool has_failed; /* by its own word, or it was killed */
	bool has_status;
	bool is_unready;           /* that status has ready=no */
	bool is_recovering;        /* that status has recovering=yes */
	bool fails_to_archive;     /* that status has archiving-fails=yes */
	struct copy_status status; /* what was printed, and `asked_at` */
	char detail[DETAIL_BYTES]; /* of that status */
	char reason[DETAIL_BYTES]; /* its last line for people, or what else went wrong; or "" */
	char kept[DETAIL_BYTES];   /* its last line about data that it has put aside; or "" */
};

struct driver_options {
	const struct resource_site *site;     /* borrowed until driver_close */
	const struct config_resource *config; /* copied, as is the role's name */
	const char *role;
	const char *secret; /* DRIVER_SECRET_BYTES, borrowed; it is read again for each verb */
	/* From the loop. Nothing of the verb runs any more, unless it cannot be killed. */
	void (*ended)(void *context, const struct driver_result *result);
	/* The verb has reported progress, and its time limit has begun again. */
	void (*progressed)(void *context);
	void *context;
};

struct driver;

/* Starts nothing. May block on the name service. NULL: out of memory. */
struct driver *driver_open(const struct driver_options *options);
/* Kills a verb that is under way; the server stays. Accepts NULL. */
void driver_close(struct driver *driver);
const struct config_resource *driver_config(const struct driver *driver);

/* Takes over the server of an earlier worker, if there is one. Before the first verb. */
enum code driver_adopt(struct driver *driver, struct error *error);
/* One at a time; `ended` follows. A verb that starts the server first kills what is left of the
 * last one, and `stop` does so afterwards. */
void driver_run(struct driver *driver, enum copy_verb verb, const struct copy_order *order,
                struct occasion occasion);
/* Kills the verb. True: it was `status`, which is over now, and `ended` does not follow. */
bool driver_cancel(struct driver *driver);
/* Kills what `start` has left. False: there is nothing. */
bool driver_kill_server(struct driver *driver);
/* The last line for people of the verb under way, redacted; "": none. */
void driver_progress(const struct driver *driver, char text[DETAIL_BYTES]);

/* The record DRIVER_RECORD says that the copy may run, and how to stop it. */
#define DRIVER_RECORD "copy"
#define DRIVER_SERVER "server"
void driver_record(const struct driver *driver);
void driver_forget(const struct driver *driver);
/* For the cleanup. That of DRIVER_RECORD comes first. */
extern const struct resource_part driver_parts[];
