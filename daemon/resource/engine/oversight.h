/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the footprints (footprint.h) in step with the runner, and watches the scripts and units
 * that nothing else watches, by what their start has left: processes and containers.
 *
 * Such a resource fails when all of that has ended. If only a part has, or the start has left
 * nothing, its state is unknown: a container may have had a single job to do, and a mount has no
 * process. The status then reports the resource as not monitored.
 */
#pragma once

#include "daemon/resource/footprint.h"

struct runner;
struct oversight;

/* Leaves *oversight NULL if no resource has a footprint; the other functions accept NULL. Blocks
 * while reading the state directory. */
enum code oversight_open(struct oversight **oversight, struct runner *runner, const char *state_dir,
                         struct error *error);
void oversight_close(struct oversight *oversight);
/* Continues with the resources that runner_adopt has found. */
void oversight_adopt(struct oversight *oversight);

/* These are called before the operation of that name, and for each report of a kind. They accept
 * any resource. */
void oversight_start(struct oversight *oversight, const struct resource *resource);
void oversight_reload(struct oversight *oversight, const struct resource *resource);
void oversight_stop(struct oversight *oversight, struct resource *resource);
void oversight_report(struct oversight *oversight, const struct resource *resource,
                      enum kind_report report);
/* Applies an operator's confirmation that a resource whose stop is owed is down. */
void oversight_clear(struct oversight *oversight, const struct resource *resource);

/* Returns why the state of the running resource is unknown (borrowed), or "". */
const char *oversight_doubt(const struct oversight *oversight, const struct resource *resource);
/* Returns the footprint of the resource with this name, or NULL. */
const struct footprint *oversight_footprint(const struct oversight *oversight, const char *name);
/* Returns whether a container in the footprint runs. Accepts NULL. */
bool oversight_sees_container(const struct footprint *footprint);
