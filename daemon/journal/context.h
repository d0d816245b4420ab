/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the member knew when it made a decision, as an entry that follows the decision in the
 * journal. Only `why` needs it, so neither the log nor the recordings have it.
 */
#pragma once

#include "daemon/journal/journal.h"
#include "proto/member.h"

/* Writes the context of the decision, if it has any. `role`: the index of its role; role_count of
 * the setup: none. */
void journal_context(struct journal *journal, const struct member *member, const struct note *note,
                     uint8_t role);
