/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The page /outages. The daemon is asked for the journals only when a client wants the page and a
 * role has changed since the page was made, and at most once a second.
 */
#pragma once

#include <microhttpd.h>

#include "tools/status_types.h"

struct outages;

/* Creates the page's state, which lives as long as the process and borrows `run_dir`. Returns NULL
 * if there is no memory or no thread. */
struct outages *outages_open(const char *run_dir);
/* Call this with each status document, or with NULL if the daemon does not answer. Does not
 * block. */
void outages_note_status(struct outages *outages, const struct status *status);
/* Answers a request, or suspends its connection until the page is current; the library then repeats
 * the call. Does not block. */
enum MHD_Result outages_answer(struct outages *outages, struct MHD_Connection *connection);
