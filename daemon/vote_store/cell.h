/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cell is what a server stores under one key: the identity of the store, a sequence number and
 * the value. They form one text, so a conditional write checks all three.
 */
#pragma once

#include <stddef.h>

#include "config/config.h"
#include "daemon/vote_store/vote_store.h"

enum { IDENTITY_BYTES = 512 };

/* Generates a unique identity. */
void identity_make(char id[CONFIG_WITNESS_ID_BYTES]);
/* Writes the text that names a store's identity and cluster; returns its length. */
size_t identity_write(char text[IDENTITY_BYTES], const char *id, const char *cluster);
/* Parses the ID from a text that identity_write made, ignoring what follows. Returns false if the
 * text is no identity, or is for another cluster. */
bool identity_read(const char *text, const char *cluster, char id[CONFIG_WITNESS_ID_BYTES]);

enum {
	CELL_BYTES = IDENTITY_BYTES + SEALED_BYTES,
	CELL_TAG_BYTES = 128,
};

struct cell {
	char tag[CELL_TAG_BYTES]; /* the server's version tag; "" if the cell does not exist */
	size_t length;
	char bytes[CELL_BYTES + 1]; /* NUL-terminated */
};

/* Builds the content of a cell. With number 0 it holds only the identity. Leaves the tag alone,
 * since the server assigns it. */
void cell_write(struct cell *cell, const struct store_place *place, uint64_t number,
                const uint8_t *bytes, size_t length);
/* Extracts the value from a cell. Returns CODE_NOT_FOUND if the cell does not exist, except in a
 * trial, and CODE_INVALID if it has another identity. */
enum code cell_read(const struct cell *cell, const struct store_place *place,
                    struct store_value *value, struct error *error);
