/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cell begins with a warning for people who come across it. The value follows an empty line.
 */
#include "daemon/vote_store/cell.h"

#include <assert.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

void identity_make(char id[CONFIG_WITNESS_ID_BYTES])
{
	uint8_t random[(CONFIG_WITNESS_ID_BYTES - 1) / 2];

	randombytes_buf(random, sizeof random);
	(void)sodium_bin2hex(id, CONFIG_WITNESS_ID_BYTES, random, sizeof random);
}

size_t identity_write(char text[IDENTITY_BYTES], const char *id, const char *cluster)
{
	return (size_t)snprintf(
	    text, IDENTITY_BYTES,
	    "; The vote of a failoverd cluster: neither copy nor change this file.\n"
	    "id = %s\ncluster = %s\n",
	    id, cluster);
}

bool identity_read(const char *text, const char *cluster, char id[CONFIG_WITNESS_ID_BYTES])
{
	static const char key[] = "\nid = ";
	const char *at = strstr(text, key);
	char expected[IDENTITY_BYTES];

	(void)snprintf(id, CONFIG_WITNESS_ID_BYTES, "%s", at == NULL ? "" : at + strlen(key));
	return strncmp(text, expected, identity_write(expected, id, cluster)) == 0;
}

enum { NUMBER_BYTES = sizeof "number = 0123456789abcdef\n\n" - 1 };

static size_t write_head(char head[IDENTITY_BYTES], const struct store_place *place,
                         uint64_t number)
{
	const size_t length = identity_write(head, place->at.id, place->cluster);

	assert(length + NUMBER_BYTES < IDENTITY_BYTES);
	(void)snprintf(head + length, IDENTITY_BYTES - length, "number = %016" PRIx64 "\n\n",
	               number);
	return length + NUMBER_BYTES;
}

void cell_write(struct cell *cell, const struct store_place *place, uint64_t number,
                const uint8_t *bytes, size_t length)
{
	const size_t head = write_head(cell->bytes, place, number);

	assert(length <= SEALED_BYTES);
	if (length > 0)
		memcpy(cell->bytes + head, bytes, length);
	cell->length = head + length;
	cell->bytes[cell->length] = '\0';
}

/* Parses the cell's number and the length of its header. Returns false if the cell does not belong
 * to this place. */
static bool read_number(const struct cell *cell, const struct store_place *place, uint64_t *number,
                        size_t *head)
{
	char expected[IDENTITY_BYTES];
	const size_t length = identity_write(expected, place->at.id, place->cluster);

	if (cell->length < length + NUMBER_BYTES || memcmp(cell->bytes, expected, length) != 0 ||
	    sscanf(cell->bytes + length, "number = %16" SCNx64, number) != 1)
		return false;
	*head = write_head(expected, place, *number);
	return memcmp(cell->bytes, expected, *head) == 0;
}

enum code cell_read(const struct cell *cell, const struct store_place *place,
                    struct store_value *value, struct error *error)
{
	size_t head;

	value->mark = (struct value_mark){.number = 0};
	value->length = 0;
	if (cell->tag[0] == '\0')
		return place->trial != 0
		           ? CODE_OK
		           : error_set(error, CODE_NOT_FOUND,
		                       "the witness store has no votes of cluster %s: `failoverd "
		                       "witness init` was not run for it, or they were deleted",
		                       place->cluster);
	if (!read_number(cell, place, &value->mark.number, &head))
		return error_set(
		    error, CODE_INVALID,
		    "the witness store has a different identity from `id` in the configuration");
	if (value->mark.number == 0)
		return CODE_OK;
	if (cell->length - head <= sizeof value->bytes) {
		value->length = cell->length - head;
		memcpy(value->bytes, cell->bytes + head, value->length);
	}
	(void)crypto_generichash(value->mark.digest, sizeof value->mark.digest,
	                         (const uint8_t *)cell->bytes + head, cell->length - head, NULL, 0);
	return CODE_OK;
}
