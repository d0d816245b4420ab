/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the kinds are given to end what an earlier incarnation of this daemon left on this host,
 * before the loop runs. The order is that of clean.c; runner.h says when it happens and what is
 * left alone.
 */
#pragma once

#include "daemon/resource/resource.h"
#include "daemon/resource/run_records.h"

struct runner_cleaning;

struct cleaning {
	const struct runner_cleaning *asked;
	const struct config *config;
	struct resource_site site; /* without a loop and a log */
	enum leftover_kind kind;   /* of the records that are looked at now */
	unsigned kinds;            /* of those that were seen, a bit each */
	struct error doubt;        /* about a record that was left alone; CODE_OK: none */
	struct leftover *scripts;  /* with force_for: those to stop at once; owned */
	size_t script_count;
	const struct resource_part *script_part;
	size_t adopted_address_count;
	struct address adopted_addresses[CONFIG_RESOURCES_MAX];
};

/* Fills in what is known of this host. clean_end follows in either case. */
enum code clean_begin(struct cleaning *cleaning, const struct runner_cleaning *asked,
                      struct error *error);
void clean_end(struct cleaning *cleaning);
/* Something was ended: "process 17: ended". */
void clean_report(const struct cleaning *cleaning, const char *resource, const char *what);
/* The role of the record, if it is adopted; ROLES_MAX: none. */
uint8_t clean_adopting_role(const struct cleaning *cleaning, const struct leftover *leftover);
/* What the record of that file name is about, whatever the configuration says now; NULL:
 * unknown. */
const struct resource_part *clean_part_of(const char *name, const struct leftover *leftover);
/* For parts that are processes: kills them and what they started. */
enum code clean_child(const struct cleaning *cleaning, const struct leftover *leftover,
                      struct error *error);
/* The same without a report, for commands that only look: nearly always one is under way. */
enum code clean_quietly(const struct cleaning *cleaning, const struct leftover *leftover,
                        struct error *error);
