/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Roles that refer to roles.
 */
#include "config/constraints.h"

#include <string.h>

#include "config/nearest.h"
#include "config/type.h"
#include "config/value.h"

enum { AFTER_TIMEOUT_MS = 10 * 60 * 1000 };

static bool has(uint64_t roles, uint8_t role)
{
	return (roles >> role & 1) != 0;
}

enum code take_other_role(const struct field *field, void *at, const char *text,
                          struct error *error)
{
	const struct setup *setup = &field->config->setup;
	uint64_t *roles = at;
	struct guess guess = guess_of(text);
	char sentence[GUESS_SENTENCE_BYTES];
	for (uint8_t r = 0; r < setup->role_count; r++) {
		if (r != field->index)
			guess_offer(&guess, setup->roles[r].name);
		if (strcmp(setup->roles[r].name, text) != 0)
			continue;
		if (r == field->index)
			return error_set(error, CODE_INVALID,
			                 "'%s' is this role itself; expected another role", text);
		if (has(*roles, r))
			return error_set(error, CODE_INVALID, "'%s' is listed twice", text);
		*roles |= UINT64_C(1) << r;
		return CODE_OK;
	}
	guess_sentence(&guess, sentence);
	return error_set(error, CODE_INVALID, "there is no [role %s]; %s", excerpt_of(text).text,
	                 sentence);
}

bool format_other_roles(const void *at, const struct config *config, struct text *out)
{
	const uint64_t *roles = at;
	const size_t start = out->length;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (has(*roles, r))
			text_add_item(out, start, config->setup.roles[r].name);
	return *roles != 0;
}

void constraints_complete(struct setup *setup)
{
	const struct span patience = span_ms(AFTER_TIMEOUT_MS);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		/* Only here: other roles are printed as before there was this key. */
		if (setup->roles[r].after != 0 && setup->roles[r].after_timeout.ns == 0)
			setup->roles[r].after_timeout = patience;
		for (uint8_t o = 0; o < setup->role_count; o++) {
			if (has(setup->roles[r].never_with, o))
				setup->roles[o].never_with |= UINT64_C(1) << r;
			if (has(setup->roles[r].avoid, o))
				setup->roles[o].avoid |= UINT64_C(1) << r;
		}
	}
}

static const struct setup_role *role_of(const struct subject *on)
{
	return &on->draft->config->setup.roles[on->a->index];
}

static uint64_t needed_by(const struct setup_role *role)
{
	return role->with | role->after;
}

/* Told of the last role of a circle alone, with the others on the way back to it. */
bool role_needs_itself(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	const uint8_t last = on->a->index;
	uint8_t from[ROLES_MAX], queue[ROLES_MAX], count = 0;
	uint64_t seen = 0;
	queue[count++] = last;
	for (uint8_t i = 0; i < count && !has(seen, last); i++)
		for (uint8_t r = 0; r <= last; r++)
			if (has(needed_by(&setup->roles[queue[i]]), r) && !has(seen, r)) {
				seen |= UINT64_C(1) << r;
				from[r] = queue[i];
				if (r != last)
					queue[count++] = r;
			}
	if (!has(seen, last))
		return false;
	count = 0;
	for (uint8_t r = from[last]; r != last; r = from[r])
		queue[count++] = r;
	while (count > 0)
		note(evidence, 'x', setup->roles[queue[--count]].name);
	return true;
}

bool role_is_held(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return role_of(on)->holds;
}

bool role_never_returns(const struct subject *on, struct evidence *evidence)
{
	const struct setup_role *role = role_of(on);
	(void)evidence;
	return !role->fails_back && role->failback_from != role->failback_to;
}

bool role_waits_for_nobody(const struct subject *on, struct evidence *evidence)
{
	(void)evidence;
	return role_of(on)->after == 0 && role_of(on)->after_timeout.ns != 0;
}

/* The role that it is with; ROLES_MAX: none. */
static uint8_t leader_of(const struct setup *setup, uint8_t role)
{
	for (uint8_t r = 0; r < setup->role_count; r++)
		if (has(setup->roles[role].with, r))
			return r;
	return ROLES_MAX;
}

/* Notes the leader, and its nodes that the role does not have; true if it has some of them. */
static bool compare_nodes(const struct subject *on, struct evidence *evidence, bool *has_all)
{
	const struct setup *setup = &on->draft->config->setup;
	const struct setup_role *role = role_of(on);
	const uint8_t leader = leader_of(setup, on->a->index);
	uint8_t common = 0;
	*has_all = true;
	if (leader == ROLES_MAX)
		return true;
	note(evidence, 'x', setup->roles[leader].name);
	for (uint8_t i = 0; i < setup->roles[leader].node_count; i++) {
		const uint8_t node = setup->roles[leader].nodes[i];
		if (setup_role_lists(role, node))
			common++;
		else
			note(evidence, 'y', setup->members[node].name);
	}
	*has_all = common == setup->roles[leader].node_count;
	return common > 0;
}

bool role_cannot_follow(const struct subject *on, struct evidence *evidence)
{
	bool has_all;
	return !compare_nodes(on, evidence, &has_all);
}

bool role_cannot_follow_everywhere(const struct subject *on, struct evidence *evidence)
{
	bool has_all;
	return compare_nodes(on, evidence, &has_all) && !has_all;
}

bool role_outranks_leader(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	const uint8_t leader = leader_of(setup, on->a->index);
	if (leader == ROLES_MAX || role_of(on)->priority <= setup->roles[leader].priority)
		return false;
	note(evidence, 'x', setup->roles[leader].name);
	note_number(evidence, 'y', setup->roles[leader].priority);
	return true;
}

bool role_fits_nowhere(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	const struct setup_role *role = role_of(on);
	uint16_t most = 0;
	for (uint8_t i = 0; i < role->node_count; i++) {
		const uint16_t capacity = setup->members[role->nodes[i]].capacity;
		if (capacity == 0)
			return false;
		most = capacity > most ? capacity : most;
	}
	note_number(evidence, 'x', role->load);
	note_number(evidence, 'y', most);
	return role->load > most;
}

/* The role at the end of its chain of `with`. Another rule reports circles. */
static uint8_t root_of(const struct setup *setup, uint8_t role)
{
	for (uint8_t i = 0; i < setup->role_count; i++) {
		uint8_t leader = leader_of(setup, role);
		if (leader == ROLES_MAX)
			break;
		role = leader;
	}
	return role;
}

bool roles_follow_and_exclude(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	const uint8_t root = root_of(setup, on->a->index);
	if (!has(role_of(on)->never_with, on->b->index) || root != root_of(setup, on->b->index))
		return false;
	note(evidence, 'x', setup->roles[root].name);
	return true;
}

/* With one node for both, one of them is always down. */
bool roles_exclude_each_other(const struct subject *on, struct evidence *evidence)
{
	const struct setup *setup = &on->draft->config->setup;
	const struct setup_role *a = &setup->roles[on->a->index], *b = &setup->roles[on->b->index];
	if (!has(a->never_with, on->b->index) || a->node_count != 1 || b->node_count != 1 ||
	    a->nodes[0] != b->nodes[0])
		return false;
	note(evidence, 'x', setup->members[a->nodes[0]].name);
	return true;
}
