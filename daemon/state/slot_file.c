/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Makes the state file and overwrites its slots. Each write opens and reads the file again, because
 * it may have been deleted, damaged or replaced since the last one.
 */
#include "daemon/state/slot_file.h"

#include <stdio.h>
#include <string.h>

#include "daemon/io/file.h"

/* Unused bytes are not zero, because file systems and copying tools turn zeros into holes. */
enum { PADDING = 0xff };

struct slot_choice slot_file_choose(const uint8_t *bytes, size_t length)
{
	struct slot_choice choice = {0};

	for (unsigned i = 0; i < SLOT_COUNT && (size_t)i * SLOT_BYTES < length; i++) {
		const size_t offset = (size_t)i * SLOT_BYTES;
		struct slot slot;

		if (!slot_decode(bytes + offset, length - offset, &slot))
			continue;
		choice.intact++;
		if (slot.provenance.serial >= choice.slot.provenance.serial) {
			choice.index = i;
			choice.slot = slot;
		}
	}
	return choice;
}

/* Writes the state to both slots. The slot `newest` may be the only intact one, so it is written
 * last. `bytes` is scratch space. */
static enum code overwrite(const char *path, const struct slot *slot, unsigned newest,
                           uint8_t bytes[SLOT_BYTES], struct error *error)
{
	const size_t length = slot_encode(slot, bytes);
	enum code code = CODE_OK;

	for (size_t i = 1; code == CODE_OK && i <= SLOT_COUNT; i++)
		code = file_overwrite(path, (newest + i) % SLOT_COUNT * SLOT_BYTES, bytes, length,
		                      error);
	return code;
}

/* Creates a file with all its space allocated, and leaves no file on failure. `bytes` is scratch
 * space. */
static enum code allocate(const char *path, uint8_t bytes[SLOT_FILE_BYTES], struct error *error)
{
	file_remove(path);
	const int fd = platform_file_make(path, 0600);

	if (fd < 0)
		return file_failure(error, path, "create", fd);
	file_keep_owner(fd, path);
	file_close(fd);
	platform_file_avoid_copy_on_write(path);
	memset(bytes, PADDING, SLOT_FILE_BYTES);
	const enum code code = file_overwrite(path, 0, bytes, SLOT_FILE_BYTES, error);

	if (code != CODE_OK)
		file_remove(path);
	return code;
}

/* Creates the state file. It gets its name only when it is complete, so that a crash leaves what
 * was there before, such as a version 1 state. The ".old" copy that version 1 kept is then
 * outdated, and is removed. */
static enum code create(const char *path, struct slot slot, uint8_t bytes[SLOT_FILE_BYTES],
                        struct error *error)
{
	char fresh[FILE_PATH_BYTES + 4], old[FILE_PATH_BYTES + 4];

	(void)snprintf(fresh, sizeof fresh, "%s.new", path);
	(void)snprintf(old, sizeof old, "%s.old", path);
	enum code code = allocate(fresh, bytes, error);

	if (code != CODE_OK)
		return code;
	if (slot.provenance.serial == 1) {
		/* so that even the first state refers to a serial file */
		provenance_set_serial(path, 0);
		slot.provenance.serial_file =
		    provenance_read(path, (struct machine_identity){0}).serial_file;
	}
	slot.provenance.state_file = platform_file_identity(fresh);
	code = overwrite(fresh, &slot, SLOT_COUNT - 1, bytes, error);
	if (code == CODE_OK)
		code = file_rename(fresh, path, error);
	file_remove(code == CODE_OK ? old : fresh);
	return code;
}

/* Reads the file and chooses its newest intact slot. An unreadable file has no intact slot and the
 * length 0. */
static struct slot_choice read_slots(const char *path, uint8_t bytes[SLOT_FILE_BYTES],
                                     size_t *length)
{
	if (file_read_own(path, bytes, SLOT_FILE_BYTES, length, NULL) != CODE_OK)
		*length = 0;
	return slot_file_choose(bytes, *length);
}

static enum code sync_name(const char *path, struct error *error)
{
	char directory[FILE_PATH_BYTES];

	file_directory_of(path, directory);
	const int failed = platform_sync_name(path, directory);

	return failed == 0 ? CODE_OK : file_failure(error, path, "sync its directory", failed);
}

/* Writes the state without slots, for a version 1 file on a disk that has no room for them.
 * slot_file_holds is false for such a file, so the store keeps trying to convert it. `bytes` is
 * scratch space. */
static enum code write_without_slots(const char *path, const struct slot *slot,
                                     uint8_t bytes[SLOT_FILE_BYTES], struct error *error)
{
	size_t size;

	(void)read_slots(path, bytes, &size);
	if (size == slot->length && memcmp(bytes, slot->state, size) == 0)
		return sync_name(path, error);
	return file_replace_reusing(path, slot->state, slot->length, error);
}

enum code slot_file_write(const char *path, const uint8_t *state, size_t length,
                          struct machine_identity machine, struct error *error)
{
	uint8_t bytes[SLOT_FILE_BYTES];
	size_t size;
	const struct slot_choice before = read_slots(path, bytes, &size);
	const struct provenance *noted = &before.slot.provenance;
	struct slot slot = {provenance_read(path, machine), state, length};
	/* The file's name is known to be synced only if its provenance matches. Otherwise the file
	 * was put here by a restore, or by a write that did not finish. */
	const bool is_name_synced = slot.provenance.serial == noted->serial &&
	                            provenance_mismatch(noted, &slot.provenance) == NULL;
	enum code code;

	if (slot.provenance.serial < noted->serial)
		slot.provenance.serial = noted->serial;
	slot.provenance.serial++;
	/* A file may stay without slots only before the first serial number. Beside a higher one,
	 * it would count as restored. */
	if (size != SLOT_FILE_BYTES && size > 0 && slot.provenance.serial == 1) {
		code = create(path, slot, bytes, &(struct error){0});
		if (code != CODE_OK)
			return write_without_slots(path, &slot, bytes, error);
	} else if (size != SLOT_FILE_BYTES) {
		code = create(path, slot, bytes, error);
	} else {
		code = is_name_synced ? CODE_OK : sync_name(path, error);
		if (code == CODE_OK)
			code = overwrite(path, &slot, before.index, bytes, error);
	}
	if (code == CODE_OK)
		provenance_set_serial(path, slot.provenance.serial);
	return code;
}

enum code slot_file_try(const char *path, struct error *error)
{
	const uint8_t byte = PADDING;
	uv_stat_t facts;

	/* A file without slots has no trial block, and writing one would damage the file. */
	if (file_stat(path, &facts) == 0 && facts.st_size != SLOT_FILE_BYTES)
		return sync_name(path, error);
	return file_overwrite(path, SLOT_FILE_BYTES - 1, &byte, 1, error);
}

bool slot_file_holds(const char *path, const uint8_t *state, size_t length)
{
	uint8_t bytes[SLOT_FILE_BYTES];
	size_t size;
	const struct slot_choice found = read_slots(path, bytes, &size);
	const struct provenance present = provenance_read(path, (struct machine_identity){0});

	return size == SLOT_FILE_BYTES && found.intact == SLOT_COUNT &&
	       found.slot.length == length && memcmp(found.slot.state, state, length) == 0 &&
	       provenance_mismatch(&found.slot.provenance, &present) == NULL;
}
