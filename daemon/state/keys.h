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

/* Generates a key pair. The caller must wipe the secret key. */
void key_make(struct secret_key *secret, struct public_key *public);

/* Writes the secret key to a new file with mode 0600, and makes it durable. Returns CODE_EXISTS if
 * the name is taken. */
enum code key_write(const char *path, const struct secret_key *secret, struct error *error);

/* Reads the secret key, checking owner and mode on the open file. Returns CODE_NOT_FOUND if the
 * file is missing, CODE_DENIED if it cannot be opened or other users can read or replace it, and
 * CODE_INVALID if it is not a key. */
enum code key_read(const char *path, struct secret_key *secret, struct public_key *public,
                   struct error *error);

/* Adds the keys of `config` to the file known-keys in the state directory, which lists every public
 * key accepted so far. A listed key that the current configuration lacks is retired. Writes only if
 * a key is new, and does not sync. After about a thousand keys the oldest are dropped. */
enum code known_keys_add(const char *state_dir, const struct config *config, struct error *error);

/* Returns CODE_DENIED, naming the member and the key, if `after` lists a key that is retired under
 * `in_use`. */
enum code known_keys_check(const char *state_dir, const struct config *in_use,
                           const struct config *after, struct error *error);

/* Removes from known-keys the keys that only `undone` lists, so that a rollback does not retire
 * them. */
enum code known_keys_forget(const char *state_dir, const struct config *undone,
                            const struct config *restored, struct error *error);

/* Loads the members and their keys into *admission, which must be all zero. Keeps no pointer to
 * `config` or `secret`. */
void member_keys_load(struct admission *admission, const struct config *config,
                      const struct secret_key *secret);
