/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The section that says which signature of a witness was checked. No value in it makes a page
 * invalid: one that means nothing is the receipt for no page.
 */
#include "proto/wire/wire_sections.h"

void wire_put_receipt(struct writer *writer, const struct heartbeat *heartbeat)
{
	writer_put(writer, heartbeat->receipt.member, 8);
	writer_put(writer, heartbeat->receipt.incarnation, 4);
	writer_put(writer, heartbeat->receipt.seq, 8);
	writer_put(writer, heartbeat->receipt.covers_ms, 4);
}

enum code wire_get_receipt(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	struct receipt receipt = {.member = reader_take(reader, 8)};
	(void)error;
	receipt.incarnation = (uint32_t)reader_take(reader, 4);
	receipt.seq = reader_take(reader, 8);
	receipt.covers_ms = (uint32_t)reader_take(reader, 4);
	if (receipt.member != 0)
		heartbeat->receipt = receipt;
	return CODE_OK;
}
