/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Dates each entry from the wall clock and the lease clock at the last entry of its boot.
 */
#include "daemon/journal/dates.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/base/wall_clock.h"
#include "daemon/platform/platform.h"

/* A tolerance, because the two clocks of an entry are not read at the same instant. */
enum { SAME_MS = 100 };

/* The boot ID is cut to the 53 bits that a JSON number holds exactly. */
static const int64_t BOOT_MASK = (INT64_C(1) << 53) - 1;

int64_t dates_boot(void)
{
	struct boot boot;
	int64_t number;

	if (platform_boot(&boot, NULL) != CODE_OK)
		return 0;
	memcpy(&number, boot.bytes, sizeof number);
	return number & BOOT_MASK;
}

void dates_stamp(struct journal_entry *entry, int64_t boot)
{
	entry->time_ms = wall_clock_ms();
	entry->clock_ms = platform_now().ns / 1000000;
	entry->boot = boot;
}

/* Returns whether the entry belongs to this boot. Where the boot ID is unknown, each incarnation of
 * the daemon counts as a boot. */
static bool is_same_boot(const struct dates_boot *boot, const struct journal_entry *entry)
{
	return entry->clock_ms >= boot->clock_ms && entry->boot == boot->boot &&
	       (entry->boot != 0 || entry->incarnation == boot->incarnation);
}

void dates_add(struct dates *dates, const struct journal_entry *entry)
{
	struct dates_boot *boot = &dates->boots[dates->count - (dates->count > 0)];

	if (dates->count == 0 || !is_same_boot(boot, entry)) {
		if (dates->count == DATES_BOOTS_MAX)
			memmove(dates->boots, dates->boots + 1,
			        sizeof dates->boots - sizeof *dates->boots);
		else
			dates->count++;
		boot = &dates->boots[dates->count - 1];
		*boot = (struct dates_boot){.boot = entry->boot,
		                            .incarnation = entry->incarnation,
		                            .first = entry->sequence};
	}
	boot->last = entry->sequence;
	boot->time_ms = entry->time_ms;
	boot->clock_ms = entry->clock_ms;
}

void dates_add_now(struct dates *dates)
{
	struct journal_entry now = {.sequence = INT64_MAX};

	dates_stamp(&now, dates_boot());
	dates_add(dates, &now);
}

int64_t dates_find(const struct dates *dates, const struct journal_entry *entry)
{
	for (unsigned i = dates->count; i > 0; i--) {
		const struct dates_boot *boot = &dates->boots[i - 1];
		const int64_t time_ms = boot->time_ms - (boot->clock_ms - entry->clock_ms);

		if (entry->sequence >= boot->first && entry->sequence <= boot->last)
			return llabs(time_ms - entry->time_ms) <= SAME_MS ? entry->time_ms
			                                                  : time_ms;
	}
	return entry->time_ms;
}
