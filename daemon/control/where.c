/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Taken from the same view as the status.
 */
#include "daemon/control/where.h"

#include "daemon/control/json.h"
#include "daemon/platform/platform.h"

struct where where_look(const struct member *member, uint8_t role)
{
	struct role_view view;
	struct where where;

	member_view_role(member, role, platform_now(), &view);
	where = (struct where){.owner = view.owner,
	                       .releasing = NO_MEMBER,
	                       .phase = view.owner_phase,
	                       .epoch = view.epoch};
	for (uint8_t i = 0; i < view.candidate_count; i++) {
		if (view.candidates[i].claim == CLAIM_RELEASING && view.candidates[i].reachable)
			where.releasing = view.candidates[i].member;
	}
	return where;
}

bool where_is_same(const struct where *a, const struct where *b)
{
	return a->owner == b->owner && a->releasing == b->releasing && a->phase == b->phase &&
	       a->epoch == b->epoch;
}

void where_add(cJSON *to, const struct setup *setup, const struct where *where)
{
	json_member(to, "owner", setup, where->owner);
	json_member(to, "releasing", setup, where->releasing);
	(void)cJSON_AddStringToObject(to, "phase", phase_word(where->phase));
	(void)cJSON_AddNumberToObject(to, "epoch", (double)where->epoch);
	json_exact(to, "epoch_text", where->epoch);
}
