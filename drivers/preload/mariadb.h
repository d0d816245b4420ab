/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The driver preloads libfailoverd-mariadb.so into mariadbd, for what no setting or plugin does.
 *
 * The library needs no header of the server, so one build fits all releases from 10.11.8. A server
 * that lacks one of the symbols does not load the library: see mariadb/guard.py.
 */
#pragma once

#include <dlfcn.h>
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

/* The first mutex of repl_semisync_master precedes three file names of 512 bytes each. */
enum { MUTEX_WITHIN_BYTES = 3 * 512 };

extern char repl_semisync_master[];

void *current_session(void) __asm__("_current_thd");
/* Blocks until the replica has acknowledged all commits, or is no longer awaited. Ignores KILL. */
void await_all_replies(void *master, const char *message) __asm__(
    "_ZN21Repl_semi_sync_master23await_all_slave_repliesEPKc");

/* Whether this mutex protects the commits that wait for the replica. */
static inline bool is_mutex_of_waiters(const pthread_mutex_t *mutex)
{
	return (uintptr_t)mutex - (uintptr_t)repl_semisync_master < MUTEX_WITHIN_BYTES;
}

/* Looks up the function that this library hides. Other libraries may call it before any constructor
 * has run. */
static inline void *hidden(void *_Atomic *cache, const char *name)
{
	void *found = *cache;
	if (found == NULL)
		*cache = found = dlsym(RTLD_NEXT, name);
	return found;
}
