/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The pages, and which status document they are made from: the last one as long as it can be true,
 * else none. A request costs the daemon nothing. Knows no sockets and not who asks.
 */
#pragma once

#include <cjson/cJSON.h>
#include <microhttpd.h>
#include <stddef.h>

#include "daemon/base/buffer.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

/* --- dashboard:
 * The dashboard as the build makes it from dashboard.html, dashboard.css and the scripts: one page
 * that needs nothing else.
 */

const char *dashboard_page(void);
/* Of Content-Security-Policy: the script and the style of this page run in it, and no other. */
const char *dashboard_policy(void);

/* --- events:
 * Browsers that follow the status: each gets the latest news as server-sent events
 * (https://html.spec.whatwg.org/multipage/server-sent-events.html). A slow one misses what was in
 * between, and costs the memory of one text. Knows no documents.
 */

struct events;

enum { EVENTS_STREAMS_MAX = 32 };

/* NULL without memory. It lives as long as the process. */
struct events *events_open(void);

/* --- verdicts:
 * Short answers for load balancers and monitoring: an HTTP status, and why in words. Knows the
 * status document and the clock of its host, no connections.
 */

/* 200: this host owns the role by a lease that has not expired, and the role is up; 404: there is
 * no such role; 503. */
unsigned verdicts_role(const cJSON *status, const char *name, struct instant now,
                       struct buffer *text);

struct site;

/* It lives as long as the process. */
enum code site_open(struct site **site, struct error *error);
/* What the daemon says now. The site owns `status` from now on. */
void site_publish(struct site *site, cJSON *status);
/* The daemon does not answer, and why. Call it as long as that lasts: a browser that hears nothing
 * blames its connection, and only sending shows that a browser has gone. */
void site_lose(struct site *site, const char *why);

/* Answers a request for `path`, from any thread. */
enum MHD_Result site_answer(struct site *site, struct MHD_Connection *connection,
                            const char *method, const char *path);
