/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A policy that answers at random, in place of proto/policy/election.c and the ranks. The linker
 * diverts the calls of proto/member.c here.
 */
#pragma once

/* For all members in this process, until the next call. */
void random_policy_set(bool is_on);
