/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Looks by number and not by name: what somebody else made in the place of a file is not it.
 */
#include "daemon/worker/run_directory.h"

#include <string.h>

#include "daemon/platform/files.h"

enum { LOOK_EVERY_MS = 2000 };

static const char *const names[RUN_DIRECTORY_FILES] = {"memory", "control.sock"};

static void look(uv_timer_t *timer)
{
	struct run_directory *directory = timer->data;

	for (size_t i = 0; i < RUN_DIRECTORY_FILES; i++) {
		const struct run_directory_file *file = &directory->files[i];

		if (file->number == 0 || platform_file_number(file->path) == file->number)
			continue;
		(void)uv_timer_stop(timer);
		directory->settings.lost(directory->settings.context, file->name);
		return;
	}
}

enum code run_directory_open(struct run_directory *directory,
                             const struct run_directory_settings *settings, struct error *error)
{
	memset(directory, 0, sizeof *directory);
	directory->settings = *settings;
	for (size_t i = 0; i < RUN_DIRECTORY_FILES; i++) {
		struct run_directory_file *file = &directory->files[i];
		enum code code = file_path(file->path, settings->path, names[i], error);

		if (code != CODE_OK)
			return code;
		file->name = names[i];
		file->number = platform_file_number(file->path);
	}
	(void)uv_timer_init(settings->loop, &directory->look); /* cannot fail */
	directory->look.data = directory;
	directory->is_open = true;
	(void)uv_timer_start(&directory->look, look, LOOK_EVERY_MS, LOOK_EVERY_MS);
	return CODE_OK;
}

void run_directory_close(struct run_directory *directory)
{
	if (directory->is_open)
		uv_close((uv_handle_t *)&directory->look, NULL);
	directory->is_open = false;
}
