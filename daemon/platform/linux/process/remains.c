/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kills what an earlier worker started. Only /proc and the control group identify those processes.
 */
#include <dirent.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemon/platform/child.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/procfs.h"
#include "daemon/platform/linux/process/users.h"
#include "daemon/platform/platform.h"

enum { PAUSE_NS = 2000000 };

enum remains {
	REMAINS_NONE,
	REMAINS_KILLED,  /* something was killed; check again */
	REMAINS_UNKNOWN, /* something of unknown origin remains */
};

struct hunt {
	const struct child_id *id;
	const char *mark;
	bool is_ours;    /* the session is the child's: the child itself was seen in it */
	int64_t unknown; /* the pid of a process of unknown origin */
};

/* Kills the members of the child's session. A session id is not reused while the session has
 * members, so once the child was seen alive, all members are the child's. If the child is gone and
 * its pid is free, the id may have been reused and freed again; then the mark decides. */
static enum remains kill_session(struct hunt *hunt)
{
	enum remains result = REMAINS_NONE;
	DIR *all = opendir("/proc");
	if (all == NULL)
		return REMAINS_UNKNOWN;
	for (const struct dirent *entry = readdir(all); entry != NULL; entry = readdir(all)) {
		struct process process;
		int64_t pid = strtoll(entry->d_name, NULL, 10);
		if (pid <= 1 || !procfs_query(pid, &process) || process.state == 'Z' ||
		    process.session != hunt->id->pid)
			continue;
		if (hunt->is_ours || procfs_has_word(pid, hunt->mark)) {
			procfs_kill(&process);
			result = result == REMAINS_NONE ? REMAINS_KILLED : result;
		} else if (procfs_query(pid, &process)) {
			hunt->unknown = pid;
			result = REMAINS_UNKNOWN;
		}
	}
	closedir(all);
	return result;
}

static enum remains kill_remains(struct hunt *hunt)
{
	enum remains result = REMAINS_NONE;
	struct process leader;
	if (!cgroup_is_empty(hunt->id->group)) {
		cgroup_kill(hunt->id->group);
		result = REMAINS_KILLED;
	}
	bool has_leader = procfs_query(hunt->id->pid, &leader);
	/* The child's pid was reused, so its session has no members left. */
	if (has_leader && leader.started != hunt->id->started)
		return result;
	hunt->is_ours = hunt->is_ours || has_leader;
	if (has_leader && leader.state != 'Z') {
		procfs_kill(&leader);
		result = REMAINS_KILLED;
	}
	enum remains session = kill_session(hunt);
	return session == REMAINS_NONE ? result : session;
}

enum code platform_child_end(const struct child_id *id, const char *mark, struct span limit,
                             bool *was_there, struct error *error)
{
	struct instant until = instant_plus(platform_now(), limit);
	struct hunt hunt = {.id = id, .mark = mark};
	*was_there = false;
	for (;;) {
		enum remains remains = kill_remains(&hunt);
		*was_there = *was_there || remains != REMAINS_NONE;
		if (remains == REMAINS_NONE) {
			cgroup_limits_remove(id->group);
			cgroup_remove(id->group);
			return CODE_OK;
		}
		if (instant_reached(platform_now(), until)) {
			if (remains == REMAINS_UNKNOWN)
				return error_set(error, CODE_DENIED,
				                 "process %" PRId64
				                 " is in the session of process %" PRId64
				                 ", which an earlier daemon started, but may not "
				                 "belong to it: stop it by hand",
				                 hunt.unknown, id->pid);
			return error_set(error, CODE_TIMEOUT,
			                 "process %" PRId64 ", which an earlier daemon started, or "
			                 "one of its children cannot be killed",
			                 id->pid);
		}
		nanosleep(&(struct timespec){.tv_nsec = PAUSE_NS}, NULL);
	}
}

/* --- records that may be forged */

static bool is_running(int64_t pid)
{
	return procfs_runs(pid, "", 0);
}

struct proofs {
	const char *mark;
	uid_t writer, user;
};

/* Returns whether a process provably belongs to the recorded child. The mark alone is not enough:
 * servers that set their process title overwrite it. */
static bool is_member_proven(int64_t pid, const struct child_id *id, const struct proofs *proofs)
{
	static const char worker[] = "failoverd\0run";
	return procfs_is_of(pid, proofs->writer) || procfs_is_of(pid, proofs->user) ||
	       cgroup_has(id->group, pid) ||
	       (proofs->mark == NULL ? procfs_runs(pid, worker, sizeof worker)
	                             : procfs_has_word(pid, proofs->mark));
}

/* Returns whether every member of the child's session or process group is proven. Each needs its
 * own proof when there is no leader to vouch for them. */
static bool are_members_proven(const struct child_id *id, const struct proofs *proofs)
{
	bool are_proven = true;
	DIR *all = opendir("/proc");
	if (all == NULL)
		return false;
	for (const struct dirent *entry; are_proven && (entry = readdir(all)) != NULL;) {
		const pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);
		if (pid > 1 && (getsid(pid) == id->pid || getpgid(pid) == id->pid))
			are_proven = is_member_proven(pid, id, proofs) || !is_running(pid);
	}
	closedir(all);
	return are_proven;
}

static uid_t unprivileged_or(const char *user, uid_t other)
{
	struct user found;
	const uid_t id = user[0] != '\0' && platform_user(user, &found, NULL) == CODE_OK
	                     ? credentials_of(&found).user
	                     : 0;
	return id != 0 ? id : other;
}

bool platform_child_is_genuine(const struct child_id *id, const char *mark, const char *user,
                               const char *run_dir)
{
	struct stat directory;
	struct process leader;
	if (id->pid <= 1 || id->pid > INT32_MAX || stat(run_dir, &directory) != 0 ||
	    (id->group[0] != '\0' && !cgroup_is_ours(id->group)))
		return false;
	const struct proofs proofs = {mark, directory.st_uid,
	                              unprivileged_or(user, directory.st_uid)};
	/* A reused pid is harmless, because it is never signalled. */
	if (procfs_query(id->pid, &leader) &&
	    (leader.started != id->started || is_member_proven(id->pid, id, &proofs)))
		return true;
	return !is_running(id->pid) && are_members_proven(id, &proofs);
}
