/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a member remembers of its earlier incarnations, and what the log says of that.
 */
#pragma once

#include <stdbool.h>

#include "daemon/state/state_file.h"
#include "proto/base/error.h"
#include "proto/state/state.h"

struct log;

struct recall {
	const char *directory; /* of the state */
	struct state_owner owner;
	struct log *log;
	const char *head; /* of each line: "", or whose state it is */
};

/* Reads the state at start; blocks. `remembered`: *durable is set; else the member starts as new.
 * What is damaged is set aside. Errors are those of store_load. */
enum code recall_state(const struct recall *recall, struct durable *durable, bool *remembered,
                       struct error *error);

/* That a member is to join is a file in the directory of its state, until the state says so itself:
 * so it survives a crash, applies to one start and not to each worker, and can be asked for where a
 * service manager types the command. All of these block. */
enum code recall_ask_to_join(const char *directory, struct error *error);
bool recall_is_asked_to_join(const char *directory);
void recall_has_joined(const char *directory);
