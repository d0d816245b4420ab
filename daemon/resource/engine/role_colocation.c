/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Restarts in place across colocated roles (`with`): a role that follows another on this node is a
 * dependent of all its resources. The member orders their starts and releases
 * (proto/policy/placement.c).
 *
 * Depends only on the current state of the groups, so it may be called at any time. A chain of
 * roles takes one turn of the loop for each link.
 */
#include "daemon/resource/engine/role.h"

#include <stdio.h>

static bool follows(const struct setup *setup, uint8_t follower, uint8_t leader)
{
	return (setup->roles[follower].with >> leader & 1) != 0;
}

/* A follower stays suspended if its leader is released instead: its own release is about to come,
 * and it starts here again only after the leader. */
static void follow(struct local_role *follower, const struct local_role *leader)
{
	struct group *group = &follower->group;
	const bool suspends = group_interrupts_followers(&leader->group) ||
	                      (group->is_suspended && !group_is_up(&leader->group));
	/* The member starts a follower after its leader, but is unaware of configuration
	 * changes. */
	if (follower->awaits_leader && group_is_up(&leader->group)) {
		follower->awaits_leader = false;
		role_resume(follower);
	}
	if (suspends == group->is_suspended)
		return;
	if (suspends && group_is_active(group))
		log_write(role_log(follower), LEVEL_INFO,
		          "role %s: stopping its resources while role %s restarts",
		          role_name(follower), role_name(leader));
	group_suspend(group, suspends, platform_now());
	role_run_actions(follower);
}

/* The state of a role's direct and indirect followers. */
struct followers {
	bool are_down, are_restarting;
	const struct local_role *failed; /* NULL: none has */
};

/* `with` forms no circle. */
static void survey(const struct local_role *roles, uint8_t count, uint8_t leader,
                   struct followers *followers)
{
	for (uint8_t r = 0; r < count; r++) {
		const struct group *group = &roles[r].group;
		if (!follows(&roles[r].site->config->setup, r, leader))
			continue;
		followers->are_down = followers->are_down && group_is_idle(group);
		if (group->phase == GROUP_FAILED)
			followers->failed = &roles[r];
		else if (group_is_active(group) && !group_is_up(group))
			followers->are_restarting = true;
		survey(roles, count, r, followers);
	}
}

/* A restart on request is over when the followers are up again as well. */
static void answer_restart(struct local_role *role, const struct followers *followers)
{
	char *problem = role->pending.restart_problem;
	if (followers->failed != NULL)
		snprintf(problem, WHY_BYTES, "role %s, which follows it, has failed",
		         role_name(followers->failed));
	else if (role->group.phase != GROUP_STARTING && role->group.phase != GROUP_UP)
		snprintf(problem, WHY_BYTES, "role %s has failed or is being released",
		         role_name(role));
	else if (followers->are_restarting)
		return;
	role->awaits_followers = false;
	role->pending.restarted = true;
}

static void lead(struct local_role *roles, uint8_t count, struct local_role *leader)
{
	struct followers followers = {.are_down = true};
	survey(roles, count, leader->index, &followers);
	const bool may_stop = followers.are_down && group_interrupts_followers(&leader->group);
	const bool is_news = may_stop && !leader->group.followers_are_down;
	leader->group.followers_are_down = may_stop;
	if (is_news)
		role_wake(leader);
	if (leader->awaits_followers)
		answer_restart(leader, &followers);
}

void role_followers_update(struct local_role *roles, uint8_t count)
{
	for (uint8_t r = 0; r < count; r++)
		for (uint8_t f = 0; roles[r].group.has_followers && f < count; f++)
			if (follows(&roles[r].site->config->setup, f, r))
				follow(&roles[f], &roles[r]);
	for (uint8_t r = 0; r < count; r++)
		if (roles[r].group.has_followers)
			lead(roles, count, &roles[r]);
}
