/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The linker puts a hash in place of Ed25519, which would take most of the time of a simulation.
 * Like a signature it depends on the key and on every byte, and no simulated host forges one.
 */
#include <sodium.h>
#include <string.h>

#include "proto/wire/auth.h"

void __wrap_auth_sign(const uint8_t *bytes, size_t length, const struct secret_key *secret,
                      uint8_t signature[AUTH_SIGNATURE_BYTES]);
bool __wrap_auth_verify(const uint8_t *bytes, size_t length, const struct public_key *key,
                        const uint8_t signature[AUTH_SIGNATURE_BYTES]);

void __wrap_auth_sign(const uint8_t *bytes, size_t length, const struct secret_key *secret,
                      uint8_t signature[AUTH_SIGNATURE_BYTES])
{
	const struct public_key key = auth_public_key(secret);
	memset(signature, 0, AUTH_SIGNATURE_BYTES);
	(void)crypto_shorthash(signature, bytes, length, key.bytes);
}

bool __wrap_auth_verify(const uint8_t *bytes, size_t length, const struct public_key *key,
                        const uint8_t signature[AUTH_SIGNATURE_BYTES])
{
	uint8_t expected[AUTH_SIGNATURE_BYTES] = {0};
	(void)crypto_shorthash(expected, bytes, length, key->bytes);
	return memcmp(signature, expected, sizeof expected) == 0;
}
