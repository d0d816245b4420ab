/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This process on Linux: prctl, lock files, mlockall, a bounded real-time policy, and pages.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <link.h>
#include <linux/capability.h>
#include <malloc.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <uv.h>

#include "daemon/platform/files.h"
#include "daemon/platform/linux/process/procfs.h"
#include "daemon/platform/linux/process/spawn.h"
#include "daemon/platform/process.h"

/* The two locked bytes of a lock file. The real lock belongs to the open file description: the
 * kernel drops it however the process ends, and it can be tested without being taken. The kernel
 * does not report who holds such a lock, so the holder also takes a traditional lock on another
 * byte: fcntl(2). */
enum { LOCKED_BYTE, HOLDER_BYTE };

static struct flock lock_of(off_t byte)
{
	return (struct flock){.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = byte, .l_len = 1};
}

enum code platform_open_standard(struct error *error)
{
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
		if (fcntl(fd, F_GETFD) != -1)
			continue;
		/* open returns this descriptor, because all lower descriptors are open. */
		if (open("/dev/null", O_RDWR) != fd)
			return error_set(
			    error, CODE_SYSTEM,
			    "descriptor %d is closed, and /dev/null cannot be opened: %s", fd,
			    strerror(errno));
	}
	return CODE_OK;
}

char **platform_words(int *count, char **given)
{
	(void)count;
	return given;
}

void platform_no_core_dumps(void)
{
	/* Use prctl rather than the resource limit, which the services would inherit. */
	(void)prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
}

void platform_keep_from_children(void *bytes, size_t size)
{
	const uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
	uintptr_t from = (uintptr_t)bytes / page * page;
	uintptr_t to = ((uintptr_t)bytes + size + page - 1) / page * page;

	(void)madvise((void *)from, to - from, MADV_WIPEONFORK);
}

bool platform_outlive_readers(bool outlive)
{
	return signal(SIGPIPE, outlive ? SIG_IGN : SIG_DFL) == SIG_IGN;
}

/* Children are found before their parent exits and orphans them. They are signalled after the
 * parent, so that a shell does not continue with its next command. */
void platform_end_family(int pid)
{
	enum { FAMILY_MAX = 256 };
	pid_t family[FAMILY_MAX] = {pid};
	size_t count = 1;
	for (size_t i = 0; i < count; i++) {
		DIR *all = opendir("/proc");
		const struct dirent *entry;
		struct process seen;
		while (all != NULL && count < FAMILY_MAX && (entry = readdir(all)) != NULL)
			if (procfs_query(strtoll(entry->d_name, NULL, 10), &seen) &&
			    seen.parent == family[i])
				family[count++] = (pid_t)seen.pid;
		if (all != NULL)
			closedir(all);
	}
	for (size_t i = 0; i < count; i++)
		(void)kill(family[i], SIGTERM);
}

uint64_t platform_own_user(void)
{
	return geteuid();
}

/* Returns the lock holder as platform_lock_holder does. The pid in the file is valid in the
 * holder's PID namespace; the kernel reports the pid in ours, or 0. */
static long holder_of(int fd)
{
	struct flock lock = lock_of(HOLDER_BYTE);
	char text[24] = "";
	long pid = 0;

	if (fcntl(fd, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK && lock.l_pid >= 0)
		return lock.l_pid > 0 ? lock.l_pid : LOCK_HOLDER_HIDDEN;
	if (pread(fd, text, sizeof text - 1, 0) <= 0 || sscanf(text, "%ld", &pid) != 1 || pid <= 0)
		return LOCK_HOLDER_UNKNOWN;
	return pid;
}

static enum code taken(int fd, const char *path, struct error *error)
{
	const long pid = holder_of(fd);

	if (pid < 0)
		return error_set(
		    error, CODE_EXISTS, "%s is locked%s", path,
		    pid == LOCK_HOLDER_HIDDEN ? " by a process in another PID namespace" : "");
	return error_set(error, CODE_EXISTS, "process %ld has locked %s", pid, path);
}

static enum code failed(const char *path, const char *what, struct error *error)
{
	return error_set(error, errno == EACCES ? CODE_DENIED : CODE_SYSTEM, "%s: %s: %s", path,
	                 what, strerror(errno));
}

enum code platform_lock(const char *path, struct error *error)
{
	struct flock lock = lock_of(LOCKED_BYTE), holder = lock_of(HOLDER_BYTE);
	char text[24];
	int length = snprintf(text, sizeof text, "%ld\n", (long)getpid());
	int opened = file_open_or_make(path, O_RDWR, 0600);

	if (opened < 0)
		return file_failure(error, path, "open", opened);
	if (fcntl(opened, F_OFD_SETLK, &lock) != 0) {
		enum code code = errno == EAGAIN || errno == EACCES ? taken(opened, path, error)
		                                                    : failed(path, "lock", error);
		(void)close(opened);
		return code;
	}
	/* Recording the pid is only informative; the lock holds without it. */
	(void)fcntl(opened, F_SETLK, &holder);
	if (ftruncate(opened, 0) != 0 || write(opened, text, (size_t)length) != length)
		(void)lseek(opened, 0, SEEK_SET);
	return CODE_OK; /* the lock file stays open until this process exits */
}

/* A directory can only be opened for reading, and so only gets read locks. Each process takes its
 * lock before it looks for others, so of two processes at least one sees the other. */
enum code platform_lock_directory(const char *path, bool is_exclusive, struct error *error)
{
	struct flock own = lock_of(LOCKED_BYTE), other = lock_of(LOCKED_BYTE);
	const int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0)
		return CODE_OK;
	own.l_type = F_RDLCK;
	(void)fcntl(fd, F_OFD_SETLK, &own);
	if (!is_exclusive || fcntl(fd, F_OFD_GETLK, &other) != 0 || other.l_type == F_UNLCK)
		return CODE_OK; /* the directory stays open until this process exits */
	(void)close(fd);
	return error_set(error, CODE_EXISTS, "%s is in use by another process", path);
}

enum code platform_become(const char *program, char *const argv[], struct error *error)
{
	char own[PATH_MAX] = "", path[2 * PATH_MAX];

	/* A chroot may lack /proc. */
	if (readlink("/proc/self/exe", own, sizeof own - 1) <= 0 &&
	    realpath((const char *)getauxval(AT_EXECFN), own) == NULL)
		return failed(program, "find", error);
	(void)snprintf(path, sizeof path, "%s/%s", dirname(own), program);
	(void)execv(path, argv);
	return error_set(error, errno == ENOENT ? CODE_NOT_FOUND : CODE_SYSTEM, "%s: %s", path,
	                 strerror(errno));
}

enum code platform_check_lock(const char *path, struct error *error)
{
	struct flock lock = lock_of(LOCKED_BYTE);
	enum code code = CODE_OK;
	int fd = file_open_to_read(path);

	if (fd == UV_ENOENT)
		return CODE_OK;
	if (fd < 0)
		return file_failure(error, path, "open", fd);
	if (fcntl(fd, F_OFD_GETLK, &lock) != 0)
		code = failed(path, "lock", error);
	else if (lock.l_type != F_UNLCK)
		code = taken(fd, path, error);
	(void)close(fd);
	return code;
}

int64_t platform_lock_holder(const char *path)
{
	int fd = file_open_to_read(path);
	long pid = fd < 0 ? LOCK_HOLDER_UNKNOWN : holder_of(fd);

	if (fd >= 0)
		(void)close(fd);
	return pid;
}

enum { COMPUTING_LIMIT_US = 1000000 };

static bool has_capability(unsigned number)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];
	return syscall(SYS_capget, &header, sets) == 0 &&
	       (sets[number / 32].effective & 1U << number % 32) != 0;
}

static bool may_hold_memory(void)
{
	struct rlimit limit;
	return has_capability(CAP_IPC_LOCK) ||
	       (getrlimit(RLIMIT_MEMLOCK, &limit) == 0 && limit.rlim_cur == RLIM_INFINITY);
}

enum code platform_hold_memory(struct error *error)
{
	if (!may_hold_memory())
		return error_set(error, CODE_DENIED,
		                 "the daemon's memory may be paged out (it needs CAP_IPC_LOCK or "
		                 "an unlimited RLIMIT_MEMLOCK)");
	if (mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) != 0)
		return error_set(error, CODE_DENIED,
		                 "the daemon's memory may be paged out (mlockall: %s)",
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

/* Ignores SIGXCPU, which must not terminate the worker before the worker handles it. */
static void survive_limit(void)
{
	struct sigaction now;
	if (sigaction(SIGXCPU, NULL, &now) == 0 && now.sa_handler == SIG_DFL)
		(void)signal(SIGXCPU, SIG_IGN);
}

enum code platform_hold_processor(enum hold_rank rank, struct error *error)
{
	/* Use the lowest real-time priority: above every ordinary process, below processes that
	 * asked for more. The guard and the worker get the same priority, because the kernel spins
	 * while another process reads /proc of a process that is being reaped
	 * (shrink_dcache_parent). A guard of higher priority was seen to spin like that, waiting
	 * for a worker on the same processor that never ran again. */
	const struct sched_param place = {.sched_priority = 1};
	/* The worker's threads inherit the policy. They wait for each other, and libuv does so in a
	 * loop, so a thread of higher priority would starve the thread that it waits for. */
	const int policy = rank == HOLD_GUARD ? SCHED_RR | SCHED_RESET_ON_FORK : SCHED_RR;
	struct rlimit limit;
	if (rank == HOLD_WORKER)
		survive_limit();
	/* Lower only the soft limit, so that a child that inherits it may raise it again. */
	if (getrlimit(RLIMIT_RTTIME, &limit) == 0 && limit.rlim_max > COMPUTING_LIMIT_US) {
		limit.rlim_cur = COMPUTING_LIMIT_US;
		(void)setrlimit(RLIMIT_RTTIME, &limit);
	}
	if (sched_setscheduler(0, policy, &place) != 0)
		return error_set(
		    error, CODE_DENIED,
		    "a busy host may delay the daemon (real-time priority: %s; it needs "
		    "CAP_SYS_NICE, and a control group that has real-time bandwidth)",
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
	return error_set(
	    error, CODE_INVALID,
	    "cannot apply the `cpus` setting, so the daemon may run on any processor (%s)",
	    strerror(errno));
}

/* MADV_POPULATE_READ, which older headers lack; kernels before 5.14 refuse it. */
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

/* Large tables take pages straight from the kernel. calloc could return used memory, which it would
 * have to clear, and so touch, from end to end. */

enum {
	TABLE_BYTES = 12 * 1024,
	/* How much freed memory the heap keeps for reuse. The status of a large cluster needs this
	 * much, and may be requested repeatedly. */
	REUSED_BYTES = 4 * 1024 * 1024,
	HEAP_STEP_BYTES = 128 * 1024, /* glibc's default */
};

void *platform_pages_take(size_t size)
{
	void *pages = mmap(NULL, size, PROT_READ | PROT_WRITE,
	                   MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (pages == MAP_FAILED)
		return NULL;
	/* A huge page would also occupy the untouched parts. Without huge page support, this call
	 * fails harmlessly. */
	(void)madvise(pages, size, MADV_NOHUGEPAGE);
	return pages;
}

void platform_pages_return(void *pages, size_t size)
{
	if (pages != NULL)
		(void)munmap(pages, size);
}

#ifdef __GLIBC__
static bool are_new_pages_locked(void)
{
	void *page = platform_pages_take(1);
	const bool is_locked = page != NULL && madvise(page, 1, MADV_DONTNEED) != 0;
	platform_pages_return(page, 1);
	return is_locked;
}

/* Returns free heap pages to the kernel. malloc_trim does that with MADV_DONTNEED, which fails for
 * locked pages (madvise(2)), so the heap is unlocked meanwhile. Code and stacks stay locked. */
static void trim_heap(void)
{
	const uintptr_t end = (uintptr_t)sbrk(0);
	const uintptr_t start =
	    are_new_pages_locked() && may_hold_memory() ? procfs_heap_start() : 0;
	const bool unlocks = start != 0 && start < end;
	if (unlocks)
		(void)munlock((void *)start, end - start);
	(void)malloc_trim(0);
	if (unlocks)
		(void)platform_hold_memory(NULL);
}
#endif

/* Sets fixed thresholds. By default, glibc takes from the heap any block smaller than the largest
 * block that was freed: mallopt(3). */
void platform_pages_for_tables(bool is_wanted)
{
#ifdef __GLIBC__
	(void)mallopt(M_MMAP_THRESHOLD, is_wanted ? TABLE_BYTES : REUSED_BYTES);
	(void)mallopt(M_TRIM_THRESHOLD, is_wanted ? TABLE_BYTES : REUSED_BYTES);
	(void)mallopt(M_TOP_PAD, is_wanted ? 0 : HEAP_STEP_BYTES);
	trim_heap();
#else
	(void)is_wanted;
#endif
}
