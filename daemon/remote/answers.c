/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A turn every four milliseconds while somebody waits, with a few pieces each: at most 1,000 pieces
 * a second for all members together, which takes a twentieth of a slow core.
 */
#include "daemon/remote/answers.h"

#include "daemon/base/timer.h"
#include "daemon/platform/platform.h"

enum {
	TURN_MS = 4,
	TURN_PIECES = 4,
	/* Documents that nobody asked for so long are given back. */
	KEPT_MS = 10000,
};

/* The member after the last that waits for a piece; NULL: none does. */
static struct answers_waiting *find_next(struct answers *answers)
{
	for (unsigned i = 1; i <= MEMBERS_MAX; i++) {
		const uint8_t member = (uint8_t)((answers->last + i) % MEMBERS_MAX);

		if (answers->waiting[member].wanted == 0)
			continue;
		answers->last = member;
		return &answers->waiting[member];
	}
	return NULL;
}

/* The member knows another edition, or none: it gets this one from the start. */
static void begin_edition(struct answers_waiting *waiting, uint64_t edition)
{
	waiting->question.edition = edition;
	waiting->question.first = 0;
	waiting->wanted = UINT16_MAX;
}

/* The next of the pieces that the member wants, where the document has it. */
static void send_one(struct answers *answers, struct answers_waiting *waiting, struct instant now)
{
	struct question *question = &waiting->question;
	bool is_later;
	const struct document *document = documents_find(&answers->documents, question->document,
	                                                 question->edition, now, &is_later);
	struct piece piece = {.seq = question->stamp.seq, .document = question->document};
	unsigned bit = 0;

	if (document == NULL) {
		waiting->wanted = 0;
		/* Without an answer the other asks again, and has it then. */
		if (!is_later)
			answers->send(answers->context, &waiting->way, &piece);
		return;
	}
	if (question->edition != document->edition)
		begin_edition(waiting, document->edition);
	while ((waiting->wanted & 1U << bit) == 0)
		bit++;
	waiting->wanted &= (uint16_t) ~(1U << bit);
	piece.edition = document->edition;
	piece.length = document->length;
	piece.number = (uint16_t)(question->first + bit);
	piece.size = question_piece_size(piece.length, piece.number);
	if (piece.size == 0) {
		waiting->wanted = 0; /* nor does it have those after it */
		return;
	}
	piece.bytes =
	    (const uint8_t *)document->bytes + (size_t)piece.number * QUESTION_PIECE_BYTES;
	answers->send(answers->context, &waiting->way, &piece);
}

static void take_turn(void *context)
{
	struct answers *answers = context;
	struct answers_waiting *waiting = find_next(answers);

	if (waiting == NULL) {
		documents_forget(&answers->documents);
		return;
	}
	for (int i = 0; i < TURN_PIECES && waiting != NULL; i++) {
		send_one(answers, waiting, platform_now());
		waiting = find_next(answers);
	}
	answers->next_at = instant_plus(platform_now(), span_ms(TURN_MS));
	timer_set(answers->timer, span_ms(waiting != NULL ? TURN_MS : KEPT_MS));
}

enum code answers_open(struct answers *answers, uv_loop_t *loop, struct error *error)
{
	documents_forget(&answers->documents);
	answers->next_at = INSTANT_PAST;
	answers->timer = timer_open(loop, take_turn, answers);
	return answers->timer != NULL ? CODE_OK : error_set(error, CODE_SYSTEM, "out of memory");
}

bool answers_take(struct answers *answers, const struct answers_way *way,
                  const struct question *question)
{
	struct answers_waiting *waiting = &answers->waiting[way->member];
	const struct instant now = platform_now();

	if (!stamp_newer(question->stamp, waiting->newest))
		return false;
	waiting->newest = question->stamp;
	waiting->question = *question;
	waiting->wanted = question->wanted;
	waiting->way = *way;
	if (waiting->wanted != 0)
		timer_set(answers->timer, instant_since(instant_later(answers->next_at, now), now));
	return true;
}

void answers_close(struct answers *answers)
{
	timer_close(answers->timer);
	answers->timer = NULL;
	documents_forget(&answers->documents);
}
