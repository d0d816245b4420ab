/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lets `check` test things as the daemon or a resource would see them: as another user, and in the
 * daemon's sandbox. Changes nothing on the host. Blocks.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/platform.h"
#include "proto/base/error.h"

/*
 * Irreversibly gives this administrator's process the daemon's user, groups and rights, and the
 * view of files of the running daemon `guard` (0: none runs). CODE_OK: `text` names the user, or is
 * empty if nothing had to change. CODE_UNSUPPORTED, CODE_SYSTEM: it continues as it is, and `text`
 * says why.
 */
enum code platform_become_daemon(int64_t guard, struct error *text);

/* Calls `ask` as the user; NULL: as this process. It may run in another process, of which only its
 * changes to the `size` bytes at `data` remain. False: this process cannot become that user, and
 * `ask` was not called. */
bool platform_as_user(const struct user *user, void (*ask)(void *data), void *data, size_t size);

/* What a program gains when it is run. */
enum privilege { PRIVILEGE_NONE, PRIVILEGE_USER, PRIVILEGE_GROUP, PRIVILEGE_CAPABILITIES };
enum privilege platform_privilege_of(const char *path);

enum { PROGRAM_HEADER_BYTES = 4 };
enum use { USE_EXECUTE = 1, USE_WRITE = 2, USE_READ = 4 };

/* Whether the user may use the file or directory, or this process where `user` is NULL or it cannot
 * become that one. CODE_NOT_FOUND, CODE_DENIED, CODE_UNSUPPORTED on a read-only file system, with
 * the reason of the system as text. */
enum code platform_may_use(const struct user *user, const char *path, enum use use,
                           struct error *error);

/* Whether the system can run the file at `path`, which begins with `header`, without a line in it
 * that names an interpreter. */
bool platform_is_program(const char *path, const char header[PROGRAM_HEADER_BYTES]);

/* Whether a program that runs as the administrator has only the rights of the process that starts
 * it, and no program gains a privilege. `by`: that process, such as the running daemon;
 * 0: this one. */
bool platform_root_is_limited(int64_t by);

/* Whether this process can give a file of its own to the group. CODE_NOT_FOUND: there is no such
 * group. CODE_DENIED: it is not in it. */
enum code platform_check_group(const char *name, struct error *error);

/* Whether a time daemon of this host lets the lease clock run at rates far from that of the
 * oscillator. CODE_OK: none that is known does. CODE_UNSUPPORTED: one may; the text says which and
 * what to do. */
enum code platform_check_clock(struct error *error);

/* The sandbox that the service manager would give the daemon now. Blocks for at most
 * SANDBOX_WAIT_S. */

enum { SANDBOX_WAIT_S = 60 };

struct sandbox_call {
	const char *const *words; /* of this program's command line, the last one NULL */
	/* The daemon's directories, which the unit would make: they can be written to. */
	const char *state, *run;
	const char *file; /* passed on even if the unit cannot read it; NULL: none */
	bool is_quiet;    /* its output is not printed */
	/* It begins as the administrator, so that platform_become_daemon can give it the user and
	 * the mounts of the running daemon. The unit supplies the rest, such as its system call
	 * filter. */
	bool stands_in;
};

/*
 * Runs this program again with these words, as the user and in the sandbox of the daemon's unit,
 * and prints its output. CODE_OK: it ran, and `exit_code` is how it ended. CODE_SYSTEM: such a
 * sandbox cannot be made; `text` says why, and the unit will fail alike. CODE_UNSUPPORTED: there is
 * no such unit, no manager, or no permission.
 */
enum code sandbox_run(const struct sandbox_call *call, int *exit_code, struct error *text);

/* Whether the unit has changed since its daemon started, which keeps the old settings until
 * restarted. False if unknown. */
bool sandbox_is_outdated(void);

/* Whether the process belongs to the daemon's unit. */
bool sandbox_has(int64_t pid);

/* Whether this process was started by sandbox_run. */
bool sandbox_is_here(void);
/* Where this process finds the file: there, unless it was handed over. */
const char *sandbox_file(const char *path);
