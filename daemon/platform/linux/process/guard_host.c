/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The guard on Linux: locked memory, real-time priority, a subreaper, descriptors for time, signals
 * and the worker's end, and sd_notify(3).
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "config/text.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/guard_channel.h"
#include "daemon/platform/linux/process/procfs.h"

enum { MANAGER_OWED_MAX = 2 }; /* the beginning and the end of a reload */

struct manager {
	int fd;               /* -1 if there is no service manager */
	struct span interval; /* how often the manager expects a keep-alive; 0 if never */
	/* The notifications that the manager could not accept yet, oldest first. */
	enum manager_word owed[MANAGER_OWED_MAX];
	unsigned owed_count;
};

/* Notifies the service manager without blocking. A notification that a busy manager cannot accept
 * is queued, except MANAGER_ALIVE. */
static void manager_notify(struct manager *manager, enum manager_word word);

/* sd_notify(3): datagrams to a socket that the environment names. */

enum { WORDS_BYTES = 64 };

/* An environment variable for the program that the guard executes in a reload. It means that the
 * service manager has not been notified of the reload yet. */
static const char RELOADING_NAME[] = "FAILOVERD_RELOADING";

int guard_host_connect_manager(void)
{
	const char *name = getenv("NOTIFY_SOCKET");
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	size_t length = name == NULL ? 0 : strlen(name);
	if (length < 2 || length >= sizeof address.sun_path)
		return -1;
	memcpy(address.sun_path, name, length);
	if (name[0] == '@')
		address.sun_path[0] = '\0';
	socklen_t size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd >= 0 && connect(fd, (struct sockaddr *)&address, size) != 0) {
		close(fd);
		fd = -1;
	}
	return fd;
}

/* Returns the keep-alive interval: a third of the service manager's timeout, so that two lost
 * notifications do no harm. */
static struct span wanted_interval(void)
{
	const char *text = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");
	if (text == NULL || (pid != NULL && strtol(pid, NULL, 10) != (long)getpid()))
		return (struct span){0};
	return (struct span){(int64_t)(strtoull(text, NULL, 10) / 3 * 1000)};
}

/* Finds the service manager through the environment of this process. */
static void manager_open(struct manager *manager)
{
	manager->fd = guard_host_connect_manager();
	manager->interval = manager->fd < 0 ? (struct span){0} : wanted_interval();
	manager->owed_count = 0;
	if (getenv(RELOADING_NAME) != NULL)
		manager_notify(manager, MANAGER_RELOADING);
	(void)unsetenv(RELOADING_NAME);
}

static void manager_close(struct manager *manager)
{
	if (manager->fd >= 0)
		close(manager->fd);
	manager->fd = -1;
}

static bool manager_is_there(const struct manager *manager)
{
	return manager->fd >= 0;
}

/* Appends the current time, by which the service manager distinguishes one reload from another. */
static void add_time(char *text, size_t size)
{
	struct timespec now;
	(void)clock_gettime(CLOCK_MONOTONIC, &now); /* the clock that sd_notify(3) names */
	text_append(text, size, "\nMONOTONIC_USEC=%" PRId64,
	            (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000);
}

static bool deliver(const struct manager *manager, enum manager_word word)
{
	static const char *const texts[MANAGER_WORDS] = {[MANAGER_READY] = "READY=1",
	                                                 [MANAGER_RELOADING] = "RELOADING=1",
	                                                 [MANAGER_STOPPING] = "STOPPING=1",
	                                                 [MANAGER_ALIVE] = "WATCHDOG=1"};
	char text[WORDS_BYTES];
	(void)snprintf(text, sizeof text, "%s", texts[word]);
	if (word == MANAGER_RELOADING)
		add_time(text, sizeof text);
	return send(manager->fd, text, strlen(text), MSG_DONTWAIT | MSG_NOSIGNAL) >= 0 ||
	       errno != EAGAIN;
}

static void manager_catch_up(struct manager *manager)
{
	while (manager->owed_count > 0 && deliver(manager, manager->owed[0])) {
		manager->owed_count--;
		memmove(manager->owed, manager->owed + 1,
		        manager->owed_count * sizeof *manager->owed);
	}
}

static void manager_notify(struct manager *manager, enum manager_word word)
{
	if (manager->fd < 0)
		return;
	if (word == MANAGER_ALIVE) {
		if (manager->owed_count == 0)
			(void)deliver(manager, word);
		return;
	}
	/* The beginning of a reload or of a shutdown supersedes the queued notifications. */
	if (word != MANAGER_READY || manager->owed_count == MANAGER_OWED_MAX)
		manager->owed_count = 0;
	manager->owed[manager->owed_count++] = word;
	manager_catch_up(manager);
}

/* Returns the descriptor to poll for POLLOUT before manager_catch_up, or -1 if no notification is
 * queued. */
static int manager_owed_fd(const struct manager *manager)
{
	return manager->owed_count > 0 ? manager->fd : -1;
}

/* Passes a queued reload notification on to the program that this process is about to execute,
 * which calls manager_open. */
static void manager_hand_on(const struct manager *manager)
{
	if (manager->owed_count > 0 && manager->owed[0] == MANAGER_RELOADING)
		(void)setenv(RELOADING_NAME, "1", 1);
}

/* Removes the service manager's variables from the environment: they are not for the worker or for
 * services. */
static void manager_hide(void)
{
	static const char *const names[] = {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"};
	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		(void)unsetenv(names[i]);
}

enum {
	EXIT_NOT_RUN = 127,
	/* The pause after an unexpected failure, so that the guard does not spin at real-time
	 * priority. */
	FAILED_PAUSE_NS = 5000000,
	DEPUTY_WORDS_MAX = 16,
	FDS_MAX = 1024,
};

/* An environment variable with the deputy's process id, for the program that the guard executes. */
static const char DEPUTY_NAME[] = "FAILOVERD_DEPUTY";

struct guard_host {
	int timer;
	int signals;
	int channel;              /* the guard's end of the channel; -1 without a worker */
	pid_t worker;             /* 0 if there is no worker */
	pid_t deputy;             /* 0 if there is no deputy */
	bool is_deputy_inherited; /* the deputy runs the program from before a reload */
	bool ready;
	struct manager manager;
	struct kept_sockets sockets; /* the sockets kept for workers */
	char program[PATH_MAX];      /* the file this program was started from */
};

static void hand_on_pid(const char *name, pid_t pid)
{
	char number[16];
	(void)snprintf(number, sizeof number, "%d", (int)pid);
	(void)setenv(name, number, 1);
}

pid_t guard_host_inherit_pid(const char *name)
{
	const char *text = getenv(name);
	const long pid = text == NULL ? 0 : strtol(text, NULL, 10);
	(void)unsetenv(name);
	return pid > 0 && pid <= INT_MAX ? (pid_t)pid : 0;
}

/* Only a child can be this guard's deputy; the variable may come from any ancestor. */
static pid_t inherit_deputy(void)
{
	const pid_t pid = guard_host_inherit_pid(DEPUTY_NAME);
	siginfo_t info;
	return pid != 0 && waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0 ? pid
	                                                                                     : 0;
}

static enum code open_descriptors(struct guard_host *host, struct error *error)
{
	sigset_t watched;
	sigemptyset(&watched);
	sigaddset(&watched, SIGTERM);
	sigaddset(&watched, SIGINT);
	sigaddset(&watched, SIGHUP);
	sigaddset(&watched, SIGCHLD);
	sigprocmask(SIG_BLOCK, &watched, NULL);
	signal(SIGPIPE, SIG_IGN);
	host->timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
	host->signals = signalfd(-1, &watched, SFD_CLOEXEC | SFD_NONBLOCK);
	manager_open(&host->manager);
	if (host->timer < 0 || host->signals < 0 || !guard_channel_program(host->program))
		return error_set(error, CODE_SYSTEM, "guard: %s", strerror(errno));
	return CODE_OK;
}

enum code guard_host_open(struct guard_host **host, char *lacking, size_t size, struct error *error)
{
	struct guard_host *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->channel = -1;
	made->deputy = inherit_deputy();
	made->is_deputy_inherited = true;
	kept_sockets_inherit(&made->sockets);
	enum code code = open_descriptors(made, error);
	if (code != CODE_OK) {
		guard_host_close(made);
		return code;
	}
	/* The process would otherwise be named after the link /proc/self/exe. */
	(void)prctl(PR_SET_NAME, "failoverd", 0, 0, 0);
	harden(lacking, size);
	if (prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0)
		harden_lack(lacking, size, "the guard cannot adopt orphaned processes");
	*host = made;
	return CODE_OK;
}

static void dismiss_deputy(struct guard_host *host)
{
	if (host->deputy > 0)
		(void)kill(host->deputy, SIGKILL);
	host->deputy = 0;
}

void guard_host_close(struct guard_host *host)
{
	if (host == NULL)
		return;
	dismiss_deputy(host);
	close(host->timer);
	close(host->signals);
	if (host->channel >= 0)
		close(host->channel);
	manager_close(&host->manager);
	kept_sockets_close(&host->sockets);
	free(host);
}

/* Waits for the guard's go-ahead, and exits if the guard has died: until exec this process shares
 * the guard's lock, which must not outlive the guard. */
static void wait_for_go(int channel)
{
	char go;
	ssize_t got;
	do
		got = recv(channel, &go, 1, 0);
	while (got < 0 && errno == EINTR);
	if (got != 1)
		_exit(EXIT_NOT_RUN);
}

/* Sets the environment that the worker and the deputy share. */
static void prepare_environment(const struct guard_host *host)
{
	manager_hide();
	if (manager_is_there(&host->manager))
		(void)setenv(GUARD_MANAGED_NAME, "1", 1);
}

static void become_worker(const struct guard_host *host, int channel, char *const argv[])
{
	char number[16];
	guard_channel_unblock_signals();
	wait_for_go(channel);
	prepare_environment(host);
	kept_sockets_hand_on(&host->sockets);
	(void)snprintf(number, sizeof number, "%d", channel);
	(void)setenv(GUARD_CHANNEL_NAME, number, 1);
	if (getenv(GUARD_TUNABLES_NAME) == NULL)
		(void)setenv(GUARD_TUNABLES_NAME, GUARD_TUNABLES, 1);
	/* Execute the running binary, not the installed file, which after an upgrade differs from
	 * the guard's. */
	execv("/proc/self/exe", argv);
	_exit(EXIT_NOT_RUN);
}

/* Gives a new worker the guard's real-time priority. The worker raises its own priority, but only
 * after it has been linked and has read its files. Until then it would often wait for a processor
 * on a busy host. */
static void share_priority(pid_t worker)
{
	struct sched_param place;
	if (sched_getparam(0, &place) == 0 && place.sched_priority > 0)
		(void)sched_setscheduler(worker, SCHED_RR, &place);
}

/* The child loads the program from disk, so the guard never waits and need not run `duty`. */
enum code guard_host_spawn(struct guard_host *host, char *const argv[],
                           const struct guard_duty *duty, struct worker_id *worker,
                           struct error *error)
{
	int ends[2];
	struct process facts = {0};
	(void)duty;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends) != 0)
		return error_set(error, CODE_SYSTEM, "guard: %s", strerror(errno));
	pid_t pid = fork();
	if (pid == 0) {
		close(ends[0]);
		become_worker(host, ends[1], argv);
	}
	close(ends[1]);
	if (pid < 0) {
		close(ends[0]);
		return error_set(error, CODE_SYSTEM, "guard: cannot create a process: %s",
		                 strerror(errno));
	}
	share_priority(pid);
	if (host->channel >= 0)
		close(host->channel);
	(void)fcntl(ends[0], F_SETFD, FD_CLOEXEC);
	host->channel = ends[0];
	host->worker = pid;
	host->ready = false;
	/* The worker is not reaped before guard_host_wait, so its /proc entry exists even if it has
	 * died. */
	(void)procfs_query(pid, &facts);
	*worker = (struct worker_id){pid, facts.started};
	return CODE_OK;
}

void guard_host_go(struct guard_host *host)
{
	(void)send(host->channel, "g", 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void guard_host_let_go(struct guard_host *host)
{
	if (host->channel >= 0)
		guard_host_go(host);
}

bool guard_host_has_deputy(const struct guard_host *host)
{
	return host->deputy != 0 && !host->is_deputy_inherited;
}

/* The deputy has a session of its own, so that a signal to the guard's process group, such as that
 * of Ctrl+Z, does not reach it. */
[[noreturn]] static void become_deputy(const struct guard_host *host, pid_t guard,
                                       char *const argv[])
{
	char title[] = "failoverd: deputy"; /* so that ps(1) does not show two guards */
	char *words[DEPUTY_WORDS_MAX + 1] = {title};
	/* The guard's lock must not wait for the exec, which may wait for the disk. */
	if (syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, 0U) != 0)
		for (int fd = STDERR_FILENO + 1; fd < FDS_MAX; fd++) /* before Linux 5.9 */
			(void)close(fd);
	for (size_t i = 1; i < DEPUTY_WORDS_MAX && argv[i] != NULL; i++)
		words[i] = argv[i];
	(void)setsid();
	prepare_environment(host);
	hand_on_pid(GUARD_DEPUTY_OF_NAME, guard);
	execv("/proc/self/exe", words);
	_exit(EXIT_NOT_RUN);
}

enum code guard_host_appoint(struct guard_host *host, char *const argv[],
                             const struct guard_duty *duty, struct error *error)
{
	const pid_t guard = getpid(), pid = fork();
	(void)duty;
	if (pid == 0)
		become_deputy(host, guard, argv);
	if (pid < 0)
		return error_set(error, CODE_SYSTEM, "guard: cannot create a process: %s",
		                 strerror(errno));
	share_priority(pid);
	dismiss_deputy(host);
	host->deputy = pid;
	host->is_deputy_inherited = false;
	return CODE_OK;
}

static void describe_end(const siginfo_t *info, struct worker_end *end)
{
	*end = (struct worker_end){.exited = info->si_code == CLD_EXITED};
	if (end->exited) {
		end->status = info->si_status;
		return;
	}
	end->was_asked = info->si_status == SIGTERM;
	(void)snprintf(end->cause, sizeof end->cause, "signal %d", info->si_status);
}

/* Reaps the worker and orphaned resource processes. */
static unsigned collect(struct guard_host *host, struct worker_end *end)
{
	unsigned wake = 0;
	siginfo_t info;
	for (;;) {
		info.si_pid = 0;
		if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG) != 0 || info.si_pid == 0)
			return wake;
		if (info.si_pid == host->deputy)
			host->deputy = 0;
		if (info.si_pid != host->worker)
			continue;
		host->worker = 0;
		describe_end(&info, end);
		wake |= WAKE_WORKER_ENDED;
	}
}

static unsigned read_signals(struct guard_host *host, struct worker_end *end)
{
	struct signalfd_siginfo info;
	unsigned wake = 0;
	while (read(host->signals, &info, sizeof info) == (ssize_t)sizeof info)
		if (info.ssi_signo == SIGHUP)
			wake |= WAKE_ASKED_TO_RELOAD;
		else if (info.ssi_signo != SIGCHLD)
			wake |= WAKE_ASKED_TO_END;
	return wake | collect(host, end);
}

/* Reads all pending messages, so that the worker's last message is known by the time its exit
 * is. */
static unsigned read_channel(struct guard_host *host)
{
	char word;
	ssize_t got;
	int fd;
	unsigned wake = 0;
	while ((got = guard_channel_receive(host->channel, &word, &fd)) == 1) {
		if (fd >= 0 && word == GUARD_WORD_DROP)
			kept_sockets_drop(&host->sockets, fd);
		else if (fd >= 0)
			kept_sockets_add(&host->sockets, fd);
		if (word == GUARD_WORD_REPLACE)
			wake |= WAKE_WORKER_REPLACE;
		if (word != GUARD_WORD_READY || host->ready)
			continue; /* GUARD_WORD_RECHECK only serves to wake the guard */
		host->ready = true;
		wake |= WAKE_WORKER_READY;
	}
	if (got < 0 && (errno == EAGAIN || errno == EINTR))
		return wake;
	/* The worker is gone; SIGCHLD reports how it ended. */
	close(host->channel);
	host->channel = -1;
	return wake;
}

void guard_host_set_timer(int timer, struct instant until)
{
	struct itimerspec spec = {
	    .it_value = {.tv_sec = until.ns / 1000000000, .tv_nsec = until.ns % 1000000000}};
	if (until.ns <= 0)
		spec.it_value = (struct timespec){0, 1}; /* expire at once; zero would disarm */
	if (until.ns >= INSTANT_NEVER.ns)
		spec.it_value = (struct timespec){0, 0};
	(void)timerfd_settime(timer, TFD_TIMER_ABSTIME, &spec, NULL);
}

unsigned guard_host_wait(struct guard_host *host, struct instant until, struct worker_end *end)
{
	guard_host_set_timer(host->timer, until);
	struct pollfd watched[] = {{host->timer, POLLIN, 0},
	                           {host->signals, POLLIN, 0},
	                           {host->channel, POLLIN, 0},
	                           {manager_owed_fd(&host->manager), POLLOUT, 0}};
	unsigned wake = 0;
	uint64_t ticks;
	if (poll(watched, sizeof watched / sizeof *watched, -1) < 0) {
		(void)nanosleep(&(struct timespec){.tv_nsec = FAILED_PAUSE_NS}, NULL);
		return 0;
	}
	if (watched[0].revents != 0 && read(host->timer, &ticks, sizeof ticks) > 0)
		wake |= WAKE_TIME;
	if (watched[1].revents != 0)
		wake |= read_signals(host, end);
	if (host->channel >= 0 && (watched[2].revents != 0 || (wake & WAKE_WORKER_ENDED) != 0))
		wake |= read_channel(host);
	manager_catch_up(&host->manager);
	return wake;
}

void guard_host_ask_worker(struct guard_host *host)
{
	if (host->worker > 0)
		(void)kill(host->worker, SIGTERM);
}

void guard_host_kill_worker(struct guard_host *host)
{
	if (host->worker > 0)
		(void)kill(host->worker, SIGKILL);
}

/* Returns whether all threads of the process have exited, which is when its sockets close. A
 * process whose first thread is dead may have another thread that still holds them. */
static bool every_thread_ended(int64_t pid)
{
	struct pollfd end = {procfs_open(pid), POLLIN, 0};
	bool ended = end.fd < 0 || poll(&end, 1, 0) == 1;
	if (end.fd >= 0)
		close(end.fd);
	return ended;
}

/* Returns whether the process can be a worker; the ledger may name any process. Root has validated
 * the ledger beforehand. */
static bool may_be_worker(int64_t pid)
{
	static const char words[] = "failoverd\0run";
	return geteuid() == 0 || procfs_is_of(pid, getuid()) ||
	       procfs_runs(pid, words, sizeof words);
}

/* Looks up the recorded worker process; a zombie counts as found. */
static bool find_worker(const struct worker_id *worker, struct process *facts)
{
	return worker->pid > 1 && procfs_query(worker->pid, facts) &&
	       facts->started == worker->started && may_be_worker(worker->pid);
}

const char GUARD_HOST_AFTERMATH[] = "the roles' processes and services may have kept running";

bool guard_host_worker_lives(const struct worker_id *worker)
{
	struct process facts;
	return find_worker(worker, &facts) &&
	       (facts.state != 'Z' || !every_thread_ended(worker->pid));
}

bool guard_host_end_orphan(const struct worker_id *worker, struct error *error)
{
	(void)error; /* the kill cannot be refused: the guard is root or has the worker's account */
	struct process facts;
	if (!find_worker(worker, &facts))
		return true;
	if (facts.state == 'Z')
		return every_thread_ended(worker->pid);
	procfs_kill(&facts);
	return false;
}

enum code guard_host_renew(struct guard_host *host, char *const argv[], struct error *error)
{
	/* Signals stay blocked, so the new program receives those that are pending. */
	manager_hand_on(&host->manager);
	kept_sockets_hand_on(&host->sockets);
	if (host->deputy != 0)
		hand_on_pid(DEPUTY_NAME, host->deputy);
	execv(host->program, argv);
	(void)error_set(error, CODE_SYSTEM, "guard: %s: %s", host->program, strerror(errno));
	(void)unsetenv(DEPUTY_NAME);
	kept_sockets_inherit(&host->sockets);
	return CODE_SYSTEM;
}

void guard_host_notify_manager(struct guard_host *host, enum manager_word word)
{
	manager_notify(&host->manager, word);
}

struct span guard_host_manager_interval(const struct guard_host *host)
{
	return host->manager.interval;
}

/* A process group's id is not reused while the group has members, so the group is this child's if
 * its leader is this child, or is gone. */
bool guard_host_try_kill(const struct child_id *id, struct error *error)
{
	struct process leader;
	bool group_gone = cgroup_is_empty(id->group);
	if (!group_gone)
		cgroup_kill(id->group);
	bool has_leader = procfs_query(id->pid, &leader);
	if (has_leader && leader.started != id->started)
		return group_gone; /* the pid has been reused */
	/* EPERM means that the group belongs to another user: it is alive, and must not be
	 * considered gone. */
	const int failed = kill(-(pid_t)id->pid, SIGKILL) == 0 ? 0 : errno;
	const bool signalled = failed == 0 || failed == EPERM;
	if (failed == EPERM && id->group[0] == '\0')
		(void)error_set(error, CODE_DENIED, "cannot kill process %lld: %s",
		                (long long)id->pid, strerror(failed));
	if (has_leader && leader.state != 'Z') {
		procfs_kill(&leader);
		return false;
	}
	return group_gone && (!signalled || !procfs_session_lives(id->pid));
}
