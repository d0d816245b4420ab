/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One cluster as its witness sees it: in one sentence, and as JSON, which failoverd(8) documents.
 */
#pragma once

#include <cjson/cJSON.h>
#include <uv.h>

#include "daemon/control/control.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct cluster;

enum { VIEW_SCHEMA = 1, VIEW_REASON_BYTES = 336 };

/* The worst first. */
enum standing { STANDING_BAD, STANDING_RISK, STANDING_GOOD };
enum { STANDINGS = STANDING_GOOD + 1 };

/* --- console:
 * What a witness of many clusters answers at its control socket: `version`, and `status` of all
 * clusters or of one. Nothing can be changed there: that is done with files.
 */

struct files;
struct table;

struct console_settings {
	uv_loop_t *loop; /* borrowed until console_close, as are the others */
	const char *run_dir;
	const struct files *files;
	const struct table *table;
};

struct console {
	struct console_settings settings;
	struct control *control; /* owned */
};

enum code console_open(struct console *console, const struct console_settings *settings,
                       struct error *error);
/* Accepts one that is not open. */
void console_close(struct console *console);
