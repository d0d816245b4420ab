/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Signs and verifies the votes of a passive witness. The member that writes them binds them to one
 * number in one store of one cluster, so they can be neither forged nor moved. That they are the
 * newest is only the word of the store.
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

/* `witness`: index of the member whose votes they are. `number`: of the value in the store.
 * Returns the length. */
size_t witness_seal(const struct config *config, uint8_t witness, uint64_t number,
                    struct witness_votes *votes, const struct secret_key *secret,
                    uint8_t sealed[SEALED_BYTES]);

/* CODE_DENIED: the configuration has another key for the member that they name. CODE_DAMAGED: they
 * are not whole, of another version, number, store or cluster, or of a member that the
 * configuration does not name. The text says which. */
enum code witness_unseal(const struct config *config, uint8_t witness, uint64_t number,
                         const uint8_t *sealed, size_t length, struct witness_votes *votes,
                         struct error *error);
/* Skips the signature: only for bytes that were verified before. False: they cannot be decoded, or
 * are of another number, store or cluster. */
bool witness_read_unverified(const struct config *config, uint8_t witness, uint64_t number,
                             const uint8_t *sealed, size_t length, struct witness_votes *votes);
