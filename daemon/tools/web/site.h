/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The pages, made from the latest status document for as long as it can be true. A request costs
 * the daemon nothing.
 */
#pragma once

#include <cjson/cJSON.h>
#include <microhttpd.h>
#include <stdbool.h>
#include <stddef.h>

#include "daemon/base/buffer.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

/* One self-contained page, which the build makes from the folder page/. */
const char *dashboard_page(void);
/* A Content-Security-Policy that allows only the script and style of that page. */
const char *dashboard_policy(void);

/* 200: this host owns the role by a lease that has not expired, and the role is up; 404: there is
 * no such role; 503. */
unsigned verdicts_role(const cJSON *status, const char *name, struct instant now,
                       struct buffer *text);

struct site;

/* It lives as long as the process. It borrows `hosts`, for host_names_init, and `run_dir`. */
enum code site_open(struct site **site, const char *hosts, const char *run_dir,
                    struct error *error);
/* Publishes a status document, and takes ownership of it. */
void site_publish(struct site *site, cJSON *status);
/* Publishes why the daemon does not answer. Call it repeatedly: a browser that hears nothing blames
 * its connection, and only sending reveals that a browser has gone. */
void site_lose(struct site *site, const char *why);

/* Answers a request for `path`, from any thread. */
enum MHD_Result site_answer(struct site *site, struct MHD_Connection *connection,
                            const char *method, const char *path);
/* Whether the connection has one of the few event streams. From any thread. */
bool site_is_streaming(struct site *site, const struct MHD_Connection *connection);
