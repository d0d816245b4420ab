/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Node probes describe the node rather than their resource (probe_is_of_node). They run for as long
 * as the resource is open, whatever its state. With a weight they set the resource's `penalty`, and
 * without a weight its fitness. Either way `penalty` is PENALTY_UNKNOWN until they have a result.
 */
#pragma once

#include "daemon/resource/resource.h"

/* These serve the functions of probe.h, for a resource that has node probes. */
enum code node_probes_open(struct resource *resource, struct error *error);
void node_probes_close(struct node_probes *all); /* accepts nullptr */
void node_probes_note_adoption(struct node_probes *all);
bool node_probes_delay_start(const struct node_probes *all);

/* A `follow` resource calls this in place of resource_set_fit. Its probes without a weight run only
 * while the followed system is here, and the node is fit once they have succeeded. */
void node_probes_set_presence(struct resource *resource, bool is_here, const char *why);
