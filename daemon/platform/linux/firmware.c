/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the SMBIOS strings, the system UUID and the VM generation id from sysfs.
 */
#include "daemon/platform/firmware.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

/* Reads the first line of a file. Leaves `text` empty if the file cannot be read. */
static void read_line(const char *path, char text[FIRMWARE_TEXT_BYTES])
{
	FILE *file = fopen(path, "re");
	if (file == NULL || fgets(text, FIRMWARE_TEXT_BYTES, file) == NULL)
		text[0] = '\0';
	text[strcspn(text, "\n")] = '\0';
	if (file != NULL)
		(void)fclose(file);
}

void platform_firmware(enum firmware_field field, char text[FIRMWARE_TEXT_BYTES])
{
	static const char *const paths[] = {
	    [FIRMWARE_BIOS_VERSION] = "/sys/class/dmi/id/bios_version",
	    [FIRMWARE_VENDOR] = "/sys/class/dmi/id/sys_vendor",
	    [FIRMWARE_PRODUCT] = "/sys/class/dmi/id/product_name",
	    [FIRMWARE_ASSET_TAG] = "/sys/class/dmi/id/chassis_asset_tag",
	};
	read_line(paths[field], text);
}

bool platform_system_uuid(uint8_t uuid[FIRMWARE_UUID_BYTES])
{
	char text[FIRMWARE_TEXT_BYTES];
	size_t length = 0;
	read_line("/sys/class/dmi/id/product_uuid", text);
	const int failed =
	    sodium_hex2bin(uuid, FIRMWARE_UUID_BYTES, text, strlen(text), "-", &length, NULL);
	return failed == 0 && length == FIRMWARE_UUID_BYTES;
}

/* The kernel's own driver does not expose the generation id, so read the firmware file that QEMU
 * also offers. */
uint64_t platform_vm_generation(void)
{
	enum { ID_OFFSET = 40 };
	uint64_t id[2];
	FILE *file = fopen("/sys/firmware/qemu_fw_cfg/by_name/etc/vmgenid_guid/raw", "re");
	if (file == NULL)
		return 0;
	if (fseek(file, ID_OFFSET, SEEK_SET) != 0 || fread(id, sizeof id, 1, file) != 1)
		id[0] = id[1] = 0;
	(void)fclose(file);
	return id[0] ^ id[1];
}
