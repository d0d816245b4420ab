/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Text of the INI file to struct config. Finds every mistake of a file in one run. Neither opens
 * files nor logs nor exits; the caller brings the text and shows the findings.
 */
#pragma once

#include <stddef.h>

#include "config/config.h"
#include "config/findings.h"
#include "config/schema.h"
#include "config/value.h"
#include "proto/base/error.h"

/* --- comment:
 * A comment that was meant as a part of the value before it. Knows no section.
 */

/* A shell ends a command at a `;`. Here it begins a comment, which would hide the second of two
 * commands. True: the value cannot be used; a finding says why. */
bool comment_hides_command(const struct row *row, unsigned line, const struct excerpt *comment,
                           struct findings *findings);

/*
 * Parses and checks `text`. `self` is the public key of this host's secret key, by which it finds
 * its own section; NULL: leave setup.self at NO_MEMBER and do not complain. CODE_OK: *config is
 * complete (there may be warnings). CODE_INVALID: *config is unspecified and findings->errors > 0.
 * Findings are in order of their line.
 */
enum code config_load(const char *text, size_t length, const struct public_key *self,
                      struct config *config, struct findings *findings);

/* The same into memory that is all zero, of which it touches only what the text needs. */
enum code config_load_into_zeroes(const char *text, size_t length, const struct public_key *self,
                                  struct config *config, struct findings *findings);

/* The same of a file whose witness may lack an `id`, as it has none yet: for the command that gives
 * it one. */
enum code config_load_without_id(const char *text, size_t length, const struct public_key *self,
                                 struct config *config, struct findings *findings);
