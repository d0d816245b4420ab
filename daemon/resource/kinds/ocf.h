/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Read-only queries of an OCF resource agent: `meta-data` and `validate-all`.
 */
#pragma once

#include "config/ocf.h"
#include "daemon/child/program.h"
#include "daemon/resource/resource.h"

struct ocf_answer {
	struct child_end end;
	size_t length;
	char text[METADATA_BYTES]; /* the agent's output, truncated to this size */
};

enum { OCF_ASK_S = 10 }; /* the timeout of a query: twice what agents advise for these actions */

/* Runs the agent's action as `user`, or as this process's user if `user` is NULL. Blocks for at
 * most OCF_ASK_S. Returns CODE_SYSTEM if the agent could not be run or took too long. */
enum code ocf_ask(const struct config_resource *config, const char *action, const struct user *user,
                  struct ocf_answer *answer, struct error *error);
