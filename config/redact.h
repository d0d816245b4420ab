/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What looks like a secret in a file that is on every member. Nothing here keeps or shows one.
 */
#pragma once

#include <stdbool.h>

/* "passwd", "DB_PASSWORD_FILE": whether it has the secret itself, or only says where it is. */
bool secret_is_meant(const char *name);
/* "passwd", but no name of a file or program that has the secret. */
bool secret_is_name(const char *name);
/* A word of a command or environment with a secret in it: "--token=x", "DB_PASSWORD=x", x behind
 * --token, "sql://user:x@host". `before` is the word before it, NULL for the first. */
bool secret_is_word(const char *before, const char *word);
