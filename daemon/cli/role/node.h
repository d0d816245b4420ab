/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each member's part of `config add-role` is `failoverd internal role-step STEP`. The step reads a
 * JSON object on standard input, because a remote shell would interpret a name such as MSSQL$A.
 *
 *   survey   answers the question of survey.h
 *   fix      saves the settings of "unit", and keeps the host from starting it
 *   stop     stops it
 *   undo     restores what `fix` has saved, once "role" has ended on this node
 *   keep     forgets what `fix` has saved
 *
 * "digest" is that of the new configuration, and names the file with the saved settings. Every step
 * can be repeated, even after a kill.
 */
#pragma once

/* A step that has succeeded prints this, and then a JSON object, in one line. Output of the remote
 * login may precede it. */
#define ANSWER_STEP "role-step: "
