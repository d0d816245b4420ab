/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The verbs of a story. Most of them stand for one kind of input.
 */
#include <stdio.h>
#include <string.h>

#include "tests/simulated/reconciler/story.h"

static uint8_t role_of(struct story *story, const char *word)
{
	const uint8_t role = story_role(story, story_name(story, word));
	story_require(story, role <= story->role_count, "there is no such role");
	return role;
}

/* Of several versions, a name means the one that is not down. */
static uint16_t instance_of(struct story *story, const char *word)
{
	const unsigned name = story_name(story, word);
	uint16_t found = NO_INSTANCE;
	for (uint16_t i = 0; i < story->worker.table.count; i++)
		if (story->worker.all[i].is.name == name &&
		    (found == NO_INSTANCE || story->worker.all[i].now.state != INSTANCE_DOWN))
			found = i;
	story_require(story, found != NO_INSTANCE, "there is no such resource");
	return found;
}

/* --- Each verb gets its operands, which end with NULL, and the input from its row. */

static void for_node(struct story *story, const char *const *words, struct reconcile_input input)
{
	if (input.kind == INPUT_PAUSE)
		input.until = instant_plus(story->now, story_span(story, words[0]));
	steps_input(story, input);
}

static void for_roles(struct story *story, const char *const *words, struct reconcile_input input)
{
	do {
		input.role = role_of(story, *words);
		if (input.kind == INPUT_START)
			input.epoch = ++story->epochs[input.role];
		steps_input(story, input);
	} while (*++words != NULL);
}

static void for_instances(struct story *story, const char *const *words,
                          struct reconcile_input input)
{
	do {
		input.instance = instance_of(story, *words);
		steps_input(story, input);
	} while (*++words != NULL);
}

static void running(struct story *story, const char *const *words, struct reconcile_input input)
{
	for_roles(story, words, input);
	steps_settle(story);
	transcript_clear(&story->told);
	for (; *words != NULL; words++)
		story_require(story, story->worker.roles[role_of(story, *words)].phase == LOCAL_UP,
		              "the role has not come up");
}

static void force(struct story *story, const char *const *words, struct reconcile_input input)
{
	input.role = role_of(story, words[0]);
	input.limit = story_span(story, words[1] != NULL ? words[1] : "0s");
	steps_input(story, input);
}

static void restart(struct story *story, const char *const *words, struct reconcile_input input)
{
	struct instance_set instances = {0};
	input.role = role_of(story, *words);
	input.instances = words[1] != NULL ? &instances : NULL;
	while (*++words != NULL)
		instance_set_add(&instances, instance_of(story, *words));
	steps_input(story, input);
}

static void maintain(struct story *story, const char *const *words, struct reconcile_input input)
{
	const bool is_role = story_role(story, story_name(story, words[0])) < story->role_count;
	input.role = is_role ? role_of(story, words[0]) : 0;
	input.instance = is_role ? NO_INSTANCE : instance_of(story, words[0]);
	input.until = instant_plus(story->now, story_span(story, words[1]));
	steps_input(story, input);
}

static void enable(struct story *story, const char *const *words, struct reconcile_input input)
{
	story->roles[role_of(story, words[0])].is_disabled = !input.is_so;
	worker_enable(story);
}

static void timeouts(struct story *story, const char *const *words, struct reconcile_input input)
{
	input.instance = instance_of(story, words[0]);
	input.timeouts.start = story_span(story, words[1]);
	input.timeouts.stop = story_span(story, words[2]);
	steps_input(story, input);
}

static void watch_for(struct story *story, const char *const *words, struct reconcile_input input)
{
	input.roles = 1U << role_of(story, words[0]);
	for_instances(story, words + 1, input);
}

static void reload(struct story *story, const char *const *words, struct reconcile_input input)
{
	(void)input;
	worker_load(story, words);
}

static void pass_time(struct story *story, const char *const *words, struct reconcile_input input)
{
	(void)input;
	steps_wait(story, story_span(story, words[0]));
}

/* Changes how the kinds answer: INPUT_UP, INPUT_FAILED, or INPUT_TIME for not at all. */
static void behave(struct story *story, const char *const *words, struct reconcile_input input)
{
	for (; *words != NULL; words++) {
		const uint32_t bit = 1U << story_name(story, *words);
		story->held = input.kind == INPUT_TIME ? story->held | bit : story->held & ~bit;
		story->broken =
		    input.kind == INPUT_FAILED ? story->broken | bit : story->broken & ~bit;
	}
}

static void notices(struct story *story, const char *const *words, struct reconcile_input input)
{
	(void)words;
	story->tells_notices = input.is_so;
}

static void tell_count(struct story *story, const char *key, unsigned count)
{
	char text[32];
	snprintf(text, sizeof text, "%s=%u", key, count);
	if (count > 0)
		steps_tell(story, text);
}

static void show(struct story *story, const char *const *words, struct reconcile_input input)
{
	static const char *const states[] = {"down",    "starting", "up",     "pending",
	                                     "unknown", "stopping", "killing"};
	static const char *const failures[] = {NULL, "suspected", "ignored", "failed", "given up"};
	static const char *const troubles[] = {NULL, "stop failed", "stop hopeless"};
	static const char *const fates[] = {NULL,           "dropped",     "changed",  "stale",
	                                    "was stopping", "interrupted", "dependent"};
	static const char *const strays[] = {NULL,
	                                     "stray found",
	                                     "stray unconfirmed",
	                                     "stray's stop failed",
	                                     "stray persists",
	                                     "stray doubtful",
	                                     "stray vouched for"};
	static const char *const outcomes[] = {"stray ended", "stray stopped", "stray cleared",
	                                       "stray left to the release"};
	input.instance = instance_of(story, words[0]);
	const struct instance *instance = &story->worker.all[input.instance];
	const struct stray_watch *stray = &instance->stray;
	const char *const facts[] = {states[instance->now.state], failures[instance->now.failure],
	                             troubles[instance->stop_trouble], fates[instance->fate],
	                             stray->state == STRAY_NONE && stray->count > 0
	                                 ? outcomes[stray->outcome]
	                                 : strays[stray->state]};
	for (size_t i = 0; i < sizeof facts / sizeof facts[0]; i++)
		if (facts[i] != NULL)
			steps_tell(story, facts[i]);
	tell_count(story, "restarts", instance->now.restarts);
	tell_count(story, "strays", stray->count > 1 ? stray->count : 0);
}

static const struct verb {
	const char *name;
	void (*act)(struct story *story, const char *const *words, struct reconcile_input input);
	struct reconcile_input input;
} VERBS[] = {
    {"boot", for_node, {.kind = INPUT_TIME}},
    {"reload", reload, {.kind = INPUT_TIME}},
    {"wait", pass_time, {.kind = INPUT_TIME}},
    {"start", for_roles, {.kind = INPUT_START}},
    {"running", running, {.kind = INPUT_START}},
    {"release", for_roles, {.kind = INPUT_RELEASE}},
    {"force", force, {.kind = INPUT_FORCE}},
    {"prepared", for_roles, {.kind = INPUT_PREPARED}},
    {"not-prepared", for_roles, {.kind = INPUT_NOT_PREPARED}},
    {"finished", for_roles, {.kind = INPUT_FINISHED}},
    {"restart", restart, {.kind = INPUT_RESTART}},
    {"clear", for_roles, {.kind = INPUT_CLEAR}},
    {"maintain", maintain, {.kind = INPUT_MAINTAIN}},
    {"enable", enable, {.kind = INPUT_ENABLE, .is_so = true}},
    {"disable", enable, {.kind = INPUT_ENABLE}},
    {"drain", for_node, {.kind = INPUT_DRAIN, .is_so = true}},
    {"resume", for_node, {.kind = INPUT_DRAIN}},
    {"pause", for_node, {.kind = INPUT_PAUSE}},
    {"up", for_instances, {.kind = INPUT_UP}},
    {"failed", for_instances, {.kind = INPUT_FAILED}},
    {"refused", for_instances, {.kind = INPUT_REFUSED}},
    {"down", for_instances, {.kind = INPUT_DOWN}},
    {"stop-failed", for_instances, {.kind = INPUT_STOP_FAILED}},
    {"stop-hopeless", for_instances, {.kind = INPUT_STOP_FAILED, .is_so = true}},
    {"absent", for_instances, {.kind = INPUT_OBSERVED, .is_so = true}},
    {"present", for_instances, {.kind = INPUT_OBSERVED}},
    {"fit", for_instances, {.kind = INPUT_FITNESS, .is_so = true}},
    {"unfit", for_instances, {.kind = INPUT_FITNESS}},
    {"timeouts", timeouts, {.kind = INPUT_TIMEOUTS}},
    {"watch", for_instances, {.kind = INPUT_WATCH, .is_so = true}},
    {"watch-for", watch_for, {.kind = INPUT_WATCH, .is_so = true}},
    {"unwatch", for_instances, {.kind = INPUT_WATCH}},
    {"seen-up", for_instances, {.kind = INPUT_FINDING, .finding = FINDING_UP}},
    {"seen-starting", for_instances, {.kind = INPUT_FINDING, .finding = FINDING_STARTING}},
    {"seen-left", for_instances, {.kind = INPUT_FINDING, .finding = FINDING_LEFT}},
    {"seen-down", for_instances, {.kind = INPUT_FINDING, .finding = FINDING_DOWN}},
    {"seen-doubtful", for_instances, {.kind = INPUT_FINDING, .finding = FINDING_DOUBTFUL}},
    {"seen-unknown", for_instances, {.kind = INPUT_FINDING, .finding = FINDING_UNKNOWN}},
    {"hold", behave, {.kind = INPUT_TIME}},
    {"break", behave, {.kind = INPUT_FAILED}},
    {"mend", behave, {.kind = INPUT_UP}},
    {"notices", notices, {.kind = INPUT_TIME, .is_so = true}},
    {"show", show, {.kind = INPUT_TIME}},
};

void verbs_do(struct story *story, const struct words *words)
{
	if (story->worker.table.all == NULL)
		worker_load(story, (const char *[]){NULL});
	for (size_t i = 0; words->count > 0 && i < sizeof VERBS / sizeof VERBS[0]; i++)
		if (strcmp(words->word[0], VERBS[i].name) == 0) {
			story_require(story, !story->is_edited || VERBS[i].act == reload,
			              "a reload has to follow the edit");
			VERBS[i].act(story, words->word + 1, VERBS[i].input);
			return;
		}
	story_require(story, false, "there is no such verb");
}
