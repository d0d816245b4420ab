/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `config push` as a step of other commands.
 */
#pragma once

#include "config/config.h"
#include "daemon/base/buffer.h"
#include "daemon/main/options.h"
#include "daemon/state/versions.h"
#include "tools/config/reach.h"

/* Pushes the configuration. The operands are the command that reaches a member. `invited` names a
 * member that already has the file, or is NULL. */
enum exit_code config_push(const struct options *options, const char *invited);

/* Prepares for a command that is about to edit and push the file, which is loaded in `config`.
 * Checks that the file is in use here, and that every member can be reached and accepts it. Changes
 * nothing, and prints the reason for a failure. */
enum exit_code config_prepare(const struct options *options, const char *caller,
                              struct config *config);

/* A new role that a command has composed in memory. Everything is borrowed. */
struct push_edit {
	struct reach *reach;
	const struct version *base;    /* the version that every member has now */
	const struct version *version; /* the version that every member is to have */
	uint8_t self;                  /* the index of this member */
	const char *role;              /* the new role, which has to come up */
	const char *service;           /* the new role's resource of type service */
	/* comma-separated members whose hosts still start the service, or NULL */
	const char *unfixed;
	/* Called when all members have staged the file. To end the push, it prints a message and
	 * returns false. */
	bool (*before_switch)(void *context);
	void *context;
	struct buffer *problems; /* receives members' refusals and role failures */
};

/* Pushes the edit, or only has it checked if options->dry_run is set. A member refuses if its file
 * is neither edit->base nor edit->version. After any failure, the members that have switched go
 * back. Blocks until the role is up. */
enum exit_code config_push_edit(const struct options *options, const struct push_edit *edit);

/* Returns an example `config push` command line that suits this system, as static text. */
const char *config_push_example(void);
