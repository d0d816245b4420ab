/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns what happens to this member into journal entries, with one function for each source.
 * failoverd-status(5) lists the events under JOURNAL.
 */
#pragma once

#include "config/config.h"
#include "daemon/journal/journal.h"
#include "daemon/resource/callbacks.h"
#include "proto/cause/causes.h"
#include "proto/member.h"

/* Returns how the previous daemon ended, judging by its last entry and by the watchdog `device`. */
enum last_exit journal_last_exit(const struct journal *journal, const char *device);
/* Journals the daemon's start. */
void journal_begin(struct journal *journal, const struct config *config, enum last_exit ending);
/* Journals an orderly exit of the daemon; `reason` is one word. */
void journal_end(struct journal *journal, const char *reason, const char *text);

/* Journals a decision of the member; `text` is the decision's log line. */
void journal_decision(struct journal *journal, const struct member *member,
                      const struct decision *decision, const char *text);
/* Journals a restart of `peer`. Call this when a heartbeat of a later incarnation has arrived,
 * before the member sees it. */
void journal_restart(struct journal *journal, const struct member *member, uint8_t peer,
                     bool has_lost_memory);
/* The roles that `peer` last reported up, one bit each. */
uint64_t journal_roles_up(const struct member *member, uint8_t peer);
/* Journals role changes after the member has processed a heartbeat of `peer`. `before` is the
 * result of journal_roles_up before that heartbeat, and `interrupted` has those of its roles that
 * lacked a critical resource. */
void journal_heartbeat(struct journal *journal, const struct member *member, uint8_t peer,
                       uint64_t before, uint64_t interrupted);
void journal_resource(struct journal *journal, const struct config *config,
                      const struct resource_change *change);
/* Journals that a role cannot run on this host; `why` is a part of a sentence. */
void journal_unable(struct journal *journal, const struct config *config, uint8_t role,
                    const char *why);
