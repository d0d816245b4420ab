/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A host says its version on every page, so a member knows that of each member that it ever heard.
 */
#include "tests/simulated/world/versions.h"

#include "proto/explain/version_skew.h"
#include "tests/simulated/world/world.h"

static void judge(const struct world *world, uint8_t h, struct instant now,
                  enum version_standing standings[MEMBERS_MAX])
{
	const char *versions[MEMBERS_MAX] = {NULL};

	for (uint8_t i = 0; i < world->setup.member_count; i++) {
		struct peer_view peer;

		member_view_peer(world->hosts[h].member, i, now, &peer);
		if (peer.ever)
			versions[i] = world->hosts[i].version;
	}
	version_judge(versions, standings);
}

void versions_follow(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	const struct instant now = host->member->now;
	enum version_standing standings[MEMBERS_MAX];

	judge(world, h, now, standings);
	for (uint8_t r = 0; r < host->setup.role_count && host->state == HOST_RUNNING; r++) {
		struct role_view view;

		member_view_role(host->member, r, now, &view);
		const bool yields = version_yields(standings, &view, h);

		if (yields == host->yields[r])
			continue;
		host->yields[r] = yields;
		host_step(world, h,
		          &(struct event){
			      .kind = EVENT_FITNESS,
			      .as.fitness = {.role = r,
		                             .effect = yields || host->unfit[r] ? BARS : ALLOWS}});
	}
}
