/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The programs keep the user ID of the common account, because their files belong to it.
 *
 * A process may read the environment, the memory or the descriptors of another only if both their
 * user IDs and their primary group IDs are equal; see "Ptrace access mode checking" in ptrace(2).
 * So a group ID for each resource protects its secrets on every kernel. The ID follows from the
 * name alone, and so is the same for every command of the resource, after a reload, and on every
 * node.
 *
 * The permission to signal depends only on user IDs. Only Landlock can take it away.
 */
#include "daemon/platform/linux/apart.h"

#include <errno.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "daemon/platform/run_as.h"
#include "proto/base/setup.h"

const bool PLATFORM_KEEPS_APART = true;

/* Group IDs that neither distributions nor systemd hand out. The second range is for a container
 * that has only 65536 IDs. */
static const struct {
	gid_t first, count;
} ranges[] = {{0x70000000, 0x0ffe0000}, {60706, 478}};

bool apart_take_group(const char *owner, bool is_helper)
{
	const uint64_t number = is_helper ? ~name_id(owner) : name_id(owner);
	for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
		if (setgid(ranges[i].first + (gid_t)(number % ranges[i].count)) == 0)
			return true;
		if (errno != EINVAL)
			return false;
	}
	return true; /* this user namespace has no IDs to spare */
}

/* Landlock needs CAP_SYS_ADMIN or no_new_privs. A daemon that runs as root has the first, and the
 * systemd unit sets the second. It is not set here, because a program may rely on sudo(8). */
void apart_limit_signals(void)
{
	/* This is struct landlock_ruleset_attr of Linux 6.12, which older headers lack. */
	const struct {
		uint64_t handled_access_fs, handled_access_net, scoped;
	} rules = {.scoped = 1 << 1 /* LANDLOCK_SCOPE_SIGNAL */};
	const int fd = (int)syscall(SYS_landlock_create_ruleset, &rules, sizeof rules, 0U);
	if (fd < 0)
		return;
	(void)syscall(SYS_landlock_restrict_self, fd, 0U);
	(void)close(fd);
}
