/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The three steps of a match: find out what this host has, exchange reports with the other nodes,
 * and compare them. Nodes are numbered by their position in the role's list on this host.
 */
#include "daemon/readiness/match/matcher.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/match.h"
#include "daemon/base/timer.h"
#include "daemon/child/account.h"
#include "daemon/child/poller.h"
#include "daemon/platform/service_check.h"
#include "daemon/readiness/match/scanner.h"
#include "daemon/readiness/match/sentence.h"

enum { BINDING_WHY_BYTES = 160 };

struct matcher {
	struct matcher_settings settings;
	struct timer *rounds; /* owned; fires every `pause` */
	struct timer *judges; /* owned; fires when a report has changed */
	struct match_run run;
	uint8_t running; /* the item whose command runs */

	struct scanner *scanner; /* owned; NULL: there are no files */
	struct instant opened_at;
	struct span pause; /* the interval between rounds, usually a heartbeat */

	uint8_t count;
	struct match_item items[]; /* one for each match of the configuration */
};

/* --- the reports */

/* A report is made again this often, because a recipient may have changed its key. */
constexpr struct span REMAKE = {1'000'000'000};
/* A new worker hears a running member within this many heartbeats, even if two are lost. */
enum { HEARING_HEARTBEATS = 4 };

/* Adds a digest for each other node of the role that is heard; returns those members. */
static uint16_t add_digests(const struct matcher *matcher, const struct match_item *item,
                            struct match_report *report, struct instant now)
{
	const struct setup *setup = &matcher->settings.config->setup;
	const struct setup_role *role = &setup->roles[item->match->role];
	uint8_t bytes[sizeof item->id + CONTENT_BYTES];
	uint16_t recipients = 0;

	memcpy(bytes + sizeof item->id, item->content.digest, CONTENT_BYTES);
	for (size_t i = 0; i < sizeof item->id; i++)
		bytes[i] = (uint8_t)(item->id >> 8 * i);
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint8_t member = role->nodes[i];
		struct match_digest *digest = &report->digests[report->digest_count];

		if (member == setup->self ||
		    !session_digest(&matcher->settings.admission->peers[member].session, bytes,
		                    sizeof bytes, now, &digest->digest))
			continue;
		digest->member = setup->members[member].id;
		report->digest_count++;
		recipients |= (uint16_t)(1u << member);
	}
	return recipients;
}

static uint16_t heard_nodes(const struct matcher *matcher, const struct match_item *item,
                            struct instant now)
{
	const struct setup *setup = &matcher->settings.config->setup;
	const struct setup_role *role = &setup->roles[item->match->role];
	uint16_t set = 0;

	for (uint8_t i = 0; i < role->node_count; i++)
		if (role->nodes[i] != setup->self &&
		    instant_before(
			now,
			matcher->settings.admission->peers[role->nodes[i]].session.heard_until))
			set |= (uint16_t)(1u << role->nodes[i]);
	return set;
}

/* Renews the report of this host if its content or its recipients have changed. */
static void make_report(struct matcher *matcher, struct match_item *item, struct instant now)
{
	const uint16_t days = match_days_until(item->content.ends_ms);
	const bool is_read = item->content.state == MATCH_READ;

	if (!item->is_ours || !item->is_known ||
	    (!item->is_changed && item->report.days == days &&
	     instant_since(now, item->made_at).ns < REMAKE.ns &&
	     (!is_read || item->recipients == heard_nodes(matcher, item, now))))
		return;
	item->report =
	    (struct match_report){.match = item->id, .state = item->content.state, .days = days};
	item->recipients = is_read ? add_digests(matcher, item, &item->report, now) : 0;
	item->is_changed = false;
	item->made_at = now;
}

/* A report has no digest for a node that this host does not hear, and a missing digest counts as
 * agreement. So a new worker first waits to hear the other nodes, which keep the last report of the
 * previous worker meanwhile. */
static bool is_premature(const struct matcher *matcher, const struct match_item *item,
                         struct instant now)
{
	const struct setup *setup = &matcher->settings.config->setup;

	return item->report.state == MATCH_READ &&
	       item->report.digest_count + 1 < setup->roles[item->match->role].node_count &&
	       instant_since(now, matcher->opened_at).ns <
	           span_times(setup->timing.heartbeat, HEARING_HEARTBEATS).ns;
}

void matcher_wake(struct matcher *matcher)
{
	if (matcher != nullptr)
		timer_set(matcher->judges, (struct span){});
}

const struct match_report *matcher_report(const struct matcher *matcher, uint8_t match,
                                          uint8_t member, struct instant now)
{
	const struct match_item *item = &matcher->items[match];

	assert(match < matcher->count);
	if (member == matcher->settings.config->setup.self)
		return item->is_known && item->report.match != 0 ? &item->report : NULL;
	const struct posting_heard *heard = bulletin_find(
	    matcher->settings.bulletin, member, (struct topic){POSTING_MATCH, 0, item->id}, now);

	return heard != nullptr ? &heard->posting.as.match : nullptr;
}

/* --- the comparison */

/* A certificate that is about to expire is logged once a day. */
static const struct span REMIND = {24 * 3600 * 1000000000LL};

/* How long the matcher waits for a takeover or a cold start, in promise periods. Not forever: a
 * node may never get its vote, and one that has forgotten the owner compares differently, so two
 * could yield to each other. */
enum { PATIENCE_PROMISES = 4 };

struct census {
	struct match_node nodes[MEMBERS_MAX];
	uint8_t count, owner, self; /* `owner` and `self` are indexes, or `count` for none */
	bool claims;                /* this host owns the role, or is about to */
};

static const struct setup_role *role_of(const struct matcher *matcher, uint8_t match)
{
	return &matcher->settings.config->setup
	            .roles[matcher->settings.config->matches[match].role];
}

static struct span patience_of(const struct matcher *matcher)
{
	return span_times(timing_promise(matcher->settings.config->setup.timing),
	                  PATIENCE_PROMISES);
}

/* Returns whether a node counts as able to own the role. A reachable owner keeps the role, however
 * unfit it is as a candidate. A node that yields stops doing so once the others agree with it. At a
 * cold start, all are about to vote. */
static bool is_fit(const struct matcher *matcher, const struct candidate_view *candidate,
                   const struct role_view *view, struct instant now)
{
	const bool is_starting =
	    candidate->effect == BARS_BRIEFLY &&
	    instant_since(now, matcher->opened_at).ns < patience_of(matcher).ns;

	return candidate->member == view->owner || candidate->effect == YIELDS || is_starting
	           ? candidate->reachable
	           : candidate_is_ready(candidate);
}

/* The nodes that fail another binding match of the same role. No node yields to those, or two
 * could yield to each other. */
static uint16_t failing_others(const struct matcher *matcher, uint8_t match)
{
	uint16_t nodes = 0;

	for (uint8_t i = 0; i < matcher->count; i++) {
		const struct match_item *other = &matcher->items[i];

		if (i != match && other->match->binds &&
		    other->match->role == matcher->items[match].match->role)
			nodes |=
			    other->verdict.odd | other->verdict.missing | other->verdict.unreadable;
	}
	return nodes;
}

static void survey(const struct matcher *matcher, uint8_t match, struct instant now,
                   struct census *census)
{
	const struct setup *setup = &matcher->settings.config->setup;
	const uint16_t failing = failing_others(matcher, match);
	struct role_view view;

	member_view_role(matcher->settings.member, matcher->items[match].match->role, now, &view);
	census->count = census->owner = census->self = view.candidate_count;
	census->claims = view.claim != CLAIM_NONE;
	for (uint8_t i = 0; i < view.candidate_count; i++) {
		const struct candidate_view *candidate = &view.candidates[i];
		const uint8_t member = candidate->member;

		/* The report of an unreachable node does not count. */
		census->nodes[i] = (struct match_node){
		    .id = setup->members[member].id,
		    .report =
			candidate->reachable ? matcher_report(matcher, match, member, now) : NULL,
		    .is_fit = is_fit(matcher, candidate, &view, now) &&
		              (member == view.owner || (failing >> i & 1) == 0),
		};
		if (member == view.owner)
			census->owner = i;
		if (member == setup->self)
			census->self = i;
	}
}

/* The report of the node whose certificate expires first. */
static const struct match_report *first_to_expire(const struct matcher *matcher, uint8_t match,
                                                  uint16_t nodes)
{
	const struct setup_role *role = role_of(matcher, match);
	const struct match_report *first = NULL;

	for (uint8_t i = 0; i < role->node_count; i++) {
		const struct match_report *report =
		    (nodes >> i & 1) == 0
			? NULL
			: matcher_report(matcher, match, role->nodes[i], platform_now());

		if (report != NULL && (first == NULL || report->days < first->days))
			first = report;
	}
	return first;
}

bool matcher_sentence(const struct matcher *matcher, uint8_t match, enum match_trouble trouble,
                      char out[MATCH_SENTENCE_BYTES])
{
	const struct match_item *item = &matcher->items[match];
	const uint16_t nodes = item->troubles[trouble].nodes;
	const struct match_report *first = first_to_expire(matcher, match, nodes);

	if (nodes == 0 || (trouble == TROUBLE_EXPIRES && first == NULL))
		return false;
	match_sentence(&matcher->settings.config->setup, item, trouble,
	               first != NULL ? first->days : 0, out);
	return true;
}

static uint16_t expiring(const struct census *census, uint16_t warn_days)
{
	uint16_t set = 0;

	for (uint8_t i = 0; i < census->count; i++)
		if (census->nodes[i].report != NULL &&
		    census->nodes[i].report->state == MATCH_READ &&
		    census->nodes[i].report->days <= warn_days)
			set |= (uint16_t)(1u << i);
	return set;
}

/* The trouble that the problem in this host's content explains. */
static enum match_trouble trouble_of(const struct match_content *content)
{
	return content->state == MATCH_READ ? TROUBLE_ODD : TROUBLE_UNREADABLE;
}

/* Only the node itself knows its problem, or the outline of its registry key. */
static void log_problem(struct matcher *matcher, const struct match_item *item)
{
	if (item->is_ours && item->content.problem[0] != '\0')
		log_write(matcher->settings.log, LEVEL_WARNING, "match %s: %s", item->match->name,
		          item->content.problem);
}

static void log_trouble(struct matcher *matcher, uint8_t match, enum match_trouble trouble)
{
	const struct match_item *item = &matcher->items[match];
	char sentence[MATCH_SENTENCE_BYTES];

	if (matcher_sentence(matcher, match, trouble, sentence))
		log_write(matcher->settings.log, LEVEL_WARNING, "%s", sentence);
	if (trouble == trouble_of(&item->content))
		log_problem(matcher, item);
}

static bool is_in_order(const struct match_item *item)
{
	for (unsigned t = 0; t < MATCH_TROUBLES; t++)
		if (item->troubles[t].nodes != 0)
			return false;
	return true;
}

static void note_troubles(struct matcher *matcher, uint8_t match, const struct census *census,
                          struct instant now)
{
	struct match_item *item = &matcher->items[match];
	const bool was_in_order = is_in_order(item);
	const uint16_t found[MATCH_TROUBLES] = {
	    [TROUBLE_ODD] = item->verdict.odd,
	    [TROUBLE_MISSING] = item->verdict.missing,
	    [TROUBLE_UNREADABLE] = item->verdict.unreadable,
	    [TROUBLE_EXPIRES] = expiring(census, item->match->warn_days),
	};

	for (unsigned t = 0; t < MATCH_TROUBLES; t++) {
		const bool is_new = found[t] != item->troubles[t].nodes;
		const bool is_daily = t == TROUBLE_EXPIRES &&
		                      instant_since(now, item->troubles[t].logged).ns >= REMIND.ns;

		item->troubles[t].nodes = found[t];
		if (is_new)
			item->troubles[t].since = now;
		if (found[t] != 0 && found[t] == item->earlier[t].nodes &&
		    instant_since(now, matcher->opened_at).ns < span_ms(60 * 1000).ns) {
			item->troubles[t].since = item->earlier[t].since;
			item->earlier[t].nodes = 0;
		}
		if (found[t] == 0 || (!is_new && !is_daily))
			continue;
		item->troubles[t].logged = now;
		log_trouble(matcher, match, (enum match_trouble)t);
	}
	if (!was_in_order && is_in_order(item))
		log_write(matcher->settings.log, LEVEL_INFO,
		          "match %s: the reachable nodes agree again", item->match->name);
}

/* Writes to an empty `why` the reason that this match keeps this host from the role. */
static void find_reason(const struct matcher *matcher, uint8_t match, const struct census *census,
                        char why[BINDING_WHY_BYTES])
{
	const struct match_item *item = &matcher->items[match];
	char good[64];

	if (!item->match->binds || why[0] != '\0' || census->claims ||
	    census->self == census->count ||
	    !match_yields(&item->verdict, census->nodes, census->count, census->self))
		return;
	(void)snprintf(why, BINDING_WHY_BYTES, "match %s: this host fails the comparison with %s",
	               item->match->name,
	               match_node_names(&matcher->settings.config->setup, item, item->verdict.good,
	                                good, sizeof good));
}

/* Whether this host would still yield if the nodes that agree with the owner were lost. */
static bool is_outranked(const struct match_item *item, struct census census)
{
	if (!item->match->binds || census.self == census.count)
		return false;
	for (uint8_t i = 0; i < census.count; i++)
		if ((item->verdict.good >> i & 1) != 0)
			census.nodes[i].report = NULL;
	const struct match_verdict then =
	    match_judge(census.nodes, census.count, census.count, item->match->differs);

	return match_yields(&then, census.nodes, census.count, census.self);
}

static void raise_conditions(const struct matcher *matcher, char why[ROLES_MAX][BINDING_WHY_BYTES],
                             uint64_t outranked)
{
	for (uint8_t r = 0; r < matcher->settings.config->setup.role_count; r++) {
		struct condition condition = condition_make(CONDITION_MATCH, why[r]);

		if ((outranked >> r & 1) != 0)
			condition.effect = BARS;
		matcher->settings.raise(matcher->settings.context, r, &condition);
	}
}

static bool has_read(const struct census *census, uint8_t node)
{
	return node < census->count && census->nodes[node].report != NULL &&
	       census->nodes[node].report->state == MATCH_READ;
}

/* The nodes are compared with the owner, and during a takeover with one that agreed with it. */
static void compare(const struct matcher *matcher, struct match_item *item,
                    const struct census *census, struct instant now)
{
	const uint16_t agreed = instant_before(now, item->agreed_until) ? item->agreed : 0;
	uint8_t reference = census->owner;

	for (uint8_t i = 0; i < census->count && !has_read(census, reference); i++)
		if ((agreed >> i & 1) != 0)
			reference = i;
	item->verdict = match_judge(census->nodes, census->count, reference, item->match->differs);
	if (!has_read(census, census->owner))
		return;
	item->agreed = item->verdict.good;
	item->agreed_until = instant_plus(now, patience_of(matcher));
}

/* Compares, logs what is new, and reports which roles this host may own. */
static void judge(struct matcher *matcher, struct instant now)
{
	char why[ROLES_MAX][BINDING_WHY_BYTES] = {{0}};
	uint64_t outranked = 0;

	for (uint8_t i = 0; i < matcher->count; i++) {
		struct match_item *item = &matcher->items[i];
		struct census census;

		make_report(matcher, item, now);
		survey(matcher, i, now, &census);
		compare(matcher, item, &census, now);
		note_troubles(matcher, i, &census, now);
		find_reason(matcher, i, &census, why[item->match->role]);
		if (is_outranked(item, census))
			outranked |= (uint64_t)1 << item->match->role;
	}
	raise_conditions(matcher, why, outranked);
}

/* --- what this host has. The scanner's results are collected with each heartbeat; commands run one
 * at a time. */

/* Limits the cost of scans with a short heartbeat. */
static const struct span LEAST_PAUSE = {100 * 1000000LL};

static struct span pause_of(const struct timing *timing)
{
	return timing->heartbeat.ns > LEAST_PAUSE.ns ? timing->heartbeat : LEAST_PAUSE;
}

static bool is_command(const struct match_item *item)
{
	return item->match->command.word_count > 0 || item->match->version[0] != '\0';
}

static bool is_in_store(const struct match_item *item)
{
	return match_in_store(item->match->certificate) != NULL;
}

/* A private key is checked apart from its certificate, as a user who may read it. */
static bool has_key(const struct match_item *item)
{
	return item->match->private_key[0] != '\0';
}

static void take(struct matcher *matcher, struct match_item *item,
                 const struct match_content *content)
{
	const struct match_content *known = &item->content;

	if (item->is_known && known->state == content->state &&
	    known->ends_ms == content->ends_ms && strcmp(known->problem, content->problem) == 0 &&
	    memcmp(known->digest, content->digest, CONTENT_BYTES) == 0)
		return;
	/* note_troubles logs a failure only once, so log here if its reason has changed. */
	const bool is_new_reason = item->is_known && known->state == content->state &&
	                           strcmp(known->problem, content->problem) != 0 &&
	                           item->troubles[trouble_of(content)].nodes != 0;

	item->content = *content;
	if (is_new_reason)
		log_problem(matcher, item);
	item->is_known = true;
	item->recipients = 0; /* the digests have changed, so no recipient has them */
	item->is_changed = true;
	timer_set(matcher->judges, (struct span){0});
}

/* Takes a file's content. A certificate is not reported before its private key has been checked,
 * and counts as unreadable if that key is unusable. */
static void take_file(struct matcher *matcher, struct match_item *item,
                      const struct match_content *found)
{
	struct match_content content = *found;

	if (content.state == MATCH_READ && has_key(item) && !item->is_key_checked)
		return;
	if (content.state == MATCH_READ && item->key_problem[0] != '\0') {
		content.state = MATCH_UNREADABLE;
		memcpy(content.problem, item->key_problem, sizeof content.problem);
	}
	take(matcher, item, &content);
}

static void take_scanned(void *context, uint8_t match, const struct match_content *found)
{
	struct matcher *matcher = context;
	struct match_item *item = &matcher->items[match];
	const struct match_content *file = &item->certificate.file;

	if (item->match->certificate[0] == '\0') {
		take_file(matcher, item, found);
		return;
	}
	if (file->state != found->state ||
	    memcmp(file->digest, found->digest, CONTENT_BYTES) != 0) {
		item->certificate.has_content = false;
		poller_discard(item->certificate.reader, INSTANT_PAST);
	}
	item->certificate.file = *found;
	if (found->state != MATCH_READ)
		take_file(matcher, item, found);
	else if (item->certificate.has_content)
		take_file(matcher, item, &item->certificate.content);
}

static void take_output(struct matcher *matcher, struct match_item *item,
                        const struct match_content *content)
{
	if (matcher->run.reads_certificate) {
		item->certificate.content = *content;
		item->certificate.has_content = true;
	} else if (has_key(item)) {
		memcpy(item->key_problem, content->problem, sizeof item->key_problem);
		item->is_key_checked = true;
	} else {
		take(matcher, item, content);
	}
	if (item->certificate.has_content)
		take_file(matcher, item, &item->certificate.content);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	const struct match_item *item = context;

	match_run_add(&item->matcher->run, bytes, length);
}

static void on_ended(void *context, const struct program_end *end)
{
	struct match_item *item = context;
	const struct match_content content = match_run_end(&item->matcher->run, end);

	take_output(item->matcher, item, &content);
}

static void start(void *context)
{
	struct match_item *item = context;
	struct matcher *matcher = item->matcher;
	const bool reads_certificate = poller_is_busy(item->certificate.reader);
	struct poller *poller = reads_certificate ? item->certificate.reader : item->command;
	const struct user *user = reads_certificate ? nullptr : account_user(&item->account);
	struct error error = user != nullptr ? item->account.error : (struct error){0};

	matcher->running = (uint8_t)(item - matcher->items);
	match_run_prepare(&matcher->run, item->match, reads_certificate, user);
	if (error.code != CODE_OK)
		poller_finish(poller, RUN_MISSED);
	else if (poller_run(poller, &matcher->run.options, &error) == CODE_OK)
		return;
	struct match_content content = {.state = MATCH_UNREADABLE, .ends_ms = INT64_MAX};
	(void)snprintf(content.problem, sizeof content.problem, "%s", error.text);
	take_output(matcher, item, &content);
}

static struct polling_rules rules_of(const void *context)
{
	const struct match_item *item = context;

	return (struct polling_rules){.pace = PACE_FIXED_RATE,
	                              .interval = item->match->interval,
	                              .timeout = MATCH_TIME_LIMIT};
}

/* A certificate is read when its file has changed, and again each interval while that fails.
 * One in a store is read each interval. */
static bool needs_certificate(const struct match_item *item)
{
	if (is_in_store(item))
		return item->is_ours;
	return item->certificate.file.state == MATCH_READ &&
	       (!item->certificate.has_content || item->certificate.content.state != MATCH_READ);
}

static bool is_busy(const struct matcher *matcher)
{
	const struct match_item *item = &matcher->items[matcher->running];

	return poller_is_busy(item->command) || poller_is_busy(item->certificate.reader);
}

/* The matches take turns, so that short intervals do not starve the later ones. */
static void give_turns(struct matcher *matcher)
{
	const unsigned last = matcher->running;

	for (unsigned i = 1; i <= matcher->count; i++) {
		const struct match_item *item = &matcher->items[(last + i) % matcher->count];

		(void)poller_turn(item->certificate.reader,
		                  !is_busy(matcher) && needs_certificate(item));
		(void)poller_turn(item->command, !is_busy(matcher));
	}
}

/* --- timers and life cycle */

static void on_round(void *context)
{
	struct matcher *matcher = context;
	const struct instant now = platform_now();

	timer_set(matcher->rounds, matcher->pause);
	scanner_take(matcher->scanner, matcher, take_scanned);
	give_turns(matcher);
	judge(matcher, now);
}

static void on_judges(void *context)
{
	judge(context, platform_now());
}

/* Returns false if out of memory. */
static bool open_item(struct matcher *matcher, uint8_t index)
{
	const struct config *config = matcher->settings.config;
	struct match_item *item = &matcher->items[index];
	const struct setup_role *role = &config->setup.roles[config->matches[index].role];
	const struct poller_settings polled = {.context = item,
	                                       .rules = rules_of,
	                                       .start = start,
	                                       .takes_turns = true,
	                                       .output = on_output,
	                                       .ended = on_ended};

	item->matcher = matcher;
	item->match = &config->matches[index];
	item->id = name_id(item->match->name);
	item->is_ours = setup_role_lists(role, config->setup.self) &&
	                (!match_is_of_windows(item->match) || platform_has_registry());
	item->certificate.file.state = MATCH_MISSING;
	item->command = poller_open(matcher->settings.loop, &polled);
	item->certificate.reader = poller_open(matcher->settings.loop, &polled);
	if (item->command == nullptr || item->certificate.reader == nullptr)
		return false;
	poller_request(item->certificate.reader, INSTANT_PAST);
	if (item->is_ours && (is_command(item) || has_key(item))) {
		account_choose(&item->account, item->match->user, NULL);
		poller_request(item->command, INSTANT_PAST);
	}
	return true;
}

enum code matcher_open(struct matcher **matcher, const struct matcher_settings *settings,
                       struct error *error)
{
	const uint8_t count = settings->config->match_count;
	uint32_t files = 0;
	bool has_memory = true;
	struct matcher *made;

	if (count == 0)
		return CODE_OK;
	made = calloc(1, sizeof *made + count * sizeof made->items[0]);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	made->count = count;
	made->opened_at = platform_now();
	made->pause = pause_of(&settings->config->setup.timing);
	for (uint8_t i = 0; i < count; i++) {
		has_memory &= open_item(made, i);
		if (made->items[i].is_ours && !is_command(&made->items[i]) &&
		    !is_in_store(&made->items[i]))
			files |= 1u << i;
	}
	made->rounds = timer_open(settings->loop, on_round, made);
	made->judges = timer_open(settings->loop, on_judges, made);
	enum code code = !has_memory || made->rounds == NULL || made->judges == NULL
	                     ? error_set(error, CODE_SYSTEM, "out of memory")
	                     : CODE_OK;
	if (code == CODE_OK && files != 0)
		code = scanner_open(&made->scanner, settings->config, files, made->pause, error);
	if (code != CODE_OK) {
		matcher_close(made);
		return code;
	}
	timer_set(made->rounds, (struct span){0});
	*matcher = made;
	return CODE_OK;
}

void matcher_close(struct matcher *matcher)
{
	if (matcher == NULL)
		return;
	timer_close(matcher->rounds);
	timer_close(matcher->judges);
	for (uint8_t i = 0; i < matcher->count; i++) {
		poller_close(matcher->items[i].command);
		poller_close(matcher->items[i].certificate.reader);
	}
	scanner_close(matcher->scanner);
	free(matcher);
}

void matcher_carry(struct matcher *matcher, struct handover *record,
                   enum handover_direction direction)
{
	static const struct keyvalue_field field = {"troubles", KEYVALUE_BYTES, 0,
	                                            sizeof matcher->items->troubles};
	static const struct keyvalue_format format = {"match 1", &field, 1, 1};

	for (uint8_t i = 0; matcher != NULL && i < matcher->count; i++) {
		struct match_item *item = &matcher->items[i];

		handover_carry(record, direction, item->match->name, &format,
		               direction == HANDOVER_SAVE ? item->troubles : item->earlier);
	}
}

const struct match_item *matcher_item(const struct matcher *matcher, uint8_t match)
{
	return &matcher->items[match];
}

void matcher_post(struct matcher *matcher, struct instant now)
{
	if (matcher == nullptr)
		return;
	scanner_take(matcher->scanner, matcher, take_scanned);
	for (uint8_t i = 0; i < matcher->count; i++) {
		struct match_item *item = &matcher->items[i];

		make_report(matcher, item, now);
		if (item->is_ours && item->is_known && !is_premature(matcher, item, now))
			bulletin_post(matcher->settings.bulletin,
			              &(struct posting){POSTING_MATCH, .as.match = item->report},
			              now);
	}
}
