/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Connections: how many there may be, and for how long. Knows no pages.
 */
#pragma once

#include "proto/base/error.h"

struct server;
struct site;

/* Answers at `listen`, "ADDRESS:PORT" or "[ADDRESS]:PORT", in threads of its own, as long as the
 * process lives. `site` is borrowed. CODE_INVALID, CODE_EXISTS: the port is in use, CODE_SYSTEM. */
enum code server_open(struct server **server, const char *listen, struct site *site,
                      struct error *error);
/* Ends connections that have not sent a whole request, or not read the answer, for too long. To be
 * called about once a second. */
void server_tick(struct server *server);
