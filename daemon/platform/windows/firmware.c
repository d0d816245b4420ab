/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads SMBIOS strings from the raw table (DMTF DSP0134). A structure begins with its type and
 * length. Its fields refer by number, from 1, to the strings that follow it, and two zero bytes end
 * the strings.
 */
#include "daemon/platform/firmware.h"

#include <windows.h>

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	PROVIDER = 0x52534d42, /* "RSMB" */
	PREFIX_BYTES = 8,      /* the header that Windows puts before the table */
	HEAD_BYTES = 4,
	SPARE_BYTES = 4, /* zeros after the table, so that every string and structure ends */
};

static const struct place {
	uint8_t type, offset;
} places[] = {
    [FIRMWARE_BIOS_VERSION] = {0, 5},
    [FIRMWARE_VENDOR] = {1, 4},
    [FIRMWARE_PRODUCT] = {1, 5},
    [FIRMWARE_ASSET_TAG] = {3, 8},
};

/* Returns the table, which the caller frees. *size is 0 if there is none. */
static uint8_t *read_table(size_t *size)
{
	const UINT room = GetSystemFirmwareTable(PROVIDER, 0, NULL, 0);
	uint8_t *table = calloc(1, (size_t)room + SPARE_BYTES);
	const UINT got = table == NULL ? 0 : GetSystemFirmwareTable(PROVIDER, 0, table, room);
	*size = got <= room ? got : 0;
	return table;
}

/* Returns the first structure of `place.type` that is long enough to contain `place.offset`, or
 * NULL. */
static const uint8_t *find_structure(const uint8_t *table, size_t size, struct place place)
{
	size_t at = PREFIX_BYTES;
	while (at + HEAD_BYTES <= size && table[at + 1] >= HEAD_BYTES &&
	       at + table[at + 1] <= size) {
		if (table[at] == place.type && place.offset < table[at + 1])
			return table + at;
		at += table[at + 1];
		while (table[at] != 0 || table[at + 1] != 0)
			at++;
		at += 2;
	}
	return NULL;
}

static const char *string_of(const uint8_t *structure, uint8_t offset)
{
	if (structure == NULL || structure[offset] == 0)
		return "";
	const char *text = (const char *)structure + structure[1];
	for (unsigned number = 1; number < structure[offset] && *text != '\0'; number++)
		text += strlen(text) + 1;
	return text;
}

void platform_firmware(enum firmware_field field, char text[FIRMWARE_TEXT_BYTES])
{
	size_t size;
	uint8_t *table = read_table(&size);
	const uint8_t *structure = find_structure(table, size, places[field]);
	(void)snprintf(text, FIRMWARE_TEXT_BYTES, "%s", string_of(structure, places[field].offset));
	free(table);
}

bool platform_system_uuid(uint8_t uuid[FIRMWARE_UUID_BYTES])
{
	enum { SYSTEM_TYPE = 1, UUID_OFFSET = 8 };
	const struct place last_byte = {SYSTEM_TYPE, UUID_OFFSET + FIRMWARE_UUID_BYTES - 1};
	size_t size;
	uint8_t *table = read_table(&size);
	const uint8_t *structure = find_structure(table, size, last_byte);
	const bool is_found = structure != NULL;
	if (is_found)
		memcpy(uuid, structure + UUID_OFFSET, FIRMWARE_UUID_BYTES);
	free(table);
	return is_found;
}

uint64_t platform_vm_generation(void)
{
	enum { READ_COUNTER = 0x32c004 }; /* IOCTL_VMGENCOUNTER_READ, which mingw-w64 lacks */
	uint64_t id[2] = {0};
	DWORD got = 0;
	HANDLE device =
	    CreateFileW(L"\\\\.\\VmGenerationCounter", GENERIC_READ | GENERIC_WRITE,
	                FILE_SHARE_READ | FILE_SHARE_WRITE, NULL, OPEN_EXISTING, 0, NULL);
	if (device == INVALID_HANDLE_VALUE)
		return 0;
	const BOOL is_read =
	    DeviceIoControl(device, READ_COUNTER, NULL, 0, id, sizeof id, &got, NULL);
	CloseHandle(device);
	return is_read && got == sizeof id ? id[0] ^ id[1] : 0;
}
