/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A head of 512 bytes for each file, its bytes filled up to a multiple of that, and two empty
 * blocks at the end.
 */
#include "daemon/tools/tar.h"

#include <assert.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <uv.h>

#include "daemon/platform/files.h"

enum { BLOCK_BYTES = 512, END_BLOCKS = 2, MODE = 0600, CHECKSUM_AT = 148, CHECKSUM_BYTES = 8 };
enum { STANDARD_OUTPUT = 1 };

/* Numbers are octal text. */
struct head {
	char name[100], mode[8], user[8], group[8], size[12], time[12], checksum[CHECKSUM_BYTES];
	char type, link[100], magic[6], version[2], rest[247];
};
static_assert(sizeof(struct head) == BLOCK_BYTES, "a head is a block");
static_assert(offsetof(struct head, checksum) == CHECKSUM_AT, "where POSIX has it");

static enum code put(struct tar *tar, const void *bytes, size_t length, struct error *error)
{
	uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)bytes, (unsigned)length);
	uv_fs_t request;
	const int written = uv_fs_write(NULL, &request, tar->file, &buffer, 1, -1, NULL);

	uv_fs_req_cleanup(&request);
	if (written >= 0 && (size_t)written == length)
		return CODE_OK;
	tar->has_failed = true;
	return error_set(error, CODE_SYSTEM, "%s: write: %s", tar->path,
	                 uv_strerror(written < 0 ? written : UV_ENOSPC));
}

enum code tar_open(struct tar *tar, const char *path, struct error *error)
{
	*tar =
	    (struct tar){platform_file_make(path, MODE), (int64_t)time(NULL), path, false, false};
	if (tar->file >= 0)
		return CODE_OK;
	return error_set(error, tar->file == UV_EEXIST ? CODE_EXISTS : CODE_SYSTEM, "%s: %s", path,
	                 uv_strerror(tar->file));
}

void tar_open_output(struct tar *tar)
{
	*tar = (struct tar){STANDARD_OUTPUT, (int64_t)time(NULL), "standard output", false, true};
}

static void make_head(struct head *head, const struct tar *tar, const char *name, size_t length)
{
	const uint8_t *bytes = (const uint8_t *)head;
	unsigned sum = 0;

	memset(head, 0, sizeof *head);
	(void)snprintf(head->name, sizeof head->name, "%s", name);
	(void)snprintf(head->mode, sizeof head->mode, "%07o", MODE);
	(void)snprintf(head->user, sizeof head->user, "%07o", 0);
	(void)snprintf(head->group, sizeof head->group, "%07o", 0);
	(void)snprintf(head->size, sizeof head->size, "%011llo", (unsigned long long)length);
	(void)snprintf(head->time, sizeof head->time, "%011llo", (unsigned long long)tar->time);
	head->type = '0';
	memcpy(head->magic, "ustar", sizeof head->magic);
	memcpy(head->version, "00", sizeof head->version);
	/* Of the head with blanks in this place. */
	memset(head->checksum, ' ', sizeof head->checksum);
	for (size_t i = 0; i < sizeof *head; i++)
		sum += bytes[i];
	(void)snprintf(head->checksum, sizeof head->checksum, "%06o", sum);
}

enum code tar_add(struct tar *tar, const char *name, const void *bytes, size_t length,
                  struct error *error)
{
	static const uint8_t filling[BLOCK_BYTES];
	const size_t part = length % BLOCK_BYTES;
	struct head head;
	enum code code;

	make_head(&head, tar, name, length);
	code = put(tar, &head, sizeof head, error);
	if (code == CODE_OK && length > 0)
		code = put(tar, bytes, length, error);
	if (code == CODE_OK && part > 0)
		code = put(tar, filling, BLOCK_BYTES - part, error);
	return code;
}

enum code tar_close(struct tar *tar, struct error *error)
{
	static const uint8_t end[END_BLOCKS * BLOCK_BYTES];
	const enum code code = put(tar, end, sizeof end, error);
	uv_fs_t request;

	if (tar->is_output)
		return code;
	(void)uv_fs_close(NULL, &request, tar->file, NULL);
	uv_fs_req_cleanup(&request);
	if (tar->has_failed) {
		(void)uv_fs_unlink(NULL, &request, tar->path, NULL);
		uv_fs_req_cleanup(&request);
	}
	return code;
}

const char *tar_find(const char *archive, size_t archive_length, const char *name, size_t *length)
{
	for (size_t at = 0; at + BLOCK_BYTES <= archive_length;) {
		struct head head;

		if (memcmp(archive + at + offsetof(struct head, magic), "ustar",
		           sizeof head.magic) != 0) {
			at++;
			continue;
		}
		memcpy(&head, archive + at, sizeof head);
		at += BLOCK_BYTES;
		head.size[sizeof head.size - 1] = '\0';
		const unsigned long long size = strtoull(head.size, NULL, 8);
		if (size > archive_length - at)
			return NULL;
		if (strncmp(head.name, name, sizeof head.name) == 0) {
			*length = (size_t)size;
			return archive + at;
		}
		at += ((size_t)size + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
	}
	return NULL;
}
