/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Notices when any of a set of files appears, vanishes, or gets other contents or permissions. It
 * polls in a thread of its own, because a file system that hangs must hold up neither the loop, nor
 * the threads that write the state, nor the exit of the process. No function here blocks on a file.
 * The interpreter of a script that this process can read is watched along with the script.
 */
#pragma once

#include <stddef.h>

#include "proto/base/error.h"

struct file_watch;

/* Starts watching. `paths` has `length` bytes of paths, each with its terminating zero, and is
 * copied. Fails with CODE_SYSTEM. */
enum code file_watch_open(struct file_watch **watch, const char *paths, size_t length,
                          struct error *error);
/* Whether the files have changed since the last call, and have then stayed as they are for a
 * second. A file that cannot be found at the beginning counts as a change. */
bool file_watch_take_change(struct file_watch *watch);
/* Stops watching. If the thread hangs, it is abandoned and its memory is not freed. Accepts
 * NULL. */
void file_watch_close(struct file_watch *watch);
