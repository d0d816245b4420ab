/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules of the reconciler: which instances are wanted, whose turn it is to stop or to start,
 * and when a role is up, has failed or is released. They depend only on the table, not on the
 * input that led to it, and are evaluated in every step.
 *
 * Safety rests on two of them. A role is released only when every instance that runs under its
 * lease is down (finish_release), so no other node starts a second copy. And an instance starts
 * only when its other versions are down (may_start), so this node starts no second copy either.
 */
#include "proto/resource/lifecycle.h"

/* What one step derives from the table. */
struct survey {
	/* These instances have made a role fail. They and their dependents are left as they are
	 * until the release, which the member may defer for long. */
	struct instance_set frozen;
	struct instance_set restarting; /* The dependents of these instances are not wanted. */
	/* A failed dependent is not restarted on top of these instances. */
	struct instance_set seen_down;
	struct instance_set leaving; /* These instances may be running, and have to stop. */
	/* Optional orphans whose stop has failed, with the orphans that wait for them. The roles
	 * continue without waiting for these orphans. */
	struct instance_set tolerated;

	/* The next four sets have the instances that must not stop yet, because a dependent has to
	 * stop first. may_stop chooses the set by the reason for the stop. */
	/* A release waits for every dependent that is leaving or may be a stray. */
	struct instance_set needed;
	/* A stray may be a second copy, so it does not wait for a dependent whose stop has
	 * failed. */
	struct instance_set needed_briefly;
	/* These instances must not stop for a restart in place until a dependent has stopped.
	 * Dependents that are strays or tolerated orphans do not count. */
	struct instance_set needed_in_place;
	/* A restart after a failure waits only for the dependents that restart with the instance.
	 * No instance starts beneath such a dependent either. */
	struct instance_set beneath;

	uint64_t stray_roles;  /* These roles wait for the stop of a stray. */
	uint64_t orphan_roles; /* These roles wait for an orphan whose stop is not stuck. */
	bool drops_shared; /* A role waits for an orphan that other roles may have listed, too. */
	/* For each role and for the node, what runs under its lease. */
	struct {
		bool has_instances, has_orphans, awaits_orphans, is_stuck;
	} of[ROLES_MAX + 1];
};

static bool is_down(const struct instance *instance)
{
	return instance->now.state == INSTANCE_DOWN;
}

/* --- whose lease an instance runs under */

static bool stops_dependent(const struct instances *table, uint8_t r, uint16_t index)
{
	for (uint16_t i = 0; i < table->count; i++)
		if (table->all[i].role == r && !is_down(&table->all[i]) &&
		    instance_set_has(&table->all[i].needs, index))
			return true;
	return false;
}

/* Ranks role `r` as the holder of a shared instance: the longer the role will have a use for the
 * instance, the higher its rank. */
static unsigned rank_of(const struct instances *table, uint8_t r, uint16_t index)
{
	if (roles_have(table->active, r))
		return 4;
	if (table->roles[r].phase == LOCAL_STOPPING)
		return stops_dependent(table, r, index) ? 3 : 2;
	return table->roles[r].phase == LOCAL_FORCING;
}

/* A role that leaves passes a shared instance on, unless it has begun to stop that instance. */
static uint8_t next_role(const struct instances *table, uint16_t index)
{
	const struct instance *instance = &table->all[index];
	uint8_t best = instance->role;
	if (instance->is.is_everywhere || roles_have(table->active, best) ||
	    (instance->roles & table->present) == 0 ||
	    (is_stopping(instance) && instance->stray.state == STRAY_NONE))
		return best;
	for (uint8_t r = 0; r < table->role_count; r++)
		if (roles_have(instance->roles, r) &&
		    rank_of(table, r, index) > rank_of(table, best, index))
			best = r;
	return best;
}

/* Assigns each instance to the role under whose lease it runs. An instance follows its dependents.
 * All instances move at once, whatever their order in the table. */
static void assign(struct reconciler *step)
{
	struct instances *table = step->table;
	struct instance_set moved = {0};
	uint8_t roles[INSTANCES_MAX];
	for (bool has_moved = true; has_moved;) {
		has_moved = false;
		for (uint16_t i = 0; i < table->count; i++)
			roles[i] = next_role(table, i);
		for (uint16_t i = 0; i < table->count; i++)
			if (table->all[i].role != roles[i]) {
				table->all[i].role = roles[i];
				instance_set_add(&moved, i);
				has_moved = true;
			}
	}
	for (uint16_t i = 0; i < table->count; i++)
		if (instance_set_has(&moved, i) && !is_down(&table->all[i]))
			emit_for_instance(step, ACTION_ASSIGN, &table->all[i]);
}

/* --- what is wanted, and what has to stop */

/* Returns whether a conflicting instance may still run. The resource of a retired role counts until
 * the role's after-stop hook has run, too. */
static bool has_conflict(const struct instances *table, const struct instance *instance,
                         const struct instance_set *ignored)
{
	if (!instance_sets_meet(&instance->conflicts, &instance->conflicts))
		return false;
	for (uint16_t i = 0; i < table->count; i++) {
		const struct instance *other = &table->all[i];
		if (instance_set_has(&instance->conflicts, i) && !instance_set_has(ignored, i) &&
		    (!is_down(other) || (other->role != instance->role && !other->was_shared &&
		                         table->roles[other->role].is_retired &&
		                         roles_have(table->present, other->role))))
			return true;
	}
	return false;
}

bool rules_has_conflict(const struct instances *table, const struct instance *instance)
{
	return has_conflict(table, instance, &(struct instance_set){0});
}

/* A role does not wait for an optional resource that cannot be started now. */
static bool is_omitted(const struct survey *survey, const struct instance *instance)
{
	return is_down(instance) &&
	       (instance->is_unfit || instance_sets_meet(&instance->conflicts, &survey->tolerated));
}

static void find_tolerated(const struct instances *table, struct survey *survey)
{
	struct instance_set critical = {0}, others = {0};
	for (uint16_t i = 0; i < table->count; i++)
		if (table->all[i].fate == FATE_KEPT || is_down(&table->all[i]))
			instance_set_add(&others, i);
		else if (table->all[i].critical_for != 0)
			instance_set_add(&critical, i);
	for (uint16_t i = 0; i < table->count; i++) {
		const struct instance *orphan = &table->all[i];
		if (orphan->stop_trouble != STOP_IS_FINE && orphan->fate != FATE_KEPT &&
		    orphan->critical_for == 0 && !instance_sets_meet(&orphan->needs, &critical)) {
			instance_set_add(&survey->tolerated, i);
			instance_set_unite(&survey->tolerated, &orphan->needs);
		}
	}
	instance_set_subtract(&survey->tolerated, &others);
}

static bool wants(const struct instances *table, const struct survey *survey, uint8_t r,
                  const struct listing *listing)
{
	return roles_have(instance_users(table, &table->all[listing->instance]), r) &&
	       !instance_sets_meet(&listing->restarts_with, &survey->restarting);
}

/* Returns whether the roles that cannot run without the instance have to give up. */
static bool has_failed_for_good(const struct instance *instance)
{
	return instance_has_failed(instance) &&
	       (instance->now.failure == FAILURE_FINAL || !instance_was_up(instance));
}

static void find_wanted(struct instances *table, struct survey *survey)
{
	uint64_t failed = 0;
	for (uint8_t r = 0; r < table->role_count; r++)
		failed |= (uint64_t)(table->roles[r].phase == LOCAL_FAILED) << r;
	for (uint16_t i = 0; i < table->count; i++) {
		const struct instance *instance = &table->all[i];
		if (instance->now.state == INSTANCE_PENDING && instance_has_failed(instance) &&
		    (instance->critical_for & failed) != 0 &&
		    (has_failed_for_good(instance) ||
		     (instance->roles & table->active & ~failed) == 0))
			instance_set_add(&survey->frozen, i);
		else if (instance->now.is_restarting && instance_users(table, instance) != 0)
			instance_set_add(&survey->restarting, i);
	}
	table->wanted = (struct instance_set){0};
	for (uint8_t r = 0; r < table->role_count; r++)
		for (uint8_t l = 0; l < table->roles[r].listing_count; l++)
			if (wants(table, survey, r, &table->roles[r].listings[l]))
				instance_set_add(&table->wanted,
				                 table->roles[r].listings[l].instance);
}

static void survey_instance(const struct instances *table, struct survey *survey, uint16_t i)
{
	const struct instance *instance = &table->all[i];
	const bool is_tolerated = instance_set_has(&survey->tolerated, i);
	if (is_down(instance) || instance->stray.state != STRAY_NONE) {
		const bool is_pending = instance_is_pending_stray(table, instance);
		const bool holds_release = stray_holds_release(table, instance);
		if (is_pending)
			survey->stray_roles |= instance->roles | instance->stray.roles;
		if (is_pending || holds_release) {
			instance_set_unite(&survey->needed, &instance->needs);
			instance_set_unite(&survey->needed_briefly, &instance->needs);
		}
		survey->of[instance->role].has_instances |=
		    holds_release && table->roles[instance->role].phase == LOCAL_STOPPING;
		return;
	}
	if (instance->is_seen_down)
		instance_set_add(&survey->seen_down, i);
	survey->of[instance->role].has_instances = true;
	survey->of[instance->role].has_orphans |= instance->fate != FATE_KEPT;
	survey->of[instance->role].awaits_orphans |= instance->fate != FATE_KEPT && !is_tolerated;
	survey->of[instance->role].is_stuck |= instance->stop_trouble == STOP_IS_HOPELESS;
	survey->drops_shared |= instance->fate == FATE_DROPPED && instance->was_shared &&
	                        !is_tolerated &&
	                        table->roles[instance->role].phase == LOCAL_STARTING;
	if (instance_set_has(&table->wanted, i) &&
	    (is_started(instance) || instance_set_has(&survey->frozen, i)))
		return;
	instance_set_add(&survey->leaving, i);
	instance_set_unite(&survey->needed, &instance->needs);
	if (instance->stop_trouble == STOP_IS_FINE)
		instance_set_unite(&survey->needed_briefly, &instance->needs);
	if (!is_tolerated) {
		instance_set_unite(&survey->needed_in_place, &instance->needs);
		instance_set_unite(&survey->beneath, &instance->restarts_with);
	}
}

static void make_survey(struct instances *table, struct survey *survey)
{
	*survey = (struct survey){0};
	find_tolerated(table, survey);
	/* The dependents of a resource that cannot restart continue without it. */
	for (uint16_t i = 0; i < table->count; i++)
		if (table->all[i].now.is_restarting && is_omitted(survey, &table->all[i]) &&
		    (table->all[i].critical_for & table->active) == 0)
			table->all[i].now.is_restarting = false;
	find_wanted(table, survey);
	for (uint16_t i = 0; i < table->count; i++)
		survey_instance(table, survey, i);
	for (uint8_t r = 0; r < table->role_count; r++)
		survey->orphan_roles |=
		    (uint64_t)(survey->of[r].awaits_orphans && !survey->of[r].is_stuck) << r;
}

static bool is_up(const struct instances *table, uint16_t index)
{
	return table->all[index].now.state == INSTANCE_UP &&
	       table->all[index].now.failure != FAILURE_SUSPECTED &&
	       instance_set_has(&table->wanted, index);
}

static bool has_all_critical(const struct instances *table, const struct local_role *role)
{
	for (uint8_t l = 0; l < role->listing_count; l++)
		if (role->listings[l].is_critical && !is_up(table, role->listings[l].instance))
			return false;
	return true;
}

/* --- stopping */

static void kill_all(struct reconciler *step, bool addresses)
{
	for (uint16_t i = 0; i < step->table->count; i++) {
		struct instance *instance = &step->table->all[i];
		const struct local_role *role = &step->table->roles[instance->role];
		if (role->is_kill_due && instance->is.is_address == addresses &&
		    !is_down(instance) && instance->stray.state == STRAY_NONE)
			lifecycle_kill(step, instance, role->limit);
	}
}

/* A leader that loses its lease may be down before the release of its follower is ordered. */
static bool serves_follower(const struct instances *table, uint16_t index)
{
	const struct instance *instance = &table->all[index];
	for (uint8_t r = 0; instance->is.is_everywhere && r < table->role_count; r++)
		if ((table->roles[r].leaders & instance->roles & ~table->present) != 0 &&
		    stops_dependent(table, r, index))
			return true;
	return false;
}

/* An instance stops after the dependents that are leaving, too. The restart of a failed instance
 * is urgent, and waits only for the dependents that restart with it. */
static bool may_stop(struct reconciler *step, const struct survey *survey, uint16_t index)
{
	const struct instance *instance = &step->table->all[index];
	if (is_stopping(instance))
		return false;
	if (instance->stray.state != STRAY_NONE)
		return stray_is_due(step, instance) &&
		       !instance_set_has(&survey->needed_briefly, index);
	if (!instance_set_has(&survey->leaving, index))
		return false;
	if (instance_users(step->table, instance) == 0)
		return !instance_set_has(&survey->needed, index) &&
		       !serves_follower(step->table, index);
	return !instance_set_has(
	    instance_has_failed(instance) ? &survey->beneath : &survey->needed_in_place, index);
}

/* --- starting */

/* After an edit, the old resources of a role stop before its new ones start. Run records do not say
 * which role listed an orphan that ran everywhere, so all adopted roles wait for such an orphan. */
static bool awaits_orphans(const struct instances *table, const struct survey *survey, uint8_t r)
{
	return survey->of[r].awaits_orphans ||
	       (table->roles[r].is_adopted && survey->of[instances_node(table)].awaits_orphans);
}

/* Returns whether a role that is not up yet must leave everything as it is. */
static bool is_held(const struct instances *table, const struct survey *survey, uint8_t r)
{
	const struct local_role *role = &table->roles[r];
	for (uint8_t l = 0; l < role->listing_count; l++) {
		const struct instance *instance = &table->all[role->listings[l].instance];
		if (is_down(instance) && has_conflict(table, instance, &survey->tolerated))
			return true;
	}
	return role->is_retired || roles_have(survey->stray_roles, r) ||
	       awaits_orphans(table, survey, r);
}

static bool awaits_leader(const struct instances *table, const struct local_role *role)
{
	for (uint8_t r = 0; role->leaders != 0 && r < table->role_count; r++)
		if (roles_have(role->leaders, r) && (table->roles[r].phase != LOCAL_UP ||
		                                     !has_all_critical(table, &table->roles[r])))
			return true;
	return false;
}

static bool may_proceed(const struct instances *table, const struct survey *survey, uint8_t r)
{
	const struct local_role *role = &table->roles[r];
	return (role->phase == LOCAL_UP ||
	        (role->phase == LOCAL_STARTING && !is_held(table, survey, r))) &&
	       !awaits_leader(table, role);
}

bool rules_has_begun(struct reconciler *step, uint8_t r)
{
	const struct local_role *role = &step->table->roles[r];
	struct survey survey;
	/* A role that is up has begun. A new worker can tell that only from the critical
	 * resources. */
	bool was_up = true;
	if (role->phase == LOCAL_UP)
		return true;
	for (uint8_t l = 0; l < role->listing_count; l++)
		was_up &= !role->listings[l].is_critical ||
		          instance_was_up(&step->table->all[role->listings[l].instance]);
	make_survey(step->table, &survey);
	return role->before_start == BEFORE_START_DONE && !is_held(step->table, &survey, r) &&
	       (was_up || !awaits_leader(step->table, role));
}

/* An optional resource holds up its dependents only until it has failed once. */
static bool holds_up(const struct instances *table, const struct survey *survey,
                     const struct listing *listing)
{
	const struct instance *instance = &table->all[listing->instance];
	if (is_up(table, listing->instance) || instance->is.is_in_background)
		return false;
	return listing->is_critical ||
	       (instance->now.failure <= FAILURE_SUSPECTED && !is_omitted(survey, instance) &&
	        instance->stop_trouble != STOP_IS_HOPELESS);
}

/* Returns whether the start waits for an orphan that runs under another role, but may have belonged
 * to this role too. The restart of a resource that has nothing to do with the other role does not
 * wait. */
static bool awaits_others(const struct local_role *role, const struct survey *survey,
                          const struct instance *instance)
{
	const bool may_replace = role->is_adopted && survey->drops_shared;
	if ((instance->roles & survey->orphan_roles) != 0)
		return may_replace || instance->is.is_everywhere;
	return may_replace && !instance_has_failed(instance);
}

/* A critical resource is tried even if it is unfit, so that its failure moves the role. A start for
 * which one role had no lease is tried at once for the next role. */
static bool may_start(struct reconciler *step, const struct survey *survey, uint8_t r,
                      const struct listing *listing)
{
	const struct instance *instance = &step->table->all[listing->instance];
	const bool is_next =
	    instance->now.refused_for != 0 && !roles_have(instance->now.refused_for, r);
	return (!instance->is_unfit || (listing->is_critical && !instance->is.is_everywhere)) &&
	       instance->stray.state == STRAY_NONE && !rules_has_conflict(step->table, instance) &&
	       !instance_set_has(&survey->beneath, listing->instance) &&
	       !(instance_has_failed(instance) &&
	         instance_sets_meet(&listing->restarts_with, &survey->seen_down)) &&
	       !awaits_others(&step->table->roles[r], survey, instance) &&
	       (is_next || reconciler_reached(step, instance->now.deadline)) &&
	       reconciler_reached(step, step->table->starts_from);
}

/* A shared instance starts as soon as it has its turn in any one of its roles. */
static void start_for(struct reconciler *step, const struct survey *survey, uint8_t r)
{
	struct instances *table = step->table;
	struct local_role *role = &table->roles[r];
	const bool proceeds = may_proceed(table, survey, r);
	const bool proceeds_everywhere = !role->is_retired && !survey->of[r].awaits_orphans &&
	                                 !survey->of[instances_node(table)].awaits_orphans;
	struct instance_set missing = {0};
	if (proceeds && role->before_start == BEFORE_START_DUE &&
	    !(role->is_adopted && survey->drops_shared)) {
		role->before_start = BEFORE_START_RUNS;
		emit_for_role(step, ACTION_BEFORE_START, r, NO_INSTANCE);
	}
	for (uint8_t l = 0; l < role->listing_count; l++)
		if (holds_up(table, survey, &role->listings[l]))
			instance_set_add(&missing, role->listings[l].instance);
	for (uint8_t l = 0; l < role->listing_count; l++) {
		const struct listing *listing = &role->listings[l];
		struct instance *instance = &table->all[listing->instance];
		const bool is_free = instance->is.is_everywhere
		                         ? proceeds_everywhere
		                         : proceeds && role->before_start == BEFORE_START_DONE;
		if (!is_free || !is_down(instance) || !wants(table, survey, r, listing) ||
		    instance_sets_meet(&listing->needs, &missing) ||
		    !may_start(step, survey, r, listing))
			continue;
		if (!instance->is.is_everywhere)
			instance->role = r;
		lifecycle_start(step, instance);
	}
}

/* --- roles */

static bool delays_restart(const struct survey *survey, const struct instance *dependent,
                           const struct instance *need, uint16_t index)
{
	if (is_down(need))
		return instance_set_has(&dependent->restarts_with, index);
	return instance_set_has(&survey->leaving, index) &&
	       instance_set_has(instance_has_failed(need) ? &dependent->restarts_with
	                                                  : &dependent->needs,
	                        index);
}

/*
 * Returns whether the role would wait forever for the stuck instance's stop, and count as up
 * meanwhile. That is so if the stuck instance is critical for the role, keeps a critical dependent
 * down, is the old version of a critical resource that the role shares, is an orphan of the role,
 * or delays the restart of a critical dependency. A leader does not fail for its follower, without
 * which it could not move anyway.
 */
static bool is_blocked_by(const struct instances *table, const struct survey *survey, uint8_t r,
                          uint16_t index)
{
	const struct instance *stuck = &table->all[index];
	const struct local_role *role = &table->roles[r];
	for (uint8_t l = 0; l < role->listing_count; l++) {
		const struct listing *listing = &role->listings[l];
		if (listing->is_critical && !is_up(table, listing->instance) &&
		    (listing->instance == index ||
		     (roles_have(stuck->roles, r) && instance_set_has(&survey->restarting, index) &&
		      instance_set_has(&listing->restarts_with, index)) ||
		     ((stuck->is.is_everywhere || stuck->was_shared) &&
		      instance_set_has(&stuck->conflicts, listing->instance))))
			return true;
	}
	if (stuck->fate != FATE_KEPT)
		return stuck->role == r && !instance_set_has(&survey->tolerated, index);
	for (uint16_t i = 0; i < table->count; i++) {
		const struct instance *need = &table->all[i];
		const uint64_t sharers = (need->roles & stuck->roles) != 0 ? need->critical_for : 0;
		if ((need->critical_for & table->active) != 0 &&
		    roles_have(stuck->roles | sharers, r) && delays_restart(survey, stuck, need, i))
			return true;
	}
	return false;
}

/* Returns whether a role has failed because of the instance. */
static bool fail_roles(struct reconciler *step, const struct survey *survey, uint16_t index)
{
	const struct instances *table = step->table;
	const struct instance *instance = &table->all[index];
	const bool is_fatal = has_failed_for_good(instance);
	const bool is_stuck = instance->stop_trouble == STOP_IS_HOPELESS;
	bool is_any = false;
	for (uint8_t r = 0; (is_fatal || is_stuck) && r < table->role_count; r++) {
		if ((table->roles[r].phase != LOCAL_STARTING &&
		     table->roles[r].phase != LOCAL_UP) ||
		    !((is_fatal && roles_have(instance->critical_for, r)) ||
		      (is_stuck && is_blocked_by(table, survey, r, index))))
			continue;
		local_role_enter(step, r, LOCAL_FAILED);
		emit_for_role(step, ACTION_FAILED, r, index);
		/* The restart of a leader waits for its followers. */
		for (uint8_t other = 0; other < table->role_count; other++)
			if (other == r || roles_have(table->roles[r].leaders, other))
				local_role_answer(step, other, ACTION_NOT_RESTARTED, index);
		is_any = true;
	}
	return is_any;
}

static void answer_restart(struct reconciler *step, const struct survey *survey, uint8_t r)
{
	const struct instances *table = step->table;
	const struct instance_set *awaited = &table->roles[r].awaited;
	uint16_t omitted = NO_INSTANCE;
	if (!instance_sets_meet(awaited, awaited))
		return;
	for (uint16_t i = 0; i < table->count; i++) {
		const struct instance *instance = &table->all[i];
		if (!instance_set_has(awaited, i) || is_up(table, i) ||
		    instance_users(table, instance) == 0)
			continue;
		if (!is_omitted(survey, instance) || roles_have(instance->critical_for, r))
			return;
		omitted = i;
	}
	local_role_answer(step, r, omitted == NO_INSTANCE ? ACTION_RESTARTED : ACTION_NOT_RESTARTED,
	                  omitted);
}

static void report_progress(struct reconciler *step, const struct survey *survey, uint8_t r)
{
	struct local_role *role = &step->table->roles[r];
	if (role->has_orphans && !survey->of[r].has_orphans) {
		role->has_orphans = false;
		emit_for_role(step, ACTION_DROPPED, r, NO_INSTANCE);
	}
	if (role->phase == LOCAL_STARTING && role->before_start == BEFORE_START_DONE &&
	    has_all_critical(step->table, role) && !is_held(step->table, survey, r)) {
		role->phase = LOCAL_UP;
		emit_for_role(step, ACTION_STARTED, r, NO_INSTANCE);
	}
	answer_restart(step, survey, r);
}

/* Returns whether the release has ended. A maintenance ends with the ownership. */
static bool finish_release(struct reconciler *step, const struct survey *survey, uint8_t r)
{
	struct instances *table = step->table;
	struct local_role *role = &table->roles[r];
	if ((role->phase != LOCAL_STOPPING && role->phase != LOCAL_FORCING) ||
	    survey->of[r].has_instances)
		return false;
	local_role_enter(step, r, role->has_hook ? LOCAL_FINISHING : LOCAL_DOWN);
	uint64_t staying = table->present;
	for (uint8_t other = 0; other < table->role_count; other++)
		staying &= ~((uint64_t)(table->roles[other].phase == LOCAL_FINISHING) << other);
	role->maintenance_until = instant_earlier(role->maintenance_until, step->now);
	for (uint8_t l = 0; l < role->listing_count; l++) {
		struct instance *instance = &table->all[role->listings[l].instance];
		if ((instance->roles & staying) == 0)
			instance->now.maintenance_until =
			    instant_earlier(instance->now.maintenance_until, step->now);
	}
	emit_for_role(step, role->has_hook ? ACTION_AFTER_STOP : ACTION_RELEASED, r, NO_INSTANCE);
	return true;
}

/* Brings the table and the survey up to date. Returns whether a role has failed or has been
 * released, which makes the survey stale again. */
static bool update(struct reconciler *step, struct survey *survey)
{
	struct instances *table = step->table;
	bool has_changed = false;
	for (uint8_t r = 0; r < table->role_count; r++) {
		struct instant *until = &table->roles[r].maintenance_until;
		if (until->ns != INSTANT_PAST.ns && reconciler_reached(step, *until)) {
			*until = INSTANT_PAST;
			emit_for_role(step, NOTICE_MAINTENANCE_OVER, r, NO_INSTANCE);
		}
	}
	assign(step);
	for (uint16_t i = 0; i < table->count; i++) {
		lifecycle_pass_time(step, &table->all[i]);
		stray_update(step, &table->all[i]);
	}
	if (table->is_order_stale)
		instances_reorder(table);
	make_survey(table, survey);
	for (uint16_t i = 0; i < table->count; i++)
		has_changed |= fail_roles(step, survey, i);
	for (uint8_t r = 0; r <= table->role_count; r++)
		has_changed |= finish_release(step, survey, r);
	return has_changed;
}

void rules_apply(struct reconciler *step)
{
	struct instances *table = step->table;
	struct survey survey;
	table->deadline = INSTANT_NEVER;
	while (update(step, &survey))
		continue;
	/* Addresses go first: clients must no longer reach this node, however long the other
	 * resources take. */
	kill_all(step, true);
	kill_all(step, false);
	for (uint16_t i = table->count; i-- > 0;)
		if (may_stop(step, &survey, i))
			lifecycle_stop(step, &table->all[i]);
	for (uint8_t r = 0; r <= table->role_count; r++) {
		table->roles[r].is_kill_due = false;
		if (roles_have(table->active, r))
			report_progress(step, &survey, r);
	}
	for (uint8_t r = 0; r < table->role_count; r++)
		if (roles_have(table->present | table->enabled, r))
			start_for(step, &survey, r);
	for (uint16_t i = 0; i < table->count; i++)
		if (!is_down(&table->all[i]))
			table->deadline =
			    instant_earlier(table->deadline, table->all[i].now.deadline);
}
