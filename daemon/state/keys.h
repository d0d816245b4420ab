/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keys: this host's key pair, the list of public keys that it has accepted, and the members' keys
 * as admission needs them. Functions that take a path or a directory block on the disk.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"
#include "proto/wire/admission.h"
#include "proto/wire/auth.h"

/* --- the key pair; its file is one line, the 32-byte Ed25519 seed in base64 */

/* Generates a pair. The caller wipes the secret. */
void key_make(struct secret_key *secret, struct public_key *public);

/* Writes the secret to a file that does not exist yet, mode 0600, and makes it durable. CODE_EXISTS
 * when anything has that name. */
enum code key_write(const char *path, const struct secret_key *secret, struct error *error);

/* Reads the secret, checking owner and mode on the open file. CODE_NOT_FOUND. CODE_DENIED: it
 * cannot be opened, or other users can read or replace it. CODE_INVALID: not a key. */
enum code key_read(const char *path, struct secret_key *secret, struct public_key *public,
                   struct error *error);

/* The file known-keys in the state directory lists every public key accepted so far; one that the
 * current configuration lacks is retired. This adds the keys of `config`. It writes only if one is
 * new, and does not sync. After about a thousand keys the oldest are dropped. */
enum code known_keys_add(const char *state_dir, const struct config *config, struct error *error);

/* CODE_DENIED, naming member and key: `after` lists a key that is retired under `in_use`. */
enum code known_keys_check(const char *state_dir, const struct config *in_use,
                           const struct config *after, struct error *error);

/* Removes the keys that only `undone` lists, so that a rollback does not retire them. */
enum code known_keys_forget(const char *state_dir, const struct config *undone,
                            const struct config *restored, struct error *error);

/* Loads the members and their keys into *admission, which must be all zero. Keeps no pointer to
 * `config` or `secret`. */
void member_keys_load(struct admission *admission, const struct config *config,
                      const struct secret_key *secret);
