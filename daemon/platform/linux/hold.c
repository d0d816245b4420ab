/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What keeps this process able to run on a host that is short of memory or of processors: mlockall,
 * and a real-time policy of the lowest ranks with a limit.
 */
#include "daemon/platform/linux/hold.h"
#include "daemon/platform/self.h"

#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { COMPUTING_LIMIT_US = 1000000 };

static bool has_capability(unsigned number)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];
	return syscall(SYS_capget, &header, sets) == 0 &&
	       (sets[number / 32].effective & 1U << number % 32) != 0;
}

enum code platform_hold_memory(struct error *error)
{
	struct rlimit limit;
	bool is_free = has_capability(CAP_IPC_LOCK) ||
	               (getrlimit(RLIMIT_MEMLOCK, &limit) == 0 && limit.rlim_cur == RLIM_INFINITY);
	if (!is_free)
		return error_set(error, CODE_DENIED,
		                 "its memory may be paged out (it needs CAP_IPC_LOCK or an "
		                 "unlimited RLIMIT_MEMLOCK)");
	if (mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) != 0)
		return error_set(error, CODE_DENIED, "its memory may be paged out (mlockall: %s)",
		                 strerror(errno));
	return CODE_OK;
}

void platform_spare_from_oom(void)
{
	int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return;
	(void)!write(fd, HOLD_OOM_SCORE, sizeof HOLD_OOM_SCORE - 1);
	(void)close(fd);
}

/* It must not end the worker before that listens to it. */
static void survive_limit(void)
{
	struct sigaction now;
	if (sigaction(SIGXCPU, NULL, &now) == 0 && now.sa_handler == SIG_DFL)
		(void)signal(SIGXCPU, SIG_IGN);
}

enum code platform_hold_processor(enum hold_rank rank, struct error *error)
{
	/* The lowest: above every ordinary process, below those that asked for more. The same for
	 * the guard and the worker: the kernel spins while another process looks at /proc of a
	 * process that is being collected (shrink_dcache_parent). A guard before its worker was
	 * seen to wait so for the worker on the same processor, which never ran again. */
	const struct sched_param place = {.sched_priority = 1};
	/* The worker's threads wait for each other, and libuv does so in a loop: one that is in
	 * front would keep the one it waits for from running. */
	const int policy = rank == HOLD_GUARD ? SCHED_RR | SCHED_RESET_ON_FORK : SCHED_RR;
	struct rlimit limit;
	if (rank == HOLD_WORKER)
		survive_limit();
	/* Of the two only the soft one: a child that inherits it may raise it again. */
	if (getrlimit(RLIMIT_RTTIME, &limit) == 0 && limit.rlim_max > COMPUTING_LIMIT_US) {
		limit.rlim_cur = COMPUTING_LIMIT_US;
		(void)setrlimit(RLIMIT_RTTIME, &limit);
	}
	if (sched_setscheduler(0, policy, &place) != 0)
		return error_set(error, CODE_DENIED,
		                 "a busy host may delay it (real-time priority: %s; it needs "
		                 "CAP_SYS_NICE, and a "
		                 "control group that has real-time bandwidth)",
		                 strerror(errno));
	return CODE_OK;
}

void platform_let_processor_go(void)
{
	const struct sched_param ordinary = {.sched_priority = 0};
	(void)sched_setscheduler(0, SCHED_OTHER, &ordinary);
}

enum code platform_choose_processors(uint64_t processors, struct error *error)
{
	cpu_set_t set;
	CPU_ZERO(&set);
	for (unsigned i = 0; i < 64; i++)
		if ((processors >> i & 1) != 0)
			CPU_SET(i, &set);
	if (sched_setaffinity(0, sizeof set, &set) == 0)
		return CODE_OK;
	return error_set(error, CODE_INVALID, "it uses any processor (`cpus`: %s)",
	                 strerror(errno));
}

/* Not in the headers of older systems; kernels before 5.14 refuse it. */
enum { POPULATE_READ = 22 };

static int load_object(struct dl_phdr_info *object, size_t size, void *context)
{
	const uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
	(void)size;
	(void)context;
	for (unsigned i = 0; i < object->dlpi_phnum; i++) {
		const ElfW(Phdr) *part = &object->dlpi_phdr[i];
		const uintptr_t begin = object->dlpi_addr + part->p_vaddr;
		const uintptr_t first = begin & ~(page - 1);
		if (part->p_type == PT_LOAD)
			(void)madvise((void *)first, begin + part->p_memsz - first, POPULATE_READ);
	}
	return 0;
}

void platform_load_program(void)
{
	(void)dl_iterate_phdr(load_object, NULL);
}

void platform_work_in_background(void)
{
	platform_let_processor_go();
}
