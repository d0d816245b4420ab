/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses the text of the INI file into struct config, and reports all its mistakes in one run. Does
 * no I/O.
 */
#pragma once

#include <stddef.h>

#include "config/config.h"
#include "config/findings.h"
#include "config/schema.h"
#include "config/value.h"
#include "proto/base/error.h"

/*
 * Parses and checks `text`. `self` is the public key of this host, by which the host's own section
 * is found; if it is NULL, setup.self stays NO_MEMBER and that is no error. On CODE_OK, *config is
 * complete, though there may be warnings. On CODE_INVALID, *config is unspecified and
 * findings->errors > 0. Findings are sorted by line.
 */
enum code config_load(const char *text, size_t length, const struct public_key *self,
                      struct config *config, struct findings *findings);

/* As config_load, for a *config that is already all zero. Touches only the parts that are
 * needed. */
enum code config_load_into_zeroes(const char *text, size_t length, const struct public_key *self,
                                  struct config *config, struct findings *findings);

/* As config_load_into_zeroes, but a passive witness may lack its `id`. This is for the command that
 * creates the id. */
enum code config_load_without_id(const char *text, size_t length, const struct public_key *self,
                                 struct config *config, struct findings *findings);
