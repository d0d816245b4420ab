/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What happens to this member as entries of the journal: one function for each source. Decides
 * nothing, and writes no file itself. failoverd-status(5) lists the events under JOURNAL.
 */
#pragma once

#include "config/config.h"
#include "daemon/observe/journal/journal.h"
#include "daemon/resource/callbacks.h"
#include "proto/member.h"

/* --- context:
 * What the member knew when it made a decision, as an entry that follows the decision in the
 * journal. Only `why` needs it, so neither the log nor the recordings have it.
 */

/* Writes the context of the decision, if it has any. `role`: the index of its role; role_count of
 * the setup: none. */
void journal_context(struct journal *journal, const struct member *member, const struct note *note,
                     uint8_t role);

/* The daemon begins to run. `is_crash_loop`: only to hand its roles over. */
void journal_begin(struct journal *journal, const struct config *config, bool is_crash_loop);
/* It ends as it should; `reason` is one word. */
void journal_end(struct journal *journal, const char *reason, const char *text);

/* A decision of the member; `text` is its line of the log. */
void journal_note(struct journal *journal, const struct member *member, const struct note *note,
                  const char *text);
/* A heartbeat of a later incarnation of `peer` has arrived; call this before the member sees it. */
void journal_restart(struct journal *journal, const struct member *member, uint8_t peer,
                     bool has_lost_memory);
/* The roles that `peer` last reported up, one bit each. */
uint64_t journal_roles_up(const struct member *member, uint8_t peer);
/* The member has seen a heartbeat of `peer`. `before`: journal_roles_up until then;
 * `interrupted`: those of them that lacked a critical resource. */
void journal_heard(struct journal *journal, const struct member *member, uint8_t peer,
                   uint64_t before, uint64_t interrupted);
void journal_resource(struct journal *journal, const struct config *config,
                      const struct resource_change *change);
/* A role cannot run on this host; `why` is a part of a sentence. */
void journal_unable(struct journal *journal, const struct config *config, uint8_t role,
                    const char *why);
