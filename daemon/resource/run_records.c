/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The files of the records.
 */
#include "daemon/resource/run_records.h"

#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/resource/record_text.h"
#include "daemon/resource/run_file.h"

static const char PREFIX[] = "left.";

static void record_name(char name[LEFTOVER_NAME_BYTES], const char *what, const char *resource)
{
	snprintf(name, LEFTOVER_NAME_BYTES, "%s%s.%s", PREFIX, what, resource);
}

enum code leftover_write(const char *run_dir, const char *what, const struct leftover *leftover,
                         struct error *error)
{
	char name[LEFTOVER_NAME_BYTES], text[RECORD_BYTES];
	const size_t length = record_text_write(leftover, text);
	record_name(name, what, leftover->resource);
	if (length >= sizeof text)
		return error_set(error, CODE_TOO_LARGE, "the record of resource %s needs %zu bytes",
		                 leftover->resource, length);
	return run_file_replace(run_dir, name, text, length, error);
}

bool leftover_draft(const char *run_dir, const char *what, const struct leftover *leftover)
{
	char name[LEFTOVER_NAME_BYTES], text[RECORD_BYTES];
	const size_t length = record_text_write(leftover, text);
	record_name(name, what, leftover->resource);
	return length < sizeof text && run_file_draft(run_dir, name, text, length);
}

bool leftover_commit(const char *run_dir, const char *what, const char *resource)
{
	char name[LEFTOVER_NAME_BYTES];
	record_name(name, what, resource);
	return run_file_commit(run_dir, name);
}

void leftover_discard(const char *run_dir, const char *what, const char *resource)
{
	char name[LEFTOVER_NAME_BYTES];
	record_name(name, what, resource);
	run_file_discard(run_dir, name);
}

void leftover_forget_file(const char *run_dir, const char *name)
{
	char path[FILE_PATH_BYTES];
	if (file_path(path, run_dir, name, NULL) == CODE_OK)
		file_remove(path);
}

bool leftover_is(const char *name, const char *what, const char *resource)
{
	char expected[LEFTOVER_NAME_BYTES];
	record_name(expected, what, resource);
	return strcmp(name, expected) == 0;
}

void leftover_forget(const char *run_dir, const char *what, const char *resource)
{
	char name[LEFTOVER_NAME_BYTES];
	record_name(name, what, resource);
	leftover_forget_file(run_dir, name);
}

/* "left.process.db" is of resource db. */
static const char *resource_of(const char *name)
{
	const char *dot = strchr(name + strlen(PREFIX), '.');
	return dot == NULL ? "?" : dot + 1;
}

static enum code read_record(const char *run_dir, const char *name, struct leftover *leftover,
                             struct error *error)
{
	char path[FILE_PATH_BYTES], text[RECORD_BYTES];
	size_t length = 0;
	enum code code = file_path(path, run_dir, name, error);
	if (code == CODE_OK)
		code = file_read_own(path, (uint8_t *)text, sizeof text - 1, &length, error);
	if (code != CODE_OK)
		return code;
	text[length] = '\0';
	if (strlen(text) != length || !record_text_read(text, leftover))
		return error_set(error, CODE_DAMAGED,
		                 "%s is not valid: stop by hand what resource %s has running on "
		                 "this host, then delete the file",
		                 path, resource_of(name));
	return CODE_OK;
}

enum code leftover_find(const char *run_dir, const char *what, const char *resource,
                        struct leftover *leftover, struct error *error)
{
	char name[LEFTOVER_NAME_BYTES];
	record_name(name, what, resource);
	return read_record(run_dir, name, leftover, error);
}

static bool is_record(const char *name)
{
	size_t length = strlen(name);
	return strncmp(name, PREFIX, strlen(PREFIX)) == 0 && length < LEFTOVER_NAME_BYTES;
}

enum code run_records_read(const char *run_dir,
                           enum code (*each)(void *context, const char *name,
                                             const struct leftover *leftover, struct error *error),
                           void *context, struct error *error)
{
	return run_records_sift(run_dir, each, NULL, context, error);
}

enum code run_records_sift(const char *run_dir,
                           enum code (*each)(void *context, const char *name,
                                             const struct leftover *leftover, struct error *error),
                           enum code (*damaged)(void *context, const char *name,
                                                const char *resource, struct error *error),
                           void *context, struct error *error)
{
	uv_fs_t request;
	uv_dirent_t entry;
	int count = uv_fs_scandir(NULL, &request, run_dir, 0, NULL);
	enum code code = CODE_OK;
	if (count < 0 && count != UV_ENOENT)
		code = error_set(error, CODE_SYSTEM, "%s: %s", run_dir, uv_strerror(count));
	/* Always to the end: libuv keeps the last entry it gave until it is asked for the next. */
	while (count > 0 && uv_fs_scandir_next(&request, &entry) != UV_EOF) {
		struct leftover leftover;
		if (code != CODE_OK || !is_record(entry.name))
			continue;
		code = read_record(run_dir, entry.name, &leftover, error);
		if (code == CODE_OK)
			code = each(context, entry.name, &leftover, error);
		else if (damaged != NULL && (code == CODE_DAMAGED || code == CODE_TOO_LARGE))
			code = damaged(context, entry.name, resource_of(entry.name), error);
	}
	uv_fs_req_cleanup(&request);
	return code;
}
