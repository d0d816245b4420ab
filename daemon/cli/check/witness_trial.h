/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests the store of a passive witness the way the daemon uses it: from a helper process, as the
 * same user. For commands; blocks for a limited time.
 */
#pragma once

#include "config/config.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/record/witness_votes.h"

struct store_message;

struct trial_times {
	struct span usual, longest; /* the first is the median */
};

/* Assigns the store to the cluster, or finds it assigned (*is_new false), and sets its id in the
 * configuration. CODE_EXISTS: it belongs to another cluster. */
enum code trial_identify(struct config *config, uint8_t witness, bool *is_new, struct error *error);
/* Removes the identity that was just assigned. */
void trial_disown(const struct config *config, uint8_t witness);
/* Writes the first votes of an unused store. */
enum code trial_begin(const struct config *config, uint8_t witness, struct witness_votes *votes,
                      const struct secret_key *secret, struct error *error);
/* Reads the votes of this member so many times, the last time into *newest; changes nothing. */
enum code trial_read(const struct config *config, uint8_t witness, unsigned times,
                     struct trial_times *took, struct store_message *newest, struct error *error);
/* Lets two processes replace the same value at the same time, `times` times, beside the votes.
 * CODE_INVALID: once, not exactly one succeeded, so two nodes could have the vote at a time. */
enum code trial_race(const struct config *config, uint8_t witness, unsigned times,
                     struct trial_times *took, struct error *error);
