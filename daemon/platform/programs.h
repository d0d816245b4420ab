/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide: where a program is that has only a name. Runs nothing.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "daemon/platform/standin.h"

/* False: there is none that `user` may run; NULL is the user of this process. May block on the
 * disk; callable from any thread. */
bool platform_find_program(const struct user *user, const char *name, char path[CONFIG_PATH_BYTES]);
/* Likewise a program that gets the rights of this process, and secrets: only where nobody but an
 * administrator can put one. */
bool platform_find_agent(const char *name, char path[CONFIG_PATH_BYTES]);
