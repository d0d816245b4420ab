/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Brief reports of roles: which members may get them, and what they mean.
 */
#pragma once

#include <stdint.h>

#include "proto/member.h"

/* Returns whether every member that counts this member's pages reads brief reports and has the same
 * role list. */
bool listed_by_all(const struct member *m, struct instant now);
/* Returns whether this member's role list has the role as the report describes it. */
bool listed_is_true(const struct member *m, uint8_t role, const struct role_report *report);

/* Expands the report `said` of a page into a full report. Returns false if the report is brief and
 * this member has a different role list. The report is then skipped as if its page were lost; the
 * sender's next reports will be full, because this member's pages say which list it has. */
bool listed_in_full(const struct member *m, const struct heartbeat *page,
                    const struct role_report *said, struct role_report *full);
/* Returns whether listed_in_full can expand every report of the page. */
bool listed_are_known(const struct member *m, const struct heartbeat *page);
