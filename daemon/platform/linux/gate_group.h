/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The gate's program at control groups, as links that belong to their files in the gate's
 * directory. Knows neither whose groups they are nor how they are found.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/linux/gate_load.h"
#include "proto/base/error.h"

/* Attaches the program to the group, an open directory that stays the caller's, unless it is there,
 * and sets the slots that count for it. CODE_UNSUPPORTED, CODE_SYSTEM. */
enum code gate_group_attach(const struct gate_load *load, const char *directory, int group,
                            uint64_t slots, struct error *error);
/* Nothing of the groups that have a slot among `expired` and none among `valid` passes any more,
 * whatever becomes of the slots, until gate_group_attach. */
void gate_group_fence(const struct gate_load *load, const char *directory, uint64_t expired,
                      uint64_t valid);
/* Removes the files of groups that have neither processes nor sockets any more. */
void gate_group_forget_gone(const struct gate_load *load, const char *directory);
