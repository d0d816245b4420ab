/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which configuration the daemon has applied, which one it is to apply next, and what the disk
 * knows about the edit between the two.
 *
 * The daemon's account can write these records, so they hold a local_digest and no text. They only
 * select between the configuration file and its applied copy (versions.h). The state directory also
 * has the worker's own print of the applied configuration, which is never run, and only serves to
 * refuse an edit if that copy is missing. Every function blocks on the disk.
 */
#pragma once

#include "config/edit.h"
#include "proto/state/snapshot_state.h"

/* Returns the digest of the configuration that the last worker used, even before a reboot, or 0 if
 * it is unknown. */
uint64_t applied_digest(const char *state_dir);
/* Records the digest of the applied configuration and its print in `run_dir`, without syncing. If
 * the write fails, the applied digest becomes unknown. Removes the file APPLIED_FORCE. */
void applied_record(const char *state_dir, const char *run_dir, uint64_t digest);

/* An operator creates this file in the state directory to override edit_judge_without_copy once. */
extern const char APPLIED_FORCE[];

/* A configuration that has been judged, and that the next worker is to use. */
struct accepted {
	uint64_t digest;  /* the configuration's local_digest; 0 if none was accepted */
	uint64_t stopped; /* the roles to be stored as stopped; see struct edit_verdict */
	uint64_t kept;    /* equal to `digest` if an edit of the file is to be ignored, else 0 */
};

struct accepted accepted_read(const char *run_dir);
/* Writes the acceptance record. Returns false if the run directory cannot be written. */
bool accepted_write(const char *run_dir, struct accepted accepted);
void accepted_remove(const char *run_dir);
/* Adds a "stopped" record to *durable for each role in accepted.stopped that has no record yet.
 * Does no I/O. */
void accepted_stop_roles(struct accepted accepted, const struct setup *setup,
                         struct durable *durable);

/* Adds to *edit the facts that need no running daemon: role records, stored votes, strays and
 * retired keys. edit->before and edit->after must be set. Facts that cannot be read stay unknown. A
 * member that has a state is_blind, until the caller adds what a daemon knows. */
void edit_read_facts(struct edit *edit, const char *state_dir, const char *run_dir);

/* Judges `after`, which must name this member, by what the state directory knows. There is no
 * objection if it is the applied configuration, or if the member has no state to lose. */
struct edit_verdict edit_judge_without_copy(const struct config *after, const char *state_dir,
                                            const char *run_dir);
