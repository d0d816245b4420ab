/* SPDX-License-Identifier: Apache-2.0 */
/*
 * See chain_view.h. No voter changes yet.
 */
#include "proto/chain_view.h"

void member_join(struct member *m)
{
	(void)m;
}

void member_view_chain(const struct member *m, struct instant now, struct chain_view *view)
{
	static const struct succession first;
	(void)now;
	*view = (struct chain_view){.succession = &first, .voters = &m->voters, .who = NO_MEMBER};
}

struct span member_silence(const struct member *m, uint8_t member, struct instant now)
{
	const struct instant since = instant_later(m->peers[member].fresh_until, m->started_at);
	return member == m->setup->self || instant_before(now, since) ? (struct span){0}
	                                                              : instant_since(now, since);
}

struct force_plan member_plan_force(const struct member *m, uint16_t voters, struct instant now)
{
	(void)m, (void)voters, (void)now;
	return (struct force_plan){.verdict = FORCE_DISABLED, .who = NO_MEMBER};
}
