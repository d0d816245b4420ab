/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Scans the names and dates of all files at once, then reads the changed ones in short turns, so
 * that thousands of them delay no heartbeat.
 */
#include "daemon/witness/config_dir.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"

enum {
	/* The wait between a change and the scan, because a file is copied in several pieces. */
	SETTLE_MS = 200,
	/* The interval of periodic scans: a refused file may be acceptable by now, and some file
	 * systems report no changes. */
	AGAIN_MS = 30000,
	/* The time spent reading files before the loop turns again. */
	TURN_NS = 4000000,
	/* A pause between turns; without it the process would lose its real-time priority. */
	PAUSE_MS = 4,
	ROOM_FIRST = 64,
};

static bool is_configuration(const char *name)
{
	const size_t length = strlen(name), end = strlen(CONFIG_DIR_ENDING);

	return name[0] != '.' && length < CONFIG_DIR_NAME_BYTES && length > end &&
	       strcmp(name + length - end, CONFIG_DIR_ENDING) == 0;
}

static size_t place_of(const struct config_dir *files, const char *name)
{
	size_t low = 0, high = files->count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (strcmp(files->items[middle]->name, name) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Returns the file with this name, adding it if it is unknown. Returns NULL if memory runs out. */
static struct file *take(struct config_dir *files, const char *name)
{
	const size_t place = place_of(files, name);
	struct file *file;

	if (place < files->count && strcmp(files->items[place]->name, name) == 0)
		return files->items[place];
	if (files->count == files->room) {
		const size_t room = files->room == 0 ? ROOM_FIRST : 2 * files->room;
		struct file **items = realloc(files->items, room * sizeof *items);

		if (items == NULL)
			return NULL;
		files->items = items;
		files->room = room;
	}
	file = calloc(1, sizeof *file);
	if (file == NULL)
		return NULL;
	memcpy(file->name, name, strlen(name) + 1);
	memmove(files->items + place + 1, files->items + place,
	        (files->count - place) * sizeof *files->items);
	files->items[place] = file;
	files->count++;
	return file;
}

static void inspect(struct config_dir *files, const char *name)
{
	char path[FILE_PATH_BYTES];
	struct file *file;
	uv_stat_t facts;
	uint64_t changed_ns;

	if (file_path(path, files->directory, name, NULL) != CODE_OK)
		return;
	const int failed = file_stat(path, &facts);
	if (failed != 0 && failed != UV_ENOENT && (file = take(files, name)) != NULL)
		file->is_there = true; /* a file that cannot be examined is assumed to exist */
	if (failed == 0 && (file = take(files, name)) != NULL) {

		changed_ns =
		    (uint64_t)facts.st_mtim.tv_sec * 1000000000 + (uint64_t)facts.st_mtim.tv_nsec;
		file->is_there = true;
		/* A refused file is read again, as it may be acceptable by now: its port may have
		 * been taken, for instance. */
		file->is_new = file->refusal[0] != '\0' || file->is_new ||
		               file->changed_ns != changed_ns || file->size != facts.st_size ||
		               file->number != facts.st_ino;
		file->changed_ns = changed_ns;
		file->size = facts.st_size;
		file->number = facts.st_ino;
	}
}

static void forget_gone(struct config_dir *files)
{
	size_t left = 0;

	for (size_t i = 0; i < files->count; i++) {
		struct file *file = files->items[i];

		if (file->is_there) {
			files->items[left++] = file;
			continue;
		}
		files->hooks.gone(files->hooks.context, file);
		free(file);
	}
	files->count = left;
}

static void settled(uv_timer_t *timer);

static void read_some(uv_timer_t *timer)
{
	struct config_dir *files = timer->data;
	const uint64_t end = uv_hrtime() + TURN_NS;

	while (files->next < files->count && uv_hrtime() < end) {
		struct file *file = files->items[files->next++];

		if (!file->is_new)
			continue;
		file->is_new = false;
		files->hooks.changed(files->hooks.context, file);
	}
	if (files->next < files->count)
		(void)uv_timer_start(&files->turn, read_some, PAUSE_MS, 0);
	else
		files->hooks.all_read(files->hooks.context);
	if (uv_is_active((uv_handle_t *)&files->settle) == 0)
		(void)uv_timer_start(&files->settle, settled, AGAIN_MS, 0);
}

enum code config_dir_scan(struct config_dir *files, struct error *error)
{
	uv_fs_t request;
	uv_dirent_t entry;
	int found;

	if (files->loop == NULL) /* already closed */
		return CODE_OK;
	found = uv_fs_scandir(NULL, &request, files->directory, 0, NULL);
	if (found < 0) {
		uv_fs_req_cleanup(&request);
		return error_set(error, found == UV_ENOENT ? CODE_NOT_FOUND : CODE_SYSTEM, "%s: %s",
		                 files->directory, uv_strerror(found));
	}
	for (size_t i = 0; i < files->count; i++)
		files->items[i]->is_there = false;
	while (uv_fs_scandir_next(&request, &entry) != UV_EOF) {
		if (is_configuration(entry.name))
			inspect(files, entry.name);
	}
	uv_fs_req_cleanup(&request);
	forget_gone(files);
	files->next = 0;
	(void)uv_timer_start(&files->turn, read_some, 0, 0);
	return CODE_OK;
}

static void on_event(uv_fs_event_t *event, const char *name, int events, int status)
{
	struct config_dir *files = event->data;

	(void)name;
	(void)events;
	(void)status;
	(void)uv_timer_start(&files->settle, settled, SETTLE_MS, 0);
}

/* Restarts the watch. The directory may have been replaced, and changes in the new one would not be
 * reported. */
static void watch(struct config_dir *files)
{
	(void)uv_fs_event_stop(&files->event);
	(void)uv_fs_event_start(&files->event, on_event, files->directory, 0);
}

static void settled(uv_timer_t *timer)
{
	/* Watch before scanning, so that no change in between is missed. */
	watch(timer->data);
	/* If the directory cannot be read now, the current configurations stay in use. */
	if (config_dir_scan(timer->data, NULL) != CODE_OK)
		(void)uv_timer_start(timer, settled, AGAIN_MS, 0);
}

enum code config_dir_open(struct config_dir *files, uv_loop_t *loop, const char *directory,
                          const struct config_dir_hooks *hooks, struct error *error)
{
	enum code code;

	*files = (struct config_dir){.loop = loop, .directory = directory, .hooks = *hooks};
	(void)uv_timer_init(loop, &files->settle);
	(void)uv_timer_init(loop, &files->turn);
	(void)uv_fs_event_init(loop, &files->event);
	files->settle.data = files->turn.data = files->event.data = files;
	watch(files);
	code = config_dir_scan(files, error);
	if (code != CODE_OK)
		config_dir_close(files);
	return code;
}

void config_dir_close(struct config_dir *files)
{
	if (files->loop == NULL)
		return;
	files->loop = NULL;
	uv_close((uv_handle_t *)&files->settle, NULL);
	uv_close((uv_handle_t *)&files->turn, NULL);
	uv_close((uv_handle_t *)&files->event, NULL);
	for (size_t i = 0; i < files->count; i++)
		free(files->items[i]);
	free(files->items);
	files->items = NULL;
	files->count = files->room = 0;
}
