/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cell is what a server stores under one key: the identity of the store, a sequence number and
 * the value. They form one text, so a conditional write checks all three.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"
#include "daemon/witness/vote_store.h"

enum { IDENTITY_BYTES = 512 };

/* Generates a unique identity. */
void identity_make(char id[CONFIG_WITNESS_ID_BYTES]);
/* Writes the text that names a store's identity and cluster; returns its length. */
size_t identity_write(char text[IDENTITY_BYTES], const char *id, const char *cluster);
/* Parses such a text, ignoring what follows. False: it is none, or of another cluster. */
bool identity_read(const char *text, const char *cluster, char id[CONFIG_WITNESS_ID_BYTES]);

enum {
	CELL_BYTES = IDENTITY_BYTES + SEALED_BYTES,
	CELL_TAG_BYTES = 128,
};

struct cell {
	char tag[CELL_TAG_BYTES]; /* the server's version tag; "": there is no cell */
	size_t length;
	char bytes[CELL_BYTES + 1]; /* NUL-terminated */
};

/* Number 0 holds only the identity. Leaves the tag, which the server assigns. */
void cell_write(struct cell *cell, const struct store_place *place, uint64_t number,
                const uint8_t *bytes, size_t length);
/* CODE_NOT_FOUND: there is none, though this is no trial; CODE_INVALID: it has another identity. */
enum code cell_read(const struct cell *cell, const struct store_place *place,
                    struct store_value *value, struct error *error);
