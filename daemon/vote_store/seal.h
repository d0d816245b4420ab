/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Signs and verifies the votes of a passive witness. The member that writes them binds them to one
 * number in one store of one cluster, so they can be neither forged nor moved. The signature does
 * not prove that they are the newest votes; for that the store has to be trusted.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"
#include "proto/record/witness_votes.h"
#include "proto/wire/auth.h"

enum { SEALED_BYTES = WITNESS_VOTES_BYTES + 256 };

/* Encodes and signs the votes, and returns the length. `witness` is the witness's member index, and
 * `number` is the number of the value in the store. */
size_t witness_seal(const struct config *config, uint8_t witness, uint64_t number,
                    struct witness_votes *votes, const struct secret_key *secret,
                    uint8_t sealed[SEALED_BYTES]);

/* Verifies and decodes signed votes. Returns CODE_DENIED if the configuration has another key for
 * the member that they name. Returns CODE_DAMAGED if they are incomplete, are for another version,
 * number, store or cluster, or name a member that the configuration lacks. The error text says
 * which. */
enum code witness_unseal(const struct config *config, uint8_t witness, uint64_t number,
                         const uint8_t *sealed, size_t length, struct witness_votes *votes,
                         struct error *error);
/* Decodes votes without checking their signature, so use it only for bytes that were verified
 * before. Returns false if they cannot be decoded, or are for another number, store or cluster. */
bool witness_read_unverified(const struct config *config, uint8_t witness, uint64_t number,
                             const uint8_t *sealed, size_t length, struct witness_votes *votes);
