/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The compiled gate.bpf.c.
 */
#include "daemon/platform/linux/net/gate_load.h"

#include <sodium.h>

alignas(16) static const unsigned char program[] = {
#embed "gate.bpf"
};

const void *gate_program(size_t *length_bytes)
{
	*length_bytes = sizeof program;
	return program;
}

struct gate_print gate_program_print(void)
{
	unsigned char digest[crypto_hash_sha256_BYTES];
	struct gate_print print;

	(void)crypto_hash_sha256(digest, program, sizeof program);
	(void)sodium_bin2hex(print.text, sizeof print.text, digest, sizeof print.text / 2);
	return print;
}
