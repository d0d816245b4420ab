/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lets `check` test things as the daemon or a resource would see them: as another user, and in the
 * daemon's sandbox. Changes nothing on the host. Blocks.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/platform.h"
#include "proto/base/error.h"

/*
 * Irreversibly gives this administrator's process the daemon's user, groups and rights, and the
 * file system view of the running daemon `guard` (0 if none runs). After CODE_OK, `text` names the
 * user, or is empty if nothing had to change. After CODE_UNSUPPORTED or CODE_SYSTEM, the process
 * continues unchanged, and `text` says why.
 */
enum code platform_become_daemon(int64_t guard, struct error *text);

/* Calls `ask` as `user`, or as this process if that is NULL. `ask` may run in another process; then
 * only its changes to the `size` bytes at `data` remain. Returns false, without calling `ask`, if
 * this process cannot become that user. */
bool platform_as_user(const struct user *user, void (*ask)(void *data), void *data, size_t size);

/* The privilege that a program file grants when it is run. */
enum privilege { PRIVILEGE_NONE, PRIVILEGE_USER, PRIVILEGE_GROUP, PRIVILEGE_CAPABILITIES };
enum privilege platform_privilege_of(const char *path);

enum { PROGRAM_HEADER_BYTES = 4 };
enum use { USE_EXECUTE = 1, USE_WRITE = 2, USE_READ = 4 };

/* Checks whether `user` may use the file or directory. If `user` is NULL or this process cannot
 * become that user, checks for this process instead. Fails with CODE_NOT_FOUND, CODE_DENIED, or
 * CODE_UNSUPPORTED on a read-only file system, with the system's reason as the text. */
enum code platform_may_use(const struct user *user, const char *path, enum use use,
                           struct error *error);

/* How a command would be run. */
struct command_place {
	const struct user *user; /* NULL means the daemon's user */
	int64_t daemon;          /* the process that starts the command; 0 means this process */
	const char *directory;   /* the working directory; may be empty */
	const char *search;      /* the value of PATH; NULL means CHILD_PATH */
};

/* Returns CODE_DENIED, with a remedy, if the command runs as the administrator or as the daemon's
 * user, and other users can change its program or script. platform_child_start refuses such a
 * command. A program that is missing is no finding. */
enum code platform_check_exposure(const struct command_place *place, const struct command *command,
                                  struct error *error);

/* Returns whether the system can run the file at `path`, which begins with `header`, without a line
 * that names an interpreter. */
bool platform_is_program(const char *path, const char header[PROGRAM_HEADER_BYTES]);

/* Returns whether a program that runs as the administrator has only the rights of the process that
 * starts it, and no program gains a privilege. `by` is the starting process, such as the running
 * daemon; 0 means this process. */
bool platform_root_is_limited(int64_t by);

/* Checks whether this process can give one of its files to the group. Returns CODE_NOT_FOUND if
 * there is no such group, and CODE_DENIED if this process is not a member. */
enum code platform_check_group(const char *name, struct error *error);

/* Checks whether a time daemon on this host lets the lease clock run at rates far from the
 * oscillator's. Returns CODE_OK if no known daemon does, and CODE_UNSUPPORTED if one may; the text
 * then says which, and what to do. */
enum code platform_check_clock(struct error *error);

/* Returns CODE_INVALID, with a remedy, if a setting of this host lets users make hard links to
 * files that they cannot write. */
enum code platform_check_hard_links(struct error *error);

/* The longest time that a run in the daemon's sandbox blocks. That sandbox is the one that the
 * service manager would give the daemon now. */

enum { SANDBOX_WAIT_S = 60 };

struct sandbox_call {
	const char *const *words; /* this program's arguments, NULL-terminated */
	/* The daemon's state and run directories, which the unit would create; they are writable in
	 * the sandbox. */
	const char *state, *run;
	const char *file; /* a file to pass on even if the unit cannot read it; may be NULL */
	bool is_quiet;    /* the program's output is not printed */
	/* The program starts as the administrator, so that platform_become_daemon can give it the
	 * user and the mounts of the running daemon. The unit supplies the rest, such as its system
	 * call filter. */
	bool stands_in;
};

/*
 * Runs this program again with the call's arguments, as the user and in the sandbox of the daemon's
 * unit, and prints its output. Returns CODE_OK if it ran, with its status in *exit_code. Returns
 * CODE_SYSTEM, with the reason in `text`, if the sandbox cannot be set up; the unit will then fail
 * too. Returns CODE_UNSUPPORTED if there is no such unit, no service manager, or no permission.
 */
enum code sandbox_run(const struct sandbox_call *call, int *exit_code, struct error *text);

/* Returns whether the unit has changed since its daemon started; the daemon keeps the old settings
 * until it is restarted. Returns false if that is unknown. */
bool sandbox_is_outdated(void);

/* Whether the process belongs to the daemon's unit. */
bool sandbox_has(int64_t pid);

/* Whether this process was started by sandbox_run. */
bool sandbox_is_here(void);
/* Returns the path at which this process finds the file: `path` itself, unless sandbox_run passed
 * the file on. */
const char *sandbox_file(const char *path);
