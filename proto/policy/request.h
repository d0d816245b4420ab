/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How commands and their answers travel in heartbeats.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

struct asked {
	uint64_t requester;
	const struct request *request;
};
void request_submit(struct step *step, const struct event *event);
void request_hear_answers(struct step *step, const struct heartbeat *page);
/* False while a daemon that has just started waits to hear the others: no command is carried out
 * then. Otherwise sends what was typed meanwhile. */
bool request_release_held(struct step *step);
/* Times out requests, and forgets answers that have arrived. */
void request_expire(struct step *step);
/* Some reachable member asks for `kind` on this role. */
bool request_is_pending(const struct member *m, uint8_t role, enum request_kind kind,
                        struct instant now);
/* Of a role of the setup: some member asks to seed it from the copy of this node. */
bool request_seeds_here(const struct member *m, uint8_t role, struct instant now);
/* That, or to start it: the operator is waiting, so nothing else is waited for. */
bool request_wants_owner(const struct member *m, uint8_t role, struct instant now);
void request_answer(struct step *step, const struct answer *answer);
bool request_is_answered(const struct member *m, const struct asked *asked);
/* The `follows` of a request that is meant for this epoch and this incarnation of its owner. */
uint64_t restart_follows(uint64_t epoch, uint32_t incarnation);
/* The `follows` of a request that is meant for this incarnation of its target. It is never 0. */
uint64_t incarnation_follows(uint32_t incarnation);
/* Whether the requests of a peer count. A later page without them may be fresh when they have long
 * been withdrawn. */
bool requests_are_fresh(const struct member *m, uint8_t peer, struct instant now);
