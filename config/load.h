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
 * Parses and checks `text`. `self` is the public key of this host's secret key, by which it finds
 * its own section; NULL: leave setup.self at NO_MEMBER and do not complain. CODE_OK: *config is
 * complete (there may be warnings). CODE_INVALID: *config is unspecified and findings->errors > 0.
 * Findings are in order of their line.
 */
enum code config_load(const char *text, size_t length, const struct public_key *self,
                      struct config *config, struct findings *findings);

/* The same for a config that is already all zero; touches only the parts that it needs. */
enum code config_load_into_zeroes(const char *text, size_t length, const struct public_key *self,
                                  struct config *config, struct findings *findings);

/* The same, but a passive witness may lack its `id`: for the command that creates one. */
enum code config_load_without_id(const char *text, size_t length, const struct public_key *self,
                                 struct config *config, struct findings *findings);
