/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The pages, and which status document they are made from: the last one as long as it can be true,
 * else none. A request costs the daemon nothing. Knows no sockets and not who asks.
 */
#pragma once

#include <cjson/cJSON.h>
#include <microhttpd.h>

#include "proto/base/error.h"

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
