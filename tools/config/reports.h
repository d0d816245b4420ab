/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document of one member says of a role and its resources, for verify.c.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/base/clock.h"

/* After a configuration change, a resource's first status check or probe is waited for at most this
 * long. */
enum { MONITOR_MS = 65000 };

const cJSON *report_role(const cJSON *status, const char *name);
/* Returns what a member reports about itself as a node of the role, or NULL if it is not one of the
 * role's nodes or did not answer. */
const cJSON *report_own(const cJSON *status, const char *role);
/* Makes the span at least as long as a number of milliseconds from a document. */
void report_raise_to(struct span *span, double ms);
/* Returns whether the last failure in a node's report happened after `since`. A node still counts
 * the failures of a role that was removed and is added again. */
bool report_has_failed_since(const cJSON *report, struct instant since);
bool report_is_critical(const cJSON *resource, const char *role);
/* Returns the role's first critical resource that is not up, or NULL. */
const cJSON *report_missing(const cJSON *role);
/* Returns the role's first critical resource whose status or probes have yet to succeed, or
 * NULL. */
const cJSON *report_unverified(const cJSON *status, const char *role);
/* Counts the restarts of the role's critical resources, and sets *worst to the resource with the
 * most. */
double report_restarts(const cJSON *status, const char *role, const cJSON **worst);
/* Returns the first critical resource of the role that runs everywhere and is in `state` on the
 * member that wrote `status`, or NULL. */
const cJSON *report_instance(const cJSON *status, const char *role, const char *state);
bool report_is_left_down(const cJSON *resource);
/* Returns whether the role has finished starting on its owner, whatever its resources have done
 * since. */
bool report_has_come_up(const cJSON *role);
/* Returns whether any role is starting or stopping; another role may be waiting for that. */
bool report_has_transition(const cJSON *status);
/* Whether a copy of replicated data is the primary, or receives from it. */
bool report_is_connected(const cJSON *copy);
/* Prints that a wanted role is not up, or which resources it runs without, if that is so. */
void report_print_remarks(const cJSON *seen, const char *name);
/* Prints why the role is not up. `answers` has the documents of all members. */
void report_print_not_up(const cJSON *status, const char *name, const cJSON *answers);
