/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the firmware says about this machine (SMBIOS, or DMI).
 */
#pragma once

enum firmware_field {
	FIRMWARE_BIOS_VERSION,
	FIRMWARE_VENDOR,
	FIRMWARE_PRODUCT,
	FIRMWARE_ASSET_TAG, /* of the chassis */
};

enum { FIRMWARE_TEXT_BYTES = 80 };

/* "" if the machine does not say. Needs no privilege, and may block briefly. */
void platform_firmware(enum firmware_field field, char text[FIRMWARE_TEXT_BYTES]);
