/* SPDX-License-Identifier: Apache-2.0 */
/*
 * By the functions that each system has for this.
 */
#include "daemon/platform/harden.h"

#include <stdio.h>
#include <string.h>

#include "daemon/platform/self.h"

void harden_lack(char *lacking, size_t size, const char *what)
{
	size_t used = strlen(lacking);
	(void)snprintf(lacking + used, size - used, "%s%s", used == 0 ? "" : "; ", what);
}

void harden(char *lacking, size_t size)
{
	struct error error;
	lacking[0] = '\0';
	if (platform_hold_memory(&error) != CODE_OK)
		harden_lack(lacking, size, error.text);
	if (platform_hold_processor(HOLD_GUARD, &error) != CODE_OK)
		harden_lack(lacking, size, error.text);
	platform_spare_from_oom();
}
