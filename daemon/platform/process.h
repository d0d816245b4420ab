/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This process: standard streams, locked memory, real-time priority, lock files and page
 * allocation. Nothing here logs or blocks.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

/* Has standard input, output and error lead nowhere where they were closed when this process began.
 * To be called before anything else opens a file: that file could become the standard output, and
 * what is printed would be written into it. CODE_SYSTEM: one is still closed; the process must open
 * nothing. */
enum code platform_open_standard(struct error *error);

/* The words of the command line in UTF-8, from those that main was given. They last as long as this
 * process. */
char **platform_words(int *count, char **given);

/* Keeps the memory of this process, which holds the secret key, out of core dumps and away from
 * debuggers of other users. Fails silently: it is a second line of defence. */
void platform_no_core_dumps(void);

/* Processes that this one makes find zeros where these bytes are, and in the rest of their pages:
 * for secrets in memory of their own pages (sodium_malloc). Fails silently, as above. */
void platform_keep_from_children(void *bytes, size_t size);

/* Locks this process in memory, but only if no limit could make a later allocation fail.
 * CODE_DENIED, with a phrase that names what is lacking. */
enum code platform_hold_memory(struct error *error);

/* Where memory runs out, the kernel ends others before this process and those it makes; what
 * platform_child_start runs is as ordinary as any. Fails silently: a service manager has done it
 * already, or this process may not. */
void platform_spare_from_oom(void);

enum hold_rank {
	HOLD_WORKER,
	HOLD_GUARD,
};

/*
 * Gives the calling thread, and those it starts, a low real-time priority. Children of the guard
 * are ordinary; platform_child_start resets those of the worker. After computing for a second
 * without pause the worker gets HOST_YIELD (loop.h) if it listens by then; the guard is ended.
 * CODE_DENIED, with a phrase as above.
 */
enum code platform_hold_processor(enum hold_rank rank, struct error *error);
/* The calling thread is ordinary again. */
void platform_let_processor_go(void);

/* The calling thread, and those that it starts from now on, run on these processors only: a bit for
 * each from 0. What platform_child_start runs is where the guard may be. CODE_INVALID: the host has
 * none of them, with a phrase as above. */
enum code platform_choose_processors(uint64_t processors, struct error *error);
/* Brings the whole program with its libraries into memory, where platform_hold_memory keeps it, so
 * that what runs for the first time waits for no disk. Fails silently: only an economy. */
void platform_load_program(void);

/* For a thread that does what can wait: it runs like an ordinary process, or behind those. No
 * thread with priority may wait for it, and it must not use uv_async_send: libuv has the loop wait
 * for the end of that without sleeping. */
void platform_work_in_background(void);

/* The programs of an installation, which are in one directory. */
#define PROGRAM_DAEMON "failoverd"
#define PROGRAM_TOOLS  "failoverd-tools"
#define PROGRAM_WEB    "failoverd-web"

/* Replaces this process with one of those programs, which gets the same command line: `argv` is the
 * result of platform_words. Returns only on failure: CODE_NOT_FOUND, or another code. */
enum code platform_become(const char *program, char *const argv[], struct error *error);

/* True: a write to a closed pipe merely fails. False: it may end this process, as is usual for
 * commands. Returns the previous setting. */
bool platform_outlive_readers(bool outlive);

/* Asks a child that has not been collected to end, and those descendants that can be found.
 * For a child without a process group of its own. Does not wait. */
void platform_end_family(int pid);

/* The user as which this process acts, as uv_fs_stat numbers the owner of a file. */
uint64_t platform_own_user(void);

/* Takes the lock file `path` (made if missing) for as long as this process lives, and writes the
 * process id into it. CODE_EXISTS: another process has it; the error names it. Not inherited by
 * children. Other users cannot open the file, since a reader could lock it, too. */
enum code platform_lock(const char *path, struct error *error);

/* Whether some process has the lock; changes nothing. CODE_EXISTS: yes. CODE_OK: no, or there is no
 * such file. CODE_DENIED, CODE_SYSTEM: unknown. */
enum code platform_check_lock(const char *path, struct error *error);

enum {
	LOCK_HOLDER_UNKNOWN = -1,
	LOCK_HOLDER_HIDDEN = -2, /* it lives, in a PID namespace that this process cannot see */
};
/* The process that has the lock or had it last, or one of the above; never 0. */
int64_t platform_lock_holder(const char *path);

/* Memory for tables that are sized for the largest cluster and mostly empty. Only pages that are
 * written cost anything. */

/* Returns memory that is all zero; NULL: there is none. */
void *platform_pages_take(size_t size);
/* Accepts NULL. `size` as it was taken. */
void platform_pages_return(void *pages, size_t size);

/* True: malloc and calloc take every table from such pages, too. That is slow, and for the start of
 * a process that keeps its tables, or for rare work with large ones. False: they reuse memory
 * again; what is free now is returned. */
void platform_pages_for_tables(bool is_wanted);
