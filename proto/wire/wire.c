/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and decodes a page: the sections about the sender and its peers, then the table of all
 * sections and the frame around them. Each put function mirrors the get function after it.
 * heartbeat_check validates the values.
 */
#include "proto/wire/wire.h"

#include <assert.h>

#include "proto/base/bytes.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/sections.h"

/* --- timing and membership */

enum { MICROSECOND_NS = 1000 };

/* Times are rounded up, so that a declared lease can only make a promise longer than necessary. */
static void put_span(struct writer *writer, struct span span)
{
	assert(span.ns >= 0 && span.ns <= (int64_t)UINT32_MAX * MICROSECOND_NS);
	writer_put(writer, (uint64_t)(span.ns + MICROSECOND_NS - 1) / MICROSECOND_NS, 4);
}

static struct span get_span(struct reader *reader)
{
	return span_us((int64_t)reader_take(reader, 4));
}

static void put_timing(struct writer *writer, const struct heartbeat *heartbeat)
{
	put_span(writer, heartbeat->timing.heartbeat);
	put_span(writer, heartbeat->timing.lease);
	put_span(writer, wire_longest_release(heartbeat));
	put_span(writer, heartbeat->longest_promise);
}

static enum code get_timing(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	(void)error;
	heartbeat->timing.heartbeat = get_span(reader);
	heartbeat->timing.lease = get_span(reader);
	heartbeat->timing.release = get_span(reader);
	heartbeat->longest_promise = get_span(reader);
	return CODE_OK;
}

enum {
	BIT_PAUSED = 1 << 0,
	BIT_RELEARNING = 1 << 1,
	BIT_ABSTAINING = 1 << 2,
	BIT_LEAVING = 1 << 3,
	BIT_STRAY = 1 << 4,
	BIT_UNSURE = 1 << 5,
	BIT_GENERATION = 1 << 6,
};

enum {
	BIT_DISK_FAILS = 1 << 0,
	BIT_CANNOT_VOTE = 1 << 1,
	BIT_WITNESS_REFUSES = 1 << 2,
	BIT_MAY_GO_ALONE = 1 << 3,
	BIT_LACKS_GUARD = 1 << 4,
};

/* A readiness report that is all zero is left out. */
static void put_readiness(struct writer *writer, const struct readiness_report *report)
{
	const unsigned bits = (report->disk_fails ? BIT_DISK_FAILS : 0u) |
	                      (report->cannot_vote ? BIT_CANNOT_VOTE : 0u) |
	                      (report->witness_refuses ? BIT_WITNESS_REFUSES : 0u) |
	                      (report->may_go_alone ? BIT_MAY_GO_ALONE : 0u) |
	                      (report->lacks_guard ? BIT_LACKS_GUARD : 0u);

	if (bits == 0 && report->lacks == 0)
		return;
	writer_put(writer, report->lacks, 2);
	writer_put(writer, bits, 1);
}

static void get_readiness(struct reader *reader, struct readiness_report *report)
{
	if (reader->left == 0)
		return;
	report->lacks = (uint16_t)reader_take(reader, 2);
	const uint64_t bits = reader_take(reader, 1);
	report->disk_fails = (bits & BIT_DISK_FAILS) != 0;
	report->cannot_vote = (bits & BIT_CANNOT_VOTE) != 0;
	report->witness_refuses = (bits & BIT_WITNESS_REFUSES) != 0;
	report->may_go_alone = (bits & BIT_MAY_GO_ALONE) != 0;
	report->lacks_guard = (bits & BIT_LACKS_GUARD) != 0;
}

static void put_membership(struct writer *writer, const struct heartbeat *heartbeat)
{
	unsigned bits =
	    (heartbeat->paused ? BIT_PAUSED : 0u) | (heartbeat->relearning ? BIT_RELEARNING : 0u) |
	    (heartbeat->abstaining ? BIT_ABSTAINING : 0u) | (heartbeat->leaving ? BIT_LEAVING : 0u);

	bits |= heartbeat->stray ? BIT_STRAY : 0u;
	bits |= heartbeat->unsure_epoch != 0 ? BIT_UNSURE : 0u;
	bits |= heartbeat->has_generation ? BIT_GENERATION : 0u;
	writer_put(writer, heartbeat->voters, 8);
	writer_put(writer, heartbeat->config, 8);
	writer_put(writer, bits, 1);
	writer_put(writer, heartbeat->state_id, 4);
	writer_put(writer, heartbeat->pause_counter, 4);
	if (heartbeat->unsure_epoch != 0)
		writer_put(writer, heartbeat->unsure_epoch, 8);
	put_readiness(writer, &heartbeat->readiness);
}

static enum code get_membership(struct reader *reader, struct heartbeat *heartbeat,
                                struct error *error)
{
	(void)error;
	heartbeat->voters = reader_take(reader, 8);
	heartbeat->config = reader_take(reader, 8);
	uint64_t bits = reader_take(reader, 1);
	heartbeat->paused = (bits & BIT_PAUSED) != 0;
	heartbeat->relearning = (bits & BIT_RELEARNING) != 0;
	heartbeat->abstaining = (bits & BIT_ABSTAINING) != 0;
	heartbeat->leaving = (bits & BIT_LEAVING) != 0;
	heartbeat->stray = (bits & BIT_STRAY) != 0;
	heartbeat->has_generation = (bits & BIT_GENERATION) != 0;
	heartbeat->state_id = (uint32_t)reader_take(reader, 4);
	heartbeat->pause_counter = (uint32_t)reader_take(reader, 4);
	heartbeat->unsure_epoch = (bits & BIT_UNSURE) != 0 ? reader_take(reader, 8) : 0;
	get_readiness(reader, &heartbeat->readiness);
	return CODE_OK;
}

/* --- requests */

/* The layout of the byte that holds a request's kind. */
enum { PURPOSE_SHIFT = 5, BITS_KIND = (1 << PURPOSE_SHIFT) - 1, BIT_NOTE = 1 << 7 };

static void put_request(struct writer *writer, const struct request *request)
{
	const bool has_note = request->note[0] != '\0';

	writer_put(writer, request->id, 8);
	writer_put(writer,
	           request->kind | request->purpose << PURPOSE_SHIFT | (has_note ? BIT_NOTE : 0u),
	           1);
	writer_put(writer, request->role, 8);
	writer_put(writer, request->target, 8);
	writer_put(writer, request->follows, 8);
	if (has_note)
		wire_put_text(writer, request->note, sizeof request->note);
}

static struct request get_request(struct reader *reader)
{
	struct request request = {0};
	request.id = reader_take(reader, 8);
	const uint64_t kind = reader_take(reader, 1);
	request.kind = (enum request_kind)(kind & BITS_KIND);
	request.purpose = (enum move_purpose)((kind & ~(uint64_t)BIT_NOTE) >> PURPOSE_SHIFT);
	request.role = reader_take(reader, 8);
	request.target = reader_take(reader, 8);
	request.follows = reader_take(reader, 8);
	if ((kind & BIT_NOTE) != 0)
		wire_get_text(reader, request.note, sizeof request.note);
	return request;
}

static void put_answer(struct writer *writer, const struct answer *answer)
{
	writer_put(writer, answer->requester, 8);
	writer_put(writer, answer->request, 8);
	writer_put(writer, answer->verdict, 1);
	writer_put(writer, answer->detail, 1);
	writer_put(writer, answer->target, 8);
}

static struct answer get_answer(struct reader *reader)
{
	struct answer answer;
	answer.requester = reader_take(reader, 8);
	answer.request = reader_take(reader, 8);
	answer.verdict = (enum verdict)reader_take(reader, 1);
	answer.detail = (uint8_t)reader_take(reader, 1);
	answer.target = reader_take(reader, 8);
	return answer;
}

static void put_requests(struct writer *writer, const struct heartbeat *heartbeat)
{
	assert(heartbeat->request_count <= REQUESTS_MAX);
	assert(heartbeat->answer_count <= ANSWERS_MAX);
	writer_put(writer, heartbeat->request_count, 1);
	writer_put(writer, heartbeat->answer_count, 1);
	for (uint8_t i = 0; i < heartbeat->request_count; i++)
		put_request(writer, &heartbeat->requests[i]);
	for (uint8_t i = 0; i < heartbeat->answer_count; i++)
		put_answer(writer, &heartbeat->answers[i]);
}

static enum code get_requests(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error)
{
	uint8_t requests = (uint8_t)reader_take(reader, 1);
	uint8_t answers = (uint8_t)reader_take(reader, 1);

	if (requests > REQUESTS_MAX || answers > ANSWERS_MAX)
		return error_set(
		    error, CODE_INVALID,
		    "the heartbeat has %u requests and %u answers, at most %d and %d are allowed",
		    requests, answers, REQUESTS_MAX, ANSWERS_MAX);
	for (uint8_t i = 0; i < requests; i++) {
		struct request request = get_request(reader);
		/* Skip request kinds that only a later version knows. */
		if ((unsigned)request.kind < REQUEST_KINDS)
			heartbeat->requests[heartbeat->request_count++] = request;
	}
	for (uint8_t i = 0; i < answers; i++)
		heartbeat->answers[i] = get_answer(reader);
	heartbeat->has_requests = true;
	heartbeat->answer_count = answers;
	return CODE_OK;
}

/* --- fenced nodes and dropouts */

static void put_fenced(struct writer *writer, const struct heartbeat *heartbeat)
{
	assert(heartbeat->fenced_count <= MEMBERS_MAX);
	writer_put(writer, heartbeat->fenced_count, 1);
	for (uint8_t i = 0; i < heartbeat->fenced_count; i++) {
		writer_put(writer, heartbeat->fenced[i].member, 8);
		writer_put(writer, heartbeat->fenced[i].incarnation, 4);
		writer_put(writer, heartbeat->fenced[i].ago_ms, 4);
	}
}

static enum code get_fenced(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	uint8_t count = (uint8_t)reader_take(reader, 1);

	if (count > MEMBERS_MAX)
		return error_set(
		    error, CODE_INVALID,
		    "the received heartbeat lists %u fenced nodes, at most %d are allowed", count,
		    MEMBERS_MAX);
	for (uint8_t i = 0; i < count; i++) {
		heartbeat->fenced[i].member = reader_take(reader, 8);
		heartbeat->fenced[i].incarnation = (uint32_t)reader_take(reader, 4);
		heartbeat->fenced[i].ago_ms = (uint32_t)reader_take(reader, 4);
	}
	heartbeat->fenced_count = count;
	return CODE_OK;
}

static void put_released(struct writer *writer, const struct heartbeat *heartbeat)
{
	writer_put(writer, heartbeat->released_count, 1);
	for (uint8_t i = 0; i < heartbeat->released_count; i++) {
		writer_put(writer, heartbeat->released[i].member, 8);
		writer_put(writer, heartbeat->released[i].role, 8);
		writer_put(writer, heartbeat->released[i].ago_ms, 4);
	}
}

static enum code get_released(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error)
{
	const uint8_t count = (uint8_t)reader_take(reader, 1);

	if (count > RELEASED_MAX)
		return error_set(
		    error, CODE_INVALID,
		    "the received heartbeat lists %u released roles, at most %d are allowed", count,
		    RELEASED_MAX);
	for (uint8_t i = 0; i < count; i++) {
		heartbeat->released[i].member = reader_take(reader, 8);
		heartbeat->released[i].role = reader_take(reader, 8);
		heartbeat->released[i].ago_ms = (uint32_t)reader_take(reader, 4);
	}
	heartbeat->released_count = count;
	return CODE_OK;
}

static void put_dropouts(struct writer *writer, const struct heartbeat *heartbeat)
{
	writer_put(writer, heartbeat->dropouts.member, 8);
	writer_put(writer, heartbeat->dropouts.counter, 4);
	writer_put(writer, heartbeat->dropouts.count, 1);
	writer_put(writer, heartbeat->dropouts.ago_ms, 4);
}

static enum code get_dropouts(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error)
{
	heartbeat->dropouts.member = reader_take(reader, 8);
	heartbeat->dropouts.counter = (uint32_t)reader_take(reader, 4);
	heartbeat->dropouts.count = (uint8_t)reader_take(reader, 1);
	heartbeat->dropouts.ago_ms = (uint32_t)reader_take(reader, 4);
	if (heartbeat->dropouts.member == 0)
		return error_set(error, CODE_INVALID,
		                 "the received heartbeat reports that a member dropped out, but "
		                 "names no member");
	return CODE_OK;
}

/* --- the frame */

enum {
	LENGTH_AT = 6, /* the offset of the statement's length in the head */
	STAMP_AT = 24,
	CLUSTER_ID_AT = 32,

	FIXED_BYTES = WIRE_HEAD_BYTES + 4 * WIRE_SECTION_BYTES + WIRE_TIMING_BYTES +
	              WIRE_MEMBERSHIP_BYTES + WIRE_COUNTERS_BYTES + 1 +
	              (MEMBERS_MAX - 1) * WIRE_ECHO_BYTES,
	REQUESTS_BYTES = WIRE_SECTION_BYTES + 2 + REQUESTS_MAX * WIRE_REQUEST_BYTES +
	                 ANSWERS_MAX * WIRE_ANSWER_BYTES,
	PATHS_BYTES = (MEMBERS_MAX - 1) * PATHS_MAX * WIRE_PATH_BYTES,
	LARGEST_BYTES = WIRE_ROLE_BYTES + WIRE_IDENTITIES_BYTES + WIRE_RELEASE_BYTES,
	/* The room for roles on a later page that names the role list and has no paths; see
	 * page.c. */
	ROOM_BYTES = WIRE_BODY_BYTES - FIXED_BYTES + PATHS_BYTES + WIRE_DISARM_COUNTER_BYTES -
	             WIRE_SECTION_BYTES - WIRE_LIST_BYTES - WIRE_RELEASES_HEAD_BYTES,
	/* Two roles with PAIR_IDENTITIES identities together fit into ROOM_BYTES. A page has only
	 * one role if that role and the next have more, and a role is in at most two such pairs.
	 * The same goes for a role with replicated data, which may not fit beside any other. */
	PAIR_IDENTITIES = (ROOM_BYTES - 2 * (LARGEST_BYTES - IDENTITIES_MAX * 4)) / 4,
	SINGLE_PAGES = 2 * IDENTITIES_TOTAL_MAX / (PAIR_IDENTITIES + 1) + 2 * REPLICATED_ROLES_MAX,
	FENCED_BYTES = WIRE_SECTION_BYTES + 1 + (MEMBERS_MAX - 1) * WIRE_FENCED_BYTES,
};

/* Every heartbeat fits, even in the largest cluster with every table full. The roles may then have
 * to wait for the second page. */
static_assert(FIXED_BYTES + REQUESTS_BYTES + WIRE_SECTION_BYTES + WIRE_DISARM_BYTES <=
                  WIRE_BODY_BYTES,
              "the first page holds all echoes, all requests and answers, and why nothing moves");
static_assert(1 + SINGLE_PAGES + (ROLES_MAX - SINGLE_PAGES + 1) / 2 <= PAGES_MAX,
              "PAGES_MAX pages hold the reports of all roles");
/* A report with identities names no successor, and is 4 bytes shorter. */
static_assert(LARGEST_BYTES - 4 + EMPTY_SET_BYTES <= ROOM_BYTES + WIRE_LIST_BYTES,
              "a page holds the largest report");
static_assert(LARGEST_BYTES - (IDENTITIES_MAX - 2 * REPLICATED_RESOURCES_MAX) * 4 +
                      WIRE_COPIES_BYTES <=
                  ROOM_BYTES,
              "a heartbeat page must hold the largest role report with replicated data");
/* Only an owner reports on replicas, and it names no successor. */
static_assert(WIRE_ROLE_BYTES - 9 - 4 + WIRE_COPIES_BYTES <= UINT8_MAX,
              "the length of a role report must fit into one byte");

/* Fenced nodes are reported on an extra page; see page.c. */
static_assert(FIXED_BYTES + FENCED_BYTES <= WIRE_BODY_BYTES,
              "a page holds all echoes and everybody who was switched off");

static_assert(FIXED_BYTES + WIRE_SECTION_BYTES + WIRE_GENERATION_BYTES <=
                  WIRE_BODY_BYTES + PATHS_BYTES,
              "a page holds a generation, and all echoes without their paths");

static bool has_generation(const struct heartbeat *heartbeat)
{
	return heartbeat->generation.voters.count > 0;
}

static bool has_requests(const struct heartbeat *heartbeat)
{
	return heartbeat->has_requests;
}

static bool has_fenced(const struct heartbeat *heartbeat)
{
	return heartbeat->fenced_count > 0;
}

static bool has_released(const struct heartbeat *heartbeat)
{
	return heartbeat->released_count > 0;
}

static bool has_identities(const struct heartbeat *heartbeat)
{
	for (uint8_t i = 0; i < heartbeat->role_count; i++)
		if (heartbeat->roles[i].is_candidate && heartbeat->roles[i].identities.count > 0 &&
		    !wire_is_brief(heartbeat, &heartbeat->roles[i]))
			return true;
	return false;
}

static bool has_disarm(const struct heartbeat *heartbeat)
{
	return heartbeat->disarm.counter != 0;
}

static bool has_dropouts(const struct heartbeat *heartbeat)
{
	return heartbeat->dropouts.member != 0;
}

static bool has_resources(const struct heartbeat *heartbeat)
{
	return heartbeat->resource_count > 0;
}

static bool has_reach(const struct heartbeat *heartbeat)
{
	return heartbeat->reach_count > 0;
}

static bool has_activities(const struct heartbeat *heartbeat)
{
	return heartbeat->activity_count > 0;
}

static bool has_host(const struct heartbeat *heartbeat)
{
	return heartbeat->host.wall_ms != 0;
}

static bool has_conditions(const struct heartbeat *heartbeat)
{
	return heartbeat->condition_count > 0;
}

static bool has_matches(const struct heartbeat *heartbeat)
{
	return heartbeat->match_count > 0;
}

static bool has_causes(const struct heartbeat *heartbeat)
{
	return heartbeat->causes_length > 0;
}

static bool has_list(const struct heartbeat *heartbeat)
{
	return heartbeat->roles_id != 0;
}

/* A section is in the statement, or among the reports after the counters. */
enum part { STATEMENT, REPORTS };

/* Section order on the wire is the order here. */
static const struct section {
	uint8_t kind;
	enum part part;
	bool required;
	const char *name;
	/* NULL if the section is always sent */
	bool (*is_reported)(const struct heartbeat *heartbeat);
	void (*put)(struct writer *writer, const struct heartbeat *heartbeat);
	enum code (*get)(struct reader *reader, struct heartbeat *heartbeat, struct error *error);
} sections[] = {
    {1, STATEMENT, true, "timing", NULL, put_timing, get_timing},
    {2, STATEMENT, true, "membership", NULL, put_membership, get_membership},
    {4, STATEMENT, false, "requests", has_requests, put_requests, get_requests},
    {5, STATEMENT, false, "roles", NULL, wire_put_roles, wire_get_roles},
    {6, STATEMENT, false, "fenced", has_fenced, put_fenced, get_fenced},
    {7, STATEMENT, false, "released", has_released, put_released, get_released},
    {8, STATEMENT, false, "identities", has_identities, wire_put_identities, wire_get_identities},
    {10, STATEMENT, false, "disarm", has_disarm, wire_put_disarm, wire_get_disarm},
    {30, STATEMENT, false, "reminder", wire_has_reminder, wire_put_reminder, wire_get_reminder},
    {13, STATEMENT, false, "brief", has_list, wire_put_brief, wire_get_brief},
    {16, STATEMENT, false, "releases", wire_has_releases, wire_put_releases, wire_get_releases},
    {25, STATEMENT, false, "disks", wire_has_disks, wire_put_disks, wire_get_disks},
    {15, STATEMENT, false, "generation", has_generation, wire_put_generation, wire_get_generation},
    {11, REPORTS, false, "host", has_host, wire_put_host, wire_get_host},
    {21, REPORTS, false, "conditions", has_conditions, wire_put_conditions, wire_get_conditions},
    {9, REPORTS, false, "resources", has_resources, wire_put_resources, wire_get_resources},
    {12, REPORTS, false, "matches", has_matches, wire_put_matches, wire_get_matches},
    {14, REPORTS, false, "dropouts", has_dropouts, put_dropouts, get_dropouts},
    {24, REPORTS, false, "activities", has_activities, wire_put_activities, wire_get_activities},
    {32, REPORTS, false, "reach", has_reach, wire_put_reach, wire_get_reach},
    {31, REPORTS, false, "causes", has_causes, wire_put_causes, wire_get_causes},
};
enum { SECTIONS = sizeof sections / sizeof sections[0] };

/* Writes the upper part of a stamp, which is not among the counters. */
static void put_upper_stamp(struct writer *writer, struct stamp stamp)
{
	writer_put(writer, stamp.incarnation, 4);
	writer_put(writer, stamp.seq >> WIRE_SEQ_LOW_BITS, 4);
}

static struct stamp get_upper_stamp(struct reader *reader)
{
	const uint32_t incarnation = (uint32_t)reader_take(reader, 4);
	return (struct stamp){incarnation, reader_take(reader, 4) << WIRE_SEQ_LOW_BITS};
}

size_t wire_statement_bytes(const uint8_t *body, size_t length)
{
	struct reader reader = {body, length, false};
	reader_part(&reader, LENGTH_AT);
	const size_t stated = (size_t)reader_take(&reader, 2);
	return stated >= WIRE_HEAD_BYTES && stated <= length ? stated : 0;
}

bool wire_peek(const uint8_t *body, size_t length, struct stamp *stamp)
{
	struct reader rest = {body, length, false};
	struct reader statement = reader_part(&rest, wire_statement_bytes(body, length));
	reader_part(&statement, STAMP_AT);
	*stamp = get_upper_stamp(&statement);
	stamp->seq |= reader_take(&rest, WIRE_SEQ_LOW_BITS / 8);
	return !statement.truncated && !rest.truncated;
}

uint64_t wire_peek_cluster_id(const uint8_t *body)
{
	return reader_take(&(struct reader){body + CLUSTER_ID_AT, 8, false}, 8);
}

/* The magic distinguishes a statement from whatever else the same key signs. */
static void put_head(struct writer *writer, const struct heartbeat *heartbeat)
{
	writer_put(writer, WIRE_MAGIC, 4);
	writer_put(writer, WIRE_MAJOR, 1);
	writer_put(writer, heartbeat->minor, 1);
	writer_put(writer, 0, 2); /* the statement's length, patched in once it is known */
	writer_put(writer, heartbeat->cluster, 8);
	writer_put(writer, heartbeat->sender, 8);
	put_upper_stamp(writer, heartbeat->stamp);
	writer_put(writer, heartbeat->cluster_id, 8);
	assert(heartbeat->echo_count <= MEMBERS_MAX);
	writer_put(writer, heartbeat->echo_count, 1);
	for (uint8_t i = 0; i < heartbeat->echo_count; i++) {
		const struct echo *echo = &heartbeat->echoes[i];
		assert(echo->path_count <= PATHS_MAX);
		writer_put(writer, echo->member, 8);
		put_upper_stamp(writer, echo->stamp);
		writer_put(writer, echo->path_count, 1);
	}
}

static void put_sections(struct writer *writer, const struct heartbeat *heartbeat, enum part part)
{
	for (size_t i = 0; i < SECTIONS; i++) {
		if (sections[i].part != part ||
		    (sections[i].is_reported != NULL && !sections[i].is_reported(heartbeat)))
			continue;
		writer_put(writer, sections[i].kind, 1);
		writer_put(writer, 0, 2);
		size_t start = writer->used;
		sections[i].put(writer, heartbeat);
		writer_patch(writer, start - 2, writer->used - start, 2);
	}
}

static void put_body(struct writer *writer, const struct heartbeat *heartbeat)
{
	put_head(writer, heartbeat);
	put_sections(writer, heartbeat, STATEMENT);
	writer_patch(writer, LENGTH_AT, writer->used, 2);
	wire_put_counters(writer, heartbeat);
	put_sections(writer, heartbeat, REPORTS);
}

enum code wire_encode(const struct heartbeat *heartbeat, uint8_t body[WIRE_BODY_BYTES],
                      size_t *length, struct error *error)
{
	struct writer writer = {body, WIRE_BODY_BYTES, 0};

	put_body(&writer, heartbeat);
	if (writer.used > writer.capacity)
		return error_set(
		    error, CODE_TOO_LARGE,
		    "the outgoing heartbeat page is too large: %zu bytes, at most %d are allowed",
		    writer.used, WIRE_BODY_BYTES);
	*length = writer.used;
	return CODE_OK;
}

size_t wire_bytes(const struct heartbeat *heartbeat)
{
	struct writer writer = {NULL, 0, 0};
	put_body(&writer, heartbeat);
	return writer.used;
}

size_t wire_role_bytes(const struct role_report *report)
{
	struct writer writer = {NULL, 0, 0};
	wire_put_role(&writer, report);
	wire_put_role_identities(&writer, report);
	return writer.used;
}

size_t wire_brief_bytes(const struct heartbeat *page, const struct role_report *report)
{
	struct writer writer = {NULL, 0, 0};
	if (wire_is_brief(page, report))
		wire_put_brief_role(&writer, page, report);
	return writer.used;
}

static enum code get_head(struct reader *reader, struct heartbeat *heartbeat, struct error *error)
{
	if (reader_take(reader, 4) != WIRE_MAGIC)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: its header is not that of the failoverd protocol");
	uint8_t major = (uint8_t)reader_take(reader, 1);
	if (major != WIRE_MAJOR)
		return error_set(error, CODE_INVALID,
		                 "the received heartbeat has major protocol version %u, but this "
		                 "member uses version %d",
		                 major, WIRE_MAJOR);
	heartbeat->minor = (uint8_t)reader_take(reader, 1);
	reader_part(reader, 2); /* skip the statement's length */
	heartbeat->cluster = reader_take(reader, 8);
	heartbeat->sender = reader_take(reader, 8);
	heartbeat->stamp = get_upper_stamp(reader);
	heartbeat->cluster_id = reader_take(reader, 8);
	heartbeat->echo_count = (uint8_t)reader_take(reader, 1);
	if (heartbeat->echo_count > MEMBERS_MAX)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: it has %u acknowledgements, at most %d are allowed",
		    heartbeat->echo_count, MEMBERS_MAX);
	for (uint8_t i = 0; i < heartbeat->echo_count; i++) {
		struct echo *echo = &heartbeat->echoes[i];
		echo->member = reader_take(reader, 8);
		echo->stamp = get_upper_stamp(reader);
		echo->path_count = (uint8_t)reader_take(reader, 1);
		if (echo->path_count > PATHS_MAX)
			return error_set(error, CODE_INVALID,
			                 "invalid heartbeat: an acknowledgement lists %u networks, "
			                 "at most %d are allowed",
			                 echo->path_count, PATHS_MAX);
	}
	if (reader->truncated)
		return error_set(error, CODE_INVALID, "invalid heartbeat: its header is truncated");
	return CODE_OK;
}

/* `seen` collects a bit for each known section. */
static enum code get_section(struct reader *reader, enum part where, unsigned *seen,
                             struct heartbeat *heartbeat, struct error *error)
{
	uint8_t kind = (uint8_t)reader_take(reader, 1);
	size_t length = (size_t)reader_take(reader, 2);
	struct reader part = reader_part(reader, length);
	size_t i = 0;

	if (part.truncated)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its section of kind %u is truncated", kind);
	while (i < SECTIONS && sections[i].kind != kind)
		i++;
	if (i == SECTIONS)
		return CODE_OK;
	if (sections[i].part != where)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its section '%s' is in the wrong place",
		                 sections[i].name);
	if ((*seen & 1u << i) != 0)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its section '%s' occurs twice",
		                 sections[i].name);
	*seen |= 1u << i;
	if (sections[i].get(&part, heartbeat, error) != CODE_OK) {
		(void)error_wrap(error, "%s", sections[i].name);
		return CODE_INVALID;
	}
	if (part.truncated)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its section '%s' is truncated",
		                 sections[i].name);
	return CODE_OK;
}

enum code wire_decode(const uint8_t *body, size_t length, struct heartbeat *heartbeat,
                      struct error *error)
{
	struct reader rest = {body, length, false};
	struct reader statement = reader_part(&rest, wire_statement_bytes(body, length));
	unsigned seen = 0;

	heartbeat_clear(heartbeat);
	enum code code = get_head(&statement, heartbeat, error);
	if (code == CODE_OK)
		code = wire_get_counters(&rest, heartbeat, error);
	while (code == CODE_OK && statement.left > 0)
		code = get_section(&statement, STATEMENT, &seen, heartbeat, error);
	while (code == CODE_OK && rest.left > 0)
		code = get_section(&rest, REPORTS, &seen, heartbeat, error);
	if (code != CODE_OK)
		return code;
	if (heartbeat->disarm.counter == 0) /* no operator has ever suspended failover */
		heartbeat->disarm = (struct disarm_report){0};
	for (size_t i = 0; i < SECTIONS; i++)
		if (sections[i].required && (seen & 1u << i) == 0)
			return error_set(error, CODE_INVALID, "%s: missing", sections[i].name);
	return heartbeat_check(heartbeat, error);
}
