/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fencing (STONITH): which node may be switched off, and what follows when it is.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns whether `peer` is the newest owner of a fenced role that this member has heard directly,
 * and has not reported a release since. */
bool fence_is_last_owner(const struct member *m, uint8_t role, uint8_t peer);
void fence_update(struct step *step);
void fence_ended(struct step *step, const struct event *event);
/* Records that a fence agent, asked at `asked_at`, has confirmed that `member` in this incarnation
 * is off. Frees the votes, and informs the other members. */
void fence_confirm(struct step *step, uint8_t member, uint32_t incarnation,
                   struct instant asked_at);
/* Returns how long to wait before a fence agent is run again after `failures` failures in a row. */
struct span fence_again_after(uint8_t failures);
/* Returns the node that may be fenced now so that this node can acquire the role, or NO_MEMBER. The
 * result is valid for this step, and fence_update acts on it if policy sets role.fence_due. */
uint8_t fence_aim(struct step *step, uint8_t role);

void fence_learn(struct step *step, const struct fence_news *news);
/* Processes a fresh page: its reports of fenced members, and the incarnation of its sender. The
 * page echoes what this member sent at `echoed_at`. */
void fence_hear(struct step *step, uint8_t sender, const struct heartbeat *page,
                struct instant echoed_at);
bool fence_has_news(const struct member *m, struct instant now);
void fence_fill_page(const struct member *m, struct instant now, struct heartbeat *page);
/* Returns whether this member reports a power-off that voids the vote in `report`, which has been
 * unchanged since `since`. */
bool fence_covers(const struct member *m, const struct role_report *report, struct instant since,
                  struct instant now);

/* Returns whether the power-off reports of `reporter` count for the role. They do only if the
 * reporter can take the role itself. */
bool fence_may_report(const struct member *m, uint8_t role, uint8_t reporter);
/* Returns the age of the moment `then` for a power-off report, in milliseconds, rounded up. */
uint32_t fence_ago_ms(struct instant now, struct instant then);
/* Returns the earliest local time that the reported age `ago_ms` can mean, on a page that echoes
 * what this member sent at `echoed_at`. */
struct instant fence_earliest(struct instant echoed_at, uint32_t ago_ms);
