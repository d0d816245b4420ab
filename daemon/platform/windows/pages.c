/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Memory straight from the system, which clears a page when it is first touched.
 */
#include "daemon/platform/pages.h"

#include <windows.h>

void *platform_pages_take(size_t size)
{
	return VirtualAlloc(NULL, size, MEM_RESERVE | MEM_COMMIT, PAGE_READWRITE);
}

void platform_pages_return(void *pages, size_t size)
{
	(void)size;
	if (pages != NULL)
		(void)VirtualFree(pages, 0, MEM_RELEASE);
}

/* The heap decides by itself, and has no such setting. */
void platform_pages_for_tables(bool is_wanted)
{
	(void)is_wanted;
}
