/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The interface of a passive witness's store: one value, which only a writer that knows the newest
 * one can replace (compare-and-swap). directory.c, etcd.c and s3.c implement it. All functions may
 * block forever.
 */
#pragma once

#include <inttypes.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "config/config.h"
#include "daemon/vote_store/seal.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { VALUE_DIGEST_BYTES = 16, VALUE_NAME_BYTES = sizeof "trial-01234567" };

/* The location of a value. The struct has no pointers, because it is passed to the helper
 * process. */
struct store_place {
	enum witness_type type;
	struct config_store at;
	char cluster[NAME_BYTES];
	/* 0 selects the votes. Any other number selects a disposable trial value beside them. Each
	 * trial has its own number, so that several hosts can try the store at the same time. */
	uint32_t trial;
	struct span patience; /* how long an answer is useful; only a hint */
};

/* Identifies a value. The number alone may repeat after a backup is restored. */
struct value_mark {
	uint64_t number; /* 0 if there is no value; the digest is then zero */
	uint8_t digest[VALUE_DIGEST_BYTES];
};

struct store_value {
	struct value_mark mark;
	size_t length; /* 0 if the stored data is too long to be a value */
	uint8_t bytes[SEALED_BYTES];
};

/* The common state of a store. Each kind of store has its own struct that begins with this one. */
struct vote_store {
	const struct store_kind *kind;
	struct store_place place;
};

struct store_kind {
	/*
	 * `read` reads the newest value. `write` replaces the value `follows` if that is the
	 * newest, and then reads; the result shows whether the write was done. Both check that the
	 * store is the right one, and return CODE_NOT_FOUND if it has no identity and CODE_INVALID
	 * if it has another. Other errors are CODE_DENIED and CODE_SYSTEM. After an error a write
	 * may have been done, or be done later.
	 */
	enum code (*read)(struct vote_store *store, struct store_value *newest,
	                  struct error *error);
	enum code (*write)(struct vote_store *store, const struct value_mark *follows,
	                   const uint8_t *bytes, size_t length, struct store_value *newest,
	                   struct error *error);
	/* Makes the next access search beyond gaps in the numbers, which takes longer. This is NULL
	 * for a store that keeps only the newest value. */
	void (*rescan)(struct vote_store *store);
	/* Finds out whether a write would be accepted, without changing any value. Fails with the
	 * same codes as `write`. */
	enum code (*try_write)(struct vote_store *store, struct error *error);
	/* Removes some old values. Call it after each write has been answered, because it may take
	 * as long as the store wants. */
	void (*sweep)(struct vote_store *store);
	/* Removes the value of a trial, and all its earlier values. */
	enum code (*clear)(struct vote_store *store, struct error *error);

	/* Assigns the store to the cluster and sets *is_new, or finds it already assigned and keeps
	 * its identity. Either way, stores the identity in store->place. Returns CODE_EXISTS if the
	 * store belongs to another cluster. */
	enum code (*identify)(struct vote_store *store, bool *is_new, struct error *error);
	/* Removes the identity that was just assigned. */
	void (*disown)(struct vote_store *store);
	void (*close)(struct vote_store *store);
};

/* What the value is called in the store. */
static inline void value_name(const struct store_place *place, char name[VALUE_NAME_BYTES])
{
	if (place->trial == 0)
		memcpy(name, "votes", sizeof "votes");
	else
		(void)snprintf(name, VALUE_NAME_BYTES, "trial-%08" PRIx32, place->trial);
}

static inline bool value_mark_equal(const struct value_mark *a, const struct value_mark *b)
{
	return a->number == b->number && memcmp(a->digest, b->digest, sizeof a->digest) == 0;
}

/* --- the stores */

struct directory {
	struct vote_store store;
	char prefix[VALUE_NAME_BYTES]; /* the prefix of the values' file names */
	uint64_t newest; /* the newest value's number; 0 if there is none or it is unknown */
	uint64_t oldest; /* the first value that may be old enough to be removed */
	/* When the directory was last listed to find `newest`, and last swept, by the clock of this
	 * host. */
	struct instant listed_at, swept_at;
};

enum code directory_open(struct vote_store **store, const struct store_place *place,
                         struct error *error);

enum code etcd_open(struct vote_store **store, const struct store_place *place,
                    struct error *error);

enum code s3_open(struct vote_store **store, const struct store_place *place, struct error *error);

/* Opens the store of the place's type, without accessing it yet. Close it with kind->close. */
enum code vote_store_open(struct vote_store **store, const struct store_place *place,
                          struct error *error);
