/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Brief reports of roles: which members may get them, and what they mean.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/member.h"

/* Whether every member that counts this one's pages reads brief reports and has its list. */
bool listed_by_all(const struct member *m, struct instant now);
/* Whether the list has the role as the report describes it. */
bool listed_is_true(const struct member *m, uint8_t role, const struct role_report *report);

/* Makes of a report of the page what it would be if it had been sent in full. False: it is brief,
 * and this member has another list. It is skipped then, as if its page were lost, and the next ones
 * will not be brief: this member says which list it has. */
bool listed_in_full(const struct member *m, const struct heartbeat *page,
                    const struct role_report *said, struct role_report *full);
/* Whether no report of the page has to be skipped. */
bool listed_are_known(const struct member *m, const struct heartbeat *page);
