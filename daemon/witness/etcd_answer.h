/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses the answers of etcd's JSON gateway, as untrusted input.
 */
#pragma once

#include "daemon/witness/cell.h"

/* A range of one key: sets the cell, without a tag if the key does not exist. CODE_DAMAGED: not
 * such an answer, or too long for a cell. */
enum code etcd_read_range(const char *json, struct cell *cell, struct error *error);
/* The same for a transaction that writes `put`, or else reads the current cell. */
enum code etcd_read_put(const char *json, const struct cell *put, struct cell *cell,
                        struct error *error);

enum { ETCD_TOKEN_BYTES = 1024 };
/* Of an authentication. */
enum code etcd_read_token(const char *json, char token[ETCD_TOKEN_BYTES], struct error *error);
/* The error message, or else the body itself, which need not be JSON: one printable line, cut to
 * fit. */
void etcd_read_message(const char *json, char *message, size_t size);
