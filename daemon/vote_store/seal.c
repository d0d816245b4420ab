/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A header, the votes, and an Ed25519 signature over both. No datagram begins like the header, so a
 * signature made for the network is useless here.
 */
#include "daemon/vote_store/seal.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

static const char purpose[] = "failoverd witness votes 1\n";

enum {
	PURPOSE_BYTES = sizeof purpose - 1,
	ID_BYTES = CONFIG_WITNESS_ID_BYTES - 1,
	NUMBER_BYTES = 8,
	NUMBER_AT = PURPOSE_BYTES + ID_BYTES + 2 * NUMBER_BYTES,
	HEAD_BYTES = NUMBER_AT + NUMBER_BYTES,
};
static_assert(HEAD_BYTES + WITNESS_VOTES_BYTES + crypto_sign_BYTES <= SEALED_BYTES, "it fits");

static void put_number(uint8_t *out, uint64_t number)
{
	for (int i = 0; i < NUMBER_BYTES; i++)
		out[i] = (uint8_t)(number >> 8 * i);
}

static void write_head(const struct config *config, uint8_t witness, uint64_t writer,
                       uint64_t number, uint8_t head[HEAD_BYTES])
{
	memcpy(head, purpose, PURPOSE_BYTES);
	memcpy(head + PURPOSE_BYTES, config->members[witness].store.id, ID_BYTES);
	put_number(head + PURPOSE_BYTES + ID_BYTES, config->setup.name_hash);
	put_number(head + PURPOSE_BYTES + ID_BYTES + NUMBER_BYTES, writer);
	put_number(head + NUMBER_AT, number);
}

size_t witness_seal(const struct config *config, uint8_t witness, uint64_t number,
                    struct witness_votes *votes, const struct secret_key *secret,
                    uint8_t sealed[SEALED_BYTES])
{
	struct codec codec = varint_writer(sealed + HEAD_BYTES, WITNESS_VOTES_BYTES);
	write_head(config, witness, votes->mark.writer, number, sealed);
	witness_votes_pack(&codec, votes);
	assert(!codec.has_failed);
	const size_t length = HEAD_BYTES + codec.at;
	const int failed =
	    crypto_sign_detached(sealed + length, NULL, sealed, length, secret->bytes);
	assert(failed == 0);
	(void)failed;
	return length + crypto_sign_BYTES;
}

/* Returns the member that the header names as the writer, or NO_MEMBER if that member is unknown or
 * the header is for another store. */
static uint8_t find_writer(const struct config *config, uint8_t witness, const uint8_t *sealed)
{
	uint8_t head[HEAD_BYTES];
	for (uint8_t i = 0; i < config->setup.member_count; i++) {
		write_head(config, witness, config->setup.members[i].id, 0, head);
		if (memcmp(head, sealed, NUMBER_AT) == 0)
			return i;
	}
	return NO_MEMBER;
}

static bool is_signed(const struct config_member *writer, const uint8_t *sealed, size_t length)
{
	for (uint8_t i = 0; i < writer->key_count; i++)
		if (crypto_sign_verify_detached(sealed + length, sealed, length,
		                                writer->keys[i].bytes) == 0)
			return true;
	return false;
}

bool witness_read_unverified(const struct config *config, uint8_t witness, uint64_t number,
                             const uint8_t *sealed, size_t length, struct witness_votes *votes)
{
	uint8_t head[HEAD_BYTES];
	if (length < HEAD_BYTES + crypto_sign_BYTES)
		return false;
	struct codec codec =
	    varint_reader(sealed + HEAD_BYTES, length - crypto_sign_BYTES - HEAD_BYTES);
	memset(votes, 0, sizeof *votes);
	witness_votes_pack(&codec, votes);
	write_head(config, witness, votes->mark.writer, number, head);
	return !codec.has_failed && codec.at == codec.size &&
	       memcmp(head, sealed, sizeof head) == 0;
}

enum code witness_unseal(const struct config *config, uint8_t witness, uint64_t number,
                         const uint8_t *sealed, size_t length, struct witness_votes *votes,
                         struct error *error)
{
	if (length < HEAD_BYTES + crypto_sign_BYTES)
		return error_set(error, CODE_DAMAGED,
		                 "the witness's newest vote file is incomplete");
	const uint8_t writer = find_writer(config, witness, sealed);
	const size_t end = length - crypto_sign_BYTES;
	if (writer == NO_MEMBER || !is_signed(&config->members[writer], sealed, end))
		return error_set(
		    error, writer == NO_MEMBER ? CODE_DAMAGED : CODE_DENIED,
		    "the witness's newest vote file was signed by no member of this cluster");
	uint8_t expected[NUMBER_BYTES];
	put_number(expected, number);
	if (memcmp(expected, sealed + NUMBER_AT, sizeof expected) != 0)
		return error_set(error, CODE_DAMAGED,
		                 "the witness's newest vote file was renamed or copied: check who "
		                 "else can write there");
	if (!witness_read_unverified(config, witness, number, sealed, length, votes))
		return error_set(error, CODE_DAMAGED,
		                 "the witness's newest vote file, written by %s, cannot be "
		                 "understood: does that member run another version?",
		                 config->setup.members[writer].name);
	return CODE_OK;
}
