/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a thread has found in files is taken with each heartbeat. Commands run one after the other.
 */
#include "daemon/match/matcher.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/match.h"
#include "daemon/match/matcher_state.h"
#include "daemon/platform/registry.h"
#include "daemon/run/account.h"

/* Looks cost something, however short the heartbeat. */
static const struct span LEAST_PAUSE = {100 * 1000000LL};

static struct span pause_of(const struct timing *timing)
{
	return timing->heartbeat.ns > LEAST_PAUSE.ns ? timing->heartbeat : LEAST_PAUSE;
}

static bool is_command(const struct match_item *item)
{
	return item->match->command.word_count > 0 || item->match->version[0] != '\0';
}

/* A private key is checked beside the look at its certificate, as a user who may read it. */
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
	item->content = *content;
	item->is_known = true;
	item->told = 0; /* the digests are others now */
	item->is_changed = true;
	timer_set(matcher->judges, (struct span){0});
}

/* Files. */

/* A certificate whose private key cannot be used is of no use. */
static void take_file(struct matcher *matcher, struct match_item *item,
                      const struct match_content *found)
{
	struct match_content content = *found;

	if (content.state == MATCH_READ && item->key_problem[0] != '\0') {
		content.state = MATCH_UNREADABLE;
		memcpy(content.problem, item->key_problem, sizeof content.problem);
	}
	take(matcher, item, &content);
}

static void take_found(void *context, uint8_t match, const struct match_content *found)
{
	struct matcher *matcher = context;

	take_file(matcher, &matcher->items[match], found);
}

void matcher_take_files(struct matcher *matcher)
{
	looker_take(matcher->looker, matcher, take_found);
}

/* Commands. */

static void take_output(struct matcher *matcher, struct match_item *item,
                        const struct match_content *content)
{
	if (has_key(item))
		memcpy(item->key_problem, content->problem, sizeof item->key_problem);
	else
		take(matcher, item, content);
}

static void command_ended(void *context, const struct match_content *content)
{
	struct matcher *matcher = context;

	take_output(matcher, &matcher->items[matcher->running], content);
}

static void run_one(struct matcher *matcher, struct match_item *item, struct instant now)
{
	const bool has_user = item->match->user[0] != '\0';
	struct error error = item->no_user;

	item->due = instant_plus(now, item->match->interval);
	matcher->running = (uint8_t)(item - matcher->items);
	if (error.code == CODE_OK &&
	    match_run_start(&matcher->run, item->match, has_user ? &item->user : NULL, &error) ==
	        CODE_OK)
		return;
	struct match_content content = {.state = MATCH_UNREADABLE, .ends_ms = INT64_MAX};
	(void)snprintf(content.problem, sizeof content.problem, "%s", error.text);
	take_output(matcher, item, &content);
}

static void run_next(struct matcher *matcher, struct instant now)
{
	for (uint8_t i = 0; i < matcher->count && matcher->run.program == NULL; i++) {
		struct match_item *item = &matcher->items[i];

		if (item->is_ours && (is_command(item) || has_key(item)) &&
		    instant_reached(now, item->due))
			run_one(matcher, item, now);
	}
}

/* The whole. */

static void on_round(void *context)
{
	struct matcher *matcher = context;
	const struct instant now = platform_now();

	timer_set(matcher->rounds, matcher->pause);
	matcher_take_files(matcher);
	run_next(matcher, now);
	matcher_judge(matcher, now);
}

static void on_judges(void *context)
{
	matcher_judge(context, platform_now());
}

static void open_item(struct matcher *matcher, uint8_t index)
{
	const struct config *config = matcher->settings.config;
	struct match_item *item = &matcher->items[index];
	const struct setup_role *role = &config->setup.roles[config->matches[index].role];

	item->match = &config->matches[index];
	item->id = name_id(item->match->name);
	item->is_ours = setup_role_lists(role, config->setup.self) &&
	                (!match_is_of_windows(item->match) || platform_has_registry());
	item->due = item->said_at = INSTANT_PAST;
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		item->heard[i].at = INSTANT_PAST;
	if (item->is_ours && (is_command(item) || has_key(item)) && item->match->user[0] != '\0')
		(void)account_find(item->match->user, &item->user, &item->no_user);
}

enum code matcher_open(struct matcher **matcher, const struct matcher_settings *settings,
                       struct error *error)
{
	const uint8_t count = settings->config->match_count;
	uint32_t files = 0;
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
		open_item(made, i);
		if (made->items[i].is_ours && !is_command(&made->items[i]))
			files |= 1u << i;
	}
	made->rounds = timer_open(settings->loop, on_round, made);
	made->judges = timer_open(settings->loop, on_judges, made);
	enum code code =
	    made->rounds == NULL || made->judges == NULL
		? error_set(error, CODE_SYSTEM, "out of memory")
		: match_run_open(&made->run, settings->loop, made, command_ended, error);
	if (code == CODE_OK && files != 0)
		code = looker_open(&made->looker, settings->config, files, made->pause, error);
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
	match_run_close(&matcher->run);
	looker_close(matcher->looker);
	free(matcher);
}

const struct match_item *matcher_item(const struct matcher *matcher, uint8_t match)
{
	return &matcher->items[match];
}
