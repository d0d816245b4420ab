/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a process needs to enforce expired leases (lease_expiry.h) without a configuration: the
 * ledger, the permits that say what it may kill, and the way to reboot the host.
 */
#pragma once

#include "daemon/enforce/lease_expiry.h"
#include "daemon/enforce/validate.h"

struct enforcer {
	struct shared_memory *memory; /* owned; set by the caller */
	struct network *network;
	struct log *log;
	/* NULL if this process can kill no more than the worker's account can */
	struct permits *permits;
	bool has_refused;           /* a refusal to kill something has been logged */
	struct instant quiet_until; /* no further failure to release is logged before this time */
	struct last_resort last_resort;
};

/* Opens all but the memory. Block signals first, because the log's thread must not receive any. */
enum code enforcer_open(struct enforcer *enforcer, const char *run_dir, const char *state_dir,
                        struct error *error);
void enforcer_close(struct enforcer *enforcer); /* accepts one that is partly open */

/* Releases what is due at `now`, or everything, and returns when to check again. */
struct instant enforcer_release(struct enforcer *enforcer, struct instant now, bool everything);
/* Releases what has become due while no daemon ran; see guard_enforce_late. */
void enforcer_catch_up(struct enforcer *enforcer);
/* Reboots this host if that is due, and returns when to check again. */
struct instant enforcer_escalate(struct enforcer *enforcer);
