/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Signs and verifies the votes of a passive witness. They are bound to one store of one cluster and
 * signed by the member that wrote them, so write access to the store is not enough to cast a vote.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"
#include "proto/record/witness_votes.h"
#include "proto/wire/auth.h"

enum { SEALED_BYTES = WITNESS_VOTES_BYTES + 256 };

/* `witness`: index of the member whose votes they are. Returns the length. */
size_t witness_seal(const struct config *config, uint8_t witness, struct witness_votes *votes,
                    const struct secret_key *secret, uint8_t sealed[SEALED_BYTES]);

/* CODE_DENIED: the configuration has another key for the member that they name. CODE_DAMAGED: they
 * are not whole, of another version, store or cluster, or of a member that the configuration does
 * not name. The text says which. */
enum code witness_unseal(const struct config *config, uint8_t witness, const uint8_t *sealed,
                         size_t length, struct witness_votes *votes, struct error *error);
/* Skips the signature: only for bytes that were verified before. False: they cannot be decoded, or
 * are of another store or cluster. */
bool witness_read_unverified(const struct config *config, uint8_t witness, const uint8_t *sealed,
                             size_t length, struct witness_votes *votes);
