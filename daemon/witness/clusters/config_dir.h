/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Watches a directory of configuration files and reports which have appeared, changed or gone.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "proto/base/error.h"

enum {
	CONFIG_DIR_NAME_BYTES = 64, /* with the NUL; files with longer names are ignored */
	CONFIG_DIR_REFUSAL_BYTES = 256,
};

#define CONFIG_DIR_ENDING ".ini" /* other files are ignored */

struct cluster;

struct file {
	char name[CONFIG_DIR_NAME_BYTES];
	uint64_t size, changed_ns, number; /* as of the last look */
	bool is_there, is_new;             /* at this look; changed since it was read */
	/* For the user of this part: */
	struct cluster *cluster;                /* made of it; NULL: none */
	char refusal[CONFIG_DIR_REFUSAL_BYTES]; /* why its content is not in use; "": it is */
};

/* Called from the loop. */
struct config_dir_hooks {
	void *context; /* borrowed until config_dir_close */
	/* To be read: it is new, or has changed. */
	void (*changed)(void *context, struct file *file);
	/* It is not there any more; freed afterwards. */
	void (*gone)(void *context, struct file *file);
	/* After each look, when all that is new was read. */
	void (*all_read)(void *context);
};

struct config_dir {
	uv_loop_t *loop;       /* borrowed */
	const char *directory; /* likewise */
	struct config_dir_hooks hooks;
	uv_fs_event_t event;
	uv_timer_t settle, turn;
	struct file **items; /* owned, sorted by name */
	size_t count, room;
	size_t next; /* to be read, if it is new */
};

/* Scans now and on every change. Fails if the directory cannot be read. Where the system reports no
 * changes, call config_dir_scan. */
enum code config_dir_open(struct config_dir *files, uv_loop_t *loop, const char *directory,
                          const struct config_dir_hooks *hooks, struct error *error);
/* Scans all files; the changed ones are reported a few at a time. */
enum code config_dir_scan(struct config_dir *files, struct error *error);
/* Calls no hook. */
void config_dir_close(struct config_dir *files);
