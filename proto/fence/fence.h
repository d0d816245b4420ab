/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fencing (STONITH): which node may be switched off, and what follows when it is.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* `peer` is the newest owner of a fenced role that this member has heard itself, and has not said
 * since that it let go. */
bool fence_is_last_owner(const struct member *m, uint8_t role, uint8_t peer);
void fence_update(struct step *step);
void fence_ended(struct step *step, const struct event *event);
/* An agent that was asked at `asked_at` confirms that `member`, then in this incarnation, is off:
 * frees the votes, and informs the others. */
void fence_confirm(struct step *step, uint8_t member, uint32_t incarnation,
                   struct instant asked_at);
/* How long an agent is left alone after so many failures in a row. */
struct span fence_again_after(uint8_t failures);
/* The node that may be fenced now so that this one can acquire the role; NO_MEMBER: none. It holds
 * for this step, and fence_update acts on it if policy sets role.fence_due. */
uint8_t fence_aim(struct step *step, uint8_t role);

void fence_learn(struct step *step, const struct fence_news *news);
/* A page that is fresh: what it says of others that were switched off, and what it shows of the
 * incarnation of its sender. `echoed_at`: it has heard what this member sent then. */
void fence_hear(struct step *step, uint8_t sender, const struct heartbeat *page,
                struct instant echoed_at);
bool fence_has_news(const struct member *m, struct instant now);
void fence_fill_page(const struct member *m, struct instant now, struct heartbeat *page);
/* This member says that what the holder of `report` is promised there, unchanged since `since`,
 * is void. */
bool fence_covers(const struct member *m, const struct role_report *report, struct instant since,
                  struct instant now);

/* Whether reports of that member count for the role: it must be able to take the role itself. */
bool fence_may_report(const struct member *m, uint8_t role, uint8_t reporter);
/* The age that a report gives for the moment `then`, in milliseconds, rounded up. */
uint32_t fence_ago_ms(struct instant now, struct instant then);
/* The earliest local time that such an age can mean, on a page that echoes what this member sent at
 * `echoed_at`. */
struct instant fence_earliest(struct instant echoed_at, uint32_t ago_ms);
