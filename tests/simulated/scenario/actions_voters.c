/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Actions about voters that change while the cluster runs.
 */
#include <string.h>

#include "tests/simulated/scenario/actions.h"

static bool hosts_named(struct stage *stage, const char *list, uint16_t *hosts)
{
	char name[NAME_BYTES];
	for (*hosts = 0; *list != '\0'; list += *list == ',') {
		const size_t length = strcspn(list, ",");
		uint8_t h;
		if (length >= sizeof name)
			return false;
		memcpy(name, list, length);
		name[length] = '\0';
		if (!stage_host(stage, name, &h))
			return false;
		*hosts |= (uint16_t)(1u << h);
		list += length;
	}
	return *hosts != 0;
}

bool action_push(struct stage *stage, const struct words *words)
{
	struct world *world = stage->world;
	uint16_t votes;
	if (words->count != 2 || !hosts_named(stage, words->word[1], &votes))
		return false;
	story_tell(world, NO_MEMBER, "(all files give the vote to %s)", words->word[1]);
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		world->hosts[h].voters.votes = votes;
		voters_reload(world, h, 0);
	}
	return stage_now(stage);
}

bool action_force(struct stage *stage, const struct words *words)
{
	static const char *const verdicts[FORCE_VERDICTS] = {
	    [FORCE_SAFE] = "safe by itself",
	    [FORCE_IF_OFF] = "safe only if the others are off",
	    [FORCE_EXHAUSTED] = "no number is left",
	    [FORCE_NOT_NODE] = "no voting node",
	    [FORCE_WITHOUT_SELF] = "not among the voters",
	    [FORCE_HAS_QUORUM] = "there is a quorum",
	    [FORCE_PASSIVE] = "a passive witness",
	    [FORCE_UNREACHABLE] = "one is unreachable",
	};
	const bool are_off = words->count == 4 && strcmp(words->word[3], "others-are-off") == 0;
	uint16_t named;
	uint8_t h;
	if (words->count != 3u + are_off || !stage_host(stage, words->word[1], &h) ||
	    !hosts_named(stage, words->word[2], &named))
		return false;
	if (stage->world->hosts[h].state != HOST_RUNNING)
		return stage_fail(stage, "%s does not run", words->word[1]);
	const struct force_plan plan = voters_plan_force(stage->world, h, named);
	const bool is_done = voters_force(stage->world, h, named, are_off);
	stage_say(stage, "%s: %s", is_done ? "forced" : "refused", verdicts[plan.verdict]);
	return stage_now(stage);
}

bool action_join(struct stage *stage, const struct words *words)
{
	for (unsigned i = 1; i < words->count; i++) {
		uint8_t h;
		if (!stage_host(stage, words->word[i], &h))
			return false;
		stage->world->hosts[h].voters.joins = true;
		host_boot(stage->world, h);
	}
	return words->count > 1 && stage_now(stage);
}
