/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a node from a role across a reload or a crash of its worker, if the node yields that role
 * because it differs from the others in a [match] or its clock. A new worker has nothing to compare
 * with yet. Without this record, it would offer the node for the role meanwhile.
 */
#pragma once

#include "config/config.h"
#include "daemon/io/handover.h"
#include "daemon/readiness/host_role.h"
#include "daemon/readiness/match/matcher.h"
#include "proto/member.h"

/* All pointers are borrowed for as long as the record is used. */
struct yield_record_settings {
	const struct config *config;
	const struct member *member;
	const struct host_role *roles; /* one for each role of the configuration */
	const struct matcher *matcher; /* NULL if there are no matches */
	struct handover *handover;
	void *context;
	fitness_hook *fitness; /* called with CONDITION_YIELDED */
};

struct yield_record {
	struct yield_record_settings settings;
	struct instant opened_at;
	uint64_t recorded; /* the roles that have an entry in the hand-over record, as bits */
};

/* Raises CONDITION_YIELDED for each role that the previous worker yielded. Call this before the
 * first heartbeat. The record owns nothing, and needs no closing. */
void yield_record_open(struct yield_record *record, const struct yield_record_settings *settings,
                       struct instant now);

/* Ends CONDITION_YIELDED once this worker has read its own matches and has had time to hear the
 * other nodes' reports, or if no other node can own the role. Records which roles this node yields
 * now. Call this in each turn of the loop; it does no I/O. */
void yield_record_turn(struct yield_record *record, struct instant now);
