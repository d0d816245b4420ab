/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How this member is in contact with another, for display. A member that is heard but not fresh
 * may have died, left or restarted a moment ago, so its link is called one-way only on evidence.
 */
#pragma once

#include "proto/member.h"

enum contact {
	CONTACT_SELF,
	CONTACT_UP,
	CONTACT_CONNECTING, /* it is heard again, and may not have heard this member yet */
	CONTACT_ONE_WAY,
	CONTACT_LEFT, /* its daemon has said that it shuts down */
	CONTACT_SILENT,
	CONTACT_NEVER,
};

/* `view` is that of `peer` at `now`. */
enum contact contact_of(const struct member *m, uint8_t peer, const struct peer_view *view,
                        struct instant now);
/* Returns the word for `members[].state` in the status, which has no word of its own for a member
 * that has left or is connecting. */
const char *contact_word(enum contact contact);
