/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Both sides of a query. The client asks for sixteen pieces at a time, and asks again when all have
 * arrived or none has for a while, so that a slow link is not asked for what is on its way. The
 * server paces its pieces, so that queries never delay a heartbeat noticeably.
 *
 * A query counts once: its stamp must grow, and it names the incarnation of its receiver, so that a
 * replay means nothing to a later incarnation.
 */
#include "daemon/peers/remote.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/timer.h"
#include "daemon/base/wall_clock.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "proto/base/backoff.h"
#include "proto/base/rate_limit.h"

enum {
	/* However often a document is asked for, it is rebuilt at most once in this time. */
	AGAIN_MS = 1000,
	AGAIN_CONNECTIONS_MS = 50, /* shorter, as the list of connections is only copied */
	AGAIN_PART_MS = 50,        /* for the next part of a journal */
	/* No new edition is made while a member has asked for a piece this recently, since that
	 * member would have to start over. */
	CONTINUES_MS = 500,
	/* An edition older than this is replaced even while a member is fetching it. */
	OLDEST_MS = 5000,
	/* Documents that are not asked for in this time are freed. */
	KEPT_MS = 10000,
	/* At most 1,000 pieces a second for all members together: a twentieth of a slow core. */
	TURN_MS = 4,
	TURN_PIECES = 4,
	/* The limit on messages from each member, which is more than the pieces that it can
	 * send. */
	MESSAGES_PER_S = 2000,
};

enum {
	TICK_MS = 20,
	/* The wait for the first answer: longer than a round trip within one site. It doubles with
	 * each query that brought nothing. */
	PATIENCE_MS = 100,
	/* The wait for each further piece: PAUSE_MS, which is longer than TURN_MS, plus
	 * PATIENT_TRIPS round trips. */
	PAUSE_MS = 20,
	PATIENT_TRIPS = 4,
	PATIENCE_MAX_MS = 800,
	WHY_BYTES = 128,
};

static struct remote_peer peer_of(const struct remote *remote, uint8_t member)
{
	return remote->settings.hooks.peer(remote->settings.hooks.context, member);
}

static void send_sealed(const struct remote *remote, const struct answers_way *way,
                        const uint8_t *message, size_t length)
{
	const struct session *session = &remote->settings.admission->peers[way->member].session;
	const struct remote_hooks *hooks = &remote->settings.hooks;
	uint8_t datagram[DATAGRAM_BYTES];

	hooks->send(hooks->context, way->member, way->path, datagram,
	            envelope_seal(&session->to[way->key], message, length, datagram));
}

static uint8_t path_count(const struct config *config, uint8_t member)
{
	const uint8_t ours = config->members[config->setup.self].address_count;
	const uint8_t theirs = config->members[member].address_count;

	return ours < theirs ? ours : theirs;
}

/* Takes an authentic query for this incarnation, replacing any earlier query from the same member.
 * Returns false for a replay. */
static bool take_query(struct answers *answers, const struct answers_way *way,
                       const struct query *question)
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

static void send_question(struct remote *remote, uint8_t member, unsigned turn,
                          struct query *question)
{
	const struct config *config = remote->settings.config;
	const struct answers_way way = {.member = member,
	                                .path = (uint8_t)(turn % path_count(config, member)),
	                                .key =
	                                    remote->settings.admission->peers[member].session.key};
	uint8_t message[MESSAGE_BYTES];

	question->stamp.incarnation = peer_of(remote, config->setup.self).incarnation;
	question->stamp.seq = ++remote->seq;
	question->receiver = peer_of(remote, member).incarnation;
	if (member == config->setup.self) {
		const struct answers_way here = {.member = member};

		(void)take_query(&remote->answers, &here, question);
		return;
	}
	/* The peer's incarnation and key are not known yet, so it would count the query as an
	 * attack. The query is repeated later like a lost one. */
	if (peer_of(remote, member).is_expected)
		return;
	send_sealed(remote, &way, message, query_write(question, message));
}

static enum code check_peer(const struct remote *remote, uint8_t member, struct error *error)
{
	const struct remote_peer peer = peer_of(remote, member);
	const enum refusal mismatch =
	    admission_mismatch(remote->settings.admission, member, platform_now());

	if (peer.is_expected)
		return CODE_OK;
	if (!peer.is_heard && mismatch != REFUSAL_NONE)
		return error_set(error, CODE_NOT_FOUND,
		                 "the member is unreachable, and its datagrams are refused (%s)",
		                 refusal_advice(mismatch));
	if (!peer.is_heard && peer.is_leaving)
		return error_set(error, CODE_NOT_FOUND, "the daemon on that member was shut down");
	if (!peer.is_heard)
		return error_set(error, CODE_NOT_FOUND,
		                 "the member is unreachable: is its daemon running, and the UDP "
		                 "port open between the two hosts?");
	if (!peer.is_reachable)
		return error_set(error, CODE_NOT_FOUND,
		                 "heartbeats pass one way only: that member is heard, but does not "
		                 "hear this member");
	return CODE_OK;
}

/* --- the client side */

static size_t pieces_of(uint32_t length)
{
	return (length + REPLY_PIECE_BYTES - 1) / REPLY_PIECE_BYTES;
}

/* Whether a piece of the last query is still on its way. */
static bool is_awaiting(const struct fetch *fetch)
{
	for (unsigned i = 0; i < REPLY_PIECES_MAX; i++) {
		const size_t number = fetch->asked.first + i;

		if ((fetch->asked.wanted & 1U << i) != 0 && number < pieces_of(fetch->length) &&
		    !fetch->has[number])
			return true;
	}
	return false;
}

/* Asks for the first pieces that are missing. */
static void ask(struct remote *remote, struct fetch *fetch)
{
	struct query *question = &fetch->asked;

	*question = (struct query){
	    .document = fetch->document, .edition = fetch->edition, .before = fetch->before};
	if (fetch->edition == 0)
		question->wanted = fetch->known == 0 ? UINT16_MAX : 1;
	while (fetch->edition != 0 && fetch->has[question->first])
		question->first++;
	for (unsigned i = 0; fetch->edition != 0 && i < REPLY_PIECES_MAX; i++)
		if (question->first + i < pieces_of(fetch->length) &&
		    !fetch->has[question->first + i])
			question->wanted |= (uint16_t)(1U << i);
	send_question(remote, fetch->member, fetch->turn, question);
	if (fetch->first_seq == 0)
		fetch->first_seq = question->stamp.seq;
	fetch->is_answered = false;
	fetch->asked_at = fetch->moved_at = platform_now();
}

/* Starts the member's next fetch, unless one is in progress. */
static void begin_next(struct remote *remote, uint8_t member)
{
	struct fetch *next = NULL;

	for (unsigned i = FETCHES_MAX; i-- > 0;) {
		struct fetch *fetch = &remote->fetches[i];

		if (fetch->asker == NULL || fetch->member != member)
			continue;
		if (fetch->is_asking)
			return;
		next = fetch;
	}
	if (next == NULL)
		return;
	next->is_asking = true;
	ask(remote, next);
}

static void free_slot(struct remote *remote, struct fetch *fetch)
{
	const uint8_t member = fetch->member;

	free(fetch->bytes);
	memset(fetch, 0, sizeof *fetch);
	begin_next(remote, member);
}

/* Completes a fetch. The slot is freed before the callback, which may ask again at once or forget
 * the asker. */
static void end(struct remote *remote, struct fetch *fetch, const char *why)
{
	const struct fetch_result result = {
	    .member = fetch->member,
	    .document = (enum query_subject)fetch->document,
	    .text = why == NULL ? fetch->bytes : NULL,
	    .length = fetch->length,
	    .edition = fetch->edition,
	    .why = why,
	    .round_trip = fetch->round_trip,
	    .ahead_us = fetch->ahead_us,
	};
	void *asker = fetch->asker;
	char *bytes = fetch->bytes;

	fetch->bytes = NULL;
	free_slot(remote, fetch);
	remote->settings.hooks.done(remote->settings.hooks.context, asker, &result);
	free(bytes);
}

static bool begin_edition(struct fetch *fetch, const struct reply_piece *piece)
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
	/* The last query was for the previous edition; the server sends the new edition from its
	 * start. */
	if (fetch->asked.edition != 0) {
		fetch->asked.first = 0;
		fetch->asked.wanted = UINT16_MAX;
	}
	return true;
}

/* The first piece after a query gives the offset of the clocks: the sender read its clock halfway
 * between query and answer, give or take half the round trip. */
static void measure(struct fetch *fetch, const struct reply_piece *piece, struct instant now)
{
	const struct span round_trip = instant_since(now, fetch->asked_at);

	if (piece->seq != fetch->asked.stamp.seq || fetch->is_answered ||
	    (fetch->round_trip.ns != 0 && round_trip.ns >= fetch->round_trip.ns))
		return;
	fetch->round_trip = round_trip;
	fetch->ahead_us = (int64_t)piece->utc_us + round_trip.ns / 2000 - wall_clock_us();
}

static_assert(FETCH_PIECES_MAX * REPLY_PIECE_BYTES >= REPLY_BYTES_MAX,
              "reply_read lets no greater number in");

static struct fetch *find_asking(struct remote *remote, uint8_t member,
                                 const struct reply_piece *piece)
{
	for (unsigned i = 0; i < FETCHES_MAX; i++) {
		struct fetch *fetch = &remote->fetches[i];

		if (fetch->asker != NULL && fetch->is_asking && fetch->member == member)
			return fetch->document == piece->document &&
			               piece->seq >= fetch->first_seq &&
			               piece->seq <= fetch->asked.stamp.seq
			           ? fetch
			           : NULL;
	}
	return NULL;
}

/* Takes an authentic piece; one that is not awaited changes nothing. */
static void take_piece(struct remote *remote, uint8_t member, const struct reply_piece *piece,
                       struct instant now)
{
	struct fetch *fetch = find_asking(remote, member, piece);

	if (fetch == NULL)
		return;
	measure(fetch, piece, now);
	fetch->is_answered = true;
	fetch->moved_at = now;
	fetch->patience =
	    span_plus(span_ms(PAUSE_MS), span_times(fetch->round_trip, PATIENT_TRIPS));
	if (piece->length == 0 || piece->edition == fetch->known) {
		end(remote, fetch,
		    piece->length == 0 ? "the member does not have the requested information"
		                       : "it is unchanged");
		return;
	}
	/* Ignore a late piece of an earlier edition, which the next edition has overtaken. */
	if (piece->edition != fetch->edition && piece->seq < fetch->edition_seq)
		return;
	if (piece->edition != fetch->edition && !begin_edition(fetch, piece)) {
		end(remote, fetch, "out of memory");
		return;
	}
	if (piece->length != fetch->length || fetch->has[piece->number])
		return;
	memcpy(fetch->bytes + (size_t)piece->number * REPLY_PIECE_BYTES, piece->bytes, piece->size);
	fetch->has[piece->number] = true;
	if (--fetch->missing == 0)
		end(remote, fetch, NULL);
	else if (!is_awaiting(fetch))
		ask(remote, fetch);
}

static void give_up(struct remote *remote, struct fetch *fetch)
{
	char why[WHY_BYTES];

	if (fetch->bytes == NULL)
		(void)snprintf(
		    why, sizeof why,
		    "the member did not answer in time: is it busy, or the path's MTU below 1280?");
	else
		(void)snprintf(why, sizeof why,
		               "%zu of %zu pieces of the member's answer are missing: is the "
		               "network slow, or its MTU below 1280?",
		               fetch->missing, pieces_of(fetch->length));
	end(remote, fetch, why);
}

static void tick(void *context)
{
	struct remote *remote = context;
	const struct instant now = platform_now();
	struct error error;
	bool is_any = false;

	for (unsigned i = 0; i < FETCHES_MAX; i++) {
		struct fetch *fetch = &remote->fetches[i];

		if (fetch->asker == NULL)
			continue;
		is_any = true;
		if (check_peer(remote, fetch->member, &error) != CODE_OK) {
			end(remote, fetch, error.text);
		} else if (instant_reached(now, fetch->until)) {
			give_up(remote, fetch);
		} else if (fetch->is_asking &&
		           instant_since(now, fetch->moved_at).ns >= fetch->patience.ns) {
			fetch->turn++;
			fetch->patience = backoff(fetch->patience, span_ms(PATIENCE_MAX_MS), 1);
			ask(remote, fetch);
		}
	}
	if (is_any)
		timer_set(remote->fetch_timer, span_ms(TICK_MS));
}

/* What a fetch asks for; see struct fetch. */
struct wish {
	enum query_subject document;
	uint64_t known, before;
};

static enum code add_fetch(struct remote *remote, void *asker, uint8_t member, struct wish wish,
                           struct span limit, struct error *error)
{
	const enum code code = check_peer(remote, member, error);
	struct fetch *fetch = remote->fetches;

	if (code != CODE_OK)
		return code;
	while (fetch < remote->fetches + FETCHES_MAX && fetch->asker != NULL)
		fetch++;
	if (fetch == remote->fetches + FETCHES_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "too many queries are in progress: retry in a moment");
	fetch->asker = asker;
	fetch->member = member;
	fetch->document = (uint8_t)wish.document;
	fetch->known = wish.known;
	fetch->before = wish.before;
	fetch->until = instant_plus(platform_now(), limit);
	fetch->patience = span_ms(PATIENCE_MS);
	begin_next(remote, member);
	timer_set(remote->fetch_timer, span_ms(TICK_MS));
	return CODE_OK;
}

enum code remote_ask(struct remote *remote, void *asker, uint8_t member,
                     enum query_subject document, struct span limit, struct error *error)
{
	return add_fetch(remote, asker, member, (struct wish){document, 0, 0}, limit, error);
}

enum code remote_ask_before(struct remote *remote, void *asker, uint8_t member,
                            enum query_subject document, uint64_t before, struct span limit,
                            struct error *error)
{
	return add_fetch(remote, asker, member, (struct wish){document, 0, before}, limit, error);
}

enum code remote_poll(struct remote *remote, void *asker, uint8_t member,
                      enum query_subject document, uint64_t known, struct span limit,
                      struct error *error)
{
	return add_fetch(remote, asker, member, (struct wish){document, known, 0}, limit, error);
}

void remote_forget(struct remote *remote, const void *asker)
{
	for (unsigned i = 0; i < FETCHES_MAX; i++)
		if (remote->fetches[i].asker != NULL && remote->fetches[i].asker == asker)
			free_slot(remote, &remote->fetches[i]);
}

/* --- the server side */

static bool is_too_old(const struct document *document, uint8_t number, struct instant now)
{
	const int64_t again_ms = number == QUERY_CONNECTIONS ? AGAIN_CONNECTIONS_MS : AGAIN_MS;
	const struct span age = instant_since(now, document->made_at);

	if (age.ns >= span_ms(OLDEST_MS).ns)
		return true;
	return age.ns >= span_ms(again_ms).ns &&
	       instant_since(now, document->continued_at).ns >= span_ms(CONTINUES_MS).ns;
}

/* Returns whether the document has to be kept, although `member` asks for another part of it: it
 * is new, or another member is still fetching it. */
static bool is_in_use(const struct document *document, uint8_t member, struct instant now)
{
	const struct span age = instant_since(now, document->made_at);
	const struct span idle =
	    instant_since(now, instant_later(document->made_at, document->continued_at));

	if (document->made_for == member)
		return age.ns < span_ms(AGAIN_PART_MS).ns;
	return age.ns < span_ms(OLDEST_MS).ns && idle.ns < span_ms(CONTINUES_MS).ns;
}

/* Builds or refreshes a document. Returns false if it is not ready yet. */
static bool make(struct remote *remote, const struct answers_waiting *waiting, uint64_t before,
                 struct instant now)
{
	const uint8_t number = waiting->question.document;
	struct document *document = &remote->answers.documents[number];
	const struct remote_hooks *hooks = &remote->settings.hooks;
	const uint8_t self = remote->settings.config->setup.self;
	struct buffer made = {0};

	if (!hooks->make(hooks->context, (enum query_subject)number, before, &made))
		return false;
	if (made.has_failed || made.length > REPLY_BYTES_MAX)
		buffer_clear(&made);
	/* The edition includes the incarnation, so that no later process uses the same number. */
	if (made.length != document->length ||
	    (made.length > 0 && memcmp(made.text, document->bytes, made.length) != 0))
		document->edition = ((uint64_t)peer_of(remote, self).incarnation << 32) +
		                    ++remote->answers.editions;
	free(document->bytes);
	document->bytes = made.text;
	document->length = (uint32_t)made.length;
	document->before = before;
	document->made_for = waiting->way.member;
	document->made_at = now;
	document->continued_at = INSTANT_PAST;
	/* Expire the facts, since those built before the check lack its findings. */
	if (number == QUERY_CHECKED)
		remote->answers.documents[QUERY_FACTS].made_at = INSTANT_PAST;
	return true;
}

/* Returns the document for a query. Returns NULL if there is none, or, with *is_later set, if it is
 * not ready yet. */
static const struct document *find_document(struct remote *remote,
                                            const struct answers_waiting *waiting,
                                            struct instant now, bool *is_later)
{
	const uint8_t number = waiting->question.document;
	const uint64_t edition = waiting->question.edition;
	const uint64_t before =
	    number == QUERY_JOURNAL || number == QUERY_SUMMARY ? waiting->question.before : 0;
	struct document *document;

	*is_later = false;
	if (number == 0 || number >= QUERY_SUBJECTS)
		return NULL;
	document = &remote->answers.documents[number];
	if (edition != 0 && edition == document->edition)
		document->continued_at = now;
	else if (before != document->before)
		*is_later = is_in_use(document, waiting->way.member, now) ||
		            !make(remote, waiting, before, now);
	else if (is_too_old(document, number, now))
		*is_later = !make(remote, waiting, before, now);
	return document->length == 0 || *is_later ? NULL : document;
}

static void free_documents(struct remote *remote)
{
	for (unsigned i = 0; i < QUERY_SUBJECTS; i++) {
		free(remote->answers.documents[i].bytes);
		remote->answers.documents[i] = (struct document){.made_at = INSTANT_PAST};
	}
}

/* Returns the next member, round robin, that waits for a piece, or NULL. */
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

/* Sends the current edition from its start to a member that asked for another edition. */
static void restart_edition(struct answers_waiting *waiting, uint64_t edition)
{
	waiting->question.edition = edition;
	waiting->question.first = 0;
	waiting->wanted = UINT16_MAX;
}

static void send_piece(struct remote *remote, const struct answers_way *way,
                       struct reply_piece *piece)
{
	uint8_t message[MESSAGE_BYTES];

	piece->utc_us = (uint64_t)wall_clock_us();
	if (way->member == remote->settings.config->setup.self) {
		take_piece(remote, way->member, piece, platform_now());
		return;
	}
	send_sealed(remote, way, message, reply_write(piece, message));
}

/* Sends the next piece that the member wants, if the document has it. */
static void send_one(struct remote *remote, struct answers_waiting *waiting, struct instant now)
{
	struct query *question = &waiting->question;
	bool is_later;
	const struct document *document = find_document(remote, waiting, now, &is_later);
	struct reply_piece piece = {.seq = question->stamp.seq, .document = question->document};
	unsigned bit = 0;

	if (document == NULL) {
		waiting->wanted = 0;
		/* Without an answer the member asks again, and the document is ready by then. */
		if (!is_later)
			send_piece(remote, &waiting->way, &piece);
		return;
	}
	if (question->edition == 0)
		question->edition = document->edition;
	if (question->edition != document->edition)
		restart_edition(waiting, document->edition);
	while ((waiting->wanted & 1U << bit) == 0)
		bit++;
	waiting->wanted &= (uint16_t)~(1U << bit);
	piece.edition = document->edition;
	piece.length = document->length;
	piece.number = (uint16_t)(question->first + bit);
	piece.size = reply_piece_size(piece.length, piece.number);
	if (piece.size == 0) {
		waiting->wanted = 0; /* the document has no later pieces either */
		return;
	}
	piece.bytes = (const uint8_t *)document->bytes + (size_t)piece.number * REPLY_PIECE_BYTES;
	send_piece(remote, &waiting->way, &piece);
}

static void take_turn(void *context)
{
	struct remote *remote = context;
	struct answers *answers = &remote->answers;
	struct answers_waiting *waiting = find_next(answers);

	if (waiting == NULL) {
		free_documents(remote);
		platform_pages_for_tables(false); /* returns the freed pages to the system */
		return;
	}
	for (int i = 0; i < TURN_PIECES && waiting != NULL; i++) {
		send_one(remote, waiting, platform_now());
		waiting = find_next(answers);
	}
	answers->next_at = instant_plus(platform_now(), span_ms(TURN_MS));
	timer_set(answers->timer, span_ms(waiting != NULL ? TURN_MS : KEPT_MS));
}

/* --- messages that arrive */

static enum refusal admit(struct remote *remote, const struct message *message)
{
	const struct arrival arrival = message->arrival;
	const struct answers_way way = {arrival.source, arrival.path, message->key};
	const uint8_t self = remote->settings.config->setup.self;
	struct query question;
	struct reply_piece piece;

	if (!rate_limit_take(&remote->full_at[way.member], arrival.at,
	                     span_us(1000000 / MESSAGES_PER_S), MESSAGES_PER_S))
		return REFUSAL_TOO_MANY;
	if (reply_read(message->bytes, message->length, &piece)) {
		take_piece(remote, way.member, &piece, platform_now());
		return REFUSAL_NONE;
	}
	if (!query_read(message->bytes, message->length, &question))
		return REFUSAL_MALFORMED;
	if (question.receiver != peer_of(remote, self).incarnation ||
	    !take_query(&remote->answers, &way, &question))
		return REFUSAL_REPLAY;
	return REFUSAL_NONE;
}

void remote_receive(struct remote *remote, const struct message *message)
{
	if (message->bytes[0] != MESSAGE_QUERY && message->bytes[0] != MESSAGE_REPLY)
		return;
	const enum refusal refusal = admit(remote, message);

	if (refusal != REFUSAL_NONE)
		admission_count(remote->settings.admission, message->arrival.source, refusal);
}

enum code remote_open(struct remote *remote, const struct remote_settings *settings,
                      struct error *error)
{
	remote->settings = *settings;
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		remote->full_at[i] = INSTANT_PAST;
	free_documents(remote);
	remote->answers.next_at = INSTANT_PAST;
	remote->answers.timer = timer_open(settings->loop, take_turn, remote);
	remote->fetch_timer = timer_open(settings->loop, tick, remote);
	return remote->answers.timer != NULL && remote->fetch_timer != NULL
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM, "out of memory");
}

void remote_close(struct remote *remote)
{
	timer_close(remote->answers.timer);
	timer_close(remote->fetch_timer);
	remote->answers.timer = remote->fetch_timer = NULL;
	free_documents(remote);
	for (unsigned i = 0; i < FETCHES_MAX; i++) {
		free(remote->fetches[i].bytes);
		remote->fetches[i] = (struct fetch){.asker = NULL};
	}
}
