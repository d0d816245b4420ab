/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which version was in use on this host before: push keeps it, and rollback returns to it. The
 * operator edits the file in its place, so what it replaces is only on other members.
 */
#pragma once

#include "daemon/cli/commands.h"
#include "daemon/cli/config_target.h"

/* All borrowed. */
struct source {
	const struct target_site *site;
	const struct target *targets;
	unsigned count;
};

/* Stores it as failoverd.ini.previous of this host. */
enum exit_code source_save(const struct source *source);

/* Reads the version that site->version is about to replace. False: no member has it. */
bool source_replaced(const struct source *source, struct version *version);

/* Whether the daemon of this host uses this version, or one that means the same. */
bool source_is_in_use(const struct source *source, const struct version *version);

/* What a rollback returns to. `version` comes as the previous one, or as the file itself where no
 * other was in use. If the file was edited and is not in use, *version becomes what is: else a
 * rollback of the edit would take all members two versions back. */
enum exit_code source_choose(const struct source *source, struct version *version);

/* Whether a daemon could run by this file. */
bool source_is_usable(const char *path);
