/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Logs refused datagrams, at most one line for each member and reason in ten seconds: a flood must
 * not fill the log, and a wrong key must not go unnoticed.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "proto/base/error.h"
#include "proto/base/setup.h"
#include "proto/wire/admission.h"

struct log;

struct refused_log {
	struct log *log; /* borrowed until refused_log_close, as are `setup` and `admission` */
	const struct setup *setup;         /* provides the names of members */
	const struct admission *admission; /* holds the counters of refused datagrams */
	uv_timer_t timer;
	uint64_t logged[MEMBERS_MAX][REFUSALS];
	uint64_t logged_strangers[REFUSALS];
	/* the error of the last page that was authentic but malformed */
	char malformed[ERROR_TEXT_BYTES];
};

/* Starts logging refused datagrams. The arguments are borrowed until refused_log_close. */
void refused_log_open(struct refused_log *refused_log, uv_loop_t *loop, struct log *log,
                      const struct setup *setup, const struct admission *admission);
void refused_log_malformed(struct refused_log *refused_log, const char *text);
void refused_log_close(struct refused_log *refused_log);
