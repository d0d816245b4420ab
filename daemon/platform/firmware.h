/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the firmware says about this machine (SMBIOS, or DMI).
 */
#pragma once

#include <stdint.h>

enum firmware_field {
	FIRMWARE_BIOS_VERSION,
	FIRMWARE_VENDOR,
	FIRMWARE_PRODUCT,
	FIRMWARE_ASSET_TAG, /* the asset tag of the chassis */
};

enum { FIRMWARE_TEXT_BYTES = 80 };

/* Reads a firmware field into `text`, which is empty if the machine does not provide it. Needs no
 * privilege, and may block briefly. */
void platform_firmware(enum firmware_field field, char text[FIRMWARE_TEXT_BYTES]);

/* The generation id of this virtual machine, folded into 64 bits. The hypervisor changes it at a
 * restore or for a clone. Returns 0 if this process cannot read one. May block briefly. */
uint64_t platform_vm_generation(void);

enum { FIRMWARE_UUID_BYTES = 16 };

/* Reads the system UUID, which is new on a clone and on other hardware. The order of its bytes
 * depends on the version of SMBIOS. Returns false if this process cannot read one. May block
 * briefly. */
bool platform_system_uuid(uint8_t uuid[FIRMWARE_UUID_BYTES]);
