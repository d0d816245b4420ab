/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Builds and compares pages field by field: what is compared here is what a page says.
 */
#include "tests/proto/pages.h"

#include <string.h>

#include "proto/wire/wire.h"

struct heartbeat page_plain(void)
{
	return (struct heartbeat){
	    .minor = WIRE_MINOR,
	    .cluster = 1,
	    .sender = 2,
	    .stamp = {1, 1},
	    .timing = {span_ms(200), span_ms(2000), span_ms(500)},
	    .voters = 3,
	    .config = 4,
	};
}

struct role_report role_largest(uint64_t role)
{
	return (struct role_report){
	    .role = role,
	    .is_candidate = true,
	    .claim_epoch = 5,
	    .effect = BARS_LEAVING,
	    .phase = PHASE_STOPPING,
	    .failures = 6,
	    .penalty = 16,
	    .definition = 7,
	    .successor = 8,
	    .holder = 9,
	    .granted = 10,
	    .by = {11, 12},
	    .top = 13,
	    .record = {14, 15, WANTED_STOPPED, {0}},
	    .placed = true,
	};
}

struct heartbeat page_crowded(void)
{
	struct heartbeat page = page_plain();

	page.has_clock = true;
	page.clock = (struct instant){span_us(77).ns};
	page.unsure_epoch = 12345;
	page.readiness.lacks = 1;
	for (; page.echo_count < MEMBERS_MAX - 1; page.echo_count++) {
		struct echo *echo = &page.echoes[page.echo_count];
		*echo = (struct echo){100u + page.echo_count, {1, 2}, 3, PATHS_MAX, {{0}}};
	}
	page.has_requests = true;
	for (; page.request_count < REQUESTS_MAX; page.request_count++)
		page.requests[page.request_count] = (struct request){
		    1u + page.request_count, REQUEST_MOVE, MOVE_PLACES, 2, 3, 4, ""};
	for (; page.answer_count < ANSWERS_MAX; page.answer_count++)
		page.answers[page.answer_count] =
		    (struct answer){1u + page.answer_count, 1, VERDICT_UNFIT, 2, 3};
	return page;
}

struct heartbeat page_fenced(void)
{
	struct heartbeat page = page_crowded();
	page.has_requests = false;
	page.request_count = page.answer_count = 0;
	for (; page.fenced_count < MEMBERS_MAX - 1; page.fenced_count++)
		page.fenced[page.fenced_count] = (struct fenced){100u + page.fenced_count, 1, 2};
	return page;
}

struct heartbeat page_resources(void)
{
	struct heartbeat page = page_plain();
	page.roles[page.role_count++] = role_largest(1);
	for (; page.resource_count < RESOURCES_PER_PAGE; page.resource_count++) {
		struct resource_report *report = &page.resources[page.resource_count];
		*report = (struct resource_report){
		    1, 20u + page.resource_count, RESOURCE_FAILED, 7, "", 0, ""};
		memset(report->detail, 'x', sizeof report->detail - 1);
	}
	return page;
}

struct heartbeat page_matches(void)
{
	struct heartbeat page = page_plain();
	page.host = (struct host_report){1700000000000, "0.1.0"};
	page.conditions[page.condition_count++].condition =
	    condition_make(CONDITION_PROBLEM, "a fault");
	page.conditions[page.condition_count++] =
	    (struct condition_report){1, condition_make(CONDITION_MATCH, "differs")};
	for (; page.match_count < MATCHES_PER_PAGE; page.match_count++) {
		struct match_report *report = &page.matches[page.match_count];
		*report = (struct match_report){
		    30u + page.match_count, MATCH_READ, 7, 2, {{5, 6}, {7, 8}}};
	}
	return page;
}

/* Half of the time small, so that boundaries are met, and never 0. */
static uint64_t some_id(struct random *random)
{
	uint64_t most = random_upto(random, 1) == 0 ? UINT64_MAX : 300;
	uint64_t id = random_upto(random, most);
	return id == 0 ? 1 : id;
}

static struct stamp some_stamp(struct random *random)
{
	return (struct stamp){1 + (uint32_t)random_upto(random, 1000), random_bits(random) >> 16};
}

static struct echo some_echo(struct random *random)
{
	struct echo echo = {
	    .member = some_id(random),
	    .stamp = some_stamp(random),
	    .age_us = (uint32_t)random_bits(random),
	    .path_count = (uint8_t)random_upto(random, PATHS_MAX),
	};
	for (uint8_t i = 0; i < echo.path_count; i++) {
		echo.paths[i].seq_behind = (uint32_t)random_upto(random, 254);
		echo.paths[i].age_us = (uint32_t)random_upto(random, 0xfffffe);
		echo.paths[i].loss_percent = (uint8_t)random_upto(random, 100);
		if (random_upto(random, 3) == 0)
			echo.paths[i].age_us = UINT32_MAX;
	}
	return echo;
}

static struct request some_request(struct random *random)
{
	struct request request = {
	    .id = some_id(random),
	    .kind = (enum request_kind)random_upto(random, REQUEST_KINDS - 1),
	    .target = some_id(random),
	    .follows = random_bits(random),
	};
	if (request.kind != REQUEST_PAUSE && request.kind != REQUEST_RESUME)
		request.role = some_id(random);
	return request;
}

static struct answer some_answer(struct random *random)
{
	return (struct answer){
	    .requester = some_id(random),
	    .request = some_id(random),
	    .verdict = (enum verdict)random_upto(random, VERDICTS - 1),
	    .detail = (uint8_t)random_upto(random, CONDITION_EFFECTS - 1),
	    .target = random_upto(random, 2),
	};
}

static struct role_report some_role(struct random *random)
{
	struct role_report report = {.role = some_id(random)};

	if (random_upto(random, 1) == 0) {
		report.is_candidate = true;
		report.claim = (enum claim_state)random_upto(random, CLAIM_STATES - 1);
		report.claim_epoch = 1 + some_id(random) % EPOCH_MAX;
		report.effect = (enum condition_effect)random_upto(random, CONDITION_EFFECTS - 1);
		report.phase = (enum role_phase)random_upto(random, ROLE_PHASES - 1);
		report.failures = (uint8_t)random_bits(random);
		report.definition = (uint32_t)random_bits(random);
		report.fences = random_upto(random, 1) == 0;
		report.may_run = report.claim == CLAIM_RELEASING && random_upto(random, 1) == 0;
		report.successor = report.claim == CLAIM_NONE ? random_upto(random, 2) : 0;
		report.expired = report.claim == CLAIM_RELEASING && random_upto(random, 1) == 0;
		report.placed = random_upto(random, 1) == 0;
		if (report.claim != CLAIM_NONE && report.failures % 2 == 0)
			report.release =
			    span_ms(report.failures % 4 == 0 ? GATED_RELEASE_MS : TIMING_MAX_MS);
		report.abstains = report.failures % 7 == 0;
		report.in_maintenance = report.claim == CLAIM_HOLDING && report.failures % 3 == 0;
		report.penalty = report.failures % 5 == 0 ? (uint16_t)report.definition : 0;
		report.maintenance_s = report.in_maintenance ? report.failures : 0;
		report.no_takeover = REPORTED_NO_TAKEOVER[random_upto(random, 3)];
	}
	if (random_upto(random, 1) == 0) {
		report.holder = some_id(random);
		report.granted = 1 + some_id(random) % EPOCH_MAX;
		report.by = some_stamp(random);
		report.endless = random_upto(random, 1) == 0;
	}
	report.top = random_upto(random, 2);
	report.record.epoch = random_upto(random, 2);
	report.record.counter = (uint32_t)random_upto(random, 2);
	report.record.wanted = (enum wanted)random_upto(random, 1);
	return report;
}

static struct dropout_report some_dropouts(struct random *random)
{
	const uint64_t id = some_id(random);
	if (id % 2 == 0)
		return (struct dropout_report){0};
	return (struct dropout_report){id, (uint32_t)(id >> 8), (uint8_t)(id >> 1),
	                               (uint32_t)(id >> 32)};
}

static struct disarm_report some_disarm(struct random *random)
{
	if (random_upto(random, 1) == 0)
		return (struct disarm_report){0};
	return (struct disarm_report){.counter = some_id(random),
	                              .by = some_id(random),
	                              .left_ms = (uint32_t)random_upto(random, 9),
	                              .reason = "new switches"};
}

static struct resource_report some_resource(struct random *random)
{
	struct resource_report report = {
	    .role = some_id(random),
	    .resource = some_id(random),
	    .state = (enum resource_state)random_upto(random, RESOURCE_STATES - 1),
	    .seconds = (uint32_t)random_bits(random),
	};
	for (uint64_t i = random_upto(random, RESOURCE_DETAIL_BYTES - 1); i > 0; i--)
		report.detail[i - 1] = (char)(' ' + random_upto(random, '~' - ' '));
	return report;
}

static struct match_report some_match(struct random *random)
{
	struct match_report report = {
	    .match = some_id(random),
	    .state = (enum match_state)random_upto(random, MATCH_STATES - 1),
	    .days = (uint16_t)random_bits(random),
	};
	for (uint64_t i = random_upto(random, MATCH_DIGESTS_MAX); i > 0; i--)
		report.digests[report.digest_count++] =
		    (struct match_digest){some_id(random), random_bits(random)};
	return report;
}

/* Adds what `made` holds unless that would break a rule about the whole page. */
static void keep_if_valid(struct heartbeat *page, const struct heartbeat *made)
{
	if (heartbeat_check(made, NULL) == CODE_OK && wire_bytes(made) <= WIRE_BODY_BYTES)
		*page = *made;
}

static void add_matches(struct heartbeat *page, struct random *random)
{
	struct heartbeat made = *page;

	for (uint64_t left = random_upto(random, MATCHES_PER_PAGE); left > 0;
	     left--, made = *page) {
		made.matches[made.match_count++] = some_match(random);
		keep_if_valid(page, &made);
	}
	if (random_upto(random, 1) == 0)
		made.host = (struct host_report){some_id(random) % WALL_MAX_MS + 1, "0.10.2"};
	keep_if_valid(page, &made);
}

static void add_conditions(struct heartbeat *page, struct random *random)
{
	struct heartbeat made = *page;

	for (uint64_t left = random_upto(random, CONDITIONS_PER_PAGE); left > 0;
	     left--, made = *page) {
		struct condition_report *report = &made.conditions[made.condition_count++];

		report->role = random_bits(random);
		report->condition.code = (enum condition_code)random_upto(random, UINT8_MAX);
		report->condition.effect = (enum condition_effect)random_upto(random, UINT8_MAX);
		memset(report->condition.text, 'x', random_upto(random, CONDITION_TEXT_BYTES - 1));
		keep_if_valid(page, &made);
	}
}

static void add_state(struct heartbeat *page, struct random *random)
{
	page->relearning = random_upto(random, 1) == 0;
	page->state_id = (uint32_t)random_bits(random);
	page->cluster_id = random_bits(random);
}

static void add_readiness(struct heartbeat *page, struct random *random)
{
	const uint64_t bits = random_upto(random, 1) == 0 ? 0 : random_upto(random, 0x1fffff);
	page->unsure_epoch = random_upto(random, 1) == 0 ? 0 : random_upto(random, 5000);
	page->readiness =
	    (struct readiness_report){(uint16_t)(bits >> 5), (bits & 1) != 0, (bits & 2) != 0,
	                              (bits & 4) != 0,       (bits & 8) != 0, (bits & 16) != 0};
}

static struct heartbeat with_fencing(struct random *random, struct heartbeat page, uint64_t fenced)
{
	struct heartbeat made = page;

	for (; fenced > 0; fenced--, made = page) {
		made.fenced[made.fenced_count++] = (struct fenced){
		    some_id(random), some_stamp(random).incarnation, (uint32_t)random_bits(random)};
		keep_if_valid(&page, &made);
	}
	for (uint8_t i = 0; i < page.fenced_count && i < RELEASED_MAX; i++, made = page) {
		const struct fenced *like = &page.fenced[i];
		made.released[made.released_count++] =
		    (struct released){like->member, like->incarnation, like->ago_ms};
		keep_if_valid(&page, &made);
	}
	return page;
}

struct heartbeat page_random(struct random *random)
{
	struct heartbeat page = page_plain();
	uint64_t echoes = random_upto(random, MEMBERS_MAX);
	uint64_t requests = random_upto(random, REQUESTS_MAX);
	uint64_t answers = random_upto(random, ANSWERS_MAX);
	uint64_t roles = random_upto(random, PAGE_ROLES_MAX);
	uint64_t fenced = random_upto(random, 1) == 0 ? random_upto(random, MEMBERS_MAX) : 0;

	page.stamp = some_stamp(random);
	page.timing.heartbeat = span_us(1 + (int64_t)random_upto(random, 1000000));
	page.timing.lease =
	    span_plus(page.timing.heartbeat, span_us((int64_t)random_upto(random, 598000000)));
	page.timing.release = span_us(1 + (int64_t)random_upto(random, 599999999));
	page.longest_promise = span_us((int64_t)random_upto(random, 4000000000));
	page.voters = random_bits(random);
	page.config = random_bits(random);
	page.roles_id = random_upto(random, 1) == 0 ? 0 : some_id(random);
	page.paused = random_upto(random, 1) == 0;
	add_state(&page, random);
	page.pause_counter = (uint32_t)random_bits(random);
	page.abstaining = random_upto(random, 1) == 0;
	page.leaving = random_upto(random, 1) == 0;
	page.stray = random_upto(random, 1) == 0;
	add_readiness(&page, random);
	page.has_requests = random_upto(random, 1) == 0;
	page.disarm = some_disarm(random);
	page.dropouts = some_dropouts(random);
	page.reminder = (struct drain){page.dropouts.member, page.dropouts.ago_ms,
	                               page.dropouts.count % 2 == 1};
	page.has_clock = random_upto(random, 1) == 0;
	if (page.has_clock)
		page.clock = (struct instant){span_us((int64_t)random_upto(random, 1u << 30)).ns};

	struct heartbeat made = page;
	for (; echoes > 0; echoes--, made = page) {
		made.echoes[made.echo_count++] = some_echo(random);
		keep_if_valid(&page, &made);
	}
	for (; page.has_requests && requests > 0; requests--, made = page) {
		made.requests[made.request_count++] = some_request(random);
		keep_if_valid(&page, &made);
	}
	for (; page.has_requests && answers > 0; answers--, made = page) {
		made.answers[made.answer_count++] = some_answer(random);
		keep_if_valid(&page, &made);
	}
	for (; roles > 0; roles--, made = page) {
		made.roles[made.role_count++] = some_role(random);
		keep_if_valid(&page, &made);
	}
	made = page = with_fencing(random, page, fenced);
	for (uint64_t left = random_upto(random, RESOURCES_PER_PAGE); left > 0;
	     left--, made = page) {
		made.resources[made.resource_count++] = some_resource(random);
		keep_if_valid(&page, &made);
	}
	add_matches(&page, random);
	add_conditions(&page, random);
	return page;
}

static bool echo_equal(const struct echo *a, const struct echo *b)
{
	bool equal = a->member == b->member && stamp_equal(a->stamp, b->stamp) &&
	             a->age_us == b->age_us && a->path_count == b->path_count;

	for (uint8_t i = 0; equal && i < a->path_count; i++)
		equal = a->paths[i].seq_behind == b->paths[i].seq_behind &&
		        a->paths[i].age_us == b->paths[i].age_us &&
		        a->paths[i].loss_percent == b->paths[i].loss_percent;
	return equal;
}

static bool request_equal(const struct request *a, const struct request *b)
{
	return a->id == b->id && a->kind == b->kind && a->role == b->role &&
	       a->target == b->target && a->follows == b->follows;
}

static bool answer_equal(const struct answer *a, const struct answer *b)
{
	return a->requester == b->requester && a->request == b->request &&
	       a->verdict == b->verdict && a->detail == b->detail && a->target == b->target;
}

static bool role_equal(const struct role_report *a, const struct role_report *b)
{
	return a->role == b->role && a->number == b->number && a->is_candidate == b->is_candidate &&
	       a->claim == b->claim && a->claim_epoch == b->claim_epoch && a->effect == b->effect &&
	       a->phase == b->phase && a->failures == b->failures &&
	       a->definition == b->definition && a->successor == b->successor &&
	       a->holder == b->holder && a->granted == b->granted && stamp_equal(a->by, b->by) &&
	       a->top == b->top && a->record.epoch == b->record.epoch &&
	       a->record.counter == b->record.counter && a->record.wanted == b->record.wanted &&
	       a->fences == b->fences && a->endless == b->endless && a->may_run == b->may_run &&
	       a->placed == b->placed && a->expired == b->expired &&
	       a->release.ns == b->release.ns && a->abstains == b->abstains &&
	       a->in_maintenance == b->in_maintenance && a->maintenance_s == b->maintenance_s &&
	       a->no_takeover == b->no_takeover && a->penalty == b->penalty;
}

static bool generation_equal(const struct generation_report *a, const struct generation_report *b)
{
	const struct succession *s = &a->succession, *t = &b->succession;
	return generation_digest(s, &a->voters) == generation_digest(t, &b->voters) &&
	       strcmp(s->forcing.reason, t->forcing.reason) == 0 &&
	       s->is_unsettled == t->is_unsettled && s->cluster_id == t->cluster_id &&
	       s->promised == t->promised && s->accepted == t->accepted &&
	       change_equal(s->change, t->change) && a->stance.file == b->stance.file &&
	       change_equal(a->stance.desired, b->stance.desired) &&
	       a->stance.ballot == b->stance.ballot &&
	       change_equal(a->stance.proposal, b->stance.proposal);
}

static bool dropouts_equal(const struct dropout_report *a, const struct dropout_report *b)
{
	return a->member == b->member && a->counter == b->counter && a->count == b->count &&
	       a->ago_ms == b->ago_ms;
}

static bool disarm_equal(const struct disarm_report *a, const struct disarm_report *b)
{
	return a->counter == b->counter && a->by == b->by && a->left_ms == b->left_ms &&
	       strcmp(a->reason, b->reason) == 0;
}

static bool same_readiness(struct readiness_report a, struct readiness_report b)
{
	return a.lacks == b.lacks && a.disk_fails == b.disk_fails &&
	       a.cannot_vote == b.cannot_vote && a.witness_refuses == b.witness_refuses &&
	       a.may_go_alone == b.may_go_alone && a.lacks_guard == b.lacks_guard;
}

static bool head_equal(const struct heartbeat *a, const struct heartbeat *b)
{
	return a->cluster == b->cluster && a->sender == b->sender &&
	       stamp_equal(a->stamp, b->stamp) &&
	       a->timing.heartbeat.ns == b->timing.heartbeat.ns &&
	       a->timing.lease.ns == b->timing.lease.ns &&
	       a->timing.release.ns == b->timing.release.ns && a->voters == b->voters &&
	       a->config == b->config && a->roles_id == b->roles_id && a->paused == b->paused &&
	       a->relearning == b->relearning && a->longest_promise.ns == b->longest_promise.ns &&
	       a->cluster_id == b->cluster_id && a->state_id == b->state_id &&
	       a->pause_counter == b->pause_counter && a->abstaining == b->abstaining &&
	       a->leaving == b->leaving && a->stray == b->stray &&
	       a->unsure_epoch == b->unsure_epoch && same_readiness(a->readiness, b->readiness) &&
	       a->has_requests == b->has_requests && a->echo_count == b->echo_count &&
	       a->request_count == b->request_count && a->answer_count == b->answer_count &&
	       a->role_count == b->role_count && a->fenced_count == b->fenced_count &&
	       a->has_clock == b->has_clock && a->clock.ns == b->clock.ns &&
	       a->resource_count == b->resource_count && a->match_count == b->match_count &&
	       a->host.wall_ms == b->host.wall_ms &&
	       strcmp(a->host.version, b->host.version) == 0 &&
	       disarm_equal(&a->disarm, &b->disarm) && a->reminder.member == b->reminder.member &&
	       a->reminder.counter == b->reminder.counter &&
	       a->reminder.paused == b->reminder.paused &&
	       dropouts_equal(&a->dropouts, &b->dropouts) &&
	       a->has_generation == b->has_generation &&
	       generation_equal(&a->generation, &b->generation);
}

static bool resource_equal(const struct resource_report *a, const struct resource_report *b)
{
	return a->role == b->role && a->resource == b->resource && a->state == b->state &&
	       a->seconds == b->seconds && strcmp(a->detail, b->detail) == 0;
}

static bool match_equal(const struct match_report *a, const struct match_report *b)
{
	bool equal = a->match == b->match && a->state == b->state && a->days == b->days &&
	             a->digest_count == b->digest_count;

	for (uint8_t i = 0; equal && i < a->digest_count; i++)
		equal = a->digests[i].member == b->digests[i].member &&
		        a->digests[i].digest == b->digests[i].digest;
	return equal;
}

static bool condition_equal(const struct condition_report *a, const struct condition_report *b)
{
	return a->role == b->role && a->condition.code == b->condition.code &&
	       a->condition.effect == b->condition.effect &&
	       strcmp(a->condition.text, b->condition.text) == 0;
}

bool page_equal(const struct heartbeat *a, const struct heartbeat *b)
{
	bool equal = head_equal(a, b);

	for (uint8_t i = 0; equal && i < a->echo_count; i++)
		equal = echo_equal(&a->echoes[i], &b->echoes[i]);
	for (uint8_t i = 0; equal && i < a->request_count; i++)
		equal = request_equal(&a->requests[i], &b->requests[i]);
	for (uint8_t i = 0; equal && i < a->answer_count; i++)
		equal = answer_equal(&a->answers[i], &b->answers[i]);
	for (uint8_t i = 0; equal && i < a->role_count; i++)
		equal = role_equal(&a->roles[i], &b->roles[i]);
	for (uint8_t i = 0; equal && i < a->fenced_count; i++)
		equal = a->fenced[i].member == b->fenced[i].member &&
		        a->fenced[i].incarnation == b->fenced[i].incarnation &&
		        a->fenced[i].ago_ms == b->fenced[i].ago_ms;
	equal = equal && a->released_count == b->released_count;
	for (uint8_t i = 0; equal && i < a->released_count; i++)
		equal = a->released[i].member == b->released[i].member &&
		        a->released[i].role == b->released[i].role &&
		        a->released[i].ago_ms == b->released[i].ago_ms;
	for (uint8_t i = 0; equal && i < a->resource_count; i++)
		equal = resource_equal(&a->resources[i], &b->resources[i]);
	for (uint8_t i = 0; equal && i < a->match_count; i++)
		equal = match_equal(&a->matches[i], &b->matches[i]);
	equal = equal && a->condition_count == b->condition_count;
	for (uint8_t i = 0; equal && i < a->condition_count; i++)
		equal = condition_equal(&a->conditions[i], &b->conditions[i]);
	return equal;
}
