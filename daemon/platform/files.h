/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Files: default paths, permissions, durability, secrets and shared memory. All calls block on the
 * disk.
 *
 * The administrator can safely make, open, rename, link and remove files in another user's
 * directory: these calls return UV_ELOOP rather than follow that user's links.
 *
 * On Windows a reader can exclude others from a file. A call waits a tenth of a second for it, and
 * then returns UV_EBUSY. Each such wait is a blocking call in the sense of blocking.h.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

/* The default paths of the daemon on this system. */
struct platform_places {
	const char *config, *key;        /* files */
	const char *state_dir, *run_dir; /* directories */
	const char *users, *groups; /* the files with the local accounts; NULL: there are none */
	bool boot_empties_run_dir;
};
const struct platform_places *platform_places(void);

/* Path separators; the first is the usual one. */
extern const char PLATFORM_SEPARATORS[];
/* Whether a file can be given to another user with uv_fs_fchown. */
extern const bool PLATFORM_GIVES_FILES;
/* Whether uv_fs_event_start keeps the directory open, so that those above it cannot be renamed. */
extern const bool PLATFORM_WATCH_HOLDS_DIRECTORY;

/* Makes a file that must not exist (no symbolic link either) and opens it for writing, for
 * uv_fs_write. `mode` as in Unix; where a system has no such thing, 0600 leaves the file to the
 * administrator and the user of this process, and others can read what has another mode. Returns
 * the number of the open file, or an error of libuv. */
int platform_file_make(const char *path, int mode);
/* The same for a directory. Returns 0 or an error of libuv. */
int platform_directory_make(const char *path, int mode);

/* Opens an existing file, or with UV_FS_O_DIRECTORY a directory, and never waits for a writer.
 * Returns the number of the open file, or an error of libuv. */
int platform_file_open(const char *path, int flags);
/* 0: the open file is a regular one. Else UV_EFTYPE, or another error of libuv. */
int platform_file_check(int file);
/* Identifies the file itself, as opposed to its name; follows no link. 0: missing or unknown. */
uint64_t platform_file_number(const char *path);
/* What tells a file from a copy of it, and survives reboots, renames and changes of its owner. */
struct file_identity {
	uint64_t number, birth_ns;
};
/* Follows no link. A field is 0 if the file is missing or its file system lacks the value. */
struct file_identity platform_file_identity(const char *path);
/* Asks the file system to overwrite this file in place. It must be empty. May do nothing. */
void platform_file_avoid_copy_on_write(const char *path);
/* Whether overwriting this file, or a new one in this directory, is known to need free space in
 * spite of that. */
bool platform_file_copies_on_write(const char *path);
/* As rename(2), link(2) and unlink(2). Return 0 or an error of libuv. */
int platform_file_rename(const char *from, const char *to);
int platform_file_link(const char *from, const char *to);
int platform_file_remove(const char *path);

/* For a call that must not fail for a reader's sake. True: the call that was first tried at `began`
 * has failed because of a reader, and is to be repeated now. That ends after two seconds. */
bool platform_file_wait(int failed, struct instant began);
/* Keeps out readers that would prevent writes to this file, until the result is given to
 * file_close. Negative: that has failed, or no reader can prevent a write on this system. */
int platform_file_keep_writable(const char *path);

/* Flushes the name of the file `path` in `directory` to disk. Returns 0 or an error of libuv. */
int platform_sync_name(const char *path, const char *directory);

/* Renames `from` to `to` if that name is free. Of several attempts, from any hosts that share the
 * directory, exactly one succeeds; `from` may then be gone. Returns 0, UV_EEXIST, or another error
 * of libuv, after which the outcome is unknown. */
int platform_file_claim(const char *from, const char *to);

enum writers {
	WRITERS_TRUSTED, /* administrators only */
	WRITERS_GROUP,   /* also a group */
	WRITERS_ALL,     /* every user */
};
/* Returns who can write to a file, and in `advice` the command that restricts it. A file that does
 * not exist is WRITERS_TRUSTED. */
enum writers platform_writers(const char *path, const char **advice);

/* Secrets in files. Callable from any thread. */

/*
 * The only line of the file, as a string without the newline; `size` must have room for that and
 * the zero. CODE_DENIED: others may read or replace the file, which belongs to neither the
 * administrator of this host nor the user of this process, or it cannot be opened. CODE_NOT_FOUND.
 * CODE_INVALID: not a regular file, not one line of printable text, or longer than fits. On failure
 * nothing of it is left in `secret`.
 */
enum code platform_secret_read(const char *path, char *secret, size_t size, size_t *length,
                               struct error *error);

/* On Windows, the default account of the store may be allowed to read a password. */
enum secret_kind { SECRET_KEY, SECRET_PASSWORD };

/* Likewise, but the first `size` bytes, unchecked. */
enum code platform_secret_bytes(const char *path, enum secret_kind kind, char *secret, size_t size,
                                size_t *length, struct error *error);

/* Lets a daemon that runs as another user read a secret that the administrator has just made.
 * CODE_OK even if that user does not exist yet. */
enum code platform_secret_share(const char *path, struct error *error);

/* Where the service manager of this host keeps a secret of this name for the daemon: of this very
 * process, or, for a command that is typed beside it, of the unit that runs. False: nowhere. */
bool platform_secret_handed(const char *name, char *path, size_t size);

/* Shared memory, named by a file, that outlives its processes. The file system should be in memory,
 * as calls block on it. */

/*
 * Maps the first `size` bytes of the file, which is made if it is missing, and which only this user
 * and the owner of its directory may use. All of it has its space when the call returns: no later
 * store can fail. *is_cut: something was missing at its end, as all is in a new one; there are
 * zeros now. CODE_DENIED: not allowed, or it is a link or no file. CODE_SYSTEM.
 */
enum code platform_shared_open(const char *path, size_t size, void **memory, bool *is_cut,
                               struct error *error);
/* The same without making anything. CODE_NOT_FOUND: there is none of exactly that size. */
enum code platform_shared_find(const char *path, size_t size, void **memory, struct error *error);
/* The next open of this name gets new memory; existing mappings stay valid. */
enum code platform_shared_forget(const char *path, struct error *error);
void platform_shared_close(void *memory, size_t size); /* accepts NULL */

/* Built on the above, alike on every system (common.c). Whole files are in daemon/io/file.h. */

enum { FILE_PATH_BYTES = 512 };

/* Explains the libuv error `failed` of the operation `what`, and returns the code that fits. */
enum code file_failure(struct error *error, const char *path, const char *what, int failed);
/* The directory of `path`, without the last separator. */
void file_directory_of(const char *path, char directory[FILE_PATH_BYTES]);
/* As stat(2). Returns 0, or an error of libuv with *facts zeroed. */
int file_stat(const char *path, uv_stat_t *facts);
/* Returns `file` if it is an error or a regular file. Otherwise closes it and returns an error: the
 * name may have been replaced since it was checked. */
int file_keep_regular(int file);
void file_close(int file);

/* As platform_file_open, platform_file_rename and platform_file_remove, but they wait for a reader
 * as long as platform_file_wait does. Each system has its own rename. */
int file_open_patiently(const char *path, int flags);
int file_rename_patiently(const char *from, const char *to);
int file_remove_patiently(const char *path);

/* Opens a regular file in the run or state directory, following no link of another user
 * (UV_ELOOP). Returns the open file or an error of libuv. */
int file_open_to_read(const char *path);
/* Opens a file (no symbolic link) with these flags, and makes it if it is missing: then it has
 * this mode, and the owner of its directory. Returns the number of the open file, or an error of
 * libuv. */
int file_open_or_make(const char *path, int flags, int mode);
/* Gives what this process has just made at `path` to the owner of its directory, if it can: an
 * administrator may run a command beside a daemon that runs as another user, which has to use the
 * file. */
void file_keep_owner(int file, const char *path);
/* Makes a directory if it is missing, which then belongs to the owner of its parent; that must
 * exist. */
enum code file_make_directory(const char *path, int mode, struct error *error);
