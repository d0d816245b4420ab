/* SPDX-License-Identifier: Apache-2.0 */
/*
 * This process: standard streams, locked memory, real-time priority, lock files and page
 * allocation. Nothing here logs or blocks.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

/* Connects standard input, output and error to the null device if they were closed when this
 * process began. Call this before anything else opens a file: that file could become the standard
 * output, and receive whatever is printed. Returns CODE_SYSTEM if a stream is still closed; the
 * process must then open nothing. */
enum code platform_open_standard(struct error *error);

/* Returns the command line arguments in UTF-8, given those that main received. They last as long as
 * this process. */
char **platform_words(int *count, char **given);

/* Keeps the memory of this process, which holds the secret key, out of core dumps and away from
 * debuggers of other users. Fails silently: it is a second line of defence. */
void platform_no_core_dumps(void);

/* Makes child processes see zeros in place of these bytes and the rest of their pages. This is for
 * secrets that have their own pages (sodium_malloc). Fails silently: it is a second line of
 * defence. */
void platform_keep_from_children(void *bytes, size_t size);

/* Locks this process in memory, but only if no limit could make a later allocation fail. Otherwise
 * returns CODE_DENIED, with a phrase that names what is lacking. */
enum code platform_hold_memory(struct error *error);

/* Makes the kernel kill other processes before this process and its children when memory runs out;
 * programs that platform_child_start runs are not protected. Fails silently, because then a service
 * manager has done it already, or this process may not. */
void platform_spare_from_oom(void);

enum hold_rank {
	HOLD_WORKER,
	HOLD_GUARD,
};

/*
 * Gives the calling thread, and the threads that it starts, a low real-time priority. The guard's
 * children do not inherit the priority, and platform_child_start resets it for the worker's
 * children. After computing for a second without pause, the worker gets HOST_YIELD (loop.h) if it
 * listens by then, and the guard is killed. On failure returns CODE_DENIED, with a phrase that
 * names what is lacking.
 */
enum code platform_hold_processor(enum hold_rank rank, struct error *error);
/* Returns the calling thread to ordinary priority. */
void platform_let_processor_go(void);

/* Restricts the calling thread, and the threads that it starts from now on, to these processors: a
 * bit mask, from processor 0. Programs that platform_child_start runs use the guard's processors.
 * Returns CODE_INVALID, with a phrase that explains it, if the host has none of these
 * processors. */
enum code platform_choose_processors(uint64_t processors, struct error *error);
/* Loads the whole program with its libraries into memory, where platform_hold_memory keeps it, so
 * that code that runs for the first time waits for no disk. Fails silently: it is only an
 * optimization. */
void platform_load_program(void);

/* Gives the calling thread ordinary or lower priority, for work that can wait. No thread with
 * priority may wait for such a thread, and it must not use uv_async_send: libuv makes the loop spin
 * until that call ends. */
void platform_work_in_background(void);

/* The programs of an installation, which are in one directory. */
#define PROGRAM_DAEMON "failoverd"
#define PROGRAM_TOOLS  "failoverd-tools"
#define PROGRAM_WEB    "failoverd-web"

/* Replaces this process with another program of the installation, which gets the same command line:
 * `argv` is the result of platform_words. Returns only on failure, with CODE_NOT_FOUND or another
 * code. */
enum code platform_become(const char *program, char *const argv[], struct error *error);

/* If `outlive` is true, a write to a closed pipe merely fails; otherwise it may terminate this
 * process, as is usual for commands. Returns the previous setting. */
bool platform_outlive_readers(bool outlive);

/* Asks an unreaped child, and its descendants that can be found, to exit. This is for a child
 * without its own process group. Does not wait. */
void platform_end_family(int pid);

/* Returns the user that this process acts as, in the numbering that uv_fs_stat uses for file
 * owners. */
uint64_t platform_own_user(void);

/* Takes the lock file `path` (created if missing) for as long as this process lives, and writes the
 * process id into it. Returns CODE_EXISTS if another process has the lock; the error names that
 * process. Children do not inherit the lock. Other users cannot open the file, since a reader could
 * lock it, too. */
enum code platform_lock(const char *path, struct error *error);

/* Marks the directory `path` as in use for as long as this process runs its current program. Writes
 * nothing, so it does not wait for a frozen file system. With `is_exclusive`, returns CODE_EXISTS
 * and leaves no mark if another process has marked the directory. Returns CODE_OK in all other
 * cases, also if the directory is missing or cannot be marked, as on Windows. */
enum code platform_lock_directory(const char *path, bool is_exclusive, struct error *error);

/* Checks whether some process has the lock; changes nothing. Returns CODE_EXISTS if so, CODE_OK if
 * not or if there is no such file, and CODE_DENIED or CODE_SYSTEM if that is unknown. */
enum code platform_check_lock(const char *path, struct error *error);

enum {
	LOCK_HOLDER_UNKNOWN = -1,
	LOCK_HOLDER_HIDDEN = -2, /* the holder is in a PID namespace that this process cannot see */
};
/* Returns the process that has the lock or had it last, or LOCK_HOLDER_UNKNOWN or
 * LOCK_HOLDER_HIDDEN; never 0. */
int64_t platform_lock_holder(const char *path);

/* Memory for tables that are sized for the largest cluster and mostly empty. Only pages that are
 * written cost anything. */

/* Allocates zeroed pages, which cost memory only once they are written. Returns NULL if out of
 * memory. */
void *platform_pages_take(size_t size);
/* Frees memory from platform_pages_take; `size` must be the size that was allocated. Accepts
 * NULL. */
void platform_pages_return(void *pages, size_t size);

/* If `is_wanted`, malloc and calloc also take every table from fresh pages. That is slow, and meant
 * for the startup of a process that keeps its tables, or for rare work with large tables. Otherwise
 * they reuse memory again, and the memory that is free now is returned to the system. */
void platform_pages_for_tables(bool is_wanted);
