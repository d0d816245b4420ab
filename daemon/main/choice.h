/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Chooses the configuration of a guard or a worker: the file, or the copy of what was applied last.
 * Only a reload or a start applies an edit, and only one that edit_judge accepts. A process that
 * follows a crash or an upgrade continues with the applied configuration. If this host has no copy
 * of that, the file is used unless the stored state objects to it.
 */
#pragma once

#include "daemon/main/host.h"
#include "daemon/state/applied.h"

struct choice {
	bool is_file;
	/* the acceptance record; zeroed unless it is for the chosen configuration */
	struct accepted accepted;
	struct error refusal; /* why the file cannot be applied; CODE_OK: there is no objection */
};

/* Reads the key and the chosen configuration into *host, and prints failures to stderr. If
 * `is_start`, the caller passes choice->accepted on to the worker. Changes no file. Blocks on the
 * disk. */
enum exit_code choice_open(struct host **host, const struct options *options, bool is_start,
                           struct choice *choice);
