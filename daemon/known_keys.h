/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The public keys that the daemon of this host has accepted so far, a line each in the file
 * `known-keys` of the state directory. One that the configuration in use lacks is retired. All
 * functions block on the disk.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"

/* Adds the keys of `config`. Writes only if one is new, and does not wait for the disk to confirm
 * it. The oldest keys make room after about a thousand. */
enum code known_keys_add(const char *state_dir, const struct config *config, struct error *error);

/* CODE_DENIED, naming member and key: `after` lists a key that is retired while `in_use` is. */
enum code known_keys_check(const char *state_dir, const struct config *in_use,
                           const struct config *after, struct error *error);

/* Removes the keys that only `undone` lists: to undo their addition does not retire them. */
enum code known_keys_forget(const char *state_dir, const struct config *undone,
                            const struct config *restored, struct error *error);
