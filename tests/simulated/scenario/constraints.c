/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A table of the keys, which are those of the configuration.
 */
#include "tests/simulated/scenario/constraints.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "tests/simulated/scenario/actions.h"

/* "r1,r3" to a bit for each role; 0: one is wrong. */
static uint64_t roles_named(const struct plan *plan, const char *list)
{
	uint64_t found = 0;
	while (*list != '\0') {
		unsigned number = 0;
		int length = 0;
		if (sscanf(list, "r%u%n", &number, &length) != 1 || number == 0 ||
		    number > plan->role_count)
			return 0;
		found |= UINT64_C(1) << (number - 1);
		list += length;
		list += *list == ',';
	}
	return found;
}

static bool take_roles(struct plan *plan, uint8_t r, size_t offset, bool both_ways,
                       const char *value)
{
	uint64_t roles = roles_named(plan, value);
	*(uint64_t *)((char *)&plan->roles[r] + offset) |= roles;
	for (uint8_t o = 0; both_ways && o < plan->role_count; o++)
		if ((roles >> o & 1) != 0)
			*(uint64_t *)((char *)&plan->roles[o] + offset) |= UINT64_C(1) << r;
	return roles != 0;
}

static bool take_number(const char *value, uint16_t *number)
{
	uint64_t read = 0;
	bool good = value != NULL && word_number(value, &read) && read <= UINT16_MAX;
	*number = (uint16_t)read;
	return good;
}

/* "22:00-04:30" */
static bool take_window(const char *value, struct plan_role *role)
{
	unsigned from[2], to[2];
	if (sscanf(value, "%2u:%2u-%2u:%2u", &from[0], &from[1], &to[0], &to[1]) != 4)
		return false;
	role->failback_from = (uint16_t)(from[0] * 60 + from[1]);
	role->failback_to = (uint16_t)(to[0] * 60 + to[1]);
	return true;
}

static bool take(struct plan *plan, uint8_t r, const char *word)
{
	static const struct {
		const char *key;
		size_t offset;
		bool both_ways;
	} sets[] = {
	    {"never_with", offsetof(struct plan_role, never_with), true},
	    {"avoid", offsetof(struct plan_role, avoid), true},
	    {"with", offsetof(struct plan_role, with), false},
	    {"after", offsetof(struct plan_role, after), false},
	};
	for (size_t i = 0; i < sizeof sets / sizeof sets[0]; i++) {
		const char *value = word_value(word, sets[i].key);
		if (value != NULL)
			return take_roles(plan, r, sets[i].offset, sets[i].both_ways, value);
	}
	if (strcmp(word, "release_mode=gate") == 0)
		return plan->roles[r].is_gated = true;
	if (strcmp(word, "influence=no") == 0)
		return plan->roles[r].lacks_influence = true;
	const char *value = word_value(word, "after_timeout");
	if (value != NULL)
		return word_duration(value, &plan->roles[r].after_timeout.ns);
	if ((value = word_value(word, "failback")) != NULL) {
		plan->roles[r].fails_back = true;
		return word_duration(value, &plan->roles[r].failback.ns);
	}
	if ((value = word_value(word, "failback_between")) != NULL)
		return take_window(value, &plan->roles[r]);
	if ((value = word_value(word, "priority")) != NULL)
		return take_number(value, &plan->roles[r].priority);
	return take_number(word_value(word, "load"), &plan->roles[r].load);
}

bool constraint_is_word(const char *word)
{
	unsigned number;
	char kind, dot;
	return sscanf(word, "%c%u%c", &kind, &number, &dot) == 3 && dot == '.' &&
	       (kind == 'r' || kind == 'n');
}

bool constraints_take(struct plan *plan, const struct words *words)
{
	for (unsigned i = 1; i < words->count; i++) {
		const char *word = words->word[i];
		unsigned number = 0;
		if (!constraint_is_word(word))
			continue;
		plan->has_constraints = true;
		bool of_role = word[0] == 'r';
		if (sscanf(word + 1, "%u", &number) != 1 || number == 0 ||
		    number > (of_role ? plan->role_count : plan->member_count))
			return false;
		const char *key = strchr(word, '.') + 1;
		uint16_t *capacity = &plan->members[number - 1].capacity;
		if (of_role ? !take(plan, (uint8_t)(number - 1), key)
		            : !take_number(word_value(key, "capacity"), capacity))
			return false;
	}
	return true;
}

/* The promises are checked as the first file has them: the others are what is being changed to. */
bool action_constrain(struct stage *stage, const struct words *words)
{
	uint8_t h;
	if (words->count < 3 || !stage_host(stage, words->word[1], &h))
		return false;
	struct host *host = &stage->world->hosts[h];
	if (host_is_up(host))
		return stage_fail(stage, "%s runs: its daemon reads its file at its start only",
		                  words->word[1]);
	struct plan plan = stage->world->plan;
	if (!constraints_take(&plan, words))
		return false;
	for (uint8_t r = 0; r < host->setup.role_count; r++) {
		struct setup_role *role = &host->setup.roles[r];
		role->never_with = plan.roles[r].never_with;
		role->avoid = plan.roles[r].avoid;
		role->with = plan.roles[r].with;
		role->after = plan.roles[r].after;
		role->priority = plan.roles[r].priority;
		role->definition += 100;
	}
	host->setup.config_digest++;
	story_tell(stage->world, h, "(its file has %s)", words->word[2]);
	return stage_now(stage);
}
