/* SPDX-License-Identifier: Apache-2.0 */
/*
 * setfsuid(2), and the repair of its side effects.
 */
#include "daemon/platform/linux/process/fsuid.h"

#include <errno.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "daemon/platform/process.h"

bool fsuid_enter(struct fsuid_saved *saved, uid_t user, gid_t group)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	if (syscall(SYS_capget, &header, saved->rights) != 0 ||
	    prctl(PR_GET_PDEATHSIG, &saved->death_signal, 0, 0, 0) != 0)
		return false;
	(void)setfsgid(group);
	(void)setfsuid(user);
	return true;
}

void fsuid_leave(const struct fsuid_saved *saved)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	const int reason = errno;
	(void)setfsuid(geteuid());
	(void)setfsgid(getegid());
	(void)syscall(SYS_capset, &header, saved->rights);
	(void)prctl(PR_SET_PDEATHSIG, saved->death_signal, 0, 0, 0);
	platform_no_core_dumps();
	errno = reason;
}
