/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a server keeps under one name: the identity of the store, the number of the value, and the
 * value. They are one text, so a conditional write checks all three. Knows no server.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/limits.h"
#include "daemon/witness/vote_store.h"

/* --- identity:
 * The text by which a store says whose it is. Knows no store.
 */

enum { IDENTITY_BYTES = 512 };

/* A new one, which no other store has. */
void identity_make(char id[CONFIG_WITNESS_ID_BYTES]);
/* Returns the length. */
size_t identity_write(char text[IDENTITY_BYTES], const char *id, const char *cluster);
/* The identity in such a text, whatever follows it. False: it is none, or of another cluster. */
bool identity_read(const char *text, const char *cluster, char id[CONFIG_WITNESS_ID_BYTES]);

enum {
	CELL_BYTES = IDENTITY_BYTES + SEALED_BYTES,
	CELL_TAG_BYTES = 128,
};

struct cell {
	char tag[CELL_TAG_BYTES]; /* by which the server tells it from others; "": there is none */
	size_t length;
	char bytes[CELL_BYTES + 1]; /* with a zero behind them */
};

/* Nothing but the identity has the number 0. Leaves the tag, which is the server's to give. */
void cell_write(struct cell *cell, const struct store_place *place, uint64_t number,
                const uint8_t *bytes, size_t length);
/* CODE_NOT_FOUND: there is none, though this is no trial; CODE_INVALID: it has another identity. */
enum code cell_read(const struct cell *cell, const struct store_place *place,
                    struct store_value *value, struct error *error);
