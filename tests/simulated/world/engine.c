/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Executes the actions of the reconciler, and stands in for the resource kinds and their monitors.
 */
#include "tests/simulated/world/engine.h"

#include <assert.h>
#include <string.h>

#include "tests/simulated/world/world.h"

static struct instant now_of(const struct world *world, uint8_t h)
{
	return clock_show(&world->hosts[h].clock, world->now);
}

static void plan_wake(struct world *world, uint8_t h, enum engine_wake wake, uint8_t subject,
                      uint32_t serial, int64_t after)
{
	world_plan(world, after,
	           &(struct happening){.kind = HAPPEN_ENGINE,
	                               .host = h,
	                               .role = subject,
	                               .life = world->hosts[h].life,
	                               .serial = serial,
	                               .as.number = wake});
}

void engine_reset(struct engine *engine)
{
	memset(engine, 0, offsetof(struct engine, news));
	engine->actions = (struct reconcile_actions){engine->items, 0};
}

void engine_feed(struct world *world, uint8_t h, struct reconcile_input input)
{
	struct engine *engine = world->hosts[h].engine;
	input.more_follows = true;
	reconcile_step(&engine->table, &input, now_of(world, h), &engine->actions);
}

/* --- news for the member */

static void add_news(struct world *world, uint8_t h, enum event_kind kind, uint8_t role)
{
	struct engine *engine = world->hosts[h].engine;
	if (world->observer != NULL && world->observer->has_no_member)
		return;
	assert(engine->news_count < ENGINE_NEWS_MAX);
	engine->news[engine->news_count++] =
	    (struct engine_news){kind, role, engine->of_role[role].epoch};
}

static void plan_news(struct world *world, uint8_t h)
{
	if (world->hosts[h].engine->news_count > 0)
		plan_wake(world, h, WAKE_NEWS, 0, 0, 0);
}

static struct event event_of(const struct engine *engine, struct engine_news news)
{
	const struct instant until = engine->roles[news.role].maintenance_until;
	if (news.kind != EVENT_MAINTENANCE)
		return (struct event){.kind = news.kind,
		                      .as.resources = {.role = news.role, .epoch = news.epoch}};
	return (struct event){
	    .kind = news.kind,
	    .as.maintenance = {news.role, news.epoch,
	                       until.ns == INSTANT_PAST.ns ? MAINTAINED_NOTHING : MAINTAINED_ROLE,
	                       until}};
}

void engine_tell(struct world *world, uint8_t h)
{
	struct engine *engine = world->hosts[h].engine;
	while (engine->news_count > 0 && world->hosts[h].state == HOST_RUNNING) {
		const struct engine_news news = engine->news[0];
		struct event event = event_of(engine, news);
		memmove(engine->news, engine->news + 1, --engine->news_count * sizeof news);
		if (news.kind != EVENT_RELEASED ||
		    !driver_holds_release(world, h, news.role, news.epoch))
			host_step(world, h, &event);
	}
	plan_news(world, h);
}

/* --- actions */

/* No two answers come in the same nanosecond, or their order would depend on the names. */
void engine_ask_status(struct world *world, uint8_t h, uint8_t p, bool at_once)
{
	const struct observer *observer = at_once ? NULL : world->observer;
	plan_wake(world, h, WAKE_STATUS, p, world->hosts[h].programs[p].serial,
	          observer == NULL ? 1 + p
	                           : observer->outcome(world, h, p, OPERATION_MONITOR).time);
}

static void ask_monitor(struct world *world, uint8_t h, uint16_t i)
{
	struct engine_instance *own = &world->hosts[h].engine->of_instance[i];
	if (!own->is_monitored)
		plan_wake(
		    world, h, WAKE_MONITOR, (uint8_t)i, 0,
		    world->observer->outcome(world, h, own->is.program, OPERATION_MONITOR).time);
	own->is_monitored = true;
}

static void start(struct world *world, uint8_t h, const struct reconcile_action *action)
{
	struct host *host = &world->hosts[h];
	const struct resource_keys *is = &host->engine->of_instance[action->instance].is;
	if (!is->is_everywhere)
		host_begins_start(world, h, action->role);
	for (uint8_t p = 0; p < PROGRAMS_MAX; p++)
		if (host->programs[p].record.state != RUN_DOWN &&
		    (p == is->program || host->programs[p].is.name == is->name))
			check_violation(world, "two copies: p%u starts on %s before p%u is down",
			                is->program, story_host(world, h), p);
	engine_record(world, h, action->instance, RUN_STARTING);
	host->engine->failed &= ~bit_of(is->program);
	program_start(world, h, is->program);
	if (!is->is_everywhere)
		layers_watch(world, h, action->role);
}

static void stop(struct world *world, uint8_t h, const struct reconcile_action *action)
{
	struct engine *engine = world->hosts[h].engine;
	const struct resource_keys *is = &engine->of_instance[action->instance].is;
	struct program *program = &world->hosts[h].programs[is->program];
	if (engine->instance_of[is->program] != NO_INSTANCE &&
	    engine->instance_of[is->program] != action->instance)
		check_violation(world, "p%u is stopped on %s under another definition than its own",
		                is->program, story_host(world, h));
	engine->instance_of[is->program] = action->instance;
	engine->stopping |= bit_of(is->program);
	if (program->record.state != RUN_DOWN) {
		program->record.state = RUN_STOPPING;
	} else {
		program->is = *is;
		program->role = is->is_everywhere ? WORLD_ROLES_MAX : action->role;
	}
	program_stop(world, h, is->program,
	             action->kind == ACTION_KILL ? OPERATION_KILL : OPERATION_STOP, action->span);
}

static void recheck(struct world *world, uint8_t h, const struct reconcile_action *action)
{
	const uint8_t p = world->hosts[h].engine->of_instance[action->instance].is.program;
	world->hosts[h].engine->failed &= ~bit_of(p);
	engine_ask_status(world, h, p, false);
}

static void confirm(struct world *world, uint8_t h, const struct reconcile_action *action)
{
	ask_monitor(world, h, action->instance);
}

static void assign(struct world *world, uint8_t h, const struct reconcile_action *action)
{
	const struct host *host = &world->hosts[h];
	const uint8_t p = host->engine->of_instance[action->instance].is.program;
	if (host->engine->instance_of[p] != action->instance)
		return;
	engine_record(world, h, action->instance, host->programs[p].record.state);
	layers_watch(world, h, action->role);
}

static void run_hook(struct world *world, uint8_t h, const struct reconcile_action *action)
{
	struct engine_role *role = &world->hosts[h].engine->of_role[action->role];
	const bool is_before = action->kind == ACTION_BEFORE_START;
	const struct outcome outcome = world->observer->outcome(
	    world, h, action->role, is_before ? OPERATION_BEFORE_START : OPERATION_AFTER_STOP);
	role->hook_result = outcome.fails ? INPUT_NOT_PREPARED : INPUT_PREPARED;
	if (!is_before)
		role->hook_result = INPUT_FINISHED;
	plan_wake(world, h, WAKE_HOOK, action->role, ++role->hook_serial, outcome.time);
}

static void pass_on(struct world *world, uint8_t h, const struct reconcile_action *action)
{
	static const enum event_kind events[ACTION_KINDS] = {
	    [ACTION_STARTED] = EVENT_STARTED,         [ACTION_FAILED] = EVENT_FAILED,
	    [ACTION_DROPPED] = EVENT_DROPPED,         [ACTION_RELEASED] = EVENT_RELEASED,
	    [ACTION_STOP_FAILED] = EVENT_STOP_FAILED, [NOTICE_MAINTENANCE_OVER] = EVENT_MAINTENANCE,
	};
	if (events[action->kind] != EVENT_DEADLINE &&
	    action->role < world->hosts[h].engine->table.role_count)
		add_news(world, h, events[action->kind], action->role);
}

/* Returns whether the action was answered at once. */
static bool execute(struct world *world, uint8_t h, const struct reconcile_action *action)
{
	static void (*const executors[ACTION_KINDS])(struct world *, uint8_t,
	                                             const struct reconcile_action *) = {
	    [ACTION_START] = start,
	    [ACTION_STOP] = stop,
	    [ACTION_KILL] = stop,
	    [ACTION_RECHECK] = recheck,
	    [ACTION_CONFIRM] = confirm,
	    [ACTION_ASSIGN] = assign,
	    [ACTION_BEFORE_START] = run_hook,
	    [ACTION_AFTER_STOP] = run_hook,
	};
	const struct engine *engine = world->hosts[h].engine;
	const struct observer *observer = world->observer;
	const uint16_t i = action->instance;
	if (action->kind == ACTION_START && !engine->of_instance[i].is.is_everywhere &&
	    !(observer != NULL ? observer->may_act : host_may_act)(world, h, action->role)) {
		engine_feed(world, h,
		            (struct reconcile_input){.kind = INPUT_REFUSED, .instance = i});
		return true;
	}
	if (observer != NULL)
		observer->action(world, h, action,
		                 i == NO_INSTANCE ? NULL : &engine->of_instance[i].is);
	(executors[action->kind] != NULL ? executors[action->kind] : pass_on)(world, h, action);
	return false;
}

/* A monitor runs while no role asks for the resource. Only answers that may be news are planned. */
static void attend_monitors(struct world *world, uint8_t h)
{
	struct engine *engine = world->hosts[h].engine;
	for (uint16_t i = 0; engine->has_monitors && i < engine->table.count; i++) {
		const struct instance *instance = &engine->instances[i];
		const struct resource_keys *is = &engine->of_instance[i].is;
		bool is_on = false;
		if (is->kind < KIND_UNIT || is->is_everywhere)
			continue;
		for (uint64_t left = instance->roles; left != 0; left &= left - 1)
			is_on |= !engine->lists[__builtin_ctzll(left)].is_retired;
		is_on &= (instance->roles & engine->table.active) == 0;
		if (is_on != instance->stray.is_on)
			engine_feed(world, h,
			            (struct reconcile_input){
					.kind = INPUT_WATCH, .instance = i, .is_so = is_on});
		if (is_on && instance->now.state == INSTANCE_DOWN &&
		    (world->hosts[h].programs[is->program].state != RUN_DOWN ||
		     instance->stray.state != STRAY_NONE || instance->stray.is_always_up))
			ask_monitor(world, h, i);
	}
}

/* Returns whether any action was answered at once. */
static bool execute_all(struct world *world, uint8_t h)
{
	struct engine *engine = world->hosts[h].engine;
	bool is_answered = false;
	for (size_t a = 0; a < engine->actions.count; a++)
		is_answered |= execute(world, h, &engine->items[a]);
	engine->actions.count = 0;
	return is_answered;
}

static void reconcile(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct engine *engine = host->engine;
	attend_monitors(world, h);
	(void)execute_all(world, h);
	do
		reconcile_step(&engine->table, &(struct reconcile_input){.kind = INPUT_TIME},
		               now_of(world, h), &engine->actions);
	while (execute_all(world, h));
	const int64_t at = clock_true(&host->clock, engine->table.deadline, world->now);
	if (at != engine->wake_at && at != INT64_MAX)
		plan_wake(world, h, WAKE_TIMER, 0, 0, at - world->now);
	engine->wake_at = at;
}

/* --- reports */

static void report(struct world *world, uint8_t h, uint8_t p, enum input_kind kind)
{
	const uint16_t instance = world->hosts[h].engine->instance_of[p];
	if (world->observer != NULL)
		world->observer->report(world, h, p, kind);
	engine_feed(world, h, (struct reconcile_input){.kind = kind, .instance = instance});
}

static void report_status(struct world *world, uint8_t h, uint8_t p)
{
	struct engine *engine = world->hosts[h].engine;
	struct program *program = &world->hosts[h].programs[p];
	if (engine->instance_of[p] == NO_INSTANCE || bits_have(engine->stopping, p) ||
	    program->operation == OPERATION_START)
		return;
	if (program->is_broken || program->state != RUN_UP) {
		engine->failed |= bit_of(p);
		report(world, h, p, INPUT_FAILED);
	} else if (program->record.state == RUN_STARTING) {
		program->record.state = RUN_UP;
		report(world, h, p, INPUT_UP);
	}
}

static void report_stop(struct world *world, uint8_t h, uint8_t p)
{
	struct engine *engine = world->hosts[h].engine;
	struct program *program = &world->hosts[h].programs[p];
	if (program->fails && engine->instances[engine->instance_of[p]].stray.state == STRAY_NONE) {
		report(world, h, p, INPUT_STOP_FAILED);
		program_stop(world, h, p, OPERATION_STOP, (struct span){0});
		return;
	}
	report(world, h, p, program->fails ? INPUT_FAILED : INPUT_DOWN);
	program->record.state = RUN_DOWN;
	programs_sum_up(world, h, program->role);
	engine->stopping &= ~bit_of(p);
	engine->instance_of[p] = NO_INSTANCE;
}

static void report_finding(struct world *world, uint8_t h, uint16_t i)
{
	struct engine_instance *own = &world->hosts[h].engine->of_instance[i];
	const bool runs = world->hosts[h].programs[own->is.program].state != RUN_DOWN;
	own->is_monitored = false;
	engine_feed(world, h,
	            (struct reconcile_input){.kind = INPUT_FINDING,
	                                     .instance = i,
	                                     .finding = runs ? FINDING_UP : FINDING_DOWN});
}

static void report_hook(struct world *world, uint8_t h, uint8_t r)
{
	struct engine_role *role = &world->hosts[h].engine->of_role[r];
	world->observer->report(world, h, r, role->hook_result);
	engine_feed(world, h, (struct reconcile_input){.kind = role->hook_result, .role = r});
	role->hook_result = INPUT_TIME;
}

/* Returns whether the reconciler has to step. A needless step could hide a missing deadline. */
static bool wake(struct world *world, uint8_t h, const struct happening *item)
{
	struct engine *engine = world->hosts[h].engine;
	const uint64_t why = item->as.number;
	if (why == WAKE_TIMER && item->at == engine->wake_at)
		engine->wake_at = INT64_MAX;
	else if (why == WAKE_STATUS && item->serial == world->hosts[h].programs[item->role].serial)
		report_status(world, h, item->role);
	else if (why == WAKE_MONITOR)
		report_finding(world, h, item->role);
	else if (why == WAKE_HOOK && item->serial == engine->of_role[item->role].hook_serial)
		report_hook(world, h, item->role);
	else
		return false;
	return true;
}

static bool take_result(struct world *world, uint8_t h, const struct happening *item)
{
	const struct host *host = &world->hosts[h];
	if (item->serial != host->programs[item->role].serial ||
	    (item->kind == HAPPEN_UP && !program_start_ends(world, h, item)))
		return false;
	if (bits_have(host->engine->stopping, item->role))
		report_stop(world, h, item->role);
	else
		report_status(world, h, item->role);
	return true;
}

void engine_handle(struct world *world, uint8_t h, const struct happening *item)
{
	if ((item->kind == HAPPEN_ENGINE ? wake : take_result)(world, h, item))
		reconcile(world, h);
	engine_tell(world, h);
}

void engine_look(struct world *world, uint8_t h, uint8_t role)
{
	for (uint8_t p = 0; p < PROGRAMS_MAX; p++)
		if (world->hosts[h].programs[p].role == role)
			report_status(world, h, p);
	reconcile(world, h);
	engine_tell(world, h);
}

/* --- stimuli */

static void take_input(struct world *world, uint8_t h, const struct stimulus *stimulus)
{
	struct engine *engine = world->hosts[h].engine;
	struct reconcile_input input = stimulus->input;
	const struct role_list *list = &engine->lists[input.role];
	const uint16_t waiting = engine->news_count;
	struct instance_set named = {0};
	input.instance = NO_INSTANCE;
	if (input.kind >= INPUT_START && input.kind <= INPUT_FORCE)
		engine->of_role[input.role].epoch = stimulus->epoch;
	if ((input.kind == INPUT_RESTART || input.kind == INPUT_MAINTAIN) &&
	    stimulus->name != NO_NAME) {
		const ptrdiff_t place = role_list_find(list, stimulus->name) - list->entries;
		input.instance = engine->of_role[input.role].listings[place].instance;
		instance_set_add(&named, input.instance);
		if (input.kind == INPUT_RESTART)
			input.instances = &named;
	}
	engine_feed(world, h, input);
	if (input.kind == INPUT_MAINTAIN)
		add_news(world, h, EVENT_MAINTENANCE, input.role);
	if (!input.more_follows)
		reconcile(world, h);
	if (waiting == 0)
		plan_news(world, h);
}

/* A command of the worker that is under way has the last word. */
static void take_by_hand(struct world *world, uint8_t h, uint8_t p, bool starts)
{
	struct program *program = &world->hosts[h].programs[p];
	if (program->operation != OPERATION_NONE)
		return;
	program->is_broken = !starts;
	program->is_by_hand |= starts && program->state == RUN_DOWN;
	if (starts || program->record.state == RUN_DOWN)
		program->state = starts ? RUN_UP : RUN_DOWN;
	if (!world->hosts[h].engine->is_open)
		return;
	if (!starts)
		engine_ask_status(world, h, p, program->is.kind == KIND_PROCESS);
	attend_monitors(world, h);
}

void engine_take(struct world *world, uint8_t h, const struct stimulus *stimulus)
{
	struct engine *engine = world->hosts[h].engine;
	if (world->observer != NULL)
		world->observer->stimulus(world, h, stimulus);
	switch (stimulus->kind) {
	case STIMULUS_OPEN:
		engine_open(world, h, &stimulus->opening);
		for (uint8_t r = 0; r < engine->table.role_count; r++)
			if (engine->roles[r].maintenance_until.ns != INSTANT_PAST.ns)
				add_news(world, h, EVENT_MAINTENANCE, r);
		break;
	case STIMULUS_CLOSE:
	case STIMULUS_POWER_OFF:
		engine->is_open = false;
		engine->news_count = 0;
		engine->has_history &= stimulus->kind == STIMULUS_CLOSE;
		programs_lose_worker(world, h, stimulus->kind == STIMULUS_POWER_OFF);
		break;
	case STIMULUS_FORGET:
		engine->has_history = false;
		engine->failed = 0;
		break;
	case STIMULUS_INPUT:
		take_input(world, h, stimulus);
		break;
	case STIMULUS_GUARD:
		world->hosts[h].programs[stimulus->program].by_guard = true;
		program_stop(world, h, stimulus->program, OPERATION_KILL, stimulus->input.limit);
		break;
	case STIMULUS_BREAK:
	case STIMULUS_START_BY_HAND:
		take_by_hand(world, h, stimulus->program, stimulus->kind != STIMULUS_BREAK);
		break;
	}
}
