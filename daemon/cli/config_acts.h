/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The acts of `failoverd config` in their files; which one is meant is decided in config.c.
 */
#pragma once

#include "config/config.h"
#include "daemon/cli/commands.h"

enum exit_code config_diff_member(const struct options *options); /* diff MEMBER */

/* On the host where the operator is. */
enum exit_code config_push(const struct options *options);     /* push -- COMMAND WORD... */
enum exit_code config_rollback(const struct options *options); /* rollback [-- COMMAND WORD...] */

/* For a command that is about to edit the file, `config`, and push it: whether that file is in use
 * here, and every member can be reached and accepts it. Changes nothing; prints the reasons. */
enum exit_code config_prepare(const struct options *options, const char *verb,
                              struct config *config);

#define CONFIG_PUSH_EXAMPLE "failoverd config push -- ssh root@%m"

/* The same as a rollback, on this host alone. */
enum exit_code config_rollback_here(const struct options *options);

/* What these run on each member, this host among them. */
enum exit_code config_receive(const struct options *options); /* receive DIGEST [--force] */
enum exit_code config_switch(const struct options *options);  /* switch DIGEST [back] */
enum exit_code config_discard(const struct options *options); /* discard */
enum exit_code config_send(const struct options *options);    /* send */

#define SWITCH_BACK "back" /* the switch undoes the last one, and so retires no key */

/* The first words of a line by which they answer; a digest follows. Other lines may stand before,
 * from the login of the other host. */
#define ANSWER_STAGED    "staged "        /* of receive */
#define ANSWER_SWITCHED  "switched "      /* of switch: the daemon uses it */
#define ANSWER_INSTALLED "installed "     /* of switch: no daemon runs */
#define ANSWER_WAITS     "waits: "        /* of switch: why another member has to be first */
#define ANSWER_TEXT      "configuration " /* of send: the text follows in the next line */
