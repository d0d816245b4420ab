/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a program says of itself by sd_notify(3). Pure. Knows neither who sent a message nor what
 * follows from it.
 */
#pragma once

#include "daemon/resource/resource.h"

enum says_phase { SAYS_NOTHING, SAYS_READY, SAYS_RELOADING, SAYS_STOPPING };

/* All zero: it has said nothing yet. */
struct says {
	enum says_phase phase;
	char status[DETAIL_BYTES - 24]; /* in its words, "" for none */
};

/* Lines of "NAME=value". What is not known here is skipped, as the manual of systemd wants it. */
void says_hear(struct says *says, const char *message);
/* For people, "" where there is nothing to tell: "reloading: 3 of 7 files". */
void says_text(const struct says *says, char out[DETAIL_BYTES]);
