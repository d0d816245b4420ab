/* SPDX-License-Identifier: Apache-2.0 */
/*
 * To sign takes a third of the time of a witness, and nodes check one signature in a lease.
 *
 * What a receiver lets in does not depend on any of this: renewal.c alone decides. A receipt that
 * is wrong can only make the witness send a page that the giver of that receipt refuses, for the
 * receipts of all others are needed as well. Older versions give none, and get every page signed.
 */
#include "proto/wire/receipt.h"

#include <string.h>

#include "proto/wire/wire.h"

enum {
	NS_PER_MS = 1000000,
	/* Of the time that a signature covers, one such part is left for the way, and no less than
	 * so many heartbeats. */
	PARTS = 4,
	WAY_HEARTBEATS = 2,
};

static uint8_t first_witness(const struct setup *setup)
{
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (!setup->members[i].is_node && !setup->members[i].is_passive)
			return i;
	return NO_MEMBER;
}

void receipt_say(const struct admission *admission, const struct setup *setup,
                 struct heartbeat *page, struct instant now)
{
	const uint8_t witness = first_witness(setup);
	if (witness == NO_MEMBER || page->fenced_count > 0)
		return;
	const struct renewal *renewal = &admission->renewals[witness];
	if (!instant_before(now, renewal->until))
		return;
	page->receipt = (struct receipt){.member = setup->members[witness].id,
	                                 .incarnation = renewal->stamp.incarnation,
	                                 .seq = renewal->stamp.seq,
	                                 .covers_ms = (uint32_t)(renewal->covers.ns / NS_PER_MS)};
	if (wire_bytes(page) > WIRE_BODY_BYTES)
		page->receipt = (struct receipt){0};
}

/*
 * By so much an unsigned page may be slower than the signed one and still be let in. Each further
 * heartbeat of delay costs one page, as a loss would, once: then signed pages are as slow. A lease
 * of four heartbeats has no page to spare, and is not sure to outlast a delay of more than two.
 */
static struct span left_for_the_way(struct span covers, struct span heartbeat)
{
	const struct span part = span_divided(covers, PARTS);
	const struct span least = span_times(heartbeat, WAY_HEARTBEATS);
	return part.ns > least.ns ? part : least;
}

/* The signature was checked after its page was sent, so it covers no less than is counted here. A
 * page without a receipt ends the last one: its sender may have started again. */
void receipts_hear(struct receipts *receipts, const struct member *m, uint8_t sender,
                   const struct heartbeat *page)
{
	const struct receipt *receipt = &page->receipt;
	if (!stamp_newer(page->stamp, m->heard[sender].newest))
		return;
	const struct sent *sent = sent_find(&m->sent, receipt->seq);
	receipts->of[sender].seq = 0;
	if (receipt->member != m->self_id || receipt->incarnation != m->incarnation || sent == NULL)
		return;
	const struct span covers = span_ms(receipt->covers_ms);
	const struct span way = left_for_the_way(covers, page->timing.heartbeat);
	receipts->of[sender].seq = sent->seq;
	receipts->of[sender].until = instant_minus(instant_plus(sent->at, covers), way);
}

bool receipts_cover(struct receipts *receipts, const struct member *m,
                    const struct pairing pairs[MEMBERS_MAX], const struct heartbeat *page,
                    struct instant now)
{
	struct auth_digest statement = {{0}};
	if (!renewal_statement(page, &statement) ||
	    memcmp(&statement, &receipts->statement, sizeof statement) != 0) {
		receipts->statement = statement;
		receipts->since_seq = page->stamp.seq;
		return false;
	}
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const uint64_t seq = receipts->of[p].seq;
		if (p == m->setup->self || m->setup->members[p].is_passive)
			continue;
		/* The page may go out under an open tag, which stands in for no signature. */
		if (!pairing_is_heard(&pairs[p], now))
			return false;
		if (seq < receipts->since_seq || page->stamp.seq - seq > RENEWAL_AHEAD_MAX ||
		    !instant_before(now, receipts->of[p].until))
			return false;
	}
	return true;
}
