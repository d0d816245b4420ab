/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tries the store of a passive witness as the daemon uses it: from another process, as the same
 * user. For commands; blocks, for a limited time.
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

/* Makes the store that of the cluster, or finds out that it is (*is_new false), and sets its id in
 * the configuration. CODE_EXISTS: it is that of another cluster. */
enum code trial_identify(struct config *config, uint8_t witness, bool *is_new, struct error *error);
/* Takes the identity away that was just given. */
void trial_disown(const struct config *config, uint8_t witness);
/* Writes the first votes of a store that nobody has used. */
enum code trial_begin(const struct config *config, uint8_t witness, struct witness_votes *votes,
                      const struct secret_key *secret, struct error *error);
/* Reads the votes of this member so many times, the last time into *newest; changes nothing. */
enum code trial_read(const struct config *config, uint8_t witness, unsigned times,
                     struct trial_times *took, struct store_message *newest, struct error *error);
/* Lets two processes replace the same value at the same time, `times` times, beside the votes.
 * CODE_INVALID: once, not exactly one succeeded, so two nodes could have the vote at a time. */
enum code trial_race(const struct config *config, uint8_t witness, unsigned times,
                     struct trial_times *took, struct error *error);
