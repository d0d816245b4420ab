/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Puts the question of one probe and waits for the answer, however long that takes. For a process
 * of its own, which the daemon ends when it has waited enough: what blocks here, and every byte
 * that comes back, is nobody else's concern. Knows no resource.
 */
#pragma once

#include "config/probe.h"
#include "proto/base/error.h"

/* CODE_OK: the answer is as it should be. Else the sentence says what it is, or why there is none.
 */
enum code probe_ask(enum probe_kind kind, const struct probe_question *question,
                    struct error *error);

/* One function for each kind, with the same contract. */
enum code probe_ask_tcp(const struct probe_question *question, struct error *error);
enum code probe_ask_file(const struct probe_question *question, struct error *error);
enum code probe_ask_key(const struct probe_question *question, struct error *error);
enum code probe_ask_http(const struct probe_question *question, struct error *error);
enum code probe_ask_tls(const struct probe_question *question, struct error *error);
/* Whether this host has what the last two need. */
enum code probe_ask_is_possible(struct error *error);
