/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What every store of a passive witness can do: keep one value, which is replaced only by a writer
 * that knows the newest one. Knows neither what the value means nor how a store does it: each kind
 * has a file of its own. All functions block, perhaps for ever.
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

/* Which value it is. Without pointers, as one process passes it to another. */
struct store_place {
	enum witness_type type;
	struct config_store at;
	char cluster[NAME_BYTES]; /* for which the store is */
	/* 0: the votes. Else a value beside them that may be lost. Each trial has a number of its
	 * own, so that several hosts can try the store at the same time. */
	uint32_t trial;
	struct span patience; /* within which an answer is of use; a store need not keep to it */
};

/* Tells a value from every other: the number alone does not, where a backup was put back. */
struct value_mark {
	uint64_t number; /* 0: there is none, and the rest is zero */
	uint8_t digest[VALUE_DIGEST_BYTES];
};

struct store_value {
	struct value_mark mark;
	size_t length; /* 0: no value can be as long as what is there */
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
	/* Finds out whether a write would be accepted, and changes no value. Errors as above. */
	enum code (*try_write)(struct vote_store *store, struct error *error);
	/* Removes some of what is old. To be called after the answer to each write: it may take as
	 * long as the store wants. */
	void (*sweep)(struct vote_store *store);
	/* Removes the value, and all before it: of a trial. */
	enum code (*clear)(struct vote_store *store, struct error *error);

	/* Makes this the store of the cluster (*is_new), or finds out that it is: then it keeps its
	 * identity. Sets that in the place. CODE_EXISTS: it is that of another cluster. */
	enum code (*identify)(struct vote_store *store, bool *is_new, struct error *error);
	/* Takes the identity away that was just given. */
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

/* --- directory:
 * A directory that several hosts share as a store. Takes no locks, and trusts in one thing alone:
 * that of several hosts that claim a name, one gets it. Everything here changes the working
 * directory of the process.
 *
 * Each value is a file of its own that never changes, "votes.N", N being one more than that of the
 * value it replaces. So two writers that follow the same value want the same name. Values that are
 * older than ten minutes are swept away, the oldest first.
 */

struct directory {
	struct vote_store store;
	char prefix[VALUE_NAME_BYTES]; /* of the names of its values */
	uint64_t newest;               /* 0: there is none, or it is not known */
	uint64_t oldest;               /* the first that may be old enough to be removed */
	/* The newest was the newest then, by the clock of this host. */
	struct instant looked_at, swept_at;
};

enum code directory_open(struct vote_store **store, const struct store_place *place,
                         struct error *error);

/* --- etcd:
 * etcd as a store, by the JSON gateway of its version 3.4 and newer. The key of the votes is
 * "failoverd/CLUSTER/votes". Of several servers one is asked until it fails, then the next.
 */

enum code etcd_open(struct vote_store **store, const struct store_place *place,
                    struct error *error);

/* --- s3:
 * An object store with the interface of Amazon S3 as a store of votes. The votes are the object
 * "votes" below the URL. Only stores that honour conditions of a PUT will do.
 */

enum code s3_open(struct vote_store **store, const struct store_place *place, struct error *error);

/* --- vote_stores:
 * The table of stores, by the type of the witness. Knows nothing else of them.
 */

/* Of a witness without a host. Touches nothing there yet. To be closed by its kind. */
enum code vote_store_open(struct vote_store **store, const struct store_place *place,
                          struct error *error);
