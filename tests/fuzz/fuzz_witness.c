/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What stands in the store of a passive witness: any bytes give votes that can be written and read
 * again, or a sentence. So that the signature does not keep the fuzzer out, the bytes are
 * signed and given the right head first; as they are, they are refused.
 */
#include "daemon/vote_store/seal.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

enum { WRITER, WITNESS };

static void fill(struct config *config, struct secret_key *secret)
{
	static const uint8_t seed[crypto_sign_SEEDBYTES] = {1};

	memset(config->members[WITNESS].store.id, '0', CONFIG_WITNESS_ID_BYTES - 1);
	config->setup.name_hash = 5;
	config->setup.member_count = 2;
	config->setup.members[WRITER].id = 11;
	config->setup.members[WITNESS].id = 12;
	config->members[WRITER].key_count = 1;
	(void)crypto_sign_seed_keypair(config->members[WRITER].keys[0].bytes, secret->bytes, seed);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static struct config config;
	static struct secret_key secret;
	static struct witness_votes votes;
	static uint8_t sealed[SEALED_BYTES], again[SEALED_BYTES];
	struct error error;

	if (length > WITNESS_VOTES_BYTES)
		return 0;
	if (config.setup.member_count == 0)
		fill(&config, &secret);
	assert(witness_unseal(&config, WITNESS, 1, bytes, length, &votes, &error) != CODE_OK);
	/* The head is that of the shortest votes. */
	votes = (struct witness_votes){.mark = {.version = 1, .writer = 11}};
	const size_t shortest = witness_seal(&config, WITNESS, 1, &votes, &secret, sealed);
	struct codec codec = varint_writer(again, sizeof again);
	witness_votes_pack(&codec, &votes);
	const size_t head = shortest - crypto_sign_BYTES - codec.at;
	memcpy(sealed + head, bytes, length);
	(void)crypto_sign_detached(sealed + head + length, NULL, sealed, head + length,
	                           secret.bytes);
	const size_t whole = head + length + crypto_sign_BYTES;
	if (witness_unseal(&config, WITNESS, 1, sealed, whole, &votes, &error) != CODE_OK) {
		assert(error.text[0] != '\0');
		return 0;
	}
	const size_t written = witness_seal(&config, WITNESS, 1, &votes, &secret, again);
	assert(witness_unseal(&config, WITNESS, 1, again, written, &votes, &error) == CODE_OK);
	return 0;
}
