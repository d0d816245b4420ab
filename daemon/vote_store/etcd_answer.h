/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses the answers of etcd's JSON gateway, as untrusted input.
 */
#pragma once

#include "daemon/vote_store/cell.h"

/* Parses the answer to a range request for one key into *cell, which has no tag if the key does not
 * exist. Returns CODE_DAMAGED if the answer is malformed or too long for a cell. */
enum code etcd_read_range(const char *json, struct cell *cell, struct error *error);
/* Parses into *cell the answer to a transaction that writes `put` or else reads the current cell.
 * Returns CODE_DAMAGED if the answer is malformed. */
enum code etcd_read_put(const char *json, const struct cell *put, struct cell *cell,
                        struct error *error);

enum { ETCD_TOKEN_BYTES = 1024 };
/* Parses the token from the answer to an authentication request. */
enum code etcd_read_token(const char *json, char token[ETCD_TOKEN_BYTES], struct error *error);
/* Extracts the error message, or else takes the body itself, which need not be JSON. The result is
 * one printable line, cut to fit. */
void etcd_read_message(const char *json, char *message, size_t size);
