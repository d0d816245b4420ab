/* SPDX-License-Identifier: Apache-2.0 */
/*
 * To check a signature costs more than everything else that a heartbeat needs.
 *
 * The tag of a pair proves the sender to the receiver as the signature does, with one exception:
 * the receiver's own key makes the same tags. So only a thief of that key gains from a page that is
 * let in on its tag. He can repeat to the receiver what another member has signed last, for one
 * lease after that signature, and cannot change a claim, a vote, a record or a command in it. The
 * receiver may then keep its role for one more lease without votes. But he can do that much without
 * this: he tells the voters, in the receiver's name, that it has given the role up.
 *
 * Only the last signed page counts: an earlier one would undo a change. So where a heartbeat has
 * several pages, each is checked.
 */
#include "proto/wire/renewal.h"

#include <string.h>

#include "proto/wire/counted.h"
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

/* They take turns from page to page, and can at most make the receiver call itself unfit. */
static void clear_news(struct heartbeat *page)
{
	page->resource_count = 0;
	page->match_count = 0;
	page->host.wall_ms = page->host.wall_ms != 0;
}

/* Takes out what is known to be harmless, so a field that is added later needs a signature. */
bool renewal_statement(const struct heartbeat *page, struct auth_digest *statement)
{
	struct heartbeat said;
	uint8_t body[WIRE_BODY_BYTES];
	size_t length = 0;

	counted_copy(&said, page);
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

	/* It was overtaken: the pages to come renew the later one, as its receipt has promised. */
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
