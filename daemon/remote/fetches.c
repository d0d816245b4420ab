/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sixteen pieces at a time: the next question leaves when all of them have arrived, or when no
 * further one came for a while, so that a slow link is not asked for what is on its way.
 */
#include "daemon/remote/fetches.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/timer.h"
#include "daemon/platform/platform.h"

enum {
	TICK_MS = 20,
	/* For the first answer: longer than a round trip in one site. Doubled with each question
	 * that brought nothing. */
	PATIENCE_MS = 100,
	/* For each further piece: longer than the other waits between two, see answers.c, and so
	 * many round trips. */
	PAUSE_MS = 20,
	PATIENT_TRIPS = 4,
	PATIENCE_MAX_MS = 800,
	WHY_BYTES = 128,
};

static size_t pieces_of(uint32_t length)
{
	return (length + QUESTION_PIECE_BYTES - 1) / QUESTION_PIECE_BYTES;
}

/* Whether a piece of the last question is still on its way. */
static bool is_awaiting(const struct fetch *fetch)
{
	for (unsigned i = 0; i < QUESTION_PIECES_MAX; i++) {
		const size_t number = fetch->asked.first + i;

		if ((fetch->asked.wanted & 1U << i) != 0 && number < pieces_of(fetch->length) &&
		    !fetch->has[number])
			return true;
	}
	return false;
}

/* Asks for the first pieces that are missing. */
static void ask(struct fetches *fetches, struct fetch *fetch)
{
	struct question *question = &fetch->asked;

	*question = (struct question){.document = fetch->document,
	                              .edition = fetch->edition,
	                              .wanted = fetch->edition == 0 ? UINT16_MAX : 0};
	while (fetch->edition != 0 && fetch->has[question->first])
		question->first++;
	for (unsigned i = 0; fetch->edition != 0 && i < QUESTION_PIECES_MAX; i++)
		if (question->first + i < pieces_of(fetch->length) &&
		    !fetch->has[question->first + i])
			question->wanted |= (uint16_t)(1U << i);
	fetches->ask(fetches->context, fetch->member, fetch->turn, question);
	if (fetch->first_seq == 0)
		fetch->first_seq = question->stamp.seq;
	fetch->is_answered = false;
	fetch->asked_at = fetch->moved_at = platform_now();
}

/* The member's next document, unless one is on its way. */
static void begin_next(struct fetches *fetches, uint8_t member)
{
	struct fetch *next = NULL;

	for (unsigned i = FETCHES_MAX; i-- > 0;) {
		struct fetch *fetch = &fetches->fetches[i];

		if (fetch->asker == NULL || fetch->member != member)
			continue;
		if (fetch->is_asking)
			return;
		next = fetch;
	}
	if (next == NULL)
		return;
	next->is_asking = true;
	ask(fetches, next);
}

static void free_place(struct fetches *fetches, struct fetch *fetch)
{
	const uint8_t member = fetch->member;

	free(fetch->bytes);
	memset(fetch, 0, sizeof *fetch);
	begin_next(fetches, member);
}

/* The place is free before the asker hears of it: it may ask again at once, or go. */
static void end(struct fetches *fetches, struct fetch *fetch, const char *why)
{
	const struct fetch_result result = {
	    .member = fetch->member,
	    .document = fetch->document,
	    .text = why == NULL ? fetch->bytes : NULL,
	    .length = fetch->length,
	    .why = why,
	    .round_trip = fetch->round_trip,
	    .ahead_us = fetch->ahead_us,
	};
	void *asker = fetch->asker;
	char *bytes = fetch->bytes;

	fetch->bytes = NULL;
	free_place(fetches, fetch);
	fetches->done(fetches->context, asker, &result);
	free(bytes);
}

/* --- pieces */

static bool begin_edition(struct fetch *fetch, const struct piece *piece)
{
	char *bytes = malloc((size_t)piece->length + 1);

	if (bytes == NULL)
		return false;
	free(fetch->bytes);
	fetch->bytes = bytes;
	fetch->bytes[piece->length] = '\0';
	fetch->length = piece->length;
	fetch->edition = piece->edition;
	fetch->edition_seq = piece->seq;
	fetch->missing = pieces_of(piece->length);
	memset(fetch->has, 0, sizeof fetch->has);
	/* What was asked for belongs to the edition before: this one comes from its start. */
	fetch->asked.first = 0;
	fetch->asked.wanted = UINT16_MAX;
	return true;
}

/* The first piece after a question dates it. The clock there was read between question and answer:
 * in the middle, give or take half the round trip. */
static void measure(struct fetch *fetch, const struct piece *piece, struct instant now)
{
	const struct span round_trip = instant_since(now, fetch->asked_at);
	uv_timeval64_t here;

	if (piece->seq != fetch->asked.stamp.seq || fetch->is_answered ||
	    (fetch->round_trip.ns != 0 && round_trip.ns >= fetch->round_trip.ns))
		return;
	(void)uv_gettimeofday(&here);
	fetch->round_trip = round_trip;
	fetch->ahead_us = (int64_t)piece->utc_us + round_trip.ns / 2000 -
	                  (here.tv_sec * INT64_C(1000000) + here.tv_usec);
}

static_assert(FETCH_PIECES_MAX * QUESTION_PIECE_BYTES >= DOCUMENT_BYTES_MAX,
              "question_read_piece lets no greater number in");

static struct fetch *find_asking(struct fetches *fetches, uint8_t member, const struct piece *piece)
{
	for (unsigned i = 0; i < FETCHES_MAX; i++) {
		struct fetch *fetch = &fetches->fetches[i];

		if (fetch->asker != NULL && fetch->is_asking && fetch->member == member)
			return fetch->document == piece->document &&
			               piece->seq >= fetch->first_seq &&
			               piece->seq <= fetch->asked.stamp.seq
			           ? fetch
			           : NULL;
	}
	return NULL;
}

void fetches_take(struct fetches *fetches, uint8_t member, const struct piece *piece,
                  struct instant now)
{
	struct fetch *fetch = find_asking(fetches, member, piece);

	if (fetch == NULL)
		return;
	measure(fetch, piece, now);
	fetch->is_answered = true;
	fetch->moved_at = now;
	fetch->patience =
	    span_plus(span_ms(PAUSE_MS), span_times(fetch->round_trip, PATIENT_TRIPS));
	if (piece->length == 0) {
		end(fetches, fetch, "it has no such document");
		return;
	}
	/* What is left of an earlier edition may be overtaken by the next one. */
	if (piece->edition != fetch->edition && piece->seq < fetch->edition_seq)
		return;
	if (piece->edition != fetch->edition && !begin_edition(fetch, piece)) {
		end(fetches, fetch, "no memory here for the answer");
		return;
	}
	if (piece->length != fetch->length || fetch->has[piece->number])
		return;
	memcpy(fetch->bytes + (size_t)piece->number * QUESTION_PIECE_BYTES, piece->bytes,
	       piece->size);
	fetch->has[piece->number] = true;
	if (--fetch->missing == 0)
		end(fetches, fetch, NULL);
	else if (!is_awaiting(fetch))
		ask(fetches, fetch);
}

/* --- time */

static void give_up(struct fetches *fetches, struct fetch *fetch)
{
	char why[WHY_BYTES];

	if (fetch->bytes == NULL)
		(void)snprintf(why, sizeof why, "no answer in time");
	else
		(void)snprintf(why, sizeof why, "%zu of %zu pieces of the answer are missing",
		               fetch->missing, pieces_of(fetch->length));
	end(fetches, fetch, why);
}

static void tick(void *context)
{
	struct fetches *fetches = context;
	const struct instant now = platform_now();
	struct error error;
	bool is_any = false;

	for (unsigned i = 0; i < FETCHES_MAX; i++) {
		struct fetch *fetch = &fetches->fetches[i];

		if (fetch->asker == NULL)
			continue;
		is_any = true;
		if (fetches->check(fetches->context, fetch->member, &error) != CODE_OK) {
			end(fetches, fetch, error.text);
		} else if (instant_reached(now, fetch->until)) {
			give_up(fetches, fetch);
		} else if (fetch->is_asking &&
		           instant_since(now, fetch->moved_at).ns >= fetch->patience.ns) {
			fetch->turn++;
			fetch->patience = span_times(fetch->patience, 2);
			if (fetch->patience.ns > span_ms(PATIENCE_MAX_MS).ns)
				fetch->patience = span_ms(PATIENCE_MAX_MS);
			ask(fetches, fetch);
		}
	}
	if (is_any)
		timer_set(fetches->timer, span_ms(TICK_MS));
}

enum code fetches_open(struct fetches *fetches, uv_loop_t *loop, struct error *error)
{
	fetches->timer = timer_open(loop, tick, fetches);
	return fetches->timer != NULL ? CODE_OK : error_set(error, CODE_SYSTEM, "out of memory");
}

enum code fetches_begin(struct fetches *fetches, void *asker, uint8_t member,
                        enum question_document document, struct span limit, struct error *error)
{
	struct fetch *fetch = fetches->fetches;

	while (fetch < fetches->fetches + FETCHES_MAX && fetch->asker != NULL)
		fetch++;
	if (fetch == fetches->fetches + FETCHES_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "too many questions are under way: try again in a moment");
	fetch->asker = asker;
	fetch->member = member;
	fetch->document = (uint8_t)document;
	fetch->until = instant_plus(platform_now(), limit);
	fetch->patience = span_ms(PATIENCE_MS);
	begin_next(fetches, member);
	timer_set(fetches->timer, span_ms(TICK_MS));
	return CODE_OK;
}

void fetches_forget(struct fetches *fetches, const void *asker)
{
	for (unsigned i = 0; i < FETCHES_MAX; i++)
		if (fetches->fetches[i].asker != NULL && fetches->fetches[i].asker == asker)
			free_place(fetches, &fetches->fetches[i]);
}

void fetches_close(struct fetches *fetches)
{
	timer_close(fetches->timer);
	fetches->timer = NULL;
	for (unsigned i = 0; i < FETCHES_MAX; i++) {
		free(fetches->fetches[i].bytes);
		fetches->fetches[i] = (struct fetch){.asker = NULL};
	}
}
