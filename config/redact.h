/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Heuristics for secrets in the configuration, to warn about them and to redact them.
 */
#pragma once

#include <stdbool.h>

/* True for "passwd" and "DB_PASSWORD_FILE": a secret or its location. */
bool secret_is_meant(const char *name);
/* True only for names of the secret itself, such as "passwd". */
bool secret_is_name(const char *name);
/* Whether a word of a command or environment contains a secret: "--token=x", "DB_PASSWORD=x", x
 * after --token, "sql://user:x@host". `before` is the previous word, or NULL. */
bool secret_is_word(const char *before, const char *word);
