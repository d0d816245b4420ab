/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `config push` as a step of other commands.
 */
#pragma once

#include "config/config.h"
#include "daemon/base/buffer.h"
#include "daemon/cli/rollout/reach.h"
#include "daemon/main/options.h"
#include "daemon/state/versions.h"

/* The operands are the command that reaches a member. `invited` already has the file, or is
 * NULL. */
enum exit_code config_push(const struct options *options, const char *invited);

/* For a command that is about to edit the file, `config`, and push it: whether that file is in use
 * here, and every member can be reached and accepts it. Changes nothing; prints the reasons. */
enum exit_code config_prepare(const struct options *options, const char *caller,
                              struct config *config);

/* A new role that a command has composed in memory. Everything is borrowed. */
struct push_edit {
	struct reach *reach;
	const struct version *base;    /* what every member has now */
	const struct version *version; /* what every member is to have */
	uint8_t self;                  /* the index of this member */
	const char *role;              /* it has to come up */
	const char *service;           /* its resource of type service */
	const char *unfixed; /* members, with commas, whose hosts still start it; may be NULL */
	/* Called when all members have staged the file. False, after a message: the push ends. */
	bool (*before_switch)(void *context);
	void *context;
	struct buffer *problems; /* gets the refusals of members, and the failures of roles */
};

/* Pushes the edit, or only has it checked if options->dry_run is set. A member that has another
 * file than these two refuses. After any failure, the members that have switched go back. Blocks
 * until the role is up. */
enum exit_code config_push_edit(const struct options *options, const struct push_edit *edit);

/* The command line that suits this system, as a static text. */
const char *config_push_example(void);
