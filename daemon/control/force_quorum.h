/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Verbs "plan-force" and "force-quorum": what it would mean to declare the voters, and the act.
 */
#pragma once

#include "daemon/base/control_request.h"
#include "daemon/control/control.h"
#include "proto/member.h"

struct force_way {
	const struct member *member; /* borrowed, as is the next */
	void *context;
	void (*step)(void *context, const struct event *event);
};

/* Changes nothing. */
void force_plan(const struct force_way *way, struct control_client *client,
                const struct control_request *request);
/* Answers at once; the status shows when the voters are stored, and when they count. */
void force_quorum(const struct force_way *way, struct control_client *client,
                  const struct control_request *request);
