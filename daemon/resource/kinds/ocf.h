/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Read-only queries of an OCF resource agent: `meta-data` and `validate-all`.
 */
#pragma once

#include "config/ocf.h"
#include "daemon/resource/resource.h"
#include "daemon/run/program.h"

struct ocf_answer {
	struct child_end end;
	size_t length;
	char text[METADATA_BYTES]; /* what it wrote; more is left out */
};

enum { OCF_ASK_S = 10 }; /* twice what agents advise for these actions */

/* Runs the action as `user`; NULL: as this process. Blocks for at most OCF_ASK_S. CODE_SYSTEM: it
 * could not be run, or took too long. */
enum code ocf_ask(const struct config_resource *config, const char *action, const struct user *user,
                  struct ocf_answer *answer, struct error *error);
