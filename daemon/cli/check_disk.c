/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only the last write is judged, so that a warning ends with its cause.
 */
#include "daemon/cli/check_disk.h"

#include <stdio.h>

#include "daemon/cli/view_values.h"

enum {
	/* A healthy disk stays far below this, even under load. */
	SYNC_WARNS_MS = 1000,
	/* Room for the two files of the journal, twice. */
	FREE_WARNS_MIB = 16,
};

void check_disk_text(const cJSON *member, char out[CHECK_DISK_BYTES])
{
	const cJSON *disk = view_get(view_get(member, "document"), "disk");
	const int used =
	    snprintf(out, CHECK_DISK_BYTES, "sync %.1f ms, slowest %.1f ms",
	             view_number(disk, "sync_ms"), view_number(disk, "slowest_sync_ms"));

	if (disk == NULL || used >= CHECK_DISK_BYTES)
		(void)snprintf(out, CHECK_DISK_BYTES, "unknown");
	else if (cJSON_IsNumber(view_get(disk, "free_mib")))
		(void)snprintf(out + used, CHECK_DISK_BYTES - (size_t)used, ", %.0f MiB free",
		               view_number(disk, "free_mib"));
}

const char *check_disk_warning(const cJSON *member)
{
	const cJSON *disk = view_get(view_get(member, "document"), "disk");
	const cJSON *room = view_get(disk, "free_mib");

	if (cJSON_IsNumber(room) && room->valuedouble < FREE_WARNS_MIB)
		return "the state disk is almost full: a member that cannot write withholds votes";
	if (view_number(disk, "sync_ms") > SYNC_WARNS_MS)
		return "the state disk is slow: commands and some votes wait for it";
	return NULL;
}
