/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of stores, by the type of the witness.
 */
#include "daemon/vote_store/vote_store.h"

enum code vote_store_open(struct vote_store **store, const struct store_place *place,
                          struct error *error)
{
	static enum code (*const open[WITNESS_TYPES])(
	    struct vote_store **store, const struct store_place *place, struct error *error) = {
	    [WITNESS_DIRECTORY] = directory_open,
	    [WITNESS_ETCD] = etcd_open,
	    [WITNESS_S3] = s3_open,
	};

	return open[place->type](store, place, error);
}
