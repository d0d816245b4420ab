/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why the resources of a role start or stop here, in one word, and which member owned the role
 * before: for their commands. No rule reads it. Private to proto/.
 */
#pragma once

#include "proto/state/member_state.h"

/* `member` owns the role at a later epoch than all before it. */
void cause_see_owner(struct role *role, uint64_t member, uint64_t epoch);

/* This member has just won the role: remembers why it starts, before it counts as its owner. */
void cause_take(struct member *m, uint8_t r);

/* Never NULL. */
const char *cause_of_start(const struct claim *claim);
const char *cause_of_release(const struct claim *claim);
