/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The configuration as commands write it: tried before, readable for the daemon, never half there.
 * Knows nothing of what is in it.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"

/* CODE_EXISTS: this host has one. */
enum code config_file_is_missing(const char *path, struct error *error);

/* Whether the daemon could use it; `self` as for config_load. The error is the first finding. */
enum code config_file_try(const char *text, size_t length, const struct public_key *self,
                          struct error *error);

/* CODE_EXISTS: nothing is written. */
enum code config_file_create(const char *path, const uint8_t *bytes, size_t length,
                             struct error *error);
/* Keeps the one before with the ending .old, and gives the new one its owner and mode. */
enum code config_file_replace(const char *path, const uint8_t *bytes, size_t length,
                              struct error *error);
