/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tests the store of a passive witness the way the daemon uses it: from a helper process, as the
 * same user. The functions are meant for CLI commands, and block for a limited time.
 */
#pragma once

#include "config/config.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/record/witness_votes.h"

struct store_message;

struct trial_times {
	struct span usual, longest; /* the median and the longest response time */
};

/* Assigns the store to the cluster, or finds it already assigned (*is_new is false), and sets the
 * store's id in the configuration. Returns CODE_EXISTS if the store belongs to another cluster. */
enum code trial_identify(struct config *config, uint8_t witness, bool *is_new, struct error *error);
/* Removes the identity that trial_identify has just given the store. */
void trial_disown(const struct config *config, uint8_t witness);
/* Writes the first votes of an unused store. */
enum code trial_begin(const struct config *config, uint8_t witness, struct witness_votes *votes,
                      const struct secret_key *secret, struct error *error);
/* Reads the witness's votes `times` times, and leaves the last result in *newest. Changes
 * nothing. */
enum code trial_read(const struct config *config, uint8_t witness, unsigned times,
                     struct trial_times *took, struct store_message *newest, struct error *error);
/* Makes two processes race to replace the same test value, `times` times; the votes are not
 * touched. Returns CODE_INVALID if a race did not have exactly one winner, which means that two
 * nodes could hold the witness's vote at once. */
enum code trial_race(const struct config *config, uint8_t witness, unsigned times,
                     struct trial_times *took, struct error *error);
