/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The public keys that the daemon of this host has accepted so far, a line each in the file
 * `known-keys` of the state directory. One that the configuration in use lacks is retired. All
 * functions block on the disk.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"
#include "proto/wire/admission.h"
#include "proto/wire/auth.h"

/* --- key:
 * The key pair of this host: making it, and its file, which is one line of base64 of the 32-byte
 * Ed25519 seed. Knows nothing of who else has keys. The secret stands in no other place than the
 * struct the caller gives.
 */

/* Makes a pair. The caller wipes the secret. */
void key_make(struct secret_key *secret, struct public_key *public);

/* Writes the secret to a file that does not exist yet, mode 0600, and makes it durable. CODE_EXISTS
 * when anything has that name. */
enum code key_write(const char *path, const struct secret_key *secret, struct error *error);

/* Reads the secret, from the very file whose owner and rights it has judged. CODE_NOT_FOUND.
 * CODE_DENIED: it cannot be opened, or others may read or replace it. CODE_INVALID: not a key. */
enum code key_read(const char *path, struct secret_key *secret, struct public_key *public,
                   struct error *error);

/* Adds the keys of `config`. Writes only if one is new, and does not wait for the disk to confirm
 * it. The oldest keys make room after about a thousand. */
enum code known_keys_add(const char *state_dir, const struct config *config, struct error *error);

/* CODE_DENIED, naming member and key: `after` lists a key that is retired while `in_use` is. */
enum code known_keys_check(const char *state_dir, const struct config *in_use,
                           const struct config *after, struct error *error);

/* Removes the keys that only `undone` lists: to undo their addition does not retire them. */
enum code known_keys_forget(const char *state_dir, const struct config *undone,
                            const struct config *restored, struct error *error);

/* --- member_keys:
 * Who is let in: the members of a configuration and their keys, as admission wants them.
 */

/* Into memory that is all zero. Keeps nothing of `config` and `secret` but what is derived. */
void member_keys_load(struct admission *admission, const struct config *config,
                      const struct secret_key *secret);
