/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Commands of resources that are acts of this very program: their words, one after the other. Knows
 * no type of resource.
 */
#pragma once

#include "config/config.h"

/* "failoverd internal VERB ACT", whatever was there. */
void act_begin(struct command *command, const char *verb, const char *act);
/* The caller knows that there is room. */
void act_add(struct command *command, const char *word);
