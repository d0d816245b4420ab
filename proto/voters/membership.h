/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The generation that this member is in: what membership.c offers to other steps of a member. Sets
 * of members are a bit for each index in setup.members. Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* After m->voters was read from the disk, if there is one. */
void chain_begin(struct member *m, const struct durable *durable);
/* Its newest page, before that replaces what is known of the sender. */
void chain_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Any page, afterwards. */
void chain_hear_section(struct step *step, uint8_t sender, const struct heartbeat *page,
                        struct instant fresh_until);
void chain_persisted(struct step *step, bool is_first);
void chain_update(struct step *step);
enum chain_word chain_word_of(const struct member *m);
void chain_say(const struct member *m, struct generation_report *report);

/* Writes m->chain.next, which counts when that is done. */
void chain_store(struct step *step);
void chain_enter(struct step *step, struct generation_id id, const struct forcing *forcing,
                 const struct voters *voters);

/* For people: the peer was in the same generation a moment ago, and one of the two has gone ahead.
 * That is no loss of the quorum. So a voter is reached if it counts, or is fresh and passing. */
bool chain_is_passing(const struct member *m, uint8_t peer, struct instant now);
bool chain_is_reached(const struct member *m, uint8_t member, struct instant now);

/* Those that are fresh in this generation, remember, and are not closed; no passive witness. */
uint16_t chain_present(const struct member *m, struct instant now);
bool chain_has_quorum(const struct member *m, struct instant now);
/* Sets m->quorum_seen, and logs when it changes. */
void chain_count_reached(struct step *step);
