/* SPDX-License-Identifier: Apache-2.0 */
/*
 * From memory: the files are for `failoverd history`.
 */
#include "daemon/control/status_journal.h"

#include "daemon/base/json.h"
#include "daemon/journal/dates.h"
#include "daemon/journal/journal.h"

/* The clock of this host may have been set since. */
static void find_dates(struct dates *dates, const struct journal *journal)
{
	unsigned count = 0;

	while (journal_recent(journal, count) != NULL)
		count++;
	while (count > 0)
		dates_look(dates, journal_recent(journal, --count));
	dates_look_now(dates);
}

void status_journal(cJSON *json, const struct journal *journal)
{
	cJSON *list = cJSON_AddArrayToObject(json, "journal");
	const struct journal_entry *entry;
	struct dates dates = {0};

	find_dates(&dates, journal);
	for (unsigned back = 0; (entry = journal_recent(journal, back)) != NULL; back++) {
		cJSON *line = cJSON_CreateObject();

		json_number(line, "sequence", (uint64_t)entry->sequence);
		json_number(line, "unix_ms", (uint64_t)dates_find(&dates, entry));
		json_text(line, "role", entry->role, true);
		json_text(line, "text", entry->text, true);
		(void)cJSON_AddItemToArray(list, line);
	}
}
