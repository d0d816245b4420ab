/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Members with the same list of roles omit what the list says. The list is named by a digest of all
 * that is left out, so a receiver never fills in anything else than the sender meant.
 */
#include "proto/state/listed.h"

enum {
	UNHEARD_MS = TIMING_MAX_MS, /* the longest lease that a page may declare */
};

/*
 * Brief reports need every member that may count our pages to have our list of roles.
 * A member that finds no roles on a fresh page must not conclude that this member knows nothing of
 * them, and so treat used epochs as free (epochs.c). A page is fresh only for a member that it
 * echoes, until a lease after that member sent the echoed page. So every member counts that was
 * heard within the longest possible lease, or may have been heard by an earlier incarnation of this
 * process, whose echoes are kept.
 */
bool listed_by_all(const struct member *m, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		struct instant heard_at = instant_later(peer->heard_at, m->started_at);
		if (p == m->setup->self || peer->heard.incarnation == 0 ||
		    instant_reached(now, instant_plus(heard_at, span_ms(UNHEARD_MS))))
			continue;
		if (peer->roles_id != m->roles_id)
			return false;
	}
	return true;
}

bool listed_is_true(const struct member *m, uint8_t role, const struct role_report *report)
{
	if (role >= m->setup->role_count)
		return false;
	const struct identities *listed = &m->setup->roles[role].identities;
	return report->claim == CLAIM_NONE ||
	       (release_is_gated(report->release) == m->setup->roles[role].is_gated &&
	        identities_cover(listed, &report->identities) &&
	        identities_cover(&report->identities, listed));
}

static bool is_known(const struct member *m, const struct heartbeat *page,
                     const struct role_report *said)
{
	return said->number == 0 ||
	       (page->roles_id == m->roles_id && said->number <= m->setup->role_count);
}

bool listed_are_known(const struct member *m, const struct heartbeat *page)
{
	for (uint8_t i = 0; i < page->role_count; i++)
		if (!is_known(m, page, &page->roles[i]))
			return false;
	return true;
}

bool listed_in_full(const struct member *m, const struct heartbeat *page,
                    const struct role_report *said, struct role_report *full)
{
	if (!is_known(m, page, said))
		return false;
	*full = *said;
	if (said->number == 0)
		return true;
	const struct setup_role *role = &m->setup->roles[said->number - 1];
	full->number = 0;
	full->role = role->id;
	full->definition = said->is_candidate ? role->definition : 0;
	if (said->claim != CLAIM_NONE && role->is_gated)
		full->release = span_ms(GATED_RELEASE_MS);
	full->identities = (struct identities){0};
	if (said->is_candidate && said->claim != CLAIM_NONE)
		full->identities = role->identities;
	return true;
}
