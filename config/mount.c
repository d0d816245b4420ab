/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the source and the options of a mount.
 */
#include "config/mount.h"

#include <stdio.h>
#include <string.h>

#include "proto/base/count.h"

bool mount_is_read_only(const char *options)
{
	for (const char *at = options; *at != '\0'; at += strspn(at, ",")) {
		const size_t length = strcspn(at, ",");

		if (length == 2 && strncmp(at, "ro", length) == 0)
			return true;
		at += length;
	}
	return false;
}

bool mount_device(const char *source, char path[CONFIG_PATH_BYTES])
{
	static const struct {
		const char *prefix, *directory;
	} forms[] = {{"/dev/", "/dev/"},
	             {"-U", "/dev/disk/by-uuid/"},
	             {"UUID=", "/dev/disk/by-uuid/"},
	             {"-L", "/dev/disk/by-label/"},
	             {"LABEL=", "/dev/disk/by-label/"}};

	if (strncmp(source, "/dev/drbd", strlen("/dev/drbd")) == 0)
		return false;
	for (size_t i = 0; i < COUNT_OF(forms); i++) {
		if (strncmp(source, forms[i].prefix, strlen(forms[i].prefix)) != 0)
			continue;
		const char *name = source + strlen(forms[i].prefix);

		return snprintf(path, CONFIG_PATH_BYTES, "%s%s", forms[i].directory,
		                name + strspn(name, " ")) < CONFIG_PATH_BYTES;
	}
	return false;
}
