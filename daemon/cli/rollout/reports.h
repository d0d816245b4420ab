/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document of one member says of a role and its resources, for verify.c.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "proto/base/clock.h"

/* A first status or probe that is due later than this is not waited for. */
enum { MONITOR_MS = 65000 };

const cJSON *report_role(const cJSON *status, const char *name);
/* What a member reports of itself as a node of the role; NULL: it is none, or did not answer. */
const cJSON *report_own(const cJSON *status, const char *role);
/* Makes the span at least as long as a number of milliseconds from a document. */
void report_raise_to(struct span *span, double ms);
/* Whether the last failure in such a report is that recent. A node still counts the failures of a
 * role that was removed and is added again. */
bool report_has_failed_since(const cJSON *report, struct instant since);
bool report_is_critical(const cJSON *resource, const char *role);
/* The first critical resource that is not up; NULL: there is none. */
const cJSON *report_missing(const cJSON *role);
/* The first critical resource whose status or probes have yet to succeed; NULL: there is none. */
const cJSON *report_unverified(const cJSON *status, const char *role);
/* *worst: the critical resource with the most of them. */
double report_restarts(const cJSON *status, const char *role, const cJSON **worst);
/* Among the critical resources of the role that run everywhere, the first that the member of this
 * document reports in that state on itself; NULL: there is none. */
const cJSON *report_instance(const cJSON *status, const char *role, const char *state);
bool report_is_left_down(const cJSON *resource);
/* Its start has ended on its owner, whatever has become of its resources since. */
bool report_has_come_up(const cJSON *role);
/* Whether a role starts or stops anywhere; another one may be waiting for that. */
bool report_has_transition(const cJSON *status);
/* Whether a copy of replicated data is the primary, or receives from it. */
bool report_is_connected(const cJSON *copy);
/* Prints that a wanted role is not up, or which resources it runs without, if that is so. */
void report_print_remarks(const cJSON *seen, const char *name);
/* Prints why the role is not up. `answers` has the documents of all members. */
void report_print_not_up(const cJSON *status, const char *name, const cJSON *answers);
