/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The part of config.h that says where a witness keeps its vote. Knows no protocol.
 */
#pragma once

#include <stdint.h>

#include "config/limits.h"

/* What keeps the vote of a witness: a host with a daemon, or a store that all nodes reach; see
 * witness.c. Nodes are hosts. */
enum witness_type { WITNESS_HOST, WITNESS_DIRECTORY, WITNESS_ETCD, WITNESS_S3 };
enum { WITNESS_TYPES = WITNESS_S3 + 1 };

/* Where a witness without a host keeps its vote. Texts are "" where they are not set; files are
 * those of each node. */
struct config_store {
	char path[CONFIG_PATH_BYTES]; /* of a directory */
	uint8_t url_count;            /* of the others, as the rest */
	char urls[CONFIG_URLS_MAX][CONFIG_URL_BYTES];
	char region[NAME_BYTES];
	char login[CONFIG_LOGIN_BYTES];
	char password_file[CONFIG_PATH_BYTES];
	char ca[CONFIG_PATH_BYTES];
	char certificate[CONFIG_PATH_BYTES];
	char private_key[CONFIG_PATH_BYTES];
	char id[CONFIG_WITNESS_ID_BYTES]; /* in small letters */
};
