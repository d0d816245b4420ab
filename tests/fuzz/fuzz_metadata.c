/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as the meta-data of an agent: what is read of them is within its bounds.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "config/ocf.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct ocf_metadata metadata;
	ocf_metadata_read((const char *)data, size, 10, &metadata);
	if (metadata.parameter_count > METADATA_PARAMETERS_MAX || metadata.advised.start.ns < 0 ||
	    metadata.advised.stop.ns < 0 || metadata.advised.status.ns < 0)
		abort();
	for (unsigned i = 0; i < metadata.parameter_count; i++)
		if (metadata.parameters[i].name[0] == '\0' ||
		    memchr(metadata.parameters[i].name, '\0', OPTION_NAME_BYTES) == NULL)
			abort();
	return 0;
}
