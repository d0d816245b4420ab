/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An archive that another member sent: a file that is found lies within it.
 */
#include <assert.h>
#include <stdint.h>

#include "tools/history/tar.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const char *archive = (const char *)bytes;
	size_t size = 0;
	const char *file = tar_find(archive, length, "b", &size);
	assert(file == NULL ||
	       (file >= archive && size <= length && (size_t)(file - archive) <= length - size));
	return 0;
}
