/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Datagrams of several members on their whole way: admission, parser, step. The bytes of a body are
 * those of the input behind a correct head, or, since few such bodies are legal, those of a page
 * with lies; signature and envelope are right, for no fuzzer finds them.
 */
#include <assert.h>
#include <sodium.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "proto/base/bytes.h"
#include "proto/wire/admission.h"
#include "proto/wire/wire.h"
#include "tests/fuzz/game.h"
#include "tests/proto/sealed.h"

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { DATAGRAMS_MOST = 48, LIES_MOST = 4, IS_PAGE = 0x8000 };

/* Keys take longer to make than a datagram to refuse. */
static struct {
	struct admission admission;
	struct keys keys[SEALED_MEMBERS];
} fixture;

static uint64_t offered, renewals;

static void tell(void)
{
	game_tell(offered, "datagrams offered");
	game_tell(renewals, "of them renewals");
	game_tell(game_pages(), "through the whole door");
}

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
	(void)argc;
	(void)argv;
	if (sodium_init() < 0 || atexit(tell) != 0)
		abort();
	sealed_admission(&fixture.admission, 0);
	for (uint8_t i = 0; i < SEALED_MEMBERS; i++)
		fixture.keys[i] = sealed_keys(i);
	return 0;
}

/* Its head is right but for length, stamp and echoes. */
static size_t take_raw(struct game *g, uint8_t sender, size_t length, uint8_t body[WIRE_BODY_BYTES])
{
	length = length < g->tape.left ? length : g->tape.left;
	if (length < WIRE_HEAD_BYTES)
		return 0;
	memcpy(body, g->tape.at, length);
	g->tape.at += length;
	g->tape.left -= length;
	struct writer writer = {body, length, 0};
	writer_put(&writer, WIRE_MAGIC, 4);
	writer_put(&writer, WIRE_MAJOR, 1);
	writer_patch(&writer, 8, fixture.admission.cluster, 8);
	writer_patch(&writer, 16, fixture.admission.peers[sender].id, 8);
	return length;
}

/* As in fuzz_member.c; then perhaps with one byte behind the head changed. */
static size_t take_page(struct game *g, uint8_t sender, size_t how, uint8_t body[WIRE_BODY_BYTES])
{
	static struct heartbeat page;
	size_t length = 0;
	game_speak(g, sender, &page);
	for (size_t i = 0; i < how % LIES_MOST; i++)
		game_lie(g, &page);
	if (heartbeat_check(&page, NULL) != CODE_OK ||
	    wire_encode(&page, body, &length, NULL) != CODE_OK)
		return 0;
	if (how / LIES_MOST % 4 == 1 && length > WIRE_HEAD_BYTES) {
		const size_t at = WIRE_HEAD_BYTES + game_take(g, 2) % (length - WIRE_HEAD_BYTES);
		body[at] = (uint8_t)game_take(g, 1);
	}
	return length;
}

/* Returns its length; 0: there is none. */
static size_t take_body(struct game *g, uint8_t sender, uint8_t body[WIRE_BODY_BYTES])
{
	const size_t how = game_take(g, 2);
	return how >= IS_PAGE ? take_page(g, sender, how, body)
	                      : take_raw(g, sender, how % (WIRE_BODY_BYTES + 1), body);
}

/* As the only page of a heartbeat, whose digest never changes. */
static struct datagram sealed_body(uint8_t from, struct page_body *body, bool may_renew)
{
	static const uint8_t zeros[WIRE_BODY_BYTES];
	const size_t stated = wire_statement_bytes(body->bytes, body->length);
	uint8_t message[MESSAGE_BYTES] = {MESSAGE_PAGE, 1, [WIRE_MESSAGE_HEAD_BYTES - 1] = 1};
	struct codec codec = varint_writer(message, sizeof message);

	codec.at = WIRE_MESSAGE_HEAD_BYTES;
	if (may_renew && statement_equal(body, &fixture.admission.held[0][from])) {
		uint64_t rest = body->length - stated;
		message[0] = MESSAGE_RENEWAL;
		varint_u64(&codec, &rest);
		varint_delta(&codec, body->bytes + stated, zeros, rest);
		renewals++;
	} else {
		auth_sign(body->bytes, stated, &fixture.keys[from].secret, message + codec.at + 1);
		codec.at += 1 + AUTH_SIGNATURE_BYTES;
		varint_bytes(&codec, body->bytes, body->length);
	}
	return sealed_message(fixture.admission.peers[from].session.from, message, codec.at);
}

static void arrive(struct game *g, struct admission *admission)
{
	static struct heartbeat page;
	const uint8_t bits = (uint8_t)game_take(g, 1);
	const uint8_t from = (uint8_t)(1 + bits % (SEALED_MEMBERS - 1));
	struct page_body body;
	struct message message;
	struct error error;

	body.length = take_body(g, from, body.bytes);
	if (body.length == 0)
		return;
	const struct datagram datagram = sealed_body(from, &body, (bits & 2) != 0);
	offered++;
	g->now = instant_plus(g->now, span_ms(bits / 4));
	if (admission_open(admission, datagram.bytes, datagram.length,
	                   (struct arrival){.source = from, .at = g->now},
	                   &message) != REFUSAL_NONE ||
	    admission_next_page(admission, &message, member_heard(g->member), &page, &error) !=
	        REFUSAL_NONE)
		return;
	game_step(g, (struct event){.kind = EVENT_HEARTBEAT,
	                            .as.heartbeat = {.sender = from, .page = &page}});
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct game game;
	static struct member member;
	static struct durable durable;
	struct game *g = &game;
	sealed_restart(&fixture.admission);
	*g = (struct game){.tape = {data, size}, .member = &member, .now = {GAME_BEGIN_NS}};
	memset(&member, 0, sizeof member);
	for (uint8_t i = 0; i < GAME_MEMBERS; i++)
		g->stamps[i] = (struct stamp){1, 1000};
	game_setup(&g->setup, 0);
	g->setup.member_count = SEALED_MEMBERS;
	member_init(g->member, &g->setup, NULL, NULL, 1, g->now);
	uint64_t write_seq = member_durable(g->member, &durable);
	game_step(g, (struct event){.kind = EVENT_PERSISTED, .as.write_seq = write_seq});
	for (unsigned i = 0; i < DATAGRAMS_MOST && g->tape.left > 0; i++)
		arrive(g, &fixture.admission);
	game_look(g);
	return 0;
}
