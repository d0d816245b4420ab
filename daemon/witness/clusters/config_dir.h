/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A directory of configuration files: which there are, and which have appeared, changed or gone.
 * Does not read them.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "proto/base/error.h"

enum {
	FILES_NAME_BYTES = 64, /* of a file with its zero; what has a longer name is left out */
	FILES_REFUSAL_BYTES = 256,
};

struct cluster;

struct file {
	char name[FILES_NAME_BYTES];
	uint64_t size, changed_ns, number; /* as of the last look */
	bool is_there, is_new;             /* at this look; changed since it was read */
	/* For the user of this part: */
	struct cluster *cluster;           /* made of it; NULL: none */
	char refusal[FILES_REFUSAL_BYTES]; /* why its content is not in use; "": it is */
};

/* Called from the loop. */
struct files_hooks {
	void *context; /* borrowed until files_close */
	/* To be read: it is new, or has changed. */
	void (*changed)(void *context, struct file *file);
	/* It is not there any more; freed afterwards. */
	void (*gone)(void *context, struct file *file);
	/* After each look, when all that is new was read. */
	void (*all_read)(void *context);
};

struct files {
	uv_loop_t *loop;       /* borrowed */
	const char *directory; /* likewise */
	struct files_hooks hooks;
	uv_fs_event_t event;
	uv_timer_t settle, turn;
	struct file **items; /* owned, sorted by name */
	size_t count, room;
	size_t next; /* to be read, if it is new */
};

/* Looks at once, and whenever something happens in the directory. CODE_NOT_FOUND and others: it
 * cannot be read. Where a system does not tell, files_look does. */
enum code files_open(struct files *files, uv_loop_t *loop, const char *directory,
                     const struct files_hooks *hooks, struct error *error);
/* Looks at all of them; those to be read follow a few at a time. */
enum code files_look(struct files *files, struct error *error);
/* Calls no hook. */
void files_close(struct files *files);
