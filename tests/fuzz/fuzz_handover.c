/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as the hand-over record, and as its entries behind a valid head and checksum. Whatever
 * was read, a value that is added must reach the next worker, and change no other value.
 */
#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/base/buffer.h"
#include "daemon/io/file.h"
#include "daemon/io/handover.h"
#include "daemon/io/log.h"
#include "daemon/io/run_file.h"
#include "daemon/platform/platform.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void log_write(struct log *log, enum log_level level, const char *format, ...)
{
	(void)log, (void)level, (void)format;
}

static void describe(struct handover *record, struct buffer *out)
{
	static const struct keyvalue_field field = {"t", KEYVALUE_TEXT, 0, 8};
	static const struct keyvalue_format format = {"", &field, 1, 1};
	char text[8] = "";
	size_t length;
	const void *value = handover_find(record, HANDOVER_HOOKS, "", &length);

	(void)handover_load(record, HANDOVER_HOOKS, "", &format, text);
	buffer_add(out, "%s:", text);
	if (value != NULL)
		buffer_add_bytes(out, value, length);
}

static void try_file(const char *directory, const char *bytes, size_t length)
{
	struct buffer before = {0}, after = {0};
	char added = 0;

	assert(run_file_replace(directory, "handover", bytes, length, NULL) == CODE_OK);
	struct handover *record = handover_open(directory, uv_default_loop(), NULL);
	describe(record, &before);
	handover_put(record, HANDOVER_STRAYS, "", "x", 1);
	handover_close(record);
	record = handover_open(directory, uv_default_loop(), NULL);
	describe(record, &after);
	assert(handover_get(record, HANDOVER_STRAYS, "", &added, 1) && added == 'x');
	assert(before.length == after.length && memcmp(before.text, after.text, after.length) == 0);
	handover_close(record);
	(void)uv_run(uv_default_loop(), UV_RUN_DEFAULT);
	buffer_clear(&before);
	buffer_clear(&after);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const uint8_t key[32] = "failoverd hand-over";
	char directory[] = "/dev/shm/fuzz-handover-XXXXXX", path[FILE_PATH_BYTES];
	struct buffer file = {0};
	struct boot boot;
	uint8_t checksum[16];

	assert(mkdtemp(directory) != NULL && platform_boot(&boot, NULL) == CODE_OK);
	buffer_add_bytes(&file, "FOVDHO\0\1", 8);
	buffer_add_bytes(&file, &boot, sizeof boot);
	buffer_add_bytes(&file, data, size);
	crypto_onetimeauth_poly1305(checksum, (const uint8_t *)file.text, file.length, key);
	buffer_add_bytes(&file, checksum, sizeof checksum);
	try_file(directory, (const char *)data, size);
	try_file(directory, file.text, file.length);
	buffer_clear(&file);
	assert(file_path(path, directory, "handover", NULL) == CODE_OK);
	assert(unlink(path) == 0 && rmdir(directory) == 0);
	return 0;
}
