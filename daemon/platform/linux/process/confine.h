/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the worker gives up: capabilities and system calls.
 */
#pragma once

#include <stddef.h>

#include "proto/base/error.h"

/* Permanently drops capabilities and filters the system calls of this process, which must have only
 * one thread. See also confine_finish. */
enum code confine_begin(struct error *error);

/* The numbers of the system calls in worker_calls.txt that this architecture has. */
extern const unsigned worker_calls[];
extern const size_t worker_call_count;
