/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a running cluster must consider when it changes from one configuration to another: whether
 * members still hear each other, what cannot change at all, and roles that are dropped while they
 * run.
 */
#pragma once

#include "config/config.h"

enum { CUT_OFF_WHY_BYTES = 400 };

/* Whether a member using `before` would lose contact with `member` (an index into `after`), in
 * either direction. If so, `why` says what changed and what to do. A new member is never cut
 * off. */
bool cut_off_is(const struct config *before, const struct config *after, uint8_t member,
                char why[CUT_OFF_WHY_BYTES]);

/* Whether the member called `self` would refuse its stored state under `after`, because it or the
 * cluster was renamed. after->setup.self is NO_MEMBER if its key cannot be read. */
bool cut_off_loses_state(const struct config *before, const struct config *after, const char *self,
                         char why[CUT_OFF_WHY_BYTES]);

/* What the cluster would lose if a member were removed. */
struct cut_off_stake {
	bool may_vote; /* the member may vote, and its vote would be missed */
	bool owns;     /* the member owns a role */
};

/* Whether `after` renames `member` (an index into `before`), or removes it although something is at
 * stake. */
bool cut_off_is_dropped(const struct config *before, const struct config *after, uint8_t member,
                        struct cut_off_stake stake, char why[CUT_OFF_WHY_BYTES]);

/*
 * Keeps role `index` of `before` in `config` as a retired role (setup_role.retired), for a member
 * that still runs the role but may no longer own it. The role retains its hook and, if they fit,
 * its resources. If `config` has a role of that name for other nodes, those nodes are kept. Does
 * nothing if `config` lists setup.self for the role. Returns false if there is no room.
 */
bool config_retire(struct config *config, const struct config *before, uint8_t index);
