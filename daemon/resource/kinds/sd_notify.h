/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state that a program reports through sd_notify(3). Pure.
 */
#pragma once

#include "daemon/resource/resource.h"

enum sd_notify_phase {
	SD_NOTIFY_NOTHING,
	SD_NOTIFY_READY,
	SD_NOTIFY_RELOADING,
	SD_NOTIFY_STOPPING
};

/* All zero: no message yet. */
struct sd_notify_state {
	enum sd_notify_phase phase;
	char status[DETAIL_BYTES - 24]; /* in its words, "" for none */
};

/* Lines of "NAME=value". What is unknown here is skipped, as the manual of systemd wants it. */
void sd_notify_parse(struct sd_notify_state *says, const char *message);
/* A description such as "reloading: 3 of 7 files", or "". */
void sd_notify_describe(const struct sd_notify_state *says, char out[DETAIL_BYTES]);
