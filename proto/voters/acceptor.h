/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The acceptor of single-decree Paxos.
 */
#pragma once

#include "proto/base/generation.h"

/* Answers `ballot`, which asks for a promise, or to accept `proposal` if that is a change. True:
 * *own has changed, and must be on disk before it is said. */
bool acceptor_answer(struct succession *own, uint64_t ballot, struct change proposal);
