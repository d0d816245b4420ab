/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which configuration the daemon has applied, which one it is to apply next, and what the disk
 * knows about the edit between the two.
 *
 * The daemon's account can write these records, so they hold a local_digest and no text. They only
 * select between the configuration file and its applied copy (versions.h). Every function blocks on
 * the disk.
 */
#pragma once

#include "config/edit.h"
#include "proto/state/snapshot_state.h"

/* The configuration that the last worker has used, even before a reboot; 0: unknown. */
uint64_t applied_digest(const char *state_dir);
/* After a failure the digest is unknown. Does not sync. */
void applied_record(const char *state_dir, uint64_t digest);

/* A configuration that has been judged, and that the next worker is to use. */
struct accepted {
	uint64_t digest;  /* 0: there is none */
	uint64_t stopped; /* as in struct edit_verdict */
	uint64_t kept;    /* equal to `digest` if an edit of the file is to be ignored, else 0 */
};

struct accepted accepted_read(const char *run_dir);
/* False: the run directory cannot be written. */
bool accepted_write(const char *run_dir, struct accepted accepted);
void accepted_remove(const char *run_dir);
/* Gives the roles in accepted.stopped a record that says so, unless they have one. No I/O. */
void accepted_stop_roles(struct accepted accepted, const struct setup *setup,
                         struct durable *durable);

/* Adds the facts that need no running daemon: records, stored votes, strays and retired keys.
 * edit->before and edit->after must be set. What cannot be read stays unknown. */
void edit_read_facts(struct edit *edit, const char *state_dir, const char *run_dir);
