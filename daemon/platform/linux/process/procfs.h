/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Inspects a process through /proc, and kills it without ever hitting another that reused its pid.
 */
#pragma once

#include <stdint.h>
#include <sys/types.h>

struct process {
	int64_t pid;
	int64_t parent;
	int64_t session;
	uint64_t started;    /* the start time, in ticks since boot */
	char state;          /* 'Z' for a zombie, not yet reaped by its parent */
	bool is_only_forked; /* the process has not executed a program since its fork */
	bool is_killed;      /* this thread has SIGKILL pending, or is exiting for a signal */
};

/* Reads a process's status from /proc. Returns false if there is no such process. */
bool procfs_query(int64_t pid, struct process *process);
/* Returns the address at which the heap of this process begins, or 0 if it is unknown. */
uintptr_t procfs_heap_start(void);
/* Returns whether a process of this session is alive. Zombies do not count: they hold nothing. */
bool procfs_session_lives(int64_t session);
/* Returns whether the session exists and every live process in it has `word` in its environment. */
bool procfs_session_is(int64_t session, const char *word);
/* Returns whether `word` was in the process's environment when it started. */
bool procfs_has_word(int64_t pid, const char *word);
/* Returns whether `user` is the process's real user. */
bool procfs_is_of(int64_t pid, uid_t user);
/* Returns whether the process's command line begins with these `length` bytes. A process that is
 * exiting has no command line, and matches nothing. */
bool procfs_runs(int64_t pid, const char *words, size_t length);
/* Describes a process as "process 7 (ip)", without the name if it is gone, or as "" for pid 0. The
 * text is only for messages, because the pid may have been reused. A netlink message carries a
 * socket's port id, which by default is its process's pid; a number too large for a pid also gives
 * "". */
void procfs_describe(uint32_t pid, char *text, size_t size);
/* Gets the process's login user. Returns false if there is none, or it is unknown. */
bool procfs_login(int64_t pid, uint32_t *user);
/* Gets the process's effective user. Returns false if the process is gone. */
bool procfs_user(int64_t pid, uint32_t *user);
/* Returns a process of that name whose command line `matches`, or 0. Searches only the most
 * recently started processes, newest first, because the process may be about to exit. Each word
 * ends with a zero byte. */
int64_t procfs_find_command(const char *name,
                            bool (*matches)(const char *words, size_t length, const void *context),
                            const void *context);
/* Signals the process if its start time is `started`. Returns false if it is another process, or
 * the signal is denied. */
bool procfs_signal(int64_t pid, uint64_t started, int signal);
/* Kills the process, unless its pid has been reused since procfs_query. */
void procfs_kill(const struct process *process);
/* Returns a descriptor that becomes readable when the process ends, or -1 with errno. */
int procfs_open(int64_t pid);
