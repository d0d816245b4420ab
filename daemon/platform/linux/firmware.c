/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The strings of SMBIOS, from sysfs.
 */
#include "daemon/platform/firmware.h"

#include <stdio.h>
#include <string.h>

void platform_firmware(enum firmware_field field, char text[FIRMWARE_TEXT_BYTES])
{
	static const char *const paths[] = {
	    [FIRMWARE_BIOS_VERSION] = "/sys/class/dmi/id/bios_version",
	    [FIRMWARE_VENDOR] = "/sys/class/dmi/id/sys_vendor",
	    [FIRMWARE_PRODUCT] = "/sys/class/dmi/id/product_name",
	    [FIRMWARE_ASSET_TAG] = "/sys/class/dmi/id/chassis_asset_tag",
	};
	FILE *file = fopen(paths[field], "re");
	if (file == NULL || fgets(text, FIRMWARE_TEXT_BYTES, file) == NULL)
		text[0] = '\0';
	text[strcspn(text, "\n")] = '\0';
	if (file != NULL)
		(void)fclose(file);
}
