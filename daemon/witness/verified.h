/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Stores the digest of the last witness votes whose signature this member verified. Votes with that
 * digest stay valid after their key is removed from the configuration. Knows nothing of stores, or
 * of what the votes mean.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "daemon/io/log.h"
#include "daemon/witness/message.h"

/* Advice for votes that have neither a valid signature nor the stored digest. */
#define VERIFIED_REMEDY                                                                            \
	"if a key has left the configuration and was not stolen, list it again until the witness " \
	"votes: see REPLACE A DEAD MEMBER in failoverd-cookbook(7)"

struct verified;

/* Reads what an earlier process kept. `loop` and `log` serve verified_keep alone. NULL: out of
 * memory. */
struct verified *verified_open(const char *state_dir, uv_loop_t *loop, struct log *log);
/* As witness_unseal. *needs_seal: the votes are good only because they were verified before. */
enum code verified_unseal(struct verified *verified, const struct config *config, uint8_t witness,
                          const struct store_message *value, struct witness_votes *votes,
                          bool *needs_seal, struct error *error);
/* After each answer: has the digest written if that is due. `is_at_rest`: the answer before had the
 * same votes. Never blocks. */
void verified_keep(struct verified *verified, bool is_at_rest, struct instant now);
/* A write that is under way is finished. Accepts NULL. */
void verified_close(struct verified *verified);
