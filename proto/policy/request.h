/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How commands and their answers travel in heartbeats.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* The `detail` of an answer that refuses a seed or a witness's request. A member that does not know
 * a detail ignores it, whereas it would refuse the whole heartbeat for an unknown verdict. */
enum refusal {
	REFUSAL_PLAIN,
	REFUSAL_USER_DATA, /* VERDICT_DATA_EXISTS: the target may have user data */
	REFUSAL_BLANK,     /* VERDICT_DATA_EXISTS: the role has had data, and the target has none */
	REFUSAL_WITNESS,   /* VERDICT_UNSUPPORTED: only a node may ask for this */
};

struct asked {
	uint64_t requester;
	const struct request *request;
};
void request_submit(struct step *step, const struct event *event);
void request_hear_answers(struct step *step, const struct heartbeat *page);
/* Returns false while a daemon that has just started waits to hear the other members; no command is
 * carried out then. Otherwise sends the requests that were typed meanwhile, and returns true. */
bool request_release_held(struct step *step);
/* Times out requests, and forgets answers that have arrived. */
void request_expire(struct step *step);
/* Returns true if some reachable member has a request of this kind for the role. */
bool request_is_pending(const struct member *m, uint8_t role, enum request_kind kind,
                        struct instant now);
/* Returns true if some member asks to seed the role, an index in the setup, from this node's
 * copy. */
bool request_seeds_here(const struct member *m, uint8_t role, struct instant now);
/* Returns true if some member asks to start the role, or to seed it from this node's copy. An
 * operator is waiting then, so other waits are skipped. */
bool request_wants_owner(const struct member *m, uint8_t role, struct instant now);
void request_answer(struct step *step, const struct answer *answer);
/* Returns true if the request comes from a witness, and this member takes it only from a node. */
bool request_is_forbidden(const struct member *m, const struct asked *asked);
bool request_is_answered(const struct member *m, const struct asked *asked);
/* Returns the `follows` value for a request that is meant for this epoch and this incarnation of
 * the role's owner. */
uint64_t restart_follows(uint64_t epoch, uint32_t incarnation);
/* Returns the `follows` value for a request that is meant for this incarnation of the target node.
 * The value is never 0. */
uint64_t incarnation_follows(uint32_t incarnation);
/* Returns true if the peer's requests are recent enough to count. A later page without the requests
 * may be fresh when they have long been withdrawn. */
bool requests_are_fresh(const struct member *m, uint8_t peer, struct instant now);
