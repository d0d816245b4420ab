/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges every start and stop by the files, the orders and what really runs. It does not predict
 * what the reconciler does: it collects reasons that allow a stop, and objects to one without any.
 */
#include <string.h>

#include "tests/simulated/sim/resources/trial.h"

/* The node that is being judged. */
struct view {
	struct trial *trial;
	struct world *world;
	uint8_t h;
	struct known_node *known;
	const struct program *programs;
};

static struct view view_of(struct trial *trial, uint8_t h)
{
	return (struct view){trial, trial->world, h, &trial->known[h],
	                     trial->world->hosts[h].programs};
}

static void object(const struct view *view, const char *what, uint8_t p)
{
	check_violation(view->world, "%s (p%u on n%u)", what, p, view->h + 1u);
}

/* --- what the files say */

static const struct entry *entry_in(const struct role_list *list, const struct resource_keys *is)
{
	const struct entry *entry = role_list_find(list, is->name);
	return entry != NULL && section_matches(&entry->is, is) &&
	               entry->is.is_everywhere == is->is_everywhere
	           ? entry
	           : NULL;
}

/* The roles that ask for this version of the resource now. */
static uint64_t users_of(const struct known_node *known, const struct resource_keys *is)
{
	uint64_t users = is->is_everywhere ? known->enabled | known->present : known->active;
	for (uint8_t r = 0; r < ROLES; r++)
		if (bits_have(users, r) && entry_in(&known->lists[r], is) == NULL)
			users &= ~bit_of(r);
	return users;
}

/* The active roles that ask for any version of the resource. */
static uint64_t users_of_name(const struct known_node *known, uint8_t name)
{
	uint64_t users = 0;
	for (uint8_t r = 0; r < ROLES; r++)
		users |= (uint64_t)(role_list_find(&known->lists[r], name) != NULL) << r;
	return users & known->active;
}

uint64_t entry_all_needs(const struct role_list *lists, uint8_t r, const struct entry *entry)
{
	const uint64_t leaders = entry->is.is_everywhere ? 0 : catalog_leaders(lists, r);
	uint64_t names = 0;
	for (uint8_t l = 0; l < ROLES; l++)
		for (uint8_t e = 0; bits_have(leaders, l) && e < lists[l].count; e++)
			names |= bit_of(lists[l].entries[e].is.name);
	return bits_have(names, entry->is.name) ? entry->needs : entry->needs | names;
}

uint64_t names_in_cycles(const struct role_list *lists, uint64_t needs[NAMES])
{
	uint64_t names = 0;
	for (uint8_t r = 0; r < ROLES; r++)
		for (uint8_t e = 0; e < lists[r].count; e++)
			needs[lists[r].entries[e].is.name] |=
			    entry_all_needs(lists, r, &lists[r].entries[e]);
	for (uint8_t via = 0; via < NAMES; via++)
		for (uint8_t name = 0; name < NAMES; name++)
			needs[name] |= bits_have(needs[name], via) ? needs[via] : 0;
	for (uint8_t name = 0; name < NAMES; name++)
		names |= needs[name] & bit_of(name);
	return names;
}

static uint64_t causes_within(const struct role_list *list, const struct entry *entry)
{
	uint64_t names = entry->restarts_with;
	for (uint8_t e = 0; e < list->count; e++)
		if (bits_have(entry->restarts_with, list->entries[e].is.name))
			names |= causes_within(list, &list->entries[e]);
	return names;
}

/* The names whose restart stops the resource in role `r`, which lists it. */
static uint64_t causes_of(const struct role_list *lists, uint8_t r, const struct resource_keys *is)
{
	const uint64_t leaders = is->is_everywhere ? 0 : catalog_leaders(lists, r);
	uint64_t names = causes_within(&lists[r], role_list_find(&lists[r], is->name));
	for (uint8_t l = 0; l < ROLES; l++)
		for (uint8_t e = 0; bits_have(leaders, l) && e < lists[l].count; e++) {
			const struct entry *entry = &lists[l].entries[e];
			if (entry->is_critical && entry->is.restarts_dependents)
				names |= bit_of(entry->is.name) | causes_within(&lists[l], entry);
		}
	return names;
}

/* Whether the resource restarts with one of the names in every role that asks for it. */
static bool goes_with(const struct known_node *known, const struct resource_keys *is,
                      uint64_t names)
{
	const uint64_t users = users_of(known, is);
	for (uint8_t r = 0; r < ROLES; r++)
		if (bits_have(users, r) &&
		    (names == 0 || (causes_of(known->lists, r, is) & names) == 0))
			return false;
	return true;
}

/* --- reasons for a stop */

static bool is_recorded(const struct program *program)
{
	return program->record.state != RUN_DOWN;
}

static void allow_restart(const struct view *view, uint8_t p)
{
	view->known->programs[p].may_stop = true;
	view->known->programs[p].is_only_excused = false;
	view->known->disturbed |= bit_of(view->programs[p].is.name);
}

/* The names of which a retired role lists another version than the one that runs, or which
 * another role is waiting to restart. */
static uint64_t superseded(const struct view *view)
{
	uint64_t names = 0;
	for (const struct role_list *list = view->known->lists; list < view->known->lists + ROLES;
	     list++)
		for (uint8_t p = 0; list->is_retired && p < PROGRAMS; p++) {
			const struct resource_keys *is = &view->programs[p].is;
			if (role_list_find(list, is->name) != entry_in(list, is) &&
			    is_recorded(&view->programs[p]))
				names |= bit_of(is->name);
			if (is_recorded(&view->programs[p]) &&
			    !view->programs[p].record.is_shared &&
			    view->programs[p].role == list - view->known->lists &&
			    (users_of_name(view->known, is->name) &
			     ~bit_of(view->programs[p].role)) != 0)
				names |= bit_of(is->name);
		}
	return names;
}

/* The roles that ask for this very program, and not for a copy of their own after its stop. */
static uint64_t sharers_of(const struct known_node *known, const struct program *program)
{
	uint64_t users = users_of(known, &program->is);
	for (uint8_t r = 0; r < ROLES && !program->is.is_everywhere; r++)
		if (r != program->role && bits_have(users, r) &&
		    (!program->record.is_shared ||
		     (known->lists[r].is_retired &&
		      !entry_in(&known->lists[r], &program->is)->is_shared)))
			users &= ~bit_of(r);
	return users;
}

/* Whether the program's role lets go of it, and no other may take it over without a stop. */
static bool is_abandoned(const struct known_node *known, const struct program *program,
                         uint64_t disturbed)
{
	const uint64_t users = sharers_of(known, program);
	const uint8_t own = program->role;
	if ((users & ~bit_of(own)) != 0)
		return false;
	return !bits_have(users, own) ||
	       (known->lists[own].is_retired && (causes_of(known->lists, own, &program->is) &
	                                         (disturbed | bit_of(program->is.name))) != 0);
}

static void find_reasons(const struct view *view)
{
	const uint64_t disturbed = view->known->disturbed | superseded(view);
	for (uint8_t p = 0; p < PROGRAMS; p++) {
		const struct program *program = &view->programs[p];
		struct known_program *known = &view->known->programs[p];
		if (!is_recorded(program))
			continue;
		known->was_shared |= program->record.is_shared;
		if (program->record.state == RUN_STARTING &&
		    view->world->now - known->started_at >=
		        (int64_t)program->is.timeout_s * SECOND) {
			known->has_timed_out = true;
			view->known->troubled |= bit_of(program->is.name);
		}
		if (known->has_timed_out || goes_with(view->known, &program->is, disturbed) ||
		    (!program->is.is_everywhere && is_abandoned(view->known, program, disturbed))) {
			known->may_stop = true;
			known->is_only_excused = false;
		}
	}
}

static bool is_maintained(const struct view *view, uint8_t p)
{
	const struct known_node *known = view->known;
	const struct instant now = clock_show(&view->world->hosts[view->h].clock, view->world->now);
	const uint64_t users = sharers_of(known, &view->programs[p]);
	for (uint8_t r = 0; r < ROLES; r++)
		if (bits_have(users, r) &&
		    instant_before(now, instant_later(known->maintenance_until[r],
		                                      known->programs[p].maintenance_until[r])))
			return true;
	return false;
}

static void end_maintenance(struct known_node *known, uint8_t r)
{
	known->maintenance_until[r] = INSTANT_PAST;
	for (uint8_t p = 0; p < PROGRAMS; p++)
		known->programs[p].maintenance_until[r] = INSTANT_PAST;
}

static void see_failure(const struct view *view, uint8_t p)
{
	struct known_program *known = &view->known->programs[p];
	if (!is_recorded(&view->programs[p]))
		return;
	if (view->programs[p].record.state != RUN_UP && !known->may_stop) {
		known->may_stop = true;
	} else if (!is_maintained(view, p) || known->may_stop) {
		known->has_failed = !is_maintained(view, p);
		allow_restart(view, p);
	} else {
		view->trial->tallies[SEEN_DEFERRED]++;
	}
}

void oracle_report(struct trial *trial, uint8_t h, uint8_t subject, enum input_kind kind)
{
	const struct view view = view_of(trial, h);
	const uint64_t name = bit_of(view.programs[subject].is.name);
	if (kind == INPUT_PREPARED)
		view.known->prepared |= bit_of(subject);
	if (kind == INPUT_UP && !view.known->programs[subject].may_stop) {
		view.known->disturbed &= ~name;
		view.known->troubled &= ~name;
	}
	if (kind == INPUT_FAILED || kind == INPUT_STOP_FAILED)
		view.known->troubled |= name;
	if (kind == INPUT_FAILED)
		see_failure(&view, subject);
	find_reasons(&view);
}

/* Whether the program cannot go on under a new worker, whatever becomes of the others. */
static bool is_outdated(const struct view *view, const struct program *program)
{
	const uint64_t users = users_of(view->known, &program->is);
	for (uint8_t r = 0; r < ROLES; r++) {
		const struct role_list *list = &view->known->lists[r];
		if ((program->is.is_everywhere || bits_have(view->known->active, r)) &&
		    !list->is_retired &&
		    role_list_find(list, program->is.name) != entry_in(list, &program->is))
			return true;
	}
	return users == 0 || program->record.state == RUN_STOPPING ||
	       (program->record.state == RUN_STARTING && program->is.kind >= KIND_SCRIPT) ||
	       (!program->is.is_everywhere && !program->record.is_shared &&
	        !bits_have(users, program->role));
}

/* The critical resources of the roles that ask for the resource, and of their leaders. */
static uint64_t critical_names(const struct known_node *known, const struct resource_keys *is)
{
	uint64_t roles = users_of(known, is), names = 0;
	for (uint8_t r = 0; r < ROLES; r++)
		roles |= bits_have(roles, r) ? catalog_leaders(known->lists, r) : 0;
	for (uint8_t r = 0; r < ROLES; r++)
		for (uint8_t e = 0; bits_have(roles, r) && e < known->lists[r].count; e++)
			if (known->lists[r].entries[e].is_critical)
				names |= bit_of(known->lists[r].entries[e].is.name);
	return names;
}

/* A retired role's shared resource has the keys of the new file. */
static void update_keys(struct role_list *lists, struct role_list *retired)
{
	for (struct entry *e = retired->entries; e < retired->entries + retired->count; e++)
		for (uint8_t r = 0; r < ROLES && (e->is_shared || e->is.is_everywhere); r++)
			if (!lists[r].is_retired && entry_in(&lists[r], &e->is) != NULL)
				e->is = entry_in(&lists[r], &e->is)->is;
}

/* Whether a role shares the program that neither loses a need of its earlier list, nor waits for
 * one of its new list. The run record does not say which role needed what. */
static bool has_undisturbed_role(const struct known_node *known, const struct role_list *earlier,
                                 const struct program *program, uint64_t lost, uint64_t awaited)
{
	const struct resource_keys *is = &program->is;
	const uint64_t users = program->record.is_shared ? users_of(known, is) : 0;
	for (uint8_t r = 0; r < ROLES; r++)
		if (bits_have(users, r) && entry_in(&earlier[r], is) != NULL &&
		    (causes_of(earlier, r, is) & lost) == 0 &&
		    (causes_of(known->lists, r, is) & awaited) == 0)
			return true;
	return false;
}

/* `lost` has the names that stop, and `absent` those without a run record. */
static void see_needs(const struct view *view, const struct role_list *earlier, uint8_t p,
                      uint64_t lost, uint64_t absent)
{
	const struct program *program = &view->programs[p];
	struct known_program *known = &view->known->programs[p];
	const uint64_t awaited = lost | (absent & ~program->record.needs);
	const bool had_reason = known->may_stop && !known->is_only_excused;
	if ((program->record.restarts_with & lost) == 0 &&
	    !goes_with(view->known, &program->is, awaited))
		return;
	allow_restart(view, p);
	known->agreed_needs &= program->record.needs;
	known->is_only_excused =
	    !had_reason && has_undisturbed_role(view->known, earlier, program, lost, awaited);
}

/* An edit also restarts what gets a need that is not there yet, and what loses an old one. */
static void see_edit(const struct view *view, const struct role_list *earlier)
{
	struct known_node *known = view->known;
	uint64_t absent = UINT64_MAX, retired = 0;
	for (uint8_t p = 0; p < PROGRAMS; p++) {
		const struct program *program = &view->programs[p];
		if (!is_recorded(program))
			continue;
		absent &= ~bit_of(program->is.name);
		if (is_outdated(view, program))
			allow_restart(view, p);
		if (!program->is.is_everywhere && known->lists[program->role].is_retired)
			retired |= bit_of(program->is.name);
	}
	for (uint8_t p = 0; p < PROGRAMS; p++) {
		const struct program *program = &view->programs[p];
		known->programs[p].agreed_needs &= program->record.needs | ~retired;
		/* A critical need that has no record may have crashed. */
		if (is_recorded(program) && !program->record.is_shared)
			known->disturbed |= program->record.restarts_with & absent &
			                    critical_names(known, &program->is);
	}
	for (uint64_t before = ~known->disturbed; before != known->disturbed;) {
		before = known->disturbed;
		for (uint8_t p = 0; p < PROGRAMS; p++)
			if (is_recorded(&view->programs[p]))
				see_needs(view, earlier, p, before | retired, absent);
	}
}

static void see_opening(const struct view *view, const struct opening *opening)
{
	struct known_node *known = view->known;
	struct role_list earlier[ROLES];
	memcpy(earlier, known->lists, sizeof earlier);
	known->active = known->forced = known->unanswered = 0;
	known->enabled = opening->enabled;
	for (uint8_t r = 0; r < ROLES; r++) {
		for (uint8_t e = 0; e < known->lists[r].count; e++) {
			const struct resource_keys *was = &known->lists[r].entries[e].is;
			if (entry_in(&opening->lists[r], was) == NULL)
				known->programs[was->program].maintenance_until[r] = INSTANT_PAST;
		}
		known->lists[r] = opening->lists[r];
		known->active |= (uint64_t)(opening->epochs[r] != 0) << r;
		known->prepared |= (uint64_t)!opening->lists[r].has_hook << r;
		view->trial->tallies[SEEN_RETIRED] += opening->lists[r].is_retired;
	}
	for (uint8_t r = 0; r < ROLES; r++)
		if (known->lists[r].is_retired)
			update_keys(known->lists, &known->lists[r]);
	known->present = known->active;
	view->trial->tallies[SEEN_ADOPTION] += known->active != 0;
	see_edit(view, earlier);
	for (uint8_t p = 0; p < PROGRAMS; p++) {
		known->programs[p].is_left_over = known->programs[p].may_stop;
		known->programs[p].agreed_needs &=
		    view->programs[p].record.needs | ~known->disturbed;
	}
}

/* The restart of a whole role leaves alone what works for a role that does not follow it. */
static void see_restart(const struct view *view, uint8_t r, uint8_t name)
{
	const struct known_node *known = view->known;
	uint64_t family = bit_of(r);
	for (uint8_t f = 0; f < ROLES; f++)
		family |= (uint64_t)bits_have(catalog_leaders(known->lists, f), r) << f;
	for (uint8_t e = 0; bits_have(known->active, r) && e < known->lists[r].count; e++) {
		const struct resource_keys *is = &known->lists[r].entries[e].is;
		const bool is_own = !is->is_everywhere && (users_of(known, is) & ~family) == 0;
		if (is_recorded(&view->programs[is->program]) &&
		    (name == is->name || (name == NO_NAME && is_own) ||
		     bits_have(known->troubled, is->name)))
			allow_restart(view, is->program);
	}
	view->known->unanswered++;
}

static void see_maintenance(struct known_node *known, uint8_t r, uint8_t name, struct instant until)
{
	if (name == NO_NAME) {
		known->maintenance_until[r] = until;
		return;
	}
	const uint8_t p = role_list_find(&known->lists[r], name)->is.program;
	for (uint8_t other = 0; other < ROLES; other++)
		known->programs[p].maintenance_until[other] = other == r ? until : INSTANT_PAST;
}

static void see_input(const struct view *view, const struct reconcile_input *input, uint8_t name)
{
	struct known_node *known = view->known;
	const uint64_t role = bit_of(input->role);
	if (input->kind == INPUT_START) {
		known->active |= role;
		known->present |= role;
		known->forced &= ~role;
		known->prepared &= known->lists[input->role].has_hook ? ~role : UINT64_MAX;
	} else if (input->kind == INPUT_RELEASE || input->kind == INPUT_FORCE) {
		known->active &= ~role;
		known->present |= role;
		known->forced |= input->kind == INPUT_FORCE ? role : 0;
		view->trial->tallies[SEEN_LEASE_LOST] += input->kind == INPUT_FORCE;
	} else if (input->kind == INPUT_ENABLE) {
		known->enabled = input->roles;
	} else if (input->kind == INPUT_RESTART) {
		see_restart(view, input->role, name);
	} else if (input->kind == INPUT_MAINTAIN) {
		see_maintenance(known, input->role, name, input->until);
	}
}

void oracle_stimulus(struct trial *trial, uint8_t h, const struct stimulus *stimulus)
{
	const struct view view = view_of(trial, h);
	if (stimulus->kind == STIMULUS_OPEN)
		see_opening(&view, &stimulus->opening);
	if (stimulus->kind == STIMULUS_INPUT)
		see_input(&view, &stimulus->input, stimulus->name);
	if (stimulus->kind == STIMULUS_FORGET || stimulus->kind == STIMULUS_POWER_OFF) {
		for (uint8_t r = 0; r < ROLES; r++)
			end_maintenance(view.known, r);
		for (uint8_t p = 0; p < PROGRAMS; p++)
			view.known->programs[p].has_failed = false;
	}
	trial->tallies[SEEN_GUARD] += stimulus->kind == STIMULUS_GUARD;
	find_reasons(&view);
}

/* --- starts */

/* Whether the resource is up, as far as the worker can know. */
static bool is_up(const struct view *view, const struct resource_keys *is)
{
	const struct program *program = &view->programs[is->program];
	return program->record.state == RUN_UP && section_matches(&program->is, is) &&
	       !view->known->programs[is->program].has_failed;
}

static bool has_critical_up(const struct view *view, uint64_t roles)
{
	for (uint8_t r = 0; r < ROLES; r++)
		for (uint8_t e = 0; bits_have(roles, r) && e < view->known->lists[r].count; e++) {
			const struct entry *entry = &view->known->lists[r].entries[e];
			if (entry->is_critical && !is_up(view, &entry->is))
				return false;
		}
	return true;
}

static bool has_stuck_stop(const struct view *view)
{
	for (const struct program *p = view->programs; p < view->programs + PROGRAMS; p++)
		if (p->record.state == RUN_STOPPING && bits_have(view->known->troubled, p->is.name))
			return true;
	return false;
}

/* Nothing waits for an optional resource that has failed, or whose old version cannot stop. */
static bool is_dispensable(const struct view *view, const struct entry *need)
{
	bool has_old = false;
	for (const struct program *p = view->programs; p < view->programs + PROGRAMS; p++)
		has_old |= is_recorded(p) &&
		           (p->is.name == need->is.name || p->is.program == need->is.program);

	return !need->is_critical && (bits_have(view->known->troubled, need->is.name) ||
	                              (has_old && has_stuck_stop(view)));
}

static bool has_turn(const struct view *view, uint8_t r, const struct resource_keys *is)
{
	const struct known_node *known = view->known;
	const struct role_list *list = &known->lists[r];
	const uint64_t needs = role_list_find(list, is->name)->needs;
	for (const struct entry *need = list->entries; need < list->entries + list->count; need++)
		if (bits_have(needs, need->is.name) && !need->is.is_in_background &&
		    !is_up(view, &need->is) && !is_dispensable(view, need))
			return false;
	return !list->is_retired &&
	       (is->is_everywhere || (bits_have(known->prepared, r) &&
	                              has_critical_up(view, catalog_leaders(known->lists, r))));
}

/* Roles that share a resource may run on two nodes. With accept_overlap so may a script. */
static void check_one_copy(const struct view *view, const struct entry *entry, uint8_t r)
{
	const struct view other = view_of(view->trial, NODES - 1 - view->h);
	const uint8_t p = entry->is.program;
	const struct program *copy = &other.programs[p];
	const struct known_program *known = &other.known->programs[p];
	if (copy->state == RUN_DOWN || copy->is.is_everywhere ||
	    ((entry->is_shared || known->was_shared) && copy->role != r))
		return;
	if (copy->is_by_hand)
		view->trial->tallies[EXCUSED_BY_HAND]++;
	else if (!view->world->plan.resets && copy->is.kind >= KIND_SCRIPT && is_recorded(copy) &&
	         (bits_have(other.known->forced, copy->role) ||
	          !host_is_up(&view->world->hosts[other.h])))
		view->trial->tallies[EXCUSED_SCRIPT]++;
	else
		object(view, "two copies: a resource starts while it runs on the other node", p);
}

static void check_start_of(const struct view *view, const struct resource_keys *is, uint8_t role)
{
	struct known_node *known = view->known;
	struct known_program *program = &known->programs[is->program];
	uint64_t *tallies = view->trial->tallies;
	const uint64_t users =
	    users_of(known, is) & (is->is_everywhere ? UINT64_MAX : bit_of(role));
	uint8_t r = 0;
	while (r < ROLES && !(bits_have(users, r) && has_turn(view, r, is)))
		r++;
	if (r == ROLES) {
		object(view, "order: a resource starts unasked, or before what it needs",
		       is->program);
		return;
	}
	const struct entry *entry = entry_in(&known->lists[r], is);
	if (!is->is_everywhere)
		check_one_copy(view, entry, r);
	/* The resource does without the needs that are down, so they are no reason any more. */
	for (uint8_t e = 0; !is->is_everywhere && e < known->lists[r].count; e++) {
		const struct resource_keys *need = &known->lists[r].entries[e].is;
		if (bits_have(entry->restarts_with, need->name) &&
		    !is_recorded(&view->programs[need->program]))
			known->disturbed &= ~bit_of(need->name);
	}
	program->is_left_over = program->may_stop = program->has_failed = false;
	program->was_shared = entry->is_shared;
	program->has_timed_out = program->is_only_excused = false;
	program->started_at = view->world->now;
	program->agreed_needs = UINT64_MAX;
	for (uint8_t p = 0; p < PROGRAMS; p++)
		if (is_recorded(&view->programs[p]) && known->programs[p].is_left_over)
			program->agreed_needs &= ~bit_of(view->programs[p].is.name);
	tallies[SEEN_START]++;
	tallies[SEEN_SHARED] += entry->is_shared;
	tallies[SEEN_FOLLOWER] += known->lists[r].with != 0;
	tallies[SEEN_EVERYWHERE] += is->is_everywhere;
	tallies[SEEN_OPTIONAL] += !entry->is_critical;
}

/* --- stops */

/* Whether the dependent has to be down before the program stops: both leave, or both restart. */
static bool stops_first(const struct view *view, uint8_t d, const struct program *program)
{
	const struct known_node *known = view->known;
	const struct program *dependent = &view->programs[d];
	const struct entry *entry = dependent->is.is_everywhere
	                                ? NULL
	                                : entry_in(&known->lists[dependent->role], &dependent->is);
	uint64_t needs = dependent->record.needs & known->programs[d].agreed_needs;
	if (entry != NULL)
		needs &= entry_all_needs(known->lists, dependent->role, entry);
	if (!bits_have(needs, program->is.name) || dependent->is_killed)
		return false;
	if (users_of(known, &dependent->is) == 0)
		return users_of(known, &program->is) == 0;
	return program->record.state == RUN_UP &&
	       !known->programs[program->is.program].has_timed_out &&
	       bits_have(dependent->record.restarts_with, program->is.name) &&
	       goes_with(known, &dependent->is, bit_of(program->is.name));
}

static bool is_in_cycle(const struct view *view, uint8_t name)
{
	uint64_t needs[NAMES] = {0};
	for (uint8_t p = 0; p < PROGRAMS; p++)
		if (is_recorded(&view->programs[p]))
			needs[view->programs[p].is.name] |= view->programs[p].record.needs;
	return bits_have(names_in_cycles(view->known->lists, needs), name);
}

/* What a follower shares with its leader has the leader's order, not the follower's. */
static bool is_leaders(const struct view *view, const struct program *program)
{
	const struct role_list *lists = view->known->lists;
	for (uint8_t r = 0; r < ROLES && !program->is.is_everywhere; r++)
		if (bits_have(catalog_leaders(lists, program->role), r) &&
		    role_list_find(&lists[r], program->is.name) != NULL)
			return true;
	return false;
}

/* A retired role has its own instance of a name, so a restart in place does not cross between it
 * and the roles of the new file. */
static bool crosses_files(const struct view *view, const struct program *need,
                          const struct program *dependent)
{
	const struct role_list *lists = view->known->lists;
	if (need->is.is_everywhere || dependent->is.is_everywhere ||
	    users_of(view->known, &dependent->is) == 0)
		return false;
	const struct entry *own = role_list_find(&lists[dependent->role], need->is.name);
	return (lists[need->role].is_retired && dependent->record.is_shared) ||
	       (lists[dependent->role].is_retired && need->role != dependent->role && own != NULL &&
	        !own->is_shared);
}

static void check_stop_of(const struct view *view, const struct resource_keys *is)
{
	const struct program *program = &view->programs[is->program];
	view->trial->tallies[SEEN_STOP]++;
	view->trial->tallies[SEEN_STRAY] += !is_recorded(program) && program->state == RUN_UP;
	if (!is_recorded(program) || program->record.state == RUN_STOPPING)
		return;
	if (!view->known->programs[is->program].may_stop)
		object(view, "needless stop: nothing gave a reason", is->program);
	view->trial->tallies[EXCUSED_SHARED] += view->known->programs[is->program].is_only_excused;
	for (uint8_t d = 0; d < PROGRAMS; d++) {
		if (d == is->program || !is_recorded(&view->programs[d]) ||
		    view->programs[d].state == RUN_DOWN || !stops_first(view, d, program))
			continue;
		if (is_in_cycle(view, is->name) || is_leaders(view, program) ||
		    is_leaders(view, &view->programs[d]))
			view->trial->tallies[EXCUSED_CYCLE]++;
		else if (crosses_files(view, program, &view->programs[d]))
			view->trial->tallies[EXCUSED_RETIRED]++;
		else if (view->known->programs[d].is_left_over &&
		         view->programs[d].record.is_optional && has_stuck_stop(view) &&
		         users_of(view->known, is) != 0)
			view->trial->tallies[EXCUSED_STUCK]++;
		else
			object(view, "order: a dependent still runs when its need stops", d);
	}
}

static void check_kill_of(const struct view *view, const struct resource_keys *is)
{
	const struct program *program = &view->programs[is->program];
	view->trial->tallies[SEEN_KILL]++;
	view->known->troubled |= bit_of(is->name);
	if (is_recorded(program) && program->record.state != RUN_STOPPING &&
	    (is->is_everywhere || !bits_have(view->known->forced, program->role) ||
	     !view->known->programs[is->program].may_stop))
		object(view, "needless stop: a resource is killed under a valid lease",
		       is->program);
}

static void check_release(const struct view *view, uint8_t r)
{
	for (uint8_t p = 0; p < PROGRAMS; p++)
		if (is_recorded(&view->programs[p]) && view->programs[p].role == r)
			object(view, "two copies: a role is released before its resource is down",
			       p);
	end_maintenance(view->known, r);
}

void oracle_action(struct trial *trial, uint8_t h, const struct reconcile_action *action,
                   const struct resource_keys *section)
{
	const struct view view = view_of(trial, h);
	const enum action_kind kind = action->kind;
	if (kind <= ACTION_KILL || kind == NOTICE_TIMED_OUT)
		find_reasons(&view);
	if (kind == ACTION_START)
		check_start_of(&view, section, action->role);
	else if (kind == ACTION_STOP)
		check_stop_of(&view, section);
	else if (kind == ACTION_KILL)
		check_kill_of(&view, section);
	else if (kind == ACTION_RELEASED || kind == ACTION_AFTER_STOP)
		check_release(&view, action->role);
	else if (kind == ACTION_STARTED && !has_critical_up(&view, bit_of(action->role)))
		check_violation(view.world, "order: a role is called up too early (n%u)", h + 1u);
	/* A maintenance may outlast the edit after which the oracle has ceased to insist on it. */
	if (kind == NOTICE_IGNORED)
		view.known->programs[section->program].has_failed = false;
	if (kind == ACTION_RELEASED)
		view.known->present &= ~bit_of(action->role);
	view.known->unanswered -= kind >= ACTION_RESTARTED && kind <= ACTION_RESTART_HELD;
	trial->tallies[SEEN_HOOK] += kind == ACTION_BEFORE_START || kind == ACTION_AFTER_STOP;
}

/* --- convergence */

/* Returns what is wrong with the program, or NULL. */
static const char *judge_program(const struct view *view, uint8_t p, bool counts)
{
	const struct program *program = &view->programs[p];
	const struct resource_keys *is = NULL;
	for (const struct role_list *list = view->known->lists; list < view->known->lists + ROLES;
	     list++)
		for (uint8_t e = 0; e < list->count && !list->is_retired; e++)
			if (list->entries[e].is.program == p)
				is = &list->entries[e].is;
	if (program->operation != OPERATION_NONE)
		return "no convergence: a command still runs";
	if (is != NULL && users_of(view->known, is) != 0)
		return is_up(view, is) && program->state == RUN_UP && !program->is_broken
		           ? NULL
		           : "no convergence: a resource is not up";
	if (program->state == RUN_DOWN && !is_recorded(program))
		return NULL;
	if (is_recorded(program) || !program->is_by_hand ||
	    (is != NULL && !is->leaves_strays && !is->is_everywhere))
		return "no convergence: a resource runs unasked";
	view->trial->tallies[EXCUSED_STRAY] += counts;
	return NULL;
}

/* A follower stays down if its leader is on a node that the follower does not list. */
static bool has_one_owner(const struct trial *trial, uint8_t r)
{
	const struct setup_role *role = &trial->setup.roles[r];
	unsigned owners = 0;
	bool is_possible = false;
	for (uint8_t h = 0; h < NODES; h++) {
		const struct known_node *known = &trial->known[h];
		const bool may = setup_role_lists(role, h) && (role->with & ~known->active) == 0;
		is_possible |= may;
		owners += bits_have(known->present, r);
		if (bits_have(known->present, r) &&
		    (!may || trial->world->hosts[h].member->roles[r].phase != PHASE_UP))
			return false;
	}
	return owners == is_possible;
}

bool oracle_has_converged(struct trial *trial, bool insists)
{
	const char *wrong = NULL;
	for (uint8_t h = 0; h < NODES; h++) {
		const struct view view = view_of(trial, h);
		for (uint8_t p = 0; p < PROGRAMS && wrong == NULL; p++)
			if ((wrong = judge_program(&view, p, insists)) != NULL && insists)
				object(&view, wrong, p);
		if (view.known->unanswered != 0 || !host_is_up(&trial->world->hosts[h]))
			wrong = "no convergence: a restart has no answer, or a worker is missing";
	}
	for (uint8_t r = 0; r < ROLES && wrong == NULL; r++)
		if (!has_one_owner(trial, r))
			wrong = "no convergence: a role is not up on exactly one node";
	if (wrong != NULL && insists)
		check_violation(trial->world, "%s", wrong);
	return wrong == NULL;
}
