/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The strings of SMBIOS, from its raw table (DMTF DSP0134). A structure begins with its type and
 * length; its fields number the strings that follow it, from 1, and two zeros end those.
 */
#include "daemon/platform/firmware.h"

#include <windows.h>

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	PROVIDER = 0x52534d42, /* "RSMB" */
	PREFIX_BYTES = 8,      /* that Windows puts before the table */
	HEAD_BYTES = 4,
	SPARE_BYTES = 4, /* zeros behind the table, which end every string and structure */
};

static const struct place {
	uint8_t type, offset;
} places[] = {
    [FIRMWARE_BIOS_VERSION] = {0, 5},
    [FIRMWARE_VENDOR] = {1, 4},
    [FIRMWARE_PRODUCT] = {1, 5},
    [FIRMWARE_ASSET_TAG] = {3, 8},
};

static const char *find(const uint8_t *table, size_t size, struct place place)
{
	size_t at = PREFIX_BYTES;
	while (at + HEAD_BYTES <= size && table[at + 1] >= HEAD_BYTES &&
	       at + table[at + 1] <= size) {
		const uint8_t *head = table + at;
		const unsigned wanted =
		    head[0] == place.type && place.offset < head[1] ? head[place.offset] : 0;
		unsigned number = 0;
		at += head[1];
		do {
			if (++number == wanted)
				return (const char *)table + at;
			at += strlen((const char *)table + at) + 1;
		} while (table[at] != 0);
		at++;
	}
	return "";
}

void platform_firmware(enum firmware_field field, char text[FIRMWARE_TEXT_BYTES])
{
	const UINT size = GetSystemFirmwareTable(PROVIDER, 0, NULL, 0);
	uint8_t *table = calloc(1, (size_t)size + SPARE_BYTES);
	const UINT got = table == NULL ? 0 : GetSystemFirmwareTable(PROVIDER, 0, table, size);
	(void)snprintf(text, FIRMWARE_TEXT_BYTES, "%s",
	               got > 0 && got <= size ? find(table, got, places[field]) : "");
	free(table);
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
