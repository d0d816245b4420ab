/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a server that keeps the vote of a witness may answer: any bytes give a cell that fits, a
 * value that can be written and read again, or a sentence. The first byte chooses the question.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/linux/tls/http_tag.h"
#include "daemon/vote_store/etcd_answer.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static const struct store_place place = {
    .type = WITNESS_ETCD,
    .at = {.id = "00000000000000000000000000000000"},
    .cluster = "a",
};

/* What was read is written in the same way. */
static void check_cell(const struct cell *cell)
{
	static struct store_value value;
	static struct cell again;
	struct error error = {.text = ""};

	assert(cell->tag[0] == '\0' || cell->length <= CELL_BYTES);
	if (cell_read(cell, &place, &value, &error) != CODE_OK) {
		assert(error.text[0] != '\0');
		return;
	}
	if (value.mark.number == 0 || value.length == 0)
		return;
	cell_write(&again, &place, value.mark.number, value.bytes, value.length);
	assert(again.length == cell->length && memcmp(again.bytes, cell->bytes, cell->length) == 0);
}

static void read_answer(uint8_t question, const char *text)
{
	static struct cell cell, put = {.length = 0};
	struct error error;
	char token[ETCD_TOKEN_BYTES], message[64];

	if (question == 0 && etcd_read_range(text, &cell, &error) == CODE_OK)
		check_cell(&cell);
	if (question == 1 && etcd_read_put(text, &put, &cell, &error) == CODE_OK)
		check_cell(&cell);
	if (question == 2 && etcd_read_token(text, token, &error) == CODE_OK)
		assert(strlen(token) > 0);
	if (question == 3)
		etcd_read_message(text, message, sizeof message);
}

/* An object of a store is a cell as it is. */
static void read_object(const uint8_t *bytes, size_t length)
{
	static struct cell cell;

	if (length > CELL_BYTES)
		return;
	cell.length = length;
	memcpy(cell.bytes, bytes, length);
	cell.bytes[length] = '\0';
	memcpy(cell.tag, "\"a\"", 4);
	check_cell(&cell);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char tag[HTTP_TAG_BYTES];

	if (length == 0)
		return 0;
	char *text = malloc(length);
	assert(text != NULL);
	memcpy(text, bytes + 1, length - 1);
	if (bytes[0] == 5 && http_tag_read(text, length - 1, tag))
		assert(strlen(tag) < HTTP_TAG_BYTES);
	text[length - 1] = '\0';
	read_answer(bytes[0], text);
	if (bytes[0] == 4)
		read_object(bytes + 1, length - 1);
	free(text);
	return 0;
}
