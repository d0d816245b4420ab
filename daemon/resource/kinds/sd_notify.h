/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state that a program reports through sd_notify(3). Does no I/O.
 */
#pragma once

#include "daemon/resource/resource.h"

enum sd_notify_phase {
	SD_NOTIFY_NOTHING,
	SD_NOTIFY_READY,
	SD_NOTIFY_RELOADING,
	SD_NOTIFY_STOPPING
};

/* What a program has reported through sd_notify(3). All zero before its first message. */
struct sd_notify_state {
	enum sd_notify_phase phase;
	char status[DETAIL_BYTES - 24]; /* the program's STATUS= text, or "" */
};

/* Parses a message of NAME=value lines into `says`. Unknown names are skipped, as systemd's manual
 * requires. */
void sd_notify_parse(struct sd_notify_state *says, const char *message);
/* Describes the reported state, such as "reloading: 3 of 7 files", or writes "". */
void sd_notify_describe(const struct sd_notify_state *says, char out[DETAIL_BYTES]);
