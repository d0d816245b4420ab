/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each member's part of `config add-role` is `failoverd internal role-step STEP`. The step reads a
 * JSON object on standard input, because a remote shell would interpret a name such as MSSQL$A.
 *
 *   survey   answers the question of survey.h
 *   fix      saves the settings of "unit" and the "probes", and keeps the host from starting it
 *   stop     stops the unit
 *   disown   confirms that no role of this node has the unit, and that "role" has stopped here
 *   undo     restores what `fix` has saved; "ran", if present, says whether to start the service
 *   keep     forgets what `fix` has saved
 *
 * A login may reach the wrong host. So the object has the member's public "keys", and a host with
 * another key takes no step. It also has a "nonce", which the member signs with its answer.
 *
 * The saved settings are in one file for each service, so a command with other operands finds what
 * an interrupted one has saved. Every step can be repeated, even after a kill.
 */
#pragma once

#include <cjson/cJSON.h>

#include "config/config.h"
#include "tools/role_question_types.h"

/* A successful step prints this prefix and a JSON object on one line, and its signature on the
 * next. Output of the remote login may precede them. */
#define ANSWER_STEP      "role-step: "
#define ANSWER_SIGNATURE "role-step signature: "

/* Adds "keys" and "nonce" to a question for the member. */
void role_step_address(cJSON *question, const struct config_member *member);
/* Returns whether the member has signed `answer` for this question. `signature` is the text after
 * ANSWER_SIGNATURE. */
bool role_step_is_signed(const struct role_question *question, const char *answer,
                         const char *signature, const struct config_member *member);

/* Whether this host has saved settings of the service beside the configuration file `config`, which
 * means that a command has not finished. Blocks while it asks the service manager. */
bool role_step_has_saved(const char *config, const char *unit);
