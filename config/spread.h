/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The nodes of a role whose section names none. The result is an ordinary list of nodes: the
 * protocol knows nothing of this.
 */
#pragma once

#include "config/rules.h"

/* Gives every role without nodes all of them, in an order that spreads these roles evenly. */
void spread_roles(struct setup *setup);

/* Of a role: it fails back, and states no preference. */
bool role_has_no_home(const struct subject *on, struct evidence *evidence);
