/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The pages of failoverd-web, made from the latest status document for as long as that is valid. A
 * request costs the daemon nothing.
 */
#pragma once

#include <microhttpd.h>
#include <stddef.h>

#include "daemon/base/buffer.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "tools/status_types.h"

/* Returns the dashboard, one self-contained page that the build makes from the folder page/. */
const char *dashboard_page(void);
/* Returns a Content-Security-Policy that allows only the dashboard's own script and style. */
const char *dashboard_policy(void);

/* Returns the HTTP status of a role's health check: 200 if this host owns the role by an unexpired
 * lease and the role is up, 404 if there is no such role, and otherwise 503. */
unsigned verdicts_role(const struct status *status, const char *name, struct instant now,
                       struct buffer *text);

struct site;

/* Creates the site, which lives as long as the process. Borrows `hosts`, the list for
 * host_names_init, and `run_dir`. */
enum code site_open(struct site **site, const char *hosts, const char *run_dir,
                    struct error *error);
/* Publishes a status document, and takes ownership of it. */
void site_publish(struct site *site, struct status *status);
/* Publishes why the daemon does not answer. Call it repeatedly: a browser that hears nothing blames
 * its connection, and only sending reveals that a browser has gone. */
void site_lose(struct site *site, const char *why);

/* Answers a request for `path`, from any thread. */
enum MHD_Result site_answer(struct site *site, struct MHD_Connection *connection,
                            const char *method, const char *path);
/* Returns whether the connection carries one of the few event streams. May be called from any
 * thread. */
bool site_is_streaming(struct site *site, const struct MHD_Connection *connection);
