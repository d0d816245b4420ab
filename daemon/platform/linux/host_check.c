/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Host checks for `check`: capabilities, ports, control groups and time daemons. Changes nothing.
 */
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <linux/capability.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "config/text.h"
#include "daemon/platform/linux/net/sockets.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/starter_link.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/run_as.h"
#include "daemon/platform/sockets.h"
#include "proto/base/limits.h"

enum { RIGHT_CAPABILITIES = 3, LIST_BYTES = 96 };

struct capability {
	const char *name; /* NULL ends the list */
	unsigned number;
};

static const struct capability needed[RIGHTS][RIGHT_CAPABILITIES + 1] = {
    [RIGHT_ADDRESSES] = {{"CAP_NET_ADMIN", CAP_NET_ADMIN}, {"CAP_NET_RAW", CAP_NET_RAW}},
    [RIGHT_GATE] = {{"CAP_NET_ADMIN", CAP_NET_ADMIN},
                    {"CAP_BPF", CAP_BPF},
                    {"CAP_PERFMON", CAP_PERFMON}},
    [RIGHT_URGENCY] = {{"CAP_SYS_NICE", CAP_SYS_NICE}, {"CAP_IPC_LOCK", CAP_IPC_LOCK}},
    [RIGHT_USERS] = {{"CAP_SETUID", CAP_SETUID},
                     {"CAP_SETGID", CAP_SETGID},
                     {"CAP_KILL", CAP_KILL}},
    [RIGHT_REBOOT] = {{"CAP_SYS_BOOT", CAP_SYS_BOOT}},
};

/* Returns whether the process is in a user namespace that an ordinary user created. There, root is
 * the only user, whatever its capabilities (user_namespaces(7)). */
static bool has_fixed_groups(int64_t pid)
{
	char path[48] = "/proc/self/setgroups", word[8] = "";
	if (pid != 0)
		(void)snprintf(path, sizeof path, "/proc/%" PRId64 "/setgroups", pid);
	FILE *file = fopen(path, "re");
	const bool is_read = file != NULL && fgets(word, sizeof word, file) != NULL;
	if (file != NULL)
		fclose(file);
	return is_read && strncmp(word, "deny", 4) == 0;
}

/* The kernel tests the right before the magic numbers, so a call without them resets nothing. */
static bool reaches_reboot(void)
{
	return syscall(SYS_reboot, 0, 0, 0, NULL) != 0 && errno == EINVAL;
}

enum code platform_check_right(int64_t pid, enum right right, struct error *error)
{
	if (pid < 0)
		return error_set(error, CODE_SYSTEM,
		                 "the daemon's process is not visible from this PID namespace, so "
		                 "its capabilities are unknown");
	const bool is_self = pid == 0;
	if (is_self)
		pid = starter_pid();
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3,
	                                          .pid = (int)pid};
	struct __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3];
	char list[LIST_BYTES] = "";
	memset(data, 0, sizeof data);
	if (syscall(SYS_capget, &header, data) != 0)
		return error_set(error, CODE_SYSTEM, "process %d: %s", (int)pid, strerror(errno));
	for (const struct capability *one = needed[right]; one->name != NULL; one++)
		if ((data[one->number / 32].permitted & 1U << one->number % 32) == 0)
			text_append_item(list, sizeof list, ", ", one->name);
	if (list[0] == '\0' && right == RIGHT_USERS && has_fixed_groups(pid))
		return error_set(
		    error, CODE_DENIED,
		    "the daemon cannot switch users: its user namespace has no other users");
	if (list[0] == '\0' && right == RIGHT_REBOOT && is_self && !reaches_reboot())
		return error_set(error, CODE_DENIED,
		                 "a user namespace or a system call filter forbids the reboot");
	if (list[0] == '\0')
		return CODE_OK;
	return error_set(error, CODE_DENIED, "%s missing (root and the systemd unit have them)",
	                 list);
}

enum code platform_check_port(const struct address *address, uint16_t port, struct error *error)
{
	char text[ADDRESS_TEXT_BYTES];
	address_format(address, text);
	int fd = socket(address->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0 && errno == EAFNOSUPPORT)
		return address_is_missing(address, error);
	if (fd < 0)
		return error_set(error, CODE_SYSTEM, "cannot create a UDP socket: %s",
		                 strerror(errno));
	const int reason = port_bind(fd, address, port);
	close(fd);
	if (reason == EADDRINUSE)
		return error_set(error, CODE_EXISTS,
		                 "UDP port %u of %s is in use by another process%s", port, text,
		                 port_reservation_hint());
	if (reason == EADDRNOTAVAIL)
		return address_is_missing(address, error);
	if (reason != 0)
		return error_set(error, CODE_SYSTEM, "cannot bind to UDP port %u of %s: %s", port,
		                 text, strerror(reason));
	return CODE_OK;
}

enum code platform_check_groups(struct error *error)
{
	if (cgroup_is_possible())
		return CODE_OK;
	return error_set(error, CODE_UNSUPPORTED,
	                 "no writable version 2 control group: a process that leaves the session "
	                 "of its resource is not killed with the resource");
}

/*
 * Time daemons that slew the clock by more than promises allow for. Of the common daemons only
 * chrony does; ntpd and systemd-timesyncd leave slewing to the kernel, which slews by 0.05 %.
 */

enum { PATH_BYTES = 320 };

/* Returns the maxslewrate in a chrony configuration file, in parts per million, or 0 if it is not
 * set. */
static double limit_in(const char *path)
{
	char line[512];
	double limit = 0, found;
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return 0;
	while (fgets(line, sizeof line, file) != NULL)
		if (sscanf(line, " maxslewrate %lf", &found) == 1)
			limit = found;
	(void)fclose(file);
	return limit;
}

static double limit_below(const char *directory)
{
	char path[PATH_BYTES];
	double limit = 0;
	DIR *stream = opendir(directory);
	if (stream == NULL)
		return 0;
	for (const struct dirent *entry; (entry = readdir(stream)) != NULL;) {
		(void)snprintf(path, sizeof path, "%s/%s", directory, entry->d_name);
		const double found = limit_in(path);
		limit = found > 0 ? found : limit;
	}
	(void)closedir(stream);
	return limit;
}

static bool chrony_runs(void)
{
	return access("/run/chrony/chronyd.pid", F_OK) == 0 ||
	       access("/run/chronyd.pid", F_OK) == 0;
}

enum code platform_check_clock(struct error *error)
{
	const double bound = DRIFT_PER_MILLE * 1000 / 2.0;
	const double found[] = {limit_in("/etc/chrony/chrony.conf"), limit_in("/etc/chrony.conf"),
	                        limit_below("/etc/chrony/conf.d")};
	double limit = 0;
	if (!chrony_runs())
		return CODE_OK;
	for (size_t i = 0; i < sizeof found / sizeof *found; i++)
		limit = found[i] > 0 ? found[i] : limit;
	if (limit > 0 && limit <= bound)
		return CODE_OK;
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "chronyd runs and may slew the clock by up to %s, more than failoverd's timing allows "
	    "for, which shortens leases: add `maxslewrate %.0f` to its configuration",
	    limit > 0 ? "its maxslewrate" : "8.3 %", bound);
}

enum code platform_check_hard_links(struct error *error)
{
	FILE *file = fopen("/proc/sys/fs/protected_hardlinks", "re");
	if (file == NULL)
		return CODE_OK;
	const bool is_off = fgetc(file) == '0';
	(void)fclose(file);
	return is_off ? error_set(error, CODE_INVALID,
	                          "the daemon's user can create hard links to root's files, which "
	                          "is a security risk: set the sysctl fs.protected_hardlinks to 1")
	              : CODE_OK;
}
