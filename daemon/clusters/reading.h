/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One configuration file at a time, for a member that is a witness there.
 */
#pragma once

#include "config/load.h"
#include "proto/base/error.h"

struct reading {
	struct config config; /* of the file that was read last */
	struct findings findings;
	uint8_t text[CONFIG_FILE_BYTES];
};

/* Reads the file and finds this host in it by its public key. Blocks. On failure `error` has the
 * first mistake with its line, and the configuration must not be used. */
enum code reading_take(struct reading *reading, const char *path, const struct public_key *self,
                       struct error *error);
