/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What ConvertTo-Json of PowerShell makes of the cmdlets' objects, read as struct wsfc: an object
 * whose members have the names of the cmdlets. Decides nothing.
 */
#pragma once

#include <stdint.h>

#include "daemon/import/wsfc/wsfc.h"
#include "proto/base/error.h"

/* A cluster with 100 resources has about 300 KiB, and twice that in UTF-16. */
enum {
	WSFC_FILE_BYTES = 4 * 1024 * 1024,
	WSFC_OBJECTS_MAX = 2000, /* of one kind: each is looked up among the others */
};

/*
 * Reads at most WSFC_FILE_BYTES, in UTF-8 or UTF-16. On CODE_OK, *wsfc has to be freed. The shapes
 * that one value has in different versions, and where -Depth was too small, are all understood, but
 * for what is not there any more: that is counted in wsfc->lost.
 */
enum code wsfc_read(const uint8_t *bytes, size_t length, struct wsfc *wsfc, struct error *error);
void wsfc_free(struct wsfc *wsfc);
