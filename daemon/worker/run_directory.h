/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether what this daemon left in its run directory is still there. Somebody may empty it: a
 * script that cleans up, or one who took it for rubbish. Without it no command reaches the daemon,
 * and a next incarnation would know neither what it promised nor what runs here. Knows nothing of
 * roles, and mends nothing.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "proto/base/error.h"

enum { RUN_DIRECTORY_FILES = 2 };

struct run_directory_settings {
	uv_loop_t *loop; /* borrowed until run_directory_close */
	const char *path;
	void *context;
	/* The file of this name is not there any more. Called once, from the loop. */
	void (*lost)(void *context, const char *name);
};

struct run_directory {
	struct run_directory_settings settings;
	bool is_open;
	uv_timer_t look;
	struct run_directory_file {
		char path[FILE_PATH_BYTES];
		const char *name;
		uint64_t number; /* of the file itself; 0: it was not there at the beginning */
	} files[RUN_DIRECTORY_FILES];
};

/* After all of them were made. Blocks for looking at them, then and once in a while. */
enum code run_directory_open(struct run_directory *directory,
                             const struct run_directory_settings *settings, struct error *error);
/* Accepts one that is not open; its handle ends with the loop's next turn. */
void run_directory_close(struct run_directory *directory);
