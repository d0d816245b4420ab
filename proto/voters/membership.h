/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Membership change: the generation of voters that this member is in. Sets of members have a bit
 * for each index in setup.members.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Initializes the membership. Call it after m->voters was read from the stored state, if any. */
void membership_begin(struct member *m, const struct durable *durable, const struct kept *kept);
/* Processes the sender's newest page. Call it before that page replaces what is known of the
 * sender. */
void membership_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Processes the generation section of any page, after the sender's state was updated. */
void membership_hear_section(struct step *step, uint8_t sender, const struct heartbeat *page,
                             struct instant fresh_until);
void membership_persisted(struct step *step);
void membership_update(struct step *step);
void membership_fill_report(const struct member *m, struct generation_report *report);

/* Begins to write m->membership.next, which takes effect once it is on disk. */
void membership_store(struct step *step);
void membership_enter(struct step *step, uint64_t cluster_id, struct generation_id id,
                      const struct forcing *forcing, const struct voters *voters);
/* Enters a generation with this node as the only voter, already settled. two_node.c says when that
 * is allowed. */
void membership_continue_alone(struct step *step, struct generation_id id,
                               const struct forcing *forcing);

/* For display: a peer is passing if it was in the same generation a moment ago, and either it or
 * this member has gone ahead. That is no loss of the quorum. So a voter is reached if it counts, or
 * is fresh and passing; but not while it has not opened a forced generation. */
bool membership_is_passing(const struct member *m, uint8_t peer, struct instant now);
bool membership_is_reached(const struct member *m, uint8_t member, struct instant now);

/* Returns the members that are fresh in this generation, have their state, and are not closed. A
 * passive witness is never included. */
uint16_t membership_present(const struct member *m, struct instant now);
bool membership_has_quorum(const struct member *m, struct instant now);
/* Returns the members, voters or not, that run on hosts and are not fresh in this generation. */
uint16_t membership_absent(const struct member *m, struct instant now);
/* Returns whether no member is absent, so that none could act in another generation. */
bool membership_is_complete(const struct member *m, struct instant now);
/* Returns the reachable voters that have lost their state. */
uint16_t membership_lost(const struct member *m, struct instant now);
/* Returns the voters that report a lost state from across NAT. They may be clones, so only a
 * majority replaces them. */
uint16_t membership_doubted(const struct member *m, struct instant now);
/* Returns whether these members, which have their state, can choose the next generation. */
bool membership_is_quorum(const struct member *m, uint16_t members, struct instant now);
/* Sets m->quorum_seen, and logs when it changes. */
void membership_count_reached(struct step *step);
