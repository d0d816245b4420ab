/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Avoids most signature checks, which cost more than everything else in a heartbeat.
 *
 * The pair tag proves the sender to the receiver as the signature does, with one exception: the
 * receiver's own key makes the same tags. So only a thief of that key gains from a page that is
 * admitted on its tag. The thief can repeat to the receiver what another member signed last, for
 * one lease after that signature, but cannot change a claim, vote, record or command in it. The
 * receiver may then keep its role for one more lease without votes. The thief can achieve as much
 * anyway, by reporting to the voters, in the receiver's name, that it has given the role up.
 *
 * Only the last signed page counts, because an earlier one would undo a change. So where a
 * heartbeat has several pages, each is checked.
 */
#include "proto/wire/renewal.h"

#include <string.h>

#include "proto/member.h"
#include "proto/wire/admission.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/wire.h"

static void clear_times(struct heartbeat *page)
{
	page->stamp.seq = 0;
	page->clock = (struct instant){0};
	page->relearned_ms = page->relearned_ms == UINT32_MAX;
	page->disarm.left_ms = page->disarm.left_ms != 0;
	page->dropouts.ago_ms = 0;
	page->receipt = (struct receipt){0};
	for (uint8_t i = 0; i < page->echo_count; i++) {
		struct echo *echo = &page->echoes[i];
		*echo = (struct echo){.member = echo->member,
		                      .stamp = {.incarnation = echo->stamp.incarnation}};
	}
	for (uint8_t i = 0; i < page->role_count; i++) {
		page->roles[i].by.seq = 0;
		page->roles[i].maintenance_s = page->roles[i].maintenance_s != 0;
	}
}

/* These rotate from page to page, and can at most make the receiver consider itself unfit. */
static void clear_news(struct heartbeat *page)
{
	page->resource_count = 0;
	page->match_count = 0;
	page->host.wall_ms = page->host.wall_ms != 0;
}

/* Removes only what is known to be harmless, so any field added later needs a signature. */
/* What the page says, without times and sequence numbers. False: it is too large. */
static bool renewal_statement(const struct heartbeat *page, struct auth_digest *statement)
{
	struct heartbeat said;
	uint8_t body[WIRE_BODY_BYTES];
	size_t length = 0;

	heartbeat_copy(&said, page);
	clear_times(&said);
	clear_news(&said);
	if (wire_encode(&said, body, &length, NULL) != CODE_OK)
		return false;
	*statement = auth_digest(body, length);
	return true;
}

void renewal_begin(struct renewal *renewal, const struct heartbeat *page, struct span lease,
                   struct instant now)
{
	const struct span shorter = page->timing.lease.ns < lease.ns ? page->timing.lease : lease;

	/* It was overtaken: coming pages renew the later one, as its receipt has promised. */
	if (page->stamp.incarnation == renewal->stamp.incarnation &&
	    page->stamp.seq < renewal->stamp.seq && instant_before(now, renewal->until))
		return;
	*renewal = (struct renewal){
	    .stamp = page->stamp, .covers = shorter, .until = instant_plus(now, shorter)};
	if (!renewal_statement(page, &renewal->statement))
		renewal->until = INSTANT_PAST;
}

bool renewal_covers(const struct renewal *renewal, const struct heartbeat *page, struct instant now)
{
	struct auth_digest statement;

	return instant_before(now, renewal->until) &&
	       page->stamp.seq - renewal->stamp.seq <= RENEWAL_AHEAD_MAX &&
	       renewal_statement(page, &statement) &&
	       memcmp(statement.bytes, renewal->statement.bytes, sizeof statement.bytes) == 0;
}

/*
 * Receipts. Signing takes a third of a witness's time, while nodes check one signature per lease.
 *
 * Admission never depends on receipts, only on the rules above. A false receipt can only make the
 * witness send a page that the giver of that receipt refuses, because the receipts of all others
 * are needed as well.
 */

enum {
	NS_PER_MS = 1000000,
	/* The margin for transit: this fraction of the time that a signature covers, and at least
	 * this many heartbeats. */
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

void receipt_fill_page(const struct admission *admission, const struct setup *setup,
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

/* How much slower than the signed page an unsigned one may be and still be admitted. Each further
 * heartbeat of delay costs one page, once; then signed pages are as slow. A lease of four
 * heartbeats has no page to spare, and may not survive a delay of more than two. */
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
                    const struct session_keys pairs[MEMBERS_MAX], const struct heartbeat *page,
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
		/* The page might go out under an open tag, which cannot replace a signature. */
		if (!session_is_heard(&pairs[p], now))
			return false;
		if (seq < receipts->since_seq || page->stamp.seq - seq > RENEWAL_AHEAD_MAX ||
		    !instant_before(now, receipts->of[p].until))
			return false;
	}
	return true;
}
