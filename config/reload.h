/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether members that use one configuration and members that use another one hear each other, as
 * they have to while a cluster changes from one to the other, and what else cannot change while it
 * runs. Knows no cluster.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"

enum { CUT_OFF_WHY_BYTES = 400 };

/* Whether a member that uses `before` does not hear `member` (an index of `after`) with what that
 * says of it, or the other way round; then `why` says what has changed, and what to do. A member
 * that `before` does not have is not cut off: it was not heard. */
bool cut_off_is(const struct config *before, const struct config *after, uint8_t member,
                char why[CUT_OFF_WHY_BYTES]);

/* Whether the member called `self` would refuse its stored state with `after`, because it or the
 * cluster has another name there. after->setup.self is NO_MEMBER where its key cannot be read. */
bool cut_off_loses_state(const struct config *before, const struct config *after, const char *self,
                         char why[CUT_OFF_WHY_BYTES]);

/* What the cluster loses with a member. */
struct cut_off_stake {
	bool may_vote; /* and its vote would be missed */
	bool owns;     /* a role */
};

/* Whether `after` has `member` (an index of `before`) under another name, or lacks it although
 * something is at stake. */
bool cut_off_is_dropped(const struct config *before, const struct config *after, uint8_t member,
                        struct cut_off_stake stake, char why[CUT_OFF_WHY_BYTES]);

/* --- retire:
 * A role of an earlier configuration put beside those of the present one, as it was, for the member
 * that still has it up and may not own it any more. Knows neither how that is known nor what
 * becomes of the role.
 */

/*
 * Makes role `index` of `before` a retired role of `config` (setup_role.retired), with the hook
 * and, if there is room, the resources that it had. A role of that name that `config` has for other
 * nodes keeps those nodes. Nothing happens to a role that `config` lists setup.self for. False:
 * there is no room for it.
 */
bool config_retire(struct config *config, const struct config *before, uint8_t index);
