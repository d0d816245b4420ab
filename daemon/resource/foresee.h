/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a reload does to the resources that are up here, by the decision that the next worker
 * takes (transition.h). Changes nothing. Knows neither the daemon nor votes.
 */
#pragma once

#include "daemon/resource/runner.h"

enum foreseen {
	FORESEEN_KEPT,
	FORESEEN_RESTARTED,
	FORESEEN_STARTED, /* it is not up now */
	FORESEEN_STOPPED, /* its role does not have it any more */
};

/*
 * Calls `each` for the resources of every role that `asked` has an epoch for and that may stay on
 * this node, first those of the configuration, in its order. `asked->config` is the one to come;
 * `report` is not used. Blocks on the disk. CODE_SYSTEM, CODE_DENIED: the run directory cannot be
 * read.
 */
enum code runner_foresee(const struct runner_cleaning *asked,
                         void (*each)(void *context, uint8_t role, const char *resource,
                                      enum foreseen what),
                         void *context, struct error *error);
