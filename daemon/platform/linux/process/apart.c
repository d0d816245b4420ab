/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A user ID for each role keeps its files and its processes from other roles.
 *
 * The programs of one role do not all have the same secrets: its hooks have those of the cluster. A
 * process may read the environment, the memory or the descriptors of another only if their primary
 * group IDs are equal too; see "Ptrace access mode checking" in ptrace(2). So each resource also
 * has a group ID of its own.
 */
#include "daemon/platform/linux/process/apart.h"

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "daemon/platform/role_account.h"
#include "proto/base/setup.h"

const bool ROLE_ACCOUNTS_EXIST = true;

/* IDs that neither distributions nor systemd hand out. The second range is for a container that has
 * only 65536 IDs. */
static const struct range {
	uint32_t first, count;
} ranges[] = {{0x70000000, 0x0ffe0000}, {60706, 478}};

static uint32_t id_in(struct range range, uint64_t number)
{
	return range.first + (uint32_t)(number % range.count);
}

/* A kernel without user namespaces has no map, and every ID. */
static bool has_user_id(uint32_t id)
{
	char line[64], *rest = NULL;
	FILE *map = fopen("/proc/self/uid_map", "re");
	bool has = false;
	if (map == NULL)
		return true;
	while (!has && fgets(line, sizeof line, map) != NULL) {
		const uint64_t first = strtoull(line, &rest, 10);
		(void)strtoull(rest, &rest, 10); /* the first ID outside the namespace */
		has = id >= first && id - first < strtoull(rest, NULL, 10);
	}
	(void)fclose(map);
	return has;
}

uint32_t role_account_id(const char *name)
{
	for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++)
		if (has_user_id(id_in(ranges[i], name_id(name))))
			return id_in(ranges[i], name_id(name));
	return 0;
}

bool apart_take_group(const char *owner, bool is_helper)
{
	const uint64_t number = is_helper ? ~name_id(owner) : name_id(owner);
	for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
		if (setgid(id_in(ranges[i], number)) == 0)
			return true;
		if (errno != EINVAL)
			return false;
	}
	return true; /* this user namespace has no IDs to spare */
}
