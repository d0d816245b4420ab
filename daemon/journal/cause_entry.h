/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record of a cause as an entry of the journal, and back. Pure.
 */
#pragma once

#include "daemon/journal/entry.h"
#include "proto/cause/causes.h"

void cause_entry_make(const struct setup *setup, const struct cause *cause, struct instant now,
                      struct journal_entry *entry);

/* What a `cause` entry says beyond its role, its epoch, its `peer` (the owner) and `asked_on`. */
struct recorded {
	const struct journal_entry *entry; /* borrowed; nullptr if there is no record */
	enum cause_code code;
	uint8_t revision;
	bool is_planned;
	int64_t interruption;
	int64_t time_ms;  /* when the cause was decided or noticed, by the entry's clock */
	const char *text; /* borrowed from the entry */
};

/* Returns no record for an entry of another event, or with a cause that is unknown here. */
struct recorded cause_entry_read(const struct journal_entry *entry);
/* Returns whether a record says more about a change than another record of the same change. */
bool cause_entry_is_better(const struct recorded *record, const struct recorded *than);

/* Restores the records from the journal of a daemon that has no other memory of them. Initialize
 * the other fields to zero. */
struct recall {
	struct causes *causes;
	int64_t now_ms; /* the wall clock at the member's start */
	/* For each role, the epoch that was acquired and whose end is not in the journal, or 0. */
	uint64_t held[ROLES_MAX];
};

/* Returns whether recall_take needs the entries of this event. */
bool recall_needs(const char *event);
/* Call this for each entry, oldest first. */
void recall_take(struct recall *recall, const struct journal_entry *entry);
/* Records why the roles ended that the previous daemon still held. */
void recall_finish(const struct recall *recall);
