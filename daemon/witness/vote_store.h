/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The interface of a passive witness's store: one value, which only a writer that knows the newest
 * one can replace (compare-and-swap). directory.c, etcd.c and s3.c implement it. All functions may
 * block forever.
 */
#pragma once

#include <inttypes.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "config/config.h"
#include "daemon/witness/seal.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { VALUE_DIGEST_BYTES = 16, VALUE_NAME_BYTES = sizeof "trial-01234567" };

/* Locates a value. Has no pointers, because it is passed to the helper process. */
struct store_place {
	enum witness_type type;
	struct config_store at;
	char cluster[NAME_BYTES];
	/* 0: the votes. Else a value beside them that may be lost. Each trial has a number of its
	 * own, so that several hosts can try the store at the same time. */
	uint32_t trial;
	struct span patience; /* how long an answer is useful; only a hint */
};

/* Identifies a value. The number alone may repeat after a backup is restored. */
struct value_mark {
	uint64_t number; /* 0: there is none, and the rest is zero */
	uint8_t digest[VALUE_DIGEST_BYTES];
};

struct store_value {
	struct value_mark mark;
	size_t length; /* 0: the stored data is too long to be a value */
	uint8_t bytes[SEALED_BYTES];
};

/* Each kind has a struct of its own that begins with this one. */
struct vote_store {
	const struct store_kind *kind;
	struct store_place place;
};

struct store_kind {
	/*
	 * Reads the newest value, or writes one in the place of the value `follows` if that is the
	 * newest, and then reads. Whether a write was done shows in what is read. Each makes sure
	 * that the store is the right one: CODE_NOT_FOUND: it has no identity; CODE_INVALID: it has
	 * another; CODE_DENIED, CODE_SYSTEM. After an error a write may have been done, or be done
	 * later.
	 */
	enum code (*read)(struct vote_store *store, struct store_value *newest,
	                  struct error *error);
	enum code (*write)(struct vote_store *store, const struct value_mark *follows,
	                   const uint8_t *bytes, size_t length, struct store_value *newest,
	                   struct error *error);
	/* Makes the next access look beyond gaps in the numbers, which takes longer. NULL: the
	 * store keeps only the newest value. */
	void (*rescan)(struct vote_store *store);
	/* Finds out whether a write would be accepted, and changes no value. Errors as above. */
	enum code (*try_write)(struct vote_store *store, struct error *error);
	/* Removes some of what is old. To be called after the answer to each write: it may take as
	 * long as the store wants. */
	void (*sweep)(struct vote_store *store);
	/* Removes the value, and all before it: of a trial. */
	enum code (*clear)(struct vote_store *store, struct error *error);

	/* Assigns the store to the cluster (*is_new), or finds it assigned and keeps its identity;
	 * sets that in the place. CODE_EXISTS: it belongs to another cluster. */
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
	char prefix[VALUE_NAME_BYTES]; /* of the names of its values */
	uint64_t newest;               /* 0: there is none, or it is not known */
	uint64_t oldest;               /* the first that may be old enough to be removed */
	/* The last listing for `newest`, and the last sweep, by the clock of this host. */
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
