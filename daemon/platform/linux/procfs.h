/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Inspects a process through /proc, and kills it without ever hitting another that reused its pid.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

struct process {
	int64_t pid;
	int64_t parent;
	int64_t session;
	uint64_t started;    /* ticks since boot */
	char state;          /* 'Z': dead, not yet collected by its parent */
	bool is_only_forked; /* it has not executed a program since */
};

/* False: no such process. */
bool procfs_look(int64_t pid, struct process *process);
/* The address at which the heap of this process begins; 0: unknown. */
uintptr_t procfs_heap_start(void);
/* Whether a process of this session lives. Zombies do not count: they hold nothing. */
bool procfs_session_lives(int64_t session);
/* Whether there is a session of this number whose every living process has `word` in its
 * environment. */
bool procfs_session_is(int64_t session, const char *word);
/* Whether `word` is in its environment as it was at its start. */
bool procfs_has_word(int64_t pid, const char *word);
/* Whether `user` is its real user. */
bool procfs_is_of(int64_t pid, uid_t user);
/* Whether its command line begins with these `length` bytes. A process that is exiting has none,
 * and matches nothing. */
bool procfs_runs(int64_t pid, const char *words, size_t length);
/* "process 7 (ip)", or without a name when it is gone; "" for 0. For sentences: what has ended may
 * have given its number to another. A message of the kernel carries the number of a socket, which
 * by default is that of its process. A number that no process can have is only a socket's. */
void procfs_describe(uint32_t pid, char *text, size_t size);
/* The login user of the process. False: there is none, or it is unknown. */
bool procfs_login(int64_t pid, uint32_t *user);
/* Its effective user. False: it is gone. */
bool procfs_user(int64_t pid, uint32_t *user);
/* A process of that name whose command line `matches`; 0: none. Only among those that were started
 * last, newest first: it may be about to end. Each word ends with a zero byte. */
int64_t procfs_find_command(const char *name,
                            bool (*matches)(const char *words, size_t length, const void *context),
                            const void *context);
/* Signals the process if it is the one that `started` then. False: it is not, or that is denied. */
bool procfs_signal(int64_t pid, uint64_t started, int signal);
/* Kills the process if it is still the one that was looked at. */
void procfs_kill(const struct process *process);
/* A descriptor that is readable once the process ended; -1 and errno. */
int procfs_open(int64_t pid);
