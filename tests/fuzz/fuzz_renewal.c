/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two honest members, whose datagrams the input loses, repeats and reorders while they change their
 * statements, restart and lose their disks. Every page that is admitted must be the very one that
 * was sent, and once the network is calm the two must return to renewals.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "tests/fuzz/admitted.h"
#include "tests/fuzz/game.h"
#include "tests/proto/pages.h"
#include "tests/proto/sealed.h"

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { ACTS_MOST = 64, PAGES = 3, IN_FLIGHT = 16 };
enum act { ACT_BEAT, ACT_SEND, ACT_DELIVER, ACT_CHANGE, ACT_RESIZE, ACT_RESTART, ACT_WAIT, ACTS };

static struct end {
	struct keys keys;
	struct admission admission;
	struct statement statement;
	struct replay_window heard[MEMBERS_MAX];
	struct stamp stamp;
	uint8_t page_count, says[PAGES];
	unsigned sent;
	struct flight {
		struct datagram datagram;
		struct page_body bodies[PAGES]; /* of its heartbeat */
	} flights[IN_FLIGHT];
} ends[2];

static struct instant now;

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
	(void)argc;
	(void)argv;
	admitted_start();
	for (uint8_t i = 0; i < 2; i++) {
		ends[i].keys = sealed_keys(i);
		sealed_admission(&ends[i].admission, i);
	}
	return 0;
}

/* It may use its stamps again, as a clone would. They soon cross into the next block. */
static void restart(struct end *end, uint32_t incarnation, bool forgets)
{
	sealed_restart(&end->admission);
	memset(&end->statement, 0, sizeof end->statement);
	if (forgets)
		memset(end->heard, 0, sizeof end->heard);
	end->stamp = (struct stamp){incarnation, 0xffe8};
}

static void deliver(uint8_t from, const struct flight *flight, uint8_t path)
{
	static struct heartbeat page;
	struct end *to = &ends[1 - from];
	struct message message;
	const enum refusal opened =
	    admission_open(&to->admission, flight->datagram.bytes, flight->datagram.length,
	                   (struct arrival){.source = from, .path = path, .at = now}, &message);

	assert(opened == REFUSAL_NONE || opened == REFUSAL_REPLAY);
	while (opened == REFUSAL_NONE && admission_has_page(&message)) {
		const struct page_body *sent = &flight->bodies[message.reader.next];
		const enum refusal verdict =
		    admission_next_page(&to->admission, &message, to->heard, &page, NULL);
		struct stamp stamp;
		if (verdict == REFUSAL_REPLAY)
			continue;
		assert(wire_peek(sent->bytes, sent->length, &stamp) &&
		       stamp_equal(stamp, page.stamp));
		if (verdict == REFUSAL_TWIN)
			continue;
		assert(verdict == REFUSAL_NONE && message.body.length == sent->length);
		assert(memcmp(message.body.bytes, sent->bytes, sent->length) == 0);
		replay_window_add(&to->heard[from], stamp);
		admitted_count(&message);
	}
}

/* Each bit of `news` gives one page a report, and so a longer rest. */
static void speak(uint8_t from, unsigned news, bool arrives)
{
	struct end *end = &ends[from];
	struct heartbeat page = page_plain();
	struct flight flight;

	page.sender = 10u + from;
	for (uint8_t i = 0; i < end->page_count; i++) {
		struct page_body *body = &flight.bodies[i];
		end->stamp.seq++;
		page.stamp = end->stamp;
		page.unsure_epoch = end->says[i];
		page.host.wall_ms = news & 1u << i;
		if (wire_encode(&page, body->bytes, &body->length, NULL) != CODE_OK ||
		    statement_add(&end->statement, &page, &end->keys.secret, NULL) != CODE_OK)
			abort();
	}
	statement_finish(&end->statement);
	for (uint8_t i = 0;; i++) {
		flight.datagram.length =
		    admission_seal(&end->admission.peers[1 - from], &end->statement, i, now,
		                   flight.datagram.bytes);
		if (flight.datagram.length == 0)
			return;
		end->flights[end->sent++ % IN_FLIGHT] = flight;
		if (arrives)
			deliver(from, &flight, 0);
	}
}

static void act(enum act what, uint8_t who, uint8_t how)
{
	struct end *end = &ends[who];
	const unsigned back = 1u + how % IN_FLIGHT;

	if (what == ACT_BEAT || what == ACT_SEND)
		speak(who, how, what == ACT_BEAT);
	if (what == ACT_DELIVER && back <= end->sent)
		deliver(who, &end->flights[(end->sent - back) % IN_FLIGHT], how >> 7);
	if (what == ACT_CHANGE)
		end->says[how % PAGES] = how >> 6;
	if (what == ACT_RESIZE)
		end->page_count = 1 + how % PAGES;
	if (what == ACT_RESTART)
		restart(end, 1u + how % 3, how >> 7 != 0);
	if (what == ACT_WAIT)
		now = instant_plus(now, span_ms(2 * how));
}

static void expect_renewals(void)
{
	/* As recovery.c does when it sees an echo from its future. */
	for (uint8_t i = 0; i < 2; i++) {
		const struct stamp known = ends[1 - i].heard[i].newest;
		if (stamp_newer(known, ends[i].stamp))
			ends[i].stamp.incarnation = known.incarnation + 1;
	}
	for (unsigned calm = 0; calm < 3; calm++) {
		const uint64_t before = admitted_renewed();
		for (uint8_t i = 0; i < 2; i++) {
			const uint64_t digest = ends[i].statement.digest;
			speak(i, 0, true);
			if (digest != ends[i].statement.digest)
				calm = 0;
		}
		assert(calm < 2 ||
		       admitted_renewed() == before + ends[0].page_count + ends[1].page_count);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	now = (struct instant){GAME_BEGIN_NS};
	for (struct end *end = ends; end < ends + 2; end++) {
		restart(end, 1, true);
		memset(end->says, 0, sizeof end->says);
		end->page_count = 2;
		end->sent = 0;
	}
	for (size_t i = 0; i + 1 < size && i < 2 * ACTS_MOST; i += 2)
		act((enum act)(data[i] / 2 % ACTS), data[i] % 2, data[i + 1]);
	expect_renewals();
	return 0;
}
