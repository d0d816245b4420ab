/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The shell of a simulated member: life and death of its process, its timer, its inbox.
 */
#include "tests/simulated/world/host.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "proto/state/peers.h"
#include "tests/simulated/world/copy.h"
#include "tests/simulated/world/world.h"

bool host_is_up(const struct host *host)
{
	return host->state == HOST_RUNNING || host->state == HOST_FROZEN;
}

static void arm_timer(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	int64_t at = clock_true(&host->clock, member_deadline(host->member), world->now);
	if (at == INT64_MAX || at >= host->wake_at)
		return;
	host->wake_at = at;
	int64_t late = rng_between(&world->rng, 0, world->plan.timer_late_max);
	world_plan(
	    world, at - world->now + late,
	    &(struct happening){
		.kind = HAPPEN_WAKE, .host = h, .life = host->life, .serial = ++host->wake_serial});
}

static void send_pages(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct instant now = clock_show(&host->clock, world->now);
	while (member_next_page(host->member, now, &world->page))
		(world->sealing != NULL ? sealing_add : net_send)(world, h, &world->page);
	if (world->sealing != NULL)
		sealing_send(world, h);
}

static void shutdown_done(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	check_left(world, h);
	story_tell(world, h, "(left)");
	layers_reset(&host->layers); /* the guard ends with it */
	host_crash(world, h, false, false);
	host->layers.has_kept = false;
	host->leaving = false;
}

/* What of a step is done, and when. */
enum manner {
	AT_ONCE,
	LATE, /* time has passed since the step, so a start asks again whether it may */
	SOME, /* the process dies in the middle; in which order it goes about it is free */
};

bool host_may_act(struct world *world, uint8_t h, uint8_t role)
{
	const struct host *host = &world->hosts[h];
	return host->state == HOST_RUNNING &&
	       member_may_act(host->member, role, clock_show(&host->clock, world->now));
}

static void order(struct world *world, uint8_t h, struct reconcile_input input, uint64_t epoch)
{
	engine_take(world, h,
	            &(struct stimulus){.kind = STIMULUS_INPUT, .input = input, .epoch = epoch});
}

static void count_start(struct world *world, uint8_t h, uint8_t role, uint64_t epoch)
{
	check_start(world, h, role, epoch);
	world->hosts[h].presence[role].starts++;
	story_tell(world, h, "(%s starts, epoch %" PRIu64 ")", story_role(world, role), epoch);
}

void host_begins_start(struct world *world, uint8_t h, uint8_t role)
{
	struct host *host = &world->hosts[h];
	if (bits_have(host->unchecked, role) && host->presence[role].state == RUN_DOWN)
		count_start(world, h, role, host->engine->of_role[role].epoch);
	host->unchecked &= ~bit_of(role);
}

/* Whether the member, which has just begun, remembers a leader as up that the guard has ended. */
static bool mistakes_leader(const struct host *host, uint8_t role)
{
	for (uint8_t r = 0; host->is_adopting && r < host->setup.role_count; r++)
		if (bits_have(host->setup.roles[role].with, r) &&
		    host->member->roles[r].phase == PHASE_UP && host->presence[r].state != RUN_UP)
			return true;
	return false;
}

/* The order itself is checked, unless the member could not know better. Then the start is. */
static void order_start(struct world *world, uint8_t h, const struct effect *effect,
                        enum manner manner)
{
	struct host *host = &world->hosts[h];
	const uint8_t role = effect->as.resources.role;
	const uint64_t epoch = effect->as.resources.epoch;
	host->unchecked &= ~bit_of(role);
	host->ordered_unpaused &= ~bit_of(role);
	host->ordered_unpaused |= world->check.known_paused[h] ? 0 : bit_of(role);
	if ((manner == LATE && !host_may_act(world, h, role)) || mistakes_leader(host, role))
		host->unchecked |= bit_of(role);
	else
		count_start(world, h, role, epoch);
	if (!world->check.violated)
		order(world, h,
		      (struct reconcile_input){.kind = INPUT_START, .role = role, .epoch = epoch},
		      epoch);
}

static void order_release(struct world *world, uint8_t h, const struct effect *effect)
{
	const uint8_t role = effect->as.resources.role;
	const bool is_forced = effect->as.resources.forced;
	if (!is_forced)
		check_stop(world, h, role);
	if (world->hosts[h].presence[role].state != RUN_DOWN)
		story_tell(world, h,
		           is_forced && !programs_have_script(world, h, role) ? "(%s is killed)"
		                                                              : "(%s stops)",
		           story_role(world, role));
	order(world, h,
	      (struct reconcile_input){.kind = is_forced ? INPUT_FORCE : INPUT_RELEASE,
	                               .role = role,
	                               .limit = effect->as.resources.limit},
	      effect->as.resources.epoch);
}

static uint64_t enabled_roles(const struct host *host)
{
	uint64_t roles = 0;
	for (uint8_t r = 0; r < host->setup.role_count; r++)
		if (host->member->roles[r].record.wanted == WANTED_STARTED &&
		    !host->setup.roles[r].retired &&
		    setup_role_lists(&host->setup.roles[r], host->setup.self))
			roles |= bit_of(r);
	return roles;
}

/* Tells the reconciler which roles an operator has stopped, and whether the node is drained. */
static void pass_on_wishes(struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	const struct engine *engine = host->engine;
	if (engine->has_everywhere && engine->table.enabled != enabled_roles(host))
		order(world, h,
		      (struct reconcile_input){.kind = INPUT_ENABLE, .roles = enabled_roles(host)},
		      0);
	if (engine->has_monitors && engine->table.is_drained != host->member->paused)
		order(world, h,
		      (struct reconcile_input){.kind = INPUT_DRAIN, .is_so = host->member->paused},
		      0);
}

static void apply_one(struct world *world, uint8_t h, const struct effect *effect,
                      enum manner manner)
{
	switch (effect->kind) {
	case EFFECT_START:
		order_start(world, h, effect, manner);
		break;
	case EFFECT_RELEASE:
		order_release(world, h, effect);
		break;
	case EFFECT_CLEAR:
		order(world, h,
		      (struct reconcile_input){.kind = INPUT_CLEAR,
		                               .role = effect->as.resources.role},
		      0);
		break;
	case EFFECT_ANSWER:
		check_answer(world, h, effect->as.answer.handle, &effect->as.answer.answer);
		break;
	case EFFECT_FENCE:
		agent_start(world, h, effect);
		break;
	case EFFECT_FENCE_CANCEL:
		agent_cancel(world, h, effect->as.fence.member);
		break;
	case EFFECT_STATUS:
		agent_ask(world, h, effect);
		break;
	case EFFECT_RESTART: /* no world asks for one */
	case EFFECT_MAINTAIN:
	case EFFECT_DECISION:
	case EFFECT_LEFT:
		break;
	}
}

static bool is_done(struct world *world, enum manner manner)
{
	return manner != SOME || rng_chance(&world->rng, 500);
}

static void apply(struct world *world, uint8_t h, const struct effects *effects, enum manner manner)
{
	bool left = false;
	for (uint16_t i = 0; i < effects->count; i++) {
		if (is_done(world, manner))
			apply_one(world, h, &effects->items[i], manner);
		left |= effects->items[i].kind == EFFECT_LEFT;
	}
	pass_on_wishes(world, h);
	if (effects->send && is_done(world, manner))
		send_pages(world, h);
	if (effects->persist && is_done(world, manner))
		disk_write(world, h);
	if (effects->ask_witness && is_done(world, manner))
		store_ask(world, h);
	if (left && manner != SOME)
		shutdown_done(world, h);
}

/* Notes are told at once, also by a process that dies right after: the reader wants to know. */
static void tell_decisions(struct world *world, uint8_t h, const struct effects *effects)
{
	for (uint16_t i = 0; i < effects->count; i++) {
		if (effects->items[i].kind != EFFECT_DECISION)
			continue;
		story_decision(world, h, &effects->items[i].as.decision);
		check_decision(world, h, &effects->items[i].as.decision);
	}
}

static void freeze_in_step(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	*host->parked = world->effects;
	host->has_parked = true;
	host_freeze(world, h, host->doom_pause);
}

/* The rest of a step whose decision has been made. */
/* Without `sealing` the member is kept only when its process ends, which is much faster. */
static void keep_as_the_daemon_does(struct world *world, uint8_t h, enum event_kind kind)
{
	const struct host *host = &world->hosts[h];
	bool is_skipped = member_only_heard(host->member, kind, &world->effects);
	for (uint8_t r = 0; r < host->setup.role_count; r++) {
		const struct layer_role *role = &host->layers.roles[r];
		is_skipped &= role->lease_end.ns == member_lease_end(host->member, r).ns &&
		              role->limit.ns == member_release_limit(host->member, r).ns;
	}
	if (!is_skipped)
		layers_keep(world, h);
}

static void carry_out(struct world *world, uint8_t h, enum event_kind kind, enum doom doom)
{
	struct host *host = &world->hosts[h];
	uint8_t roles = host->setup.role_count;
	host->is_unkept = doom == DOOM_DIES_UNKEPT || doom == DOOM_FREEZES_UNKEPT;
	if (doom == DOOM_DIES_KEPT)
		roles = (uint8_t)rng_below(&world->rng, roles + 1u);
	if (!host->is_unkept && world->sealing != NULL)
		keep_as_the_daemon_does(world, h, kind);
	if (!host->is_unkept)
		layers_follow(world, h, roles);
	switch (doom) {
	case DOOM_NONE:
		apply(world, h, &world->effects, AT_ONCE);
		break;
	case DOOM_DIES_HALFWAY:
		apply(world, h, &world->effects, SOME);
		host_crash(world, h, false, false);
		break;
	case DOOM_DIES_UNKEPT:
		if (world->plan.keeps_late)
			apply(world, h, &world->effects, AT_ONCE);
		host_crash(world, h, false, false);
		break;
	case DOOM_DIES_KEPT:
	case DOOM_DIES:
		host_crash(world, h, false, false);
		break;
	case DOOM_FREEZES_UNKEPT:
	case DOOM_FREEZES:
		freeze_in_step(world, h);
		break;
	}
}

void host_step(struct world *world, uint8_t h, struct event *event)
{
	struct host *host = &world->hosts[h];
	assert(host->state == HOST_RUNNING);
	if (host->doom != DOOM_NONE && world->sealing == NULL)
		layers_keep(world, h);
	event->now = clock_show(&host->clock, world->now);
	event->behind = clock_behind(&host->clock, world->now);
	event->minute = (uint16_t)(world->now / span_ms(60 * 1000).ns % (24 * 60));
	world->steps++;
	if (copy_is_due(world))
		copy_replace(world, h);
	if (event->kind == EVENT_HEARTBEAT && event->as.heartbeat.is_renewal)
		copy_step_both_ways(world, h, event);
	else
		member_step(host->member, event, &world->effects);
	if (world->effects.broken != NULL)
		check_violation(world, "%s is in a state in which not \"%s\"", story_host(world, h),
		                world->effects.broken);
	tell_decisions(world, h, &world->effects);
	bool acts = world->effects.count > 0 || world->effects.send || world->effects.persist ||
	            world->effects.ask_witness;
	enum doom doom = acts ? host->doom : DOOM_NONE;
	if (acts)
		host->doom = DOOM_NONE;
	carry_out(world, h, event->kind, doom);
	if (host_is_up(host))
		arm_timer(world, h);
	if (host->has_ended && host->state == HOST_RUNNING && !host->is_adopting &&
	    !world->plan.has_unfenced_pauses)
		check_belief(world, h);
	driver_attend(world, h);
}

void host_notices_ends(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	host->is_adopting = true;
	for (uint8_t r = 0; r < host->setup.role_count && host->state == HOST_RUNNING; r++) {
		const struct role *role = &host->member->roles[r];
		struct role_presence *presence = &host->presence[r];
		if (!presence->is_struck_early || presence->state != RUN_DOWN)
			continue;
		presence->is_struck_early = false;
		if (role->claim.state == CLAIM_HOLDING && role->phase == PHASE_UP)
			engine_look(world, h, r);
	}
	host->is_adopting = false;
}

static void open_engine(struct world *world, uint8_t h, struct opening opening)
{
	struct role_list lists[WORLD_ROLES_MAX];
	catalog_read(world, h, lists);
	opening.role_count = world->hosts[h].setup.role_count;
	opening.lists = lists;
	engine_take(world, h, &(struct stimulus){.kind = STIMULUS_OPEN, .opening = opening});
}

/* The worker adopts the roles that its member has asked to start, and not yet seen released. */
static void adopt(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	uint64_t epochs[WORLD_ROLES_MAX] = {0};
	host->unchecked = host->ordered_unpaused = 0;
	for (uint8_t r = 0; r < host->setup.role_count; r++) {
		const struct role *role = &host->member->roles[r];
		if (role->claim.state == CLAIM_RELEASING ||
		    (role->claim.state == CLAIM_HOLDING && role->phase != PHASE_DOWN))
			epochs[r] = role->claim.epoch;
		if (role->phase == PHASE_STARTING && host->presence[r].state == RUN_DOWN &&
		    host->lists == NULL)
			host->unchecked |= bit_of(r);
	}
	open_engine(world, h,
	            (struct opening){.epochs = epochs,
	                             .enabled = enabled_roles(host),
	                             .is_drained = host->member->paused});
}

/* The reconciler takes its first step, and the member hears what the guard has ended meanwhile. */
static void finish_adoption(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	if (host->state == HOST_RUNNING)
		order(world, h, (struct reconcile_input){.kind = INPUT_TIME}, 0);
	for (uint8_t r = 0; r < host->setup.role_count && host->state == HOST_RUNNING; r++)
		if (host->presence[r].is_ended)
			engine_look(world, h, r);
	engine_tell(world, h);
	host->is_adopting = false;
}

/* A daemon without memory releases by force every role of which something runs. */
static void clean(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	uint64_t epochs[WORLD_ROLES_MAX] = {0};
	uint64_t roles = 0;
	for (uint8_t r = 0; r < host->setup.role_count; r++)
		if (host->presence[r].state != RUN_DOWN) {
			epochs[r] = host->presence[r].epoch;
			roles |= bit_of(r);
		}
	if (roles != 0)
		open_engine(world, h, (struct opening){.epochs = epochs});
	for (; roles != 0; roles &= roles - 1)
		order(world, h,
		      (struct reconcile_input){.kind = INPUT_FORCE,
		                               .more_follows = (roles & (roles - 1)) != 0,
		                               .role = (uint8_t)__builtin_ctzll(roles),
		                               .limit = host->setup.timing.release},
		      0);
}

static void begin(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	host->state = HOST_RUNNING;
	host->life++;
	host->wake_at = INT64_MAX;
	host->inbox_count = 0;
	host->has_parked = false;
	host->doom = DOOM_NONE;
	memset(host->seen, 0, sizeof host->seen);
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		host->runs[i].is_on = false;
	for (uint8_t r = 0; r < WORLD_ROLES_MAX; r++)
		host->presence[r].is_struck_early = false;
	host->disk.before = host->disk.now;
	host->disk.had_before = host->disk.has;
	layers_attend(world, h);
	file_follow(world, h);
	voters_read(world, h);
	voters_begin(world, h);
	bool had_kept = host->layers.has_kept;
	host->layers.has_kept = false;
	memset(host->member, 0, sizeof *host->member);
	member_init(host->member, &host->setup, host->disk.has ? &host->disk.now : NULL,
	            had_kept ? &host->layers.kept : NULL, rng_next(&world->rng),
	            clock_show(&host->clock, world->now));
	driver_begin(world, h);
	const uint64_t reserved_write =
	    !world->plan.uses_reserve
		? 0
		: member_use_reserve(host->member, host->disk.has ? &host->disk.now : NULL,
	                             had_kept ? &host->layers.kept : NULL);
	if (world->plan.older)
		host->member->roles_id = 1u + h; /* unlike any other, so no report is brief */
	if (had_kept)
		check_adoption(world, h);
	adopt(world, h);
	host->is_adopting = true;
	if (reserved_write != 0)
		disk_write(world, h);
	host_step(world, h,
	          &(struct event){.kind = reserved_write != 0 ? EVENT_PERSISTED : EVENT_DEADLINE,
	                          .as.write_seq = reserved_write});
	finish_adoption(world, h);
	if (world->plan.watchdog && host->state == HOST_RUNNING)
		host_step(world, h,
		          &(struct event){.kind = EVENT_WATCHDOG, .as.has_watchdog = true});
	layers_tell_gates(world, h);
	memset(host->yields, 0, sizeof host->yields);
	for (uint8_t r = 0; r < host->setup.role_count && host->state == HOST_RUNNING; r++)
		host_step(world, h,
		          &(struct event){
			      .kind = EVENT_FITNESS,
			      .as.fitness = {.role = r, .effect = host->unfit[r] ? BARS : ALLOWS}});
	for (uint8_t r = 0; r < host->setup.role_count; r++)
		host_tell_penalty(world, h, r);
}

void host_set_penalty(struct world *world, uint8_t h, uint8_t role, uint16_t penalty)
{
	world->hosts[h].penalties[role] = penalty;
	world_plan(world, 0,
	           &(struct happening){.kind = HAPPEN_FITNESS,
	                               .host = h,
	                               .role = role,
	                               .as.fit = !world->hosts[h].unfit[role]});
}

void host_tell_penalty(struct world *world, uint8_t h, uint8_t role)
{
	const struct host *host = &world->hosts[h];
	if (host->state == HOST_RUNNING && role < host->setup.role_count &&
	    host->setup.roles[role].probes_nodes &&
	    setup_role_lists(&host->setup.roles[role], host->setup.self))
		host_step(world, h,
		          &(struct event){.kind = EVENT_PENALTY,
		                          .as.penalty = {role, host->penalties[role], "",
		                                         host->penalty_waits[role]}});
}

void host_cleaned(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	if (host->state != HOST_CLEANING)
		return;
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (host->presence[r].state != RUN_DOWN)
			return;
	begin(world, h);
}

void host_boot(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	/* A stopped guard starts nothing, and for its supervisor it runs. */
	if (host->state != HOST_OFF || host->layers.guard == GUARD_FROZEN ||
	    world->plan.members[h].is_passive || host->voters.is_held)
		return;
	story_tell(world, h, host->layers.has_kept ? "(boot, with memory)" : "(boot)");
	if (!host->powered) {
		/* A clock that counts from the boot. */
		host->clock.behind = 0;
		host->clock.true_base = world->now;
		host->clock.local_base = rng_between(&world->rng, 0, INT64_C(1000000000));
		host->powered = true;
	}
	guard_start(world, h);
	if (host->layers.has_kept) {
		begin(world, h);
		return;
	}
	host->state = HOST_CLEANING;
	layers_attend(world, h);
	clean(world, h);
	host_cleaned(world, h);
}

/* A lease may rest on any renewal that another member has heard of. */
static void check_kept_votes(struct world *world, uint8_t h, const struct member *other)
{
	const struct host *host = &world->hosts[h];
	const uint8_t p = member_index(other, host->member->self_id);
	for (uint8_t i = 0; p != NO_MEMBER && i < host->layers.kept.role_count; i++) {
		const struct kept_role *kept = &host->layers.kept.roles[i];
		const uint8_t r = roles_find(other, kept->role);
		if (r == ROLES_MAX || kept->holder == host->member->self_id)
			continue;
		const struct role_report *heard = &other->peers[p].roles[r].report;
		const struct voter *voter = &host->member->roles[i].voter;
		if (heard->holder == kept->holder && stamp_equal(heard->by, voter->by) &&
		    !stamp_equal(heard->by, kept->by))
			check_violation(world, "%s has sent a vote that it has not kept",
			                story_host(world, h));
	}
}

static void keep_at_end(struct world *world, uint8_t h)
{
	if (world->sealing == NULL)
		layers_keep(world, h);
	else if (world->hosts[h].layers.has_kept)
		for (uint8_t o = 0; o < world->plan.member_count; o++)
			if (o != h && host_is_up(&world->hosts[o]))
				check_kept_votes(world, h, world->hosts[o].member);
}

void host_crash(struct world *world, uint8_t h, bool power, bool damage)
{
	struct host *host = &world->hosts[h];
	if (power && !host->powered)
		return;
	if (!power && (!host_is_up(host) || host->halt.is_on))
		return;
	if (host_is_up(host) && !host->is_unkept)
		keep_at_end(world, h);
	host->is_unkept = false;
	driver_end(world, h, power);
	if (power) {
		layers_reset(&host->layers);
		host->powered = host->is_suspended = false;
	}
	halt_end(world, h);
	host->state = HOST_OFF;
	host->leaving = false;
	for (size_t i = 0; i < host->inbox_count; i++)
		if (host->inbox[i].kind == HAPPEN_PAGE)
			net_drop(&world->net, host->inbox[i].page);
	host->inbox_count = 0;
	check_crash(world, h);
	disk_crash(world, h, power, damage);
	engine_take(world, h,
	            &(struct stimulus){.kind = power ? STIMULUS_POWER_OFF : STIMULUS_CLOSE});
	layers_attend(world, h);
	guard_restarts_worker(world, h);
}

void host_freeze(struct world *world, uint8_t h, int64_t duration)
{
	struct host *host = &world->hosts[h];
	if (host->state != HOST_RUNNING)
		return;
	story_tell(world, h, "(frozen for %" PRId64 " ms)", duration / 1000000);
	host->state = HOST_FROZEN;
	layers_attend(world, h);
	world_plan(world, duration,
	           &(struct happening){.kind = HAPPEN_THAW, .host = h, .life = host->life});
}

/* What waited is handled in its order, the timer before it or after it. */
void host_thaw(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	if (host->state != HOST_FROZEN)
		return;
	story_tell(world, h, "(goes on)");
	halt_end(world, h);
	uint32_t life = host->life;
	host->state = HOST_RUNNING;
	layers_attend(world, h);
	programs_go_on(world, h);
	if (host->is_unkept && world->sealing != NULL)
		layers_keep(world, h);
	if (host->is_unkept)
		layers_follow(world, h, host->setup.role_count);
	host->is_unkept = false;
	host_notices_ends(world, h);
	if (host->has_parked) {
		host->has_parked = false;
		apply(world, h, host->parked, LATE);
	}
	bool timer_first = rng_chance(&world->rng, 500);
	if (timer_first && host->state == HOST_RUNNING)
		host_step(world, h, &(struct event){.kind = EVENT_DEADLINE});
	size_t i = 0;
	for (; i < host->inbox_count && host->state == HOST_RUNNING && host->life == life; i++) {
		struct happening item = host->inbox[i];
		if (item.kind == HAPPEN_PAGE)
			host->inbox[i].kind = HAPPEN_THAW; /* its reference is the handler's now */
		process_handle(world, h, &item);
	}
	if (host->life != life || !host_is_up(host))
		return;
	/* Frozen again half way: the rest waits. */
	memmove(host->inbox, host->inbox + i, (host->inbox_count - i) * sizeof *host->inbox);
	host->inbox_count -= i;
	if (host->state == HOST_RUNNING)
		host_step(world, h, &(struct event){.kind = EVENT_DEADLINE});
}

void host_set_timing(struct world *world, uint8_t h, struct timing timing)
{
	struct host *host = &world->hosts[h];
	host->setup.timing = timing;
	if (!host_is_up(host))
		return;
	member_set_timing(host->member, timing);
	if (host->state == HOST_RUNNING)
		host_step(world, h, &(struct event){.kind = EVENT_DEADLINE});
}

void host_set_release(struct world *world, uint8_t h, uint8_t role, struct span release)
{
	world->hosts[h].setup.roles[role].release = release;
	host_step(world, h, &(struct event){.kind = EVENT_RELEASE, .as.release = {role, release}});
}

struct span host_promise(const struct host *host, uint8_t role)
{
	struct timing timing = host->setup.timing;
	timing.release = setup_release(&host->setup, timing, host->setup.roles[role].release);
	return timing_promise(timing);
}

/* What waits by this clock waits anew. */
static void follow_rate(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		if (host->presence[r].state != RUN_DOWN)
			layers_watch(world, h, r);
	if (host->state == HOST_RUNNING)
		arm_timer(world, h);
}

void host_drift(struct world *world, uint8_t h, int64_t ppm)
{
	if (world->hosts[h].halt.is_on)
		return; /* its clock may go on from where it was paused */
	clock_drift(&world->hosts[h].clock, world->now, ppm);
	follow_rate(world, h);
}

void host_slew(struct world *world, uint8_t h, int64_t ppm)
{
	clock_slew(&world->hosts[h].clock, world->now, ppm);
	follow_rate(world, h);
}
