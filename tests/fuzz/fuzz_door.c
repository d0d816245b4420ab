/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Datagrams of several members on their whole way: admission, parser, step. The bytes of a body are
 * those of the input behind a correct head; the signature is right, for no fuzzer finds it.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "proto/admission.h"
#include "proto/bytes.h"
#include "proto/wire.h"
#include "tests/fuzz/game.h"
#include "tests/proto/sealed.h"

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { DATAGRAMS_MOST = 12 };

/* Keys take longer to make than a datagram to refuse. */
static struct {
	struct admission admission;
	struct keys keys[SEALED_MEMBERS];
} fixture;

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
	(void)argc;
	(void)argv;
	fixture.admission = sealed_door();
	fixture.admission.lease = span_ms(200);
	for (uint8_t i = 0; i < SEALED_MEMBERS; i++)
		fixture.keys[i] = sealed_keys(i);
	return 0;
}

/* Its head is right but for the stamp. */
static size_t take_body(struct game *g, uint8_t sender, uint8_t body[WIRE_BODY_BYTES])
{
	size_t length = game_take(g, 2) % (WIRE_BODY_BYTES + 1);
	length = length < g->tape.left ? length : g->tape.left;
	if (length < WIRE_HEAD_BYTES)
		return 0;
	memcpy(body, g->tape.at, length);
	g->tape.at += length;
	g->tape.left -= length;
	struct writer writer = {body, length, 0};
	writer_put(&writer, 0x464f5644, 4);
	writer_put(&writer, WIRE_MAJOR, 1);
	writer_patch(&writer, 8, length, 2);
	writer_patch(&writer, 10, fixture.admission.cluster, 8);
	writer_patch(&writer, 18, fixture.admission.ids[sender], 8);
	return length;
}

static void arrive(struct game *g, struct admission *admission)
{
	static struct heartbeat page;
	uint8_t body[WIRE_BODY_BYTES], bits = (uint8_t)game_take(g, 1), sender;
	const uint8_t from = (uint8_t)(1 + bits % (SEALED_MEMBERS - 1));
	struct error error;
	size_t length = take_body(g, from, body);
	if (length == 0)
		return;
	struct datagram datagram = sealed_body(body, length, &fixture.keys[from].secret);
	if ((bits & 2) != 0)
		(void)auth_tag(datagram.bytes, length, &admission->pairs[from].from[0]);
	g->now = instant_plus(g->now, span_ms(bits / 4));
	enum refusal refusal = admission_receive(admission, datagram.bytes, datagram.length,
	                                         (struct arrival){.source = from, .at = g->now},
	                                         member_heard(g->member), &page, &sender, &error);
	if (refusal != REFUSAL_NONE)
		return;
	assert(sender == from);
	game_step(g, (struct event){.kind = EVENT_HEARTBEAT,
	                            .as.heartbeat = {.sender = sender, .page = &page}});
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct game game;
	static struct member member;
	static struct durable durable;
	struct game *g = &game;
	struct admission admission = fixture.admission;
	*g = (struct game){.tape = {data, size}, .member = &member, .now = {GAME_BEGIN_NS}};
	memset(&member, 0, sizeof member);
	game_setup(&g->setup, 0);
	g->setup.member_count = SEALED_MEMBERS;
	member_init(g->member, &g->setup, NULL, NULL, 1, g->now);
	uint64_t generation = member_durable(g->member, &durable);
	game_step(g, (struct event){.kind = EVENT_PERSISTED, .as.generation = generation});
	for (unsigned i = 0; i < DATAGRAMS_MOST && g->tape.left > 0; i++)
		arrive(g, &admission);
	game_look(g);
	return 0;
}
