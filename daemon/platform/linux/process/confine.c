/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Drops capabilities, and installs a seccomp(2) filter. A call that is not listed fails with
 * ENOSYS, as on an old kernel. A library that starts to use a new call then falls back, whereas
 * killing the process would take the daemon down on every host at the same upgrade.
 */
#include "daemon/platform/linux/process/confine.h"

#include <assert.h>
#include <endian.h>
#include <errno.h>
#include <link.h>
#include <linux/audit.h>
#include <linux/bpf.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/fs.h>
#include <linux/seccomp.h>
#include <linux/sockios.h>
#include <linux/watchdog.h>
#include <sched.h>
#include <stdint.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "daemon/platform/starter.h"

/* --- capabilities */

static const unsigned needed[] = {CAP_NET_ADMIN, CAP_NET_RAW,  CAP_NET_BIND_SERVICE, CAP_BPF,
                                  CAP_PERFMON,   CAP_SYS_NICE, CAP_IPC_LOCK,         CAP_SYS_BOOT};
/* The further capabilities that root keeps. Root owns the host's files in any case, and may run the
 * daemon in another user's directories. Before Linux 5.8, the packet gate needs CAP_SYS_ADMIN. */
static const unsigned needed_by_root[] = {CAP_CHOWN,  CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH,
                                          CAP_FOWNER, CAP_SYS_PTRACE,   CAP_SYS_ADMIN};

static uint64_t set_of(const unsigned *numbers, size_t count)
{
	uint64_t set = 0;
	for (size_t i = 0; i < count; i++)
		set |= UINT64_C(1) << numbers[i];
	return set;
}

static bool drop_capabilities(void)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];
	uint64_t kept = set_of(needed, sizeof needed / sizeof *needed);
	if (geteuid() == 0)
		kept |= set_of(needed_by_root, sizeof needed_by_root / sizeof *needed_by_root);
	if (syscall(SYS_capget, &header, sets) != 0)
		return false;
	for (int i = 0; i < _LINUX_CAPABILITY_U32S_3; i++) {
		sets[i].permitted &= (uint32_t)(kept >> 32 * i);
		sets[i].effective &= sets[i].permitted;
		sets[i].inheritable = 0; /* this also clears the ambient set */
	}
	return syscall(SYS_capset, &header, sets) == 0;
}

/* --- system calls */

enum { STEPS_MAX = 1024, ABSENT = SECCOMP_RET_ERRNO | ENOSYS };
enum { IOCTL_TYPE = 0xff00, IOCTL_EPOLL = 0x8a00 /* missing from older headers */ };
enum {
	NAMESPACES = CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER |
	             CLONE_NEWPID | CLONE_NEWNET
};

/* A rule matches a system call if the low word of the given argument has `value` under `mask`. */
struct rule {
	unsigned call, argument;
	uint32_t mask, value;
};

static const struct rule rules[] = {
    {SYS_kill, 1, ~0U, 0}, /* only signal 0, to see whether a process exists */
    {SYS_prlimit64, 0, ~0U, 0},
    {SYS_sched_setaffinity, 0, ~0U, 0},
    {SYS_sched_setscheduler, 0, ~0U, 0},
#ifdef __s390__
    {SYS_clone, 1, NAMESPACES, 0},
#else
    {SYS_clone, 0, NAMESPACES, 0},
#endif
    {SYS_socket, 0, ~0U, AF_UNIX},
    {SYS_socket, 0, ~0U, AF_INET},
    {SYS_socket, 0, ~0U, AF_INET6},
    {SYS_socket, 0, ~0U, AF_NETLINK},
    {SYS_socket, 0, ~0U, AF_PACKET},
    {SYS_ioctl, 1, ~0U, FIONBIO},
    {SYS_ioctl, 1, ~0U, FIONREAD},
    {SYS_ioctl, 1, ~0U, FIOCLEX},
    {SYS_ioctl, 1, ~0U, FS_IOC_GETFLAGS},
    {SYS_ioctl, 1, ~0U, FS_IOC_SETFLAGS},
    {SYS_ioctl, 1, IOCTL_TYPE, SOCK_IOC_TYPE << 8},
    {SYS_ioctl, 1, IOCTL_TYPE, IOCTL_EPOLL},
    {SYS_ioctl, 1, IOCTL_TYPE, WATCHDOG_IOCTL_BASE << 8},
};

struct filter {
	struct sock_filter steps[STEPS_MAX];
	unsigned short count;
};

/* Appends an instruction to the filter. If it is a comparison that fails, `skip` instructions are
 * skipped. */
static void add(struct filter *filter, uint16_t code, uint32_t operand, uint8_t skip)
{
	assert(filter->count < STEPS_MAX);
	filter->steps[filter->count++] = (struct sock_filter){code, 0, skip, operand};
}

static void add_load(struct filter *filter, size_t offset)
{
	add(filter, BPF_LD | BPF_W | BPF_ABS, (uint32_t)offset, 0);
}

static void add_rule(struct filter *filter, struct rule rule, uint32_t verdict)
{
	add_load(filter, offsetof(struct seccomp_data, nr));
	add(filter, BPF_JMP | BPF_JEQ, rule.call, 4);
	add_load(filter, offsetof(struct seccomp_data, args) + rule.argument * sizeof(uint64_t) +
	                     (BYTE_ORDER == BIG_ENDIAN ? sizeof(uint32_t) : 0));
	add(filter, BPF_ALU | BPF_AND, rule.mask, 0);
	add(filter, BPF_JMP | BPF_JEQ, rule.value, 1);
	add(filter, BPF_RET, verdict, 0);
}

/* The kernel names an architecture by its ELF machine, word size and byte order. */
static uint32_t architecture(void)
{
	extern const ElfW(Ehdr) __ehdr_start; /* defined by the linker */
	return __ehdr_start.e_machine | (sizeof(void *) == 8 ? __AUDIT_ARCH_64BIT : 0) |
	       (BYTE_ORDER == LITTLE_ENDIAN ? __AUDIT_ARCH_LE : 0);
}

static void build(struct filter *filter)
{
	/* Refuse other calling conventions, in which the same numbers mean other system calls. */
	add_load(filter, offsetof(struct seccomp_data, arch));
	add(filter, BPF_JMP | BPF_JEQ, architecture(), 1);
	add(filter, BPF_JMP | BPF_JA, 1, 0);
	add(filter, BPF_RET, ABSENT, 0);
	add_load(filter, offsetof(struct seccomp_data, nr));
	for (size_t i = 0; i < worker_call_count; i++) {
		add(filter, BPF_JMP | BPF_JEQ, worker_calls[i], 1);
		add(filter, BPF_RET, SECCOMP_RET_ALLOW, 0);
	}
	for (size_t i = 0; i < sizeof rules / sizeof *rules; i++)
		add_rule(filter, rules[i], SECCOMP_RET_ALLOW);
	add_rule(filter, (struct rule){SYS_tgkill, 0, ~0U, (uint32_t)getpid()}, SECCOMP_RET_ALLOW);
	add(filter, BPF_RET, ABSENT, 0);
}

/* Installs the filter for all threads. On a kernel or emulator without seccomp filters, the worker
 * runs unfiltered. */
static enum code install(struct filter *filter, struct error *error)
{
	const struct sock_fprog program = {filter->count, filter->steps};
	const long failed =
	    syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, &program);
	if (failed == 0 || (failed < 0 && errno == ENOSYS))
		return CODE_OK;
	return error_set(
	    error, CODE_SYSTEM,
	    "cannot filter the system calls of the worker: %s; allow seccomp(2) in its "
	    "unit or container",
	    strerror(errno));
}

enum code confine_begin(struct error *error)
{
	struct filter filter = {.count = 0};
	if (!drop_capabilities() || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
		return error_set(error, CODE_SYSTEM,
		                 "cannot drop the capabilities of the worker: %s", strerror(errno));
	build(&filter);
	return install(&filter, error);
}

/* Forbids loading BPF programs with a filter. Dropping capabilities instead would have to be done
 * by each thread, and the gate's maps still need them. */
enum code confine_finish(struct error *error)
{
	struct filter filter = {.count = 0};
	if (geteuid() == 0)
		return CODE_OK;
	add_rule(&filter, (struct rule){SYS_bpf, 0, ~0U, BPF_PROG_LOAD}, ABSENT);
	add(&filter, BPF_RET, SECCOMP_RET_ALLOW, 0);
	return install(&filter, error);
}

bool confine_is_finished(void)
{
	return syscall(SYS_bpf, BPF_PROG_LOAD, NULL, 0) < 0 && errno == ENOSYS;
}
