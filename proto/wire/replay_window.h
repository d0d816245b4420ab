/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replay protection: the newest page of a peer, and which of the LOSS_WINDOW before it were heard.
 * Each page counts once. A late page still counts, because pages may overtake each other; but its
 * report on a role counts only if no newer page had one (receive.c), so nothing is ever taken back.
 */
#pragma once

#include <stdint.h>

#include "proto/wire/heartbeat.h"

struct replay_window {
	struct stamp newest;
	uint64_t window; /* bit i: newest.seq - i was heard, or counts as heard */
};

/* Returns whether the page with this stamp has certainly not been heard before. */
bool replay_window_is_news(const struct replay_window *heard, struct stamp stamp);
/* Adds a new page. */
void replay_window_add(struct replay_window *heard, struct stamp stamp);
/* Returns a window in which every page up to `newest` counts as heard. */
struct replay_window replay_window_up_to(struct stamp newest);
