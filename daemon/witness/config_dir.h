/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Watches a directory of configuration files and reports which have appeared, changed or gone.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "proto/base/error.h"

enum {
	CONFIG_DIR_NAME_BYTES = 64, /* with the NUL; files with longer names are ignored */
	CONFIG_DIR_REFUSAL_BYTES = 256,
};

#define CONFIG_DIR_ENDING ".ini" /* files without this suffix are ignored */

struct cluster;

struct file {
	char name[CONFIG_DIR_NAME_BYTES];
	uint64_t size, changed_ns, number; /* the file's size, time and inode at the last scan */
	bool is_there, is_new;             /* found by this scan; changed since it was last read */
	/* The following fields belong to the user of config_dir. */
	struct cluster *cluster; /* the cluster made from this file, or NULL */
	/* why the file's content is not in use; "" if it is */
	char refusal[CONFIG_DIR_REFUSAL_BYTES];
};

/* These hooks are called from the event loop. */
struct config_dir_hooks {
	void *context; /* borrowed until config_dir_close */
	/* Reports a file that has to be read, because it is new or has changed. */
	void (*changed)(void *context, struct file *file);
	/* Reports a file that no longer exists. The struct is freed afterwards. */
	void (*gone)(void *context, struct file *file);
	/* Called after each scan, once all new files have been read. */
	void (*all_read)(void *context);
};

struct config_dir {
	uv_loop_t *loop;       /* borrowed */
	const char *directory; /* borrowed */
	struct config_dir_hooks hooks;
	uv_fs_event_t event;
	uv_timer_t settle, turn;
	struct file **items; /* owned, sorted by name */
	size_t count, room;
	size_t next; /* the index of the next file to read, if it is new */
};

/* Scans now and on every change. Fails if the directory cannot be read. Where the system reports no
 * changes, call config_dir_scan. */
enum code config_dir_open(struct config_dir *files, uv_loop_t *loop, const char *directory,
                          const struct config_dir_hooks *hooks, struct error *error);
/* Scans all files; the changed ones are reported a few at a time. */
enum code config_dir_scan(struct config_dir *files, struct error *error);
/* Stops watching the directory, without calling any hook. */
void config_dir_close(struct config_dir *files);
