/* SPDX-License-Identifier: Apache-2.0 */
/*
 * As much of libsodium as Frama-C needs to parse setup.c. No function with a contract calls it.
 */
#pragma once

#include <stddef.h>

enum { crypto_generichash_BYTES_MIN = 16 };

int crypto_generichash(unsigned char *out, size_t out_length, const unsigned char *in,
                       unsigned long long in_length, const unsigned char *key, size_t key_length);
