/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster of two nodes whose third vote is in a store, empty for each test: a directory, or what
 * the environment names, as tests/witness/test_stores.py sets it. Knows no test.
 */
#pragma once

#include "config/config.h"
#include "daemon/witness/vote_store.h"
#include "proto/record/witness_votes.h"
#include "proto/wire/auth.h"

enum { ALPHA, BETA, SHARE, WITNESS_MEMBERS };

struct witness_fixture {
	char path[32]; /* of the directory */
	struct config config;
	struct secret_key secrets[SHARE]; /* of both nodes */
};

/* Whether the store is a directory. */
bool witness_fixture_is_directory(void);
bool witness_fixture_has_password(void);
/* With an identity in the store; leases of so many ms. */
void witness_fixture_open(struct witness_fixture *fixture, int64_t lease_ms);
void witness_fixture_close(struct witness_fixture *fixture);
/* Another handle of the same store, to be closed by its kind. */
struct vote_store *witness_fixture_store(const struct witness_fixture *fixture);
/* Votes with this version, as that node writes them. */
void witness_fixture_votes(const struct witness_fixture *fixture, uint8_t writer, uint64_t version,
                           struct witness_votes *votes);
/* Path of what is in the directory; valid until the next call. */
const char *witness_fixture_file(const struct witness_fixture *fixture, const char *name);

/* A store, and the value that was read last. */
struct store_bench {
	struct witness_fixture fixture;
	struct vote_store *store;
	struct store_value value;
	struct error error;
};

struct store_bench *store_bench_open(void);
void store_bench_close(struct store_bench *bench);
/* Writes the text in the place of the value, and reads what is there then. */
enum code store_bench_write(struct store_bench *bench, const char *text);
enum code store_bench_read(struct store_bench *bench);
void store_bench_expect(const struct store_bench *bench, uint64_t number, const char *text);
