/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Accesses files as another user for a moment. Without CAP_SETUID and CAP_SETGID nothing changes.
 */
#pragma once

#include <linux/capability.h>
#include <sys/types.h>

/* The process state that the kernel resets when the file system user changes. */
struct fsuid_saved {
	struct __user_cap_data_struct rights[_LINUX_CAPABILITY_U32S_3];
	int death_signal;
};

/* Starts accessing files as `user` and `group`. On failure, returns false with errno and changes
 * nothing. */
bool fsuid_enter(struct fsuid_saved *saved, uid_t user, gid_t group);
/* Undoes fsuid_enter. Preserves errno. */
void fsuid_leave(const struct fsuid_saved *saved);
