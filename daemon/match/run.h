/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the commands of matches, one at a time, and digests what they print. Knows no other members.
 */
#pragma once

#include <sodium.h>
#include <stdbool.h>
#include <uv.h>

#include "daemon/base/timer.h"
#include "daemon/match/look.h"
#include "daemon/platform/platform.h"
#include "daemon/run/program.h"

struct match_run {
	uv_loop_t *loop; /* borrowed, as is `context` */
	void *context;
	/* Called from the loop; may start the next. */
	void (*ended)(void *context, const struct match_content *content);

	struct timer *limit;     /* owned, as is the next */
	struct program *program; /* NULL: none runs */
	bool is_late, is_cut;
	crypto_generichash_state hash;
	bool is_own; /* this program runs, and says in a line what is wrong */
	char said[ERROR_TEXT_BYTES];
};

enum code match_run_open(struct match_run *run, uv_loop_t *loop, void *context,
                         void (*ended)(void *context, const struct match_content *content),
                         struct error *error);
/* Runs the command of a match, its program with --version, or a check of its private key. `user`
 * NULL: as this process. */
enum code match_run_start(struct match_run *run, const struct config_match *match,
                          const struct user *user, struct error *error);
/* Kills what runs. Accepts one that is not open. */
void match_run_close(struct match_run *run);
