/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The runner: opens the roles of this node, passes requests and network events to them, runs their
 * callbacks from the loop, and describes their state.
 */
#include "daemon/resource/engine/runner.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/config.h"
#include "config/everywhere.h"
#include "config/resource_type.h"
#include "config/text.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/platform/fallback.h"
#include "daemon/resource/engine/hook.h"
#include "daemon/resource/engine/role.h"
#include "daemon/resource/engine/shared.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/kinds/vip.h"
#include "daemon/resource/tracking.h"

struct runner {
	struct role_site site; /* first: schedule_callbacks finds the runner by it */
	struct config *copy;   /* owned: site.config, with the implicit role; NULL: there is none */
	struct user self;
	struct shared *shared; /* the list of shared.c */
	struct teardowns teardowns;
	struct network_listener *listener; /* owned */
	uv_idle_t idle;
	bool is_open;     /* the handle */
	bool has_remains; /* of an earlier configuration, or has had some */
	bool has_demand;
	bool has_more; /* callbacks of later roles are pending */
	void (*closed)(void *context);
	void *closed_context;
	uint8_t role_count;
	struct local_role roles[]; /* those of config, in its order */
};

static void on_idle(uv_idle_t *idle)
{
	struct runner *runner = idle->data;
	uint8_t last = 0;
	uv_idle_stop(idle); /* a hook may start it again */
	if (runner->site.followers_are_due) {
		runner->site.followers_are_due = false;
		role_followers_update(runner->roles, runner->role_count);
	}
	role_everywhere_update(runner->roles, runner->site.implicit);
	for (uint8_t i = 0; i < runner->role_count; i++)
		last = role_has_pending(&runner->roles[i]) ? i : last;
	for (uint8_t i = 0; i < runner->role_count; i++) {
		runner->has_more = i < last;
		role_run_callbacks(&runner->roles[i]);
	}
}

static void schedule_callbacks(struct role_site *site)
{
	struct runner *runner = (struct runner *)site;
	/* An idle handle runs before the loop sleeps again, so this adds no measurable delay. */
	uv_idle_start(&runner->idle, on_idle);
}

bool runner_has_pending(const struct runner *runner)
{
	return runner->has_more || uv_is_active((const uv_handle_t *)&runner->idle) != 0;
}

static void on_network(void *context, const struct network_change *change)
{
	struct runner *runner = context;
	const struct runner_callbacks *hooks = &runner->site.hooks;
	if (hooks->network != NULL)
		hooks->network(hooks->context, change);
	for (uint8_t i = 0; i < runner->role_count; i++)
		role_network_changed(&runner->roles[i], change);
}

void runner_explain(struct runner *runner, uint8_t role, const char *reason,
                    const char *previous_owner)
{
	assert(role < runner->role_count);
	runner->roles[role].occasion = (struct occasion){reason, previous_owner};
}

static bool may_expect(const struct runner *runner, uint8_t role, struct instant now)
{
	unsigned others = 0;
	for (uint8_t i = 0; i < runner->role_count; i++)
		if (i != role && instant_before(now, runner->roles[i].expected_until))
			others++;
	return others < RUNNER_EXPECTED_MAX;
}

/* One resource only: the loop waits while a process is made. */
void runner_expect(struct runner *runner, uint8_t role, struct span limit)
{
	const struct instant now = platform_now();
	assert(role < runner->role_count);
	if (!may_expect(runner, role, now))
		return;
	for (uint8_t i = 0; i < runner->roles[role].group.count; i++) {
		struct resource *resource = &runner->roles[role].resources[i];
		if (resource->ops->expect != NULL) {
			runner->roles[role].expected_until = instant_plus(now, limit);
			resource->ops->expect(resource, limit);
			return;
		}
	}
}

void runner_prepare(struct runner *runner, uint8_t role, uint64_t epoch)
{
	assert(role < runner->role_count);
	for (uint8_t i = 0; i < runner->roles[role].group.count; i++) {
		struct resource *resource = &runner->roles[role].resources[i];
		if (resource->ops->prepare != NULL)
			resource->ops->prepare(resource, epoch);
	}
}

/* The maintenance of a shared resource also holds for a role that arrives later. */
static void join_maintenance(const struct runner *runner, struct local_role *role)
{
	for (uint8_t r = 0; r < runner->role_count; r++) {
		const struct local_role *other = &runner->roles[r];
		for (uint8_t i = 0; !other->is_implicit && i < other->group.count; i++) {
			if (!role_is_maintained(other, i))
				continue;
			const uint8_t slot = role_slot_of(role, other->resources[i].config);
			if (slot != GROUP_NO_SLOT && !role_is_maintained(role, slot))
				role_maintain(role, slot, &other->maintenance[i]);
		}
	}
}

void runner_start(struct runner *runner, uint8_t role, uint64_t epoch)
{
	assert(role < runner->role_count);
	role_start(&runner->roles[role], epoch);
	join_maintenance(runner, &runner->roles[role]);
}

/* Records and the guard's ledger know a resource by its name. */
static bool is_name_retiring(const struct runner *runner, const struct resource *resource)
{
	for (uint8_t r = 0; r < runner->role_count; r++)
		for (uint8_t i = 0;
		     runner->roles[r].is_retiring && i < runner->roles[r].group.count; i++) {
			const struct resource *other = &runner->roles[r].resources[i];
			if (shared_instance(other) != shared_instance(resource) &&
			    strcmp(other->config->name, resource->config->name) == 0)
				return true;
		}
	return false;
}

/* The resource would start beneath them, unless it already runs for another role. */
static bool has_outgoing_dependents(const struct role_site *site, const struct resource *resource)
{
	return !shared_runs(resource) &&
	       outgoing_restarts_with(site->outgoing, resource->config->name);
}

static bool is_blocked(struct role_site *site, uint8_t index)
{
	const struct runner *runner = (struct runner *)site;
	const struct local_role *role = &runner->roles[index];
	if (role->is_retiring || outgoing_holds_role(site->outgoing, index))
		return true;
	if (role_everywhere_waits(runner->roles, role))
		return true;
	/* Resources that replace the role's own outgoing ones are waiting, not down. */
	for (uint8_t i = 0; outgoing_has_role(site->outgoing, index) && i < role->group.count; i++)
		if (role->group.slots[i].state == SLOT_WAITING &&
		    !role->group.slots[i].is_omitted &&
		    outgoing_collides(site->outgoing, role->resources[i].config))
			return true;
	for (uint8_t i = 0; runner->has_remains && i < role->group.count; i++)
		if (role->group.slots[i].state == SLOT_DOWN &&
		    ((outgoing_collides(site->outgoing, role->resources[i].config) &&
		      !(role->group.slots[i].is_omitted &&
		        outgoing_failed(site->outgoing, index) != NULL)) ||
		     has_outgoing_dependents(site, &role->resources[i]) ||
		     is_name_retiring(runner, &role->resources[i])))
			return true;
	return false;
}

static void resume_all(struct role_site *site)
{
	struct runner *runner = (struct runner *)site;
	for (uint8_t i = 0; i < runner->role_count; i++)
		role_resume(&runner->roles[i]);
}

static void on_outgoing_gone(void *context)
{
	resume_all(context);
}

static void on_outgoing_stopping(void *context)
{
	struct runner *runner = context;
	for (uint8_t i = 0; i < runner->role_count; i++)
		role_track_outage(&runner->roles[i]);
}

static void on_outgoing_failed(void *context, const struct resource *resource, bool is_fatal)
{
	struct runner *runner = context;
	role_on_outgoing_failed(&runner->roles[resource_role(resource)], resource, is_fatal);
	if (runner->site.implicit != NULL)
		role_resume(runner->site.implicit);
}

/* As for other resources, only a release that hangs is escalated. */
static void on_outgoing_stuck(void *context, uint8_t role)
{
	const struct runner *runner = context;
	const struct runner_callbacks *hooks = role_hooks(&runner->roles[role]);
	if (hooks->stuck != NULL && runner->roles[role].is_release_due &&
	    !role_is_maintained(&runner->roles[role], MAINTENANCE_ROLE))
		hooks->stuck(hooks->context, role);
}

/* A shared resource that ran for a role which does not have it any more. */
static void hand_over(struct runner *runner, struct transition_step *step, uint64_t epoch)
{
	const struct setup_role *role = &runner->site.config->setup.roles[step->role];
	if (strcmp(step->record.role, role->name) == 0)
		return;
	tracking_hand_over(&(struct resource){.config = step->config,
	                                      .site = &runner->site.resources,
	                                      .ops = resource_kind(step->config->type),
	                                      .role = role->name,
	                                      .role_id = role->id,
	                                      .epoch = epoch});
	memcpy(step->record.role, role->name, sizeof step->record.role);
	step->record.epoch = epoch;
}

enum code runner_review(struct runner *runner, const uint64_t *epochs, struct error *error)
{
	struct role_site *site = &runner->site;
	uint64_t adopted[ROLES_MAX] = {0};
	for (uint8_t r = 0; r < runner->role_count; r++)
		adopted[r] = runner->roles[r].is_implicit ? EVERYWHERE_EPOCH : epochs[r];
	const struct cleanup_options asked = {.adopted = adopted};
	const struct cleaning cleaning = {
	    .asked = &asked, .config = site->config, .site = site->resources};
	const struct outgoing_events events = {runner, on_outgoing_gone, on_outgoing_failed,
	                                       on_outgoing_stuck, on_outgoing_stopping};
	struct transition transition;
	assert(site->outgoing == NULL);
	enum code code = transition_make(&transition, &cleaning, error);
	for (size_t i = 0; code == CODE_OK && i < transition.count; i++)
		hand_over(runner, &transition.steps[i], adopted[transition.steps[i].role]);
	if (code == CODE_OK)
		code =
		    outgoing_open(&site->outgoing, &site->resources, &transition, &events, error);
	transition_clear(&transition);
	for (uint8_t r = 0; r < runner->role_count; r++) {
		runner->roles[r].is_retiring =
		    adopted[r] != 0 && site->config->setup.roles[r].retired;
		runner->has_remains |= runner->roles[r].is_retiring || site->outgoing != NULL;
	}
	return code == CODE_OK && site->implicit != NULL
	           ? role_everywhere_adopt(site->implicit, error)
	           : code;
}

void runner_demand(struct runner *runner, struct role_demand demand)
{
	if (memcmp(&demand, &runner->site.demand, sizeof demand) == 0 && runner->has_demand)
		return;
	runner->site.demand = demand;
	if (!runner->has_demand) /* a failure that was adopted is reported before any callback */
		role_everywhere_update(runner->roles, runner->site.implicit);
	runner->has_demand = true;
	schedule_callbacks(&runner->site);
}

struct span runner_leave(struct runner *runner, bool forced, struct span limit)
{
	struct local_role *implicit = runner->site.implicit;
	if (implicit == NULL)
		return (struct span){0};
	implicit->occasion.reason = "shutdown";
	if (implicit->is_releasing ? forced : group_is_active(&implicit->group))
		role_release(implicit, EVERYWHERE_EPOCH, forced, limit);
	return implicit->is_releasing ? runner_times(runner, implicit->index).stop
	                              : (struct span){0};
}

bool runner_is_outgoing(const struct runner *runner, const struct config_resource *resource)
{
	return outgoing_collides(runner->site.outgoing, resource);
}

const char *runner_unstopped(const struct runner *runner, uint8_t role)
{
	const struct resource *failed = outgoing_failed(runner->site.outgoing, role);
	return failed == NULL || runner->roles[role].is_releasing ? NULL : failed->config->name;
}

enum code runner_adopt(struct runner *runner, uint8_t role, uint64_t epoch, struct error *error)
{
	assert(role < runner->role_count);
	return role_adopt(&runner->roles[role], epoch, error);
}

void runner_release(struct runner *runner, uint8_t role, uint64_t epoch, bool forced,
                    struct span limit)
{
	assert(role < runner->role_count);
	role_release(&runner->roles[role], epoch, forced, limit);
}

static uint8_t slot_of(const struct local_role *role, uint8_t resource)
{
	return role_slot_of(role, &role->site->config->resources[resource]);
}

void runner_watch(struct runner *runner, uint8_t resource)
{
	for (uint8_t r = 0; r < runner->role_count; r++)
		runner->roles[r].group.watched |= slot_bit(slot_of(&runner->roles[r], resource));
}

enum release_need runner_release_need(const struct runner *runner, uint8_t resource)
{
	enum release_need need = RELEASE_NEEDS_NOTHING;
	for (uint8_t r = 0; r < runner->role_count; r++) {
		const struct group *group = &runner->roles[r].group;
		const uint8_t slot = group->phase == GROUP_STOPPING
		                         ? slot_of(&runner->roles[r], resource)
		                         : GROUP_NO_SLOT;
		if (slot == GROUP_NO_SLOT || group->slots[slot].state != SLOT_DOWN)
			continue;
		if ((group->unconfirmed >> slot & 1) != 0)
			return RELEASE_NEEDS_CONFIRMATION;
		need = RELEASE_NEEDS_IT_DOWN;
	}
	return need;
}

void runner_confirm(struct runner *runner, uint8_t resource, bool is_down)
{
	for (uint8_t r = 0; r < runner->role_count; r++) {
		struct local_role *role = &runner->roles[r];
		const uint8_t slot = slot_of(role, resource);
		if (slot == GROUP_NO_SLOT || role->group.phase != GROUP_STOPPING)
			continue;
		group_confirm(&role->group, slot, is_down, platform_now());
		role_run_actions(role);
	}
}

enum code runner_restart(struct runner *runner, uint8_t role, uint8_t slot, struct error *error)
{
	assert(role < runner->role_count);
	return role_restart(&runner->roles[role], slot, error);
}

unsigned runner_retry(struct runner *runner, uint8_t role, uint8_t slot)
{
	assert(role < runner->role_count);
	return role_retry(&runner->roles[role], slot);
}

void runner_maintain(struct runner *runner, uint8_t role, uint8_t scope,
                     const struct maintenance *maintenance)
{
	assert(role < runner->role_count);
	role_maintain(&runner->roles[role], scope, maintenance);
}

const struct maintenance *runner_maintenance(const struct runner *runner, uint8_t role,
                                             uint8_t scope)
{
	assert(role < runner->role_count);
	return &runner->roles[role].maintenance[scope];
}

void runner_lease(struct runner *runner, uint8_t role, struct lifetime_lease lease)
{
	const struct resource_site *site = &runner->site.resources;
	struct error error;
	address_lifetime_update(site->lifetime, role, lease);
	if (address_lifetime_trouble(site->lifetime, &error))
		log_write(site->log, error.code == CODE_DAMAGED ? LEVEL_ERROR : LEVEL_WARNING,
		          "address lifetimes: %s", error.text);
}

unsigned runner_announce(struct runner *runner, uint8_t role)
{
	assert(role < runner->role_count);
	return role_announce(&runner->roles[role]);
}

void runner_clear(struct runner *runner, uint8_t role)
{
	assert(role < runner->role_count);
	for (uint8_t i = 0; i < runner->roles[role].group.count; i++) {
		struct resource *resource = &runner->roles[role].resources[i];
		if (resource->ops->clear != NULL)
			resource->ops->clear(resource);
	}
	struct resource *outgoing;
	for (size_t at = 0; (outgoing = outgoing_next(runner->site.outgoing, &at)) != NULL;)
		if ((resource_role(outgoing) == role || everywhere_is_role(outgoing->role)) &&
		    outgoing->ops->clear != NULL)
			outgoing->ops->clear(outgoing);
	role_everywhere_clear(&runner->roles[role], runner->site.implicit);
}

struct role_times runner_times(const struct runner *runner, uint8_t role)
{
	const struct config *config = runner->site.config;
	struct role_times all = {.start = hook_limit(config, role),
	                         .stop = hook_limit(config, role)};
	assert(role < runner->role_count);
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct action_times times =
		    times_of(&config->resources[config->roles[role].resources[i]],
		             runner->roles[role].resources[i].advised);
		all.start = span_plus(all.start, times.start);
		all.stop = span_plus(all.stop, times.stop);
		all.is_blocked |= shared_instance(&runner->roles[role].resources[i])->is_stop_final;
	}
	const struct resource *outgoing;
	for (size_t at = 0; (outgoing = outgoing_next(runner->site.outgoing, &at)) != NULL;)
		if (resource_role(outgoing) == role) {
			all.stop = span_plus(all.stop, resource_times(outgoing).stop);
			all.is_blocked |= outgoing->is_stop_final;
		}
	return all;
}

const struct action_times *runner_advice(const struct runner *runner, uint8_t resource)
{
	const struct config_resource *wanted = &runner->site.config->resources[resource];
	for (uint8_t i = 0; i < runner->role_count; i++)
		for (uint8_t j = 0; j < runner->roles[i].group.count; j++)
			if (runner->roles[i].resources[j].config == wanted)
				return runner->roles[i].resources[j].advised;
	return NULL;
}

/* A shared resource is shown as seen by a role that is here, and one that runs everywhere as seen
 * by the implicit role, which only borrows its maintenance. */
void runner_view(const struct runner *runner, uint8_t resource, struct resource_view *view)
{
	const struct config_resource *wanted = &runner->site.config->resources[resource];
	const uint8_t own = role_slot_of(runner->site.implicit, wanted);
	memset(view, 0, sizeof *view);
	view->state = RESOURCE_DOWN;
	if (own != GROUP_NO_SLOT)
		role_describe(runner->site.implicit, own, view);
	for (uint8_t i = 0; i < runner->role_count; i++) {
		const struct local_role *role = &runner->roles[i];
		const uint8_t slot = role_slot_of(role, wanted);
		if (slot == GROUP_NO_SLOT || role->is_implicit)
			continue;
		if (own == GROUP_NO_SLOT && view->state == RESOURCE_DOWN)
			role_describe(role, slot, view);
		else if (own != GROUP_NO_SLOT && group_is_active(&role->group))
			role_describe_maintenance(role, slot, view);
	}
	const struct resource *outgoing = outgoing_find(runner->site.outgoing, wanted->name);
	if (outgoing == NULL)
		return;
	const bool is_released = runner->roles[resource_role(outgoing)].is_release_due;
	view->state = outgoing->may_run && !is_released ? RESOURCE_FAILED : RESOURCE_STOPPING;
	view->action = NULL;
	view->has_pid = outgoing->pid != 0;
	view->pid = outgoing->pid;
	memcpy(view->detail, outgoing->detail, sizeof view->detail);
}

bool runner_only_follows(const struct runner *runner, uint8_t index)
{
	const struct local_role *role = &runner->roles[index];
	for (uint8_t i = 0; i < role->group.count; i++)
		if (!role->resources[i].is_fit && !role->group.slots[i].is_omitted &&
		    !shared_instance(&role->resources[i])->is_elsewhere)
			return false;
	return hook_obstacle(role->hook) == NULL;
}

const char *runner_missing(const struct runner *runner, uint8_t index)
{
	const struct local_role *role = &runner->roles[index];
	for (uint8_t i = 0; group_is_active(&role->group) && i < role->group.count; i++)
		if (role->group.slots[i].options.critical &&
		    (role->group.slots[i].state != SLOT_UP || role_is_left_alone(role, i)))
			return role->resources[i].config->name;
	return NULL;
}

void runner_command(struct runner *runner, uint8_t role, uint64_t resource, bool reloads)
{
	assert(role < runner->role_count);
	role_command(&runner->roles[role], resource, reloads);
}

static void list_one(char *out, size_t size, const char *name, const char *detail)
{
	text_append(out, size, "%s%s%s%s", out[0] != '\0' ? ", " : "", name,
	            detail[0] != '\0' ? ": " : "", detail);
}

void runner_list_up(const struct runner *runner, uint8_t index, char *out, size_t size)
{
	const struct local_role *role = &runner->roles[index];
	const struct resource *outgoing;
	out[0] = '\0';
	for (uint8_t i = 0; i < role->group.count; i++) {
		struct resource_view view;
		role_describe(role, i, &view);
		if (view.state != RESOURCE_DOWN)
			list_one(out, size, role->resources[i].config->name, view.detail);
	}
	for (size_t at = 0; (outgoing = outgoing_next(runner->site.outgoing, &at)) != NULL;)
		if (resource_role(outgoing) == index)
			list_one(out, size, outgoing->config->name, outgoing->detail);
}

/* Includes roles that never run here: their addresses may be here by mistake. */
static bool follows_network(const struct config *config)
{
	for (uint8_t i = 0; i < config->resource_count; i++)
		if (resource_kind(config->resources[i].type)->network != NULL)
			return true;
	return false;
}

static enum code open_handles(struct runner *runner, struct error *error)
{
	uv_loop_t *loop = runner->site.resources.loop;
	uv_idle_init(loop, &runner->idle); /* cannot fail */
	runner->idle.data = runner;
	runner->is_open = true;
	const enum code code = network_listen(&runner->listener, runner->site.resources.network,
	                                      loop, on_network, runner, error);
	if (code == CODE_OK && !follows_network(runner->site.config))
		network_listener_rest(runner->listener);
	return code;
}

static enum code open_all(struct runner *runner, struct guard_channel *guard, struct error *error)
{
	struct resource_site *site = &runner->site.resources;
	enum code code = platform_boot(&site->boot, error);
	site->hooks = &runner->site.hooks;
	site->self = platform_self(&runner->self, NULL) == CODE_OK ? &runner->self : NULL;
	if (code == CODE_OK)
		code = network_open(&site->network, error);
	if (code == CODE_OK)
		network_share(site->network, guard);
	if (code == CODE_OK)
		code = address_lifetime_open(
		    &site->lifetime,
		    address_lifetime_is_possible(runner->site.config->setup.timing) ||
			fallback_was_measured(runner->site.config),
		    error);
	if (code == CODE_OK)
		code = open_handles(runner, error);
	uint8_t count = runner->site.config->setup.role_count;
	for (uint8_t i = 0; code == CODE_OK && i < count; i++) {
		code = role_open(&runner->roles[i], &runner->site, i, error);
		runner->role_count = (uint8_t)(code == CODE_OK ? i + 1 : i);
	}
	if (code == CODE_OK)
		schedule_callbacks(&runner->site);
	return code;
}

static enum code add_implicit(struct runner *runner, const struct runner_settings *settings,
                              struct error *error)
{
	const bool adopts =
	    settings->has_everywhere && everywhere_has_room(&settings->config->setup);
	if (!adopts && !everywhere_is_used(settings->config))
		return CODE_OK;
	runner->copy = calloc(1, sizeof *runner->copy);
	if (runner->copy == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	config_copy(runner->copy, settings->config);
	if (!everywhere_add_role(runner->copy, UINT64_MAX))
		return error_set(error, CODE_TOO_LARGE,
		                 "%d roles leave no room for the resources that run everywhere",
		                 ROLES_MAX);
	runner->site.config = runner->site.resources.config = runner->copy;
	runner->site.implicit = &runner->roles[settings->config->setup.role_count];
	return CODE_OK;
}

enum code runner_open(struct runner **runner, uv_loop_t *loop,
                      const struct runner_settings *settings, const struct runner_callbacks *hooks,
                      struct error *error)
{
	const struct setup *setup = &settings->config->setup;
	struct runner *made =
	    calloc(1, sizeof *made + (setup->role_count + 1U) * sizeof(struct local_role));
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->site.config = settings->config;
	made->site.hooks = *hooks;
	made->site.schedule_callbacks = schedule_callbacks;
	made->site.is_blocked = is_blocked;
	made->site.retired = resume_all;
	made->site.resources.loop = loop;
	made->site.resources.kind_of = resource_kind;
	made->site.resources.config = settings->config;
	made->site.resources.log = settings->log;
	made->site.resources.run_dir = settings->run_dir;
	made->site.resources.memory = settings->memory;
	made->site.resources.copies = settings->copies;
	made->site.resources.handover = settings->handover;
	made->site.resources.shared = &made->shared;
	made->site.resources.teardowns = &made->teardowns;
	made->site.resources.node = setup->members[setup->self].name;
	enum code code =
	    hook_debts_open(&made->site.debts, &made->site.resources, settings->state_dir, error);
	if (code == CODE_OK)
		code = add_implicit(made, settings, error);
	if (code == CODE_OK)
		code = open_all(made, settings->guard, error);
	if (code != CODE_OK)
		runner_close(made, NULL, NULL);
	else
		*runner = made;
	return code;
}

static void finish_close(struct runner *runner)
{
	void (*closed)(void *context) = runner->closed;
	void *context = runner->closed_context;
	address_lifetime_close(runner->site.resources.lifetime);
	network_close(runner->site.resources.network);
	free(runner->copy);
	free(runner);
	if (closed != NULL)
		closed(context);
}

static void on_handle_closed(uv_handle_t *handle)
{
	finish_close(handle->data);
}

void runner_close(struct runner *runner, void (*closed)(void *context), void *context)
{
	runner->closed = closed;
	runner->closed_context = context;
	for (uint8_t i = 0; i < runner->role_count; i++)
		role_close(&runner->roles[i]);
	runner->role_count = 0;
	outgoing_close(runner->site.outgoing);
	runner->site.outgoing = NULL;
	vip_abandon_teardowns(&runner->teardowns);
	hook_debts_close(runner->site.debts);
	network_listener_close(runner->listener);
	if (runner->is_open)
		uv_close((uv_handle_t *)&runner->idle, on_handle_closed);
	else
		finish_close(runner); /* it was never open */
}
