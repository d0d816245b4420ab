/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Forecasts on the control socket: the verbs what-if, plan-move, plan-drain and plan-roll.
 */
#pragma once

#include "daemon/base/control_request.h"
#include "daemon/control/control.h"
#include "proto/explain/forecast.h"

/*
 * Answers or refuses the request.
 *   what-if     `members` fail at once
 *   plan-move   `role` moves to each of `members` in turn; without any, to its best other node
 *   plan-drain  each of `members` in turn is drained, to `node` if that is given, and then resumed
 *   plan-roll   as plan-drain, and then the last of `members` fails
 * The answer is about the last step, or the first that would be refused: then "possible" is false.
 */
void what_if_answer(const struct member *member, struct control_client *client,
                    const struct control_request *request, struct instant now);
