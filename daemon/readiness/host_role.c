/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the conditions of a role on this host, and works out their effect at the moment.
 */
#include "daemon/readiness/host_role.h"

#include <string.h>

#include "proto/member.h"

static bool has_trait(unsigned code, unsigned traits)
{
	return (condition_row((enum condition_code)code)->traits & traits) != 0;
}

static bool is_present(const struct host_role *role, unsigned code)
{
	return (role->raised >> code & 1) != 0 && role->conditions[code].text[0] != '\0';
}

static enum condition_effect effect_of_prediction(const struct host_role *role, unsigned code)
{
	return role->stands_back ? condition_row((enum condition_code)code)->effect : WARNS;
}

bool host_role_set(struct host_role *role, const struct condition *condition)
{
	const enum condition_code code = condition->code;
	struct condition *known = &role->conditions[code];
	const enum condition_effect effect =
	    has_trait(code, TRAIT_PREDICTS) ? effect_of_prediction(role, code) : condition->effect;

	if (strcmp(host_role_text(role, code), condition->text) == 0 &&
	    (!is_present(role, code) || known->effect == effect))
		return false;
	role->raised |= UINT64_C(1) << code;
	*known = *condition;
	known->effect = effect;
	return true;
}

const char *host_role_text(const struct host_role *role, enum condition_code code)
{
	return is_present(role, code) ? role->conditions[code].text : "";
}

const char *host_role_bar(const struct host_role *role, unsigned except)
{
	const struct condition *bar = nullptr;

	for (unsigned code = 0; role->raised >> code != 0; code++)
		if (is_present(role, code) && !has_trait(code, except) &&
		    condition_precedes(&role->conditions[code], bar))
			bar = &role->conditions[code];
	return bar != nullptr ? bar->text : "";
}

/* Different effects add up to a plain bar, because the end of one does not end the other. */
enum condition_effect host_role_effect(const struct host_role *role)
{
	enum condition_effect joint = ALLOWS;

	for (unsigned code = 0; role->raised >> code != 0; code++) {
		const enum condition_effect effect =
		    is_present(role, code) ? role->conditions[code].effect : ALLOWS;

		if (effect != ALLOWS)
			joint = joint == ALLOWS || joint == effect ? effect : BARS;
	}
	return joint;
}

bool host_role_has(const struct host_role *role, enum condition_trait trait)
{
	for (unsigned code = 0; role->raised >> code != 0; code++)
		if (is_present(role, code) && has_trait(code, trait))
			return true;
	return false;
}

bool host_role_has_other_node(const struct role_view *view, uint8_t self)
{
	for (uint8_t i = 0; i < view->candidate_count; i++)
		if (view->candidates[i].member != self && candidate_is_ready(&view->candidates[i]))
			return true;
	return false;
}

void host_role_stand_back(struct host_role *role, bool stands_back)
{
	role->stands_back = stands_back;
	for (unsigned code = 0; role->raised >> code != 0; code++)
		if (is_present(role, code) && has_trait(code, TRAIT_PREDICTS))
			role->conditions[code].effect = effect_of_prediction(role, code);
}

/*
 * A predicted failure may be wrong, so it must never cause an outage. The prediction does not count
 * on a node that has a claim, and so stops nothing. It begins to count only while another node owns
 * the role; otherwise two nodes that lack the same thing could give way to each other forever.
 * Without an owner it counts only as long as another node can take over, so the last node always
 * tries.
 */
bool host_role_must_stand_back(const struct host_role *role, const struct role_view *view)
{
	if (!host_role_has(role, TRAIT_PREDICTS) || view->claim != CLAIM_NONE)
		return false;
	for (uint8_t i = 0; role->stands_back && i < view->candidate_count; i++)
		if (candidate_is_ready(&view->candidates[i]) &&
		    view->candidates[i].no_takeover == CONDITION_NONE)
			return true;
	return view->owner != NO_MEMBER;
}
