/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The acceptor of single-decree Paxos.
 */
#pragma once

#include "proto/base/generation.h"

/* Answers `ballot`, which asks for a promise, or for acceptance if `proposal` is a change. Returns
 * true if *own has changed; it must then be on disk before it is reported. */
bool acceptor_answer(struct succession *own, uint64_t ballot, struct change proposal);
