/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The local console: the page of the dashboard, for one browser, with the commands that words.h
 * permits and the rights of the user who started it. See failoverd-console(7).
 */
#pragma once

#include <microhttpd.h>

#include "daemon/main/options.h"
#include "daemon/tools/web/site.h"

struct local_console;

/* It lives as long as the process, and borrows `site` and `options`. Blocks to ask the daemon.
 * CODE_DENIED: this user may give no commands. */
enum code local_console_open(struct local_console **console, struct site *site,
                             const struct options *options, struct error *error);
/* Prints the address for the server at `authority`, "ADDRESS:PORT", and opens it if the options say
 * so. From now on a thread runs the commands, and ends the process when its time has come. */
enum code local_console_begin(struct local_console *console, const char *authority,
                              struct error *error);

/* One call of the web server for a request. */
struct console_call {
	struct MHD_Connection *connection;
	const char *method, *path, *upload;
	size_t *upload_length;
	void **request;   /* NULL at first; the server frees it when the request has ended */
	bool is_streamed; /* a result: the response lasts as long as a command */
};

/* From any thread. */
enum MHD_Result local_console_answer(struct local_console *console, struct console_call *call);
