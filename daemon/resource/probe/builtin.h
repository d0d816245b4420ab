/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs one built-in probe and waits for its result without a time limit. It runs in its own
 * process, which the daemon kills when it is late; so neither blocking nor hostile input can affect
 * the daemon.
 */
#pragma once

#include "config/probe.h"
#include "proto/base/error.h"

/* The exit status of `failoverd internal probe` for CODE_UNSUPPORTED; "unknown" in the LSB. */
enum { PROBE_EXIT_CANNOT_RUN = 4 };

/* CODE_OK: the probe succeeded. CODE_UNSUPPORTED: this host could not ask, which proves nothing.
 * Otherwise the error describes the wrong answer, or why there is none. */
enum code probe_ask(enum probe_kind kind, const struct probe_question *question,
                    struct error *error);

enum code probe_ask_http(const struct probe_question *question, struct error *error);
enum code probe_ask_tls(const struct probe_question *question, struct error *error);
/* Whether this host has what the last two need. */
enum code probe_ask_is_possible(struct error *error);
