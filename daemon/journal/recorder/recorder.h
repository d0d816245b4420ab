/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The flight recorder: writes every input of the member to two files in the state directory, so
 * that `failoverd replay` can show later why it decided as it did. The loop only copies what has
 * changed; a slow or full disk causes a gap in the recording and nothing else. If the process is
 * killed, decisions older than a quarter of a second are on disk; while nothing is decided, the
 * last four seconds of heartbeats may be missing.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/io/log.h"
#include "proto/member.h"
#include "proto/state/effect.h"
#include "proto/state/event.h"

/* The current and the previous file in the state directory. */
#define RECORDING     "recording"
#define RECORDING_OLD "recording.old"
/* The two files that the previous release has left. */
#define RECORDING_PREVIOUS     "recording.previous"
#define RECORDING_PREVIOUS_OLD "recording.previous.old"

struct recorder;

struct recorder_settings {
	uv_loop_t *loop;             /* `loop` and `member` are borrowed until closed */
	const struct member *member; /* in the state in which member_init has left it */
	struct log *log;
	const char *state_dir;
};

enum code recorder_open(struct recorder **recorder, const struct recorder_settings *settings,
                        struct error *error);

/* The functions below accept NULL for the recorder. */

/* Gives the recorder the datagram body of the heartbeat that is about to be stepped. */
void recorder_hear(struct recorder *recorder, const uint8_t *body, size_t length);
/* Records a step. Call it after the step, before its effects are carried out. */
void recorder_step(struct recorder *recorder, const struct event *event,
                   const struct effects *effects);
/* Records a call of member_next_page at `now`. `page` is NULL if there was no page. */
void recorder_page(struct recorder *recorder, struct instant now, const struct heartbeat *page);
/* These record calls of member_set_timing and member_prolong. Call them afterwards. */
void recorder_timing(struct recorder *recorder, struct timing timing);
void recorder_prolong(struct recorder *recorder, struct span lease);

/* Writes what is left before the process aborts. Blocks on the disk for a second at most. */
void recorder_finish(struct recorder *recorder);
/* Writes what is left, and frees the recorder once the thread is done. */
void recorder_close(struct recorder *recorder);
