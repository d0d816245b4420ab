/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Predicates of rules about resources, and what ends an ownership although votes flow: watchdog,
 * fence agents and probes. For the table of rules.c.
 */
#pragma once

#include "config/rules.h"

bool required_watchdog_does_not_fit(const struct subject *on, struct evidence *evidence);
bool wanted_watchdog_does_not_fit(const struct subject *on, struct evidence *evidence);
/* Of a section [fence NODE N]. */
bool fence_turn_is_missing(const struct subject *on, struct evidence *evidence);
bool fence_is_unused(const struct subject *on, struct evidence *evidence);
/* Of a resource. */
bool lease_has_no_probe(const struct subject *on, struct evidence *evidence);
bool probes_are_too_slow(const struct subject *on, struct evidence *evidence);
bool probe_outlasts_lease(const struct subject *on, struct evidence *evidence);
bool start_is_too_slow(const struct subject *on, struct evidence *evidence);
bool resource_is_unlisted(const struct subject *on, struct evidence *evidence);
/* Of a role. */
bool fence_is_missing(const struct subject *on, struct evidence *evidence);
bool gate_is_not_enough(const struct subject *on, struct evidence *evidence);
bool proof_is_missing(const struct subject *on, struct evidence *evidence);
