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
	struct log *log;                   /* borrowed until closed, as are the next two */
	const struct setup *setup;         /* for the names of members */
	const struct admission *admission; /* the counters */
	uv_timer_t timer;
	uint64_t logged[MEMBERS_MAX][REFUSALS];
	uint64_t logged_strangers[REFUSALS];
	char malformed[ERROR_TEXT_BYTES]; /* the last page that was signed and not understood */
};

/* The arguments are borrowed until closed. */
void refused_log_open(struct refused_log *refused_log, uv_loop_t *loop, struct log *log,
                      const struct setup *setup, const struct admission *admission);
void refused_log_malformed(struct refused_log *refused_log, const char *text);
void refused_log_close(struct refused_log *refused_log);
