/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs one built-in probe and waits for its result without a timeout. The probe runs in its own
 * process, which the daemon kills when it is late, so neither blocking nor hostile input can affect
 * the daemon.
 */
#pragma once

#include <uv.h>

#include "config/probe.h"
#include "proto/base/error.h"

/* The exit status of `failoverd internal probe` for CODE_UNSUPPORTED; "unknown" in the LSB. */
enum { PROBE_EXIT_CANNOT_RUN = 4 };
/* The exit status for CODE_DENIED from an http or tls probe. */
enum { PROBE_EXIT_UNTRUSTED = 5 };

/* Runs the probe. Returns CODE_OK if it succeeded, and CODE_UNSUPPORTED if this host could not run
 * it, which proves nothing. Any other error describes the wrong answer, or why there was none. */
enum code probe_ask(enum probe_kind kind, const struct probe_question *question,
                    struct error *error);

/* Returns whether the libuv error is a shortage on the probing host, and so says nothing about the
 * resource. */
static inline bool probe_is_local_shortage(int failed)
{
	return failed == UV_EMFILE || failed == UV_ENFILE || failed == UV_ENOBUFS ||
	       failed == UV_ENOMEM;
}

enum code probe_ask_tcp(const struct probe_question *question, struct error *error);
/* These return CODE_DENIED only if another host has a certificate that cannot be verified. */
enum code probe_ask_http(const struct probe_question *question, struct error *error);
enum code probe_ask_tls(const struct probe_question *question, struct error *error);
/* Checks that this host has what probe_ask_http and probe_ask_tls need. */
enum code probe_ask_is_possible(struct error *error);
