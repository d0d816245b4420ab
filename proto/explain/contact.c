/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges the contact with a member by its last page; see contact.h.
 */
#include "proto/explain/contact.h"

#include "proto/state/peers.h"

enum contact contact_of(const struct member *m, uint8_t peer, const struct peer_view *view,
                        struct instant now)
{
	const struct peer *other = &m->peers[peer];
	if (peer == m->setup->self)
		return CONTACT_SELF;
	if (view->fresh)
		return CONTACT_UP;
	if (!view->ever)
		return CONTACT_NEVER;
	if (view->leaving)
		return CONTACT_LEFT;
	/* A page that was fresh when it arrived shows that its sender heard this member. It stops
	 * being fresh a little before the sender stops being heard. */
	if (!view->heard || m->setup->members[peer].is_passive ||
	    instant_before(other->heard_at, other->fresh_until))
		return CONTACT_SILENT;
	return instant_before(now, peer_connecting_until(m, peer)) ? CONTACT_CONNECTING
	                                                           : CONTACT_ONE_WAY;
}

const char *contact_word(enum contact contact)
{
	static const char *const words[] = {
	    [CONTACT_SELF] = "self",         [CONTACT_UP] = "up",
	    [CONTACT_CONNECTING] = "silent", [CONTACT_ONE_WAY] = "one-way",
	    [CONTACT_LEFT] = "silent",       [CONTACT_SILENT] = "silent",
	    [CONTACT_NEVER] = "never-heard",
	};
	return words[contact];
}
