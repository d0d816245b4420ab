/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The deputy, a child of the guard that stands in for it. Without the deputy, one command that
 * kills or suspends both the guard and the worker would leave a role running beside its next owner.
 */
#pragma once

#include "daemon/platform/guard_watch.h"

/* Enforces the leases of `run_dir` whenever the guard does not, and returns when this deputy is no
 * longer needed. Returns true if this process has to become the next guard. */
bool deputy_run(struct guard_watch *watch, const char *run_dir, const char *state_dir);
