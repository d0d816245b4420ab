/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The page /outages. The daemon is asked for the journals only when a client wants the page and a
 * role has changed since it was made, and at most once a second.
 */
#pragma once

#include <cjson/cJSON.h>
#include <microhttpd.h>

struct outages;

/* NULL: there is no memory or no thread. It lives as long as the process, and borrows `run_dir`. */
struct outages *outages_open(const char *run_dir);
/* Call it with each status; NULL: the daemon does not answer. Does not block. */
void outages_note_status(struct outages *outages, const cJSON *status);
/* Answers a request, or suspends its connection until the page is current; the library then repeats
 * the call. Does not block. */
enum MHD_Result outages_answer(struct outages *outages, struct MHD_Connection *connection);
