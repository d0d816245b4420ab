/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The local console: the dashboard's page for one browser. It runs the commands that words.h
 * permits, with the rights of the user who started the console. See failoverd-console(7).
 */
#pragma once

#include <microhttpd.h>

#include "daemon/main/options.h"
#include "tools/web/site.h"

struct local_console;

/* Creates the console, which lives as long as the process, and borrows `site` and `options`. Blocks
 * to ask the daemon. Returns CODE_DENIED if this user may not give commands. */
enum code local_console_open(struct local_console **console, struct site *site,
                             const struct options *options, struct error *error);
/* Prints the console's URL for the server at `authority`, "ADDRESS:PORT", and opens it if the
 * options say so. From then on a thread runs the commands, and exits the process when the console
 * times out or is cancelled. */
enum code local_console_begin(struct local_console *console, const char *authority,
                              struct error *error);

/* The arguments of one call from the web server for a request. */
struct console_call {
	struct MHD_Connection *connection;
	const char *method, *path, *upload;
	size_t *upload_length;
	void **request;   /* NULL at first; the server frees it when the request has ended */
	bool is_streamed; /* an output: the response streams for as long as a command runs */
};

/* Handles one call for a request. May be called from any thread. */
enum MHD_Result local_console_answer(struct local_console *console, struct console_call *call);
