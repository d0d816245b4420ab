/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints what is read of the meta-data on standard input, for the test that compares it with what a
 * whole XML parser reads: "parameter NAME required|optional" and "ACTION MILLISECONDS" lines.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "config/ocf.h"

int main(void)
{
	static char text[METADATA_BYTES];
	struct ocf_metadata metadata;
	ocf_metadata_read(text, fread(text, 1, sizeof text, stdin), 0, &metadata);
	for (unsigned i = 0; i < metadata.parameter_count; i++)
		printf("parameter %s %s\n", metadata.parameters[i].name,
		       metadata.parameters[i].is_required ? "required" : "optional");
	printf("start %" PRId64 "\nstop %" PRId64 "\nmonitor %" PRId64 "\n",
	       metadata.advised.start.ns / span_ms(1).ns, metadata.advised.stop.ns / span_ms(1).ns,
	       metadata.advised.status.ns / span_ms(1).ns);
	return EXIT_SUCCESS;
}
