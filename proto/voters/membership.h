/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Membership change: the generation of voters that this member is in. Sets of members have a bit
 * for each index in setup.members.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* After m->voters was read from the disk, if there is one. */
void membership_begin(struct member *m, const struct durable *durable, const struct kept *kept);
/* Its newest page, before that replaces what is known of the sender. */
void membership_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
/* Any page, afterwards. */
void membership_hear_section(struct step *step, uint8_t sender, const struct heartbeat *page,
                             struct instant fresh_until);
void membership_persisted(struct step *step);
void membership_update(struct step *step);
void membership_fill_report(const struct member *m, struct generation_report *report);

/* Writes m->membership.next, which counts when that is done. */
void membership_store(struct step *step);
void membership_enter(struct step *step, uint64_t cluster_id, struct generation_id id,
                      const struct forcing *forcing, const struct voters *voters);
/* The same with this node as the only voter, and settled; see two_node.c for when it may. */
void membership_continue_alone(struct step *step, struct generation_id id,
                               const struct forcing *forcing);

/* For display: the peer was in the same generation a moment ago, and one of the two has gone ahead.
 * That is no loss of the quorum. So a voter is reached if it counts, or is fresh and passing;
 * but not while it has not opened a forced generation. */
bool membership_is_passing(const struct member *m, uint8_t peer, struct instant now);
bool membership_is_reached(const struct member *m, uint8_t member, struct instant now);

/* Those that are fresh in this generation, remember, and are not closed; no passive witness. */
uint16_t membership_present(const struct member *m, struct instant now);
bool membership_has_quorum(const struct member *m, struct instant now);
/* The members on hosts, voters or not, that are not fresh in this generation. */
uint16_t membership_absent(const struct member *m, struct instant now);
/* No member is absent, so none is left that could act in another generation. */
bool membership_is_complete(const struct member *m, struct instant now);
/* The voters that report a lost state from across NAT. They may be clones, so only a majority
 * replaces them. */
uint16_t membership_doubted(const struct member *m, struct instant now);
/* Whether these members, which have their state, can choose the next generation. */
bool membership_is_quorum(const struct member *m, uint16_t members, struct instant now);
/* Sets m->quorum_seen, and logs when it changes. */
void membership_count_reached(struct step *step);
