/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Memory straight from the kernel. From malloc it could be memory that was used before, which
 * calloc has to clear, and so to touch, from end to end.
 */
#include "daemon/platform/pages.h"

#include <malloc.h>
#include <sys/mman.h>

enum {
	TABLE_BYTES = 12 * 1024,
	/* The status of a large cluster needs this much, and may be asked for again and again. */
	REUSED_BYTES = 4 * 1024 * 1024,
	HEAP_STEP_BYTES = 128 * 1024, /* as glibc has it */
};

void *platform_pages_take(size_t size)
{
	void *pages = mmap(NULL, size, PROT_READ | PROT_WRITE,
	                   MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (pages == MAP_FAILED)
		return NULL;
	/* A huge page would fill the gaps. Where there are none, this fails and does no harm. */
	(void)madvise(pages, size, MADV_NOHUGEPAGE);
	return pages;
}

void platform_pages_return(void *pages, size_t size)
{
	if (pages != NULL)
		(void)munmap(pages, size);
}

/* By itself, glibc takes from the heap whatever is smaller than the largest block that was freed:
 * mallopt(3). */
void platform_pages_for_tables(bool is_wanted)
{
#ifdef __GLIBC__
	(void)mallopt(M_MMAP_THRESHOLD, is_wanted ? TABLE_BYTES : REUSED_BYTES);
	(void)mallopt(M_TRIM_THRESHOLD, is_wanted ? TABLE_BYTES : REUSED_BYTES);
	(void)mallopt(M_TOP_PAD, is_wanted ? 0 : HEAP_STEP_BYTES);
	(void)malloc_trim(0);
#else
	(void)is_wanted;
#endif
}
