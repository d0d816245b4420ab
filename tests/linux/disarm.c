/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The code under test reboots a host on which a stop hangs, and this host is a real one.
 */
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "tests/suite.h"

/* The calls fail only for a user who never had the right. */
void suite_disarm(void)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct held[_LINUX_CAPABILITY_U32S_3] = {0};
	const uint32_t others = ~(UINT32_C(1) << CAP_SYS_BOOT);
	(void)prctl(PR_CAPBSET_DROP, CAP_SYS_BOOT);
	(void)syscall(SYS_capget, &header, held);
	held[0].effective &= others;
	held[0].permitted &= others;
	held[0].inheritable &= others;
	(void)syscall(SYS_capset, &header, held);
}
