/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The probes of one resource: a second source of reports, beside its kind. They report that the
 * resource is up when all have succeeded, and that it has failed when one has failed; the
 * reconciler decides what follows. The runner tells them what it asks of the kind, and what the
 * kind reports. All functions accept a resource without probes.
 *
 * Each probe runs in its own process every probe_interval, one run at a time. A run that exceeds
 * probe_timeout is killed with its children, counts as failed, and is repeated at once. So a hung
 * resource is reported within probe_interval plus probe_fall times probe_timeout.
 */
#pragma once

#include <stdint.h>

#include "daemon/resource/probe/run.h"
#include "daemon/resource/resource.h"

/* Opens the probes of a resource whose kind is open. They have to be closed even after an error. */
enum code probing_open(struct resource *resource, struct error *error);
void probing_close(struct resource *resource);

/* Restores what an earlier worker's probes have found; called before the kind's `adopt`. */
void probing_restore(struct resource *resource);
/* Takes what the kind's `adopt` has found, and returns what holds for the whole resource. */
enum found probing_adopt(struct resource *resource, enum found found);
void probing_note_start(struct resource *resource);
/* Ends the probes, because the resource is to be stopped or killed. */
void probing_note_stop(struct resource *resource);
/* Returns whether the kind's `start` has to wait, because node probes have not succeeded. */
bool probing_delays_start(const struct resource *resource);
/* Returns whether the kind's `stop` has to wait: a probe that still runs may use what is being
 * stopped. */
bool probing_delays_stop(const struct resource *resource);
/* Takes a report of the kind, and returns whether it holds for the whole resource. REPORT_UP does
 * not, because the probes have to succeed first. */
bool probing_take_report(struct resource *resource, enum kind_report report);
/* Starts the standby probes of a resource that is down, unless its role is here and the resource
 * is only down for a restart. */
void probing_note_down(struct resource *resource);
/* Takes an observation of the kind. If the resource runs again after an ignored failure, the probes
 * begin again, because it must pass them too. */
void probing_note_observation(struct resource *resource);
/* Returns whether a recheck has to ask the kind: not if only a probe has failed. */
bool probing_needs_kind(const struct resource *resource);
/* Makes the probes count again after a failure that was deferred. */
void probing_recheck(struct resource *resource);

/* Returns whether any probe of the resource has yet to succeed since the resource was started or
 * adopted. */
bool probing_is_pending(const struct resource *resource);
/* Returns how many times in a row a probe has failed without failing the resource yet. */
uint8_t probing_failures(const struct resource *resource);

/* Stops probing after a start has timed out. Returns ": " followed by the last probe failure, or
 * "". */
const char *probing_give_up(struct resource *resource);
/* Returns how long after the beginning of a stop the processes of a hung resource are killed, or 0
 * if the probes have not found it hung. Call it before probing_note_stop, which forgets that. */
struct span probing_kill_after(const struct resource *resource);
