/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The control socket of a witness of many clusters. It answers `version`, and `status` of all
 * clusters or of one, as failoverd-witness(7) describes. All changes are made through files.
 */
#pragma once

#include <uv.h>

#include "daemon/control/control.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct config_dir;
struct table;

struct console_settings {
	uv_loop_t *loop; /* all pointers are borrowed until console_close */
	const char *run_dir;
	const struct config_dir *files;
	const struct table *table;
};

struct console {
	struct console_settings settings;
	struct control *control; /* owned */
};

enum code console_open(struct console *console, const struct console_settings *settings,
                       struct error *error);
/* Closes the control socket. Accepts a console that is not open. */
void console_close(struct console *console);
