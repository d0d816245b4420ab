/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Masks the secrets that a program was given in what it prints, including the contents of its
 * secret files.
 */
#pragma once

#include "config/config.h"
#include "daemon/base/buffer.h"

/* What a program was given, and so may repeat in its output. Each field may be NULL. */
struct given {
	const struct config_resource *resource; /* its commands, variables and secret files */
	const struct config *probes_of;         /* a server may log what the probes send it */
	const struct command *command;
	const char *const *environment; /* "NAME=value" strings, terminated by NULL */
	const struct agent_options *options;
	const struct command *secret_files;
};

/* The secrets of one run of a program. All zero is a mask without secrets. */
struct mask {
	struct buffer secrets; /* consecutive zero-terminated strings */
	struct command unread; /* the secret files that have not been read yet */
};

/* Collects the secrets of `given`, which is not needed afterwards. Reads no file. */
void mask_open(struct mask *mask, const struct given *given);
/* Reads the secret files unless that has been done. Call this when the program has just read them,
 * because a file can change while the program runs. May block on the disk. */
void mask_read_files(struct mask *mask);
/* Replaces the secrets in a line of output, in place. Empties the line if the secrets are not all
 * known, as when a file cannot be read. May block as mask_read_files does. */
void mask_apply(struct mask *mask, char *line);
void mask_close(struct mask *mask); /* wipes the secrets */

/* Masks a single line, as mask_apply does. */
void redact_output(const struct given *given, char *line);
