/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The goal of a command is judged after each step, so that the command ends with the step that
 * completes it. Other goals may be many, so a timer judges them together. A heartbeat is a step, so
 * time passes for both.
 */
#include "daemon/control/waiters.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/platform/platform.h"
#include "daemon/status/progress.h"
#include "daemon/status/status.h"

constexpr int64_t BATCH_MS = 10;
constexpr int64_t REPEAT_MS = 1000;

struct waiter_goal {
	struct goal goal;
	char role[NAME_BYTES];
	struct goal_progress sent;
	enum move_stage sent_stage;
	struct instant repeat_at;
};

static struct waiter *find_waiter(struct waiters *waiters, const struct control_client *client)
{
	for (unsigned i = 0; i < WAITERS_MAX; i++)
		if (waiters->waiters[i].client == client)
			return &waiters->waiters[i];
	return nullptr;
}

static bool is_same(const struct goal_progress *a, const struct goal_progress *b)
{
	return a->state == b->state && a->reason == b->reason && a->role == b->role &&
	       a->node == b->node && a->is_busy == b->is_busy && a->unreported == b->unreported &&
	       memcmp(&a->cause, &b->cause, sizeof a->cause) == 0;
}

/* This member may hear of the stop only together with its end, so the outage counts from the
 * command. A move that first waits for a data copy is answered when its stop begins. */
static void add_move(cJSON *line, const struct setup *setup, const struct goal *goal,
                     struct instant now)
{
	const bool has_copies = setup->roles[setup_role_of(setup, goal->role)].copies > 0;

	json_text(line, "stage", move_stage_word(goal->stage), true);
	json_member(line, "origin", setup, goal->origin);
	if (goal->stage == MOVE_UP)
		(void)cJSON_AddNumberToObject(
		    line, "outage_ms",
		    (double)instant_since(now, has_copies ? goal->answered_at : goal->since).ns /
			1e6);
}

/* The client may be gone afterwards, and its goals with it. */
static void update_goal(const struct waiter *waiter, size_t number,
                        const struct status_sources *from)
{
	struct waiter_goal *one = &waiter->goals[number];
	const struct instant now = platform_now();
	const struct goal_progress progress = progress_judge(from, &one->goal, now);
	/* Most commands are answered at once, and need no line before that. */
	const bool has_news =
	    one->goal.source != GOAL_OF_UNANSWERED &&
	    (!is_same(&progress, &one->sent) || one->goal.stage != one->sent_stage);

	if (!has_news && instant_before(now, one->repeat_at))
		return;
	one->sent = progress;
	one->sent_stage = one->goal.stage;
	one->repeat_at = instant_plus(now, span_ms(REPEAT_MS));
	cJSON *line = cJSON_CreateObject();

	json_number(line, "goal", number);
	json_bool(line, "busy", progress.is_busy);
	if (one->goal.kind == GOAL_MOVED)
		add_move(line, &from->config->setup, &one->goal, now);
	progress_add(line, from, one->role, &one->goal, &progress);
	control_push_json(waiter->client, line);
}

/* Judges either the goals of commands or the others. Returns whether any of the rest exist. */
static bool update_all(struct waiters *waiters, bool of_commands)
{
	const struct status_sources from = waiters->sources(waiters->context);
	bool has_rest = false;

	for (const struct waiter *waiter = waiters->waiters;
	     waiter < waiters->waiters + WAITERS_MAX; waiter++)
		for (size_t i = 0; i < waiter->count; i++) {
			if ((waiter->goals[i].goal.source != GOAL_OF_CLIENT) == of_commands)
				update_goal(waiter, i, &from);
			else
				has_rest = true;
		}
	return has_rest;
}

static void on_timer(void *context)
{
	struct waiters *waiters = context;

	waiters->is_timer_set = false;
	(void)update_all(waiters, false);
}

void waiters_after_step(struct waiters *waiters)
{
	if (waiters->count == 0 || !update_all(waiters, true) || waiters->is_timer_set)
		return;
	waiters->is_timer_set = true;
	timer_set(waiters->timer, span_ms(BATCH_MS));
}

void waiters_open(struct waiters *waiters, uv_loop_t *loop,
                  struct status_sources (*sources)(void *context), void *context)
{
	*waiters = (struct waiters){
	    .context = context, .sources = sources, .timer = timer_open(loop, on_timer, waiters)};
}

bool waiters_add(struct waiters *waiters, struct control_client *client, const char *role,
                 const struct goal *goal)
{
	struct waiter *waiter = find_waiter(waiters, client);

	waiter = waiter != nullptr ? waiter : find_waiter(waiters, nullptr);
	if (waiter == nullptr || waiter->count == WAITER_GOALS_MAX) {
		control_refuse(client, "too many commands are waiting; try again later");
		return false;
	}
	struct waiter_goal *goals =
	    waiters->timer != nullptr ? realloc(waiter->goals, (waiter->count + 1) * sizeof *goals)
				      : nullptr;

	if (goals == nullptr) {
		control_refuse(client, "out of memory");
		return false;
	}
	if (waiter->client == nullptr) {
		waiters->count++;
		control_keep(client, true);
	}
	struct waiter_goal *added = &goals[waiter->count];

	*waiter = (struct waiter){client, goals, waiter->count + 1};
	*added = (struct waiter_goal){.goal = *goal, .repeat_at = INSTANT_PAST};
	(void)snprintf(added->role, sizeof added->role, "%s", role);
	if (goal->source == GOAL_OF_UNANSWERED) {
		added->repeat_at = instant_plus(goal->since, span_ms(REPEAT_MS));
		return true;
	}
	const struct status_sources from = waiters->sources(waiters->context);

	update_goal(waiter, waiter->count - 1, &from);
	return true;
}

void waiters_accept(struct waiters *waiters, const struct control_client *client,
                    const struct answer *answer)
{
	const struct waiter *waiter = find_waiter(waiters, client);

	for (size_t i = 0; waiter != nullptr && i < waiter->count; i++) {
		struct waiter_goal *one = &waiter->goals[i];

		if (one->goal.source != GOAL_OF_UNANSWERED)
			continue;
		goal_accept(&one->goal, waiters->sources(waiters->context).member, answer,
		            platform_now());
		one->repeat_at = INSTANT_PAST;
	}
}

void waiters_forget(struct waiters *waiters, const struct control_client *client)
{
	struct waiter *waiter = find_waiter(waiters, client);

	if (waiter == nullptr)
		return;
	free(waiter->goals);
	*waiter = (struct waiter){};
	waiters->count--;
}

void waiters_close(struct waiters *waiters)
{
	timer_close(waiters->timer);
	waiters->timer = nullptr;
}
