/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tokens on the command line, where other users can list them, and the proof that makes the token
 * of a push worthless by itself.
 */
#pragma once

#include "config/config.h"
#include "proto/wire/join.h"

/* Reads a token from the operand, or from a line of standard input if the operand is "-", which
 * blocks. Overwrites the operand, so that the process list no longer has it. Returns false if there
 * is no token. */
bool token_take(const char *operand, struct join_token *token);

/*
 * The member that pushes a configuration signs the connection with its key. Its tokens begin with a
 * mark that promises this signature, so nobody can leave the signature out. The tokens of version
 * 0.10.0 are random, and that version ignores mark and signature.
 */

enum { TOKEN_PROOF_BYTES = 2 * AUTH_SIGNATURE_BYTES + 1 };

void token_promise_proof(struct join_token *token);
bool token_promises_proof(const struct join_token *token);
/* Signs the session of the inviting host, and writes the signature in hexadecimal. */
void token_prove(const struct join_session *of_host, const struct secret_key *secret,
                 char proof[TOKEN_PROOF_BYTES]);
/* Returns whether one of the member's keys has signed the other end of the guest's session. */
bool token_is_proven(const struct join_session *of_guest, const struct config_member *member,
                     const char *proof);
