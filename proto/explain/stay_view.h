/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What people want to know of a follower that is down: why its family does not move for it.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/stay.h"
#include "proto/member.h"

struct stay_view {
	struct stay stay;
	uint8_t follower, leader; /* index in setup.roles; the leader is that of the whole family */
	uint8_t owner;            /* of the leader */
	struct span left;         /* with STAY_BACK_OFF */
};

/* `role` is of the setup. False: it is no follower that is down beside a running leader. */
bool member_view_stay(const struct member *m, uint8_t role, struct instant now,
                      struct stay_view *view);

enum { STAY_TEXT_BYTES = 512 };

const char *stay_word(enum stay_reason reason);
/* A whole sentence: "ip stays on alpha without web: beta is in quarantine". */
void stay_text(const struct setup *setup, const struct stay_view *view, char out[STAY_TEXT_BYTES]);
