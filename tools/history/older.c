/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asks for one part after another, each with the lines before the oldest one so far.
 */
#include "tools/history/older.h"

#include <string.h>

#include "daemon/base/control_request.h"
#include "daemon/base/json.h"
#include "daemon/journal/journal.h"
#include "tools/history/merge.h"

enum {
	PART_MS = 10000, /* the time limit for one part over a slow link */
	/* Two full files fit into half as many parts. */
	PARTS_MAX = 4 * JOURNAL_FILE_BYTES / JOURNAL_TAIL_BYTES,
};

static cJSON *lines_of(const struct gathered_member *member)
{
	return cJSON_GetObjectItemCaseSensitive(member->document, "lines");
}

static bool decode(const cJSON *line, struct journal_entry *entry)
{
	const char *text = cJSON_GetStringValue(line);

	return text != nullptr && journal_decode(text, strlen(text), entry);
}

static bool find_oldest(const struct gathered_member *member, struct journal_entry *oldest)
{
	const cJSON *line = nullptr;

	cJSON_ArrayForEach(line, lines_of(member))
	{
		if (decode(line, oldest))
			return true;
	}
	return false;
}

int64_t older_missing_before(const struct gathered_member *member, int64_t since_ms)
{
	struct journal_entry oldest;

	if (!find_oldest(member, &oldest) || oldest.sequence <= 1)
		return 0;
	const int64_t time_ms = oldest.time_ms - merge_ahead_ms(member);

	return time_ms >= since_ms ? time_ms : 0;
}

/* Moves the lines of `part` that are older than line `before`. Returns whether there were any: a
 * member of 0.10.0 sends its last lines again. */
static bool prepend(cJSON *lines, cJSON *part, int64_t before)
{
	struct journal_entry entry;
	bool has_any = false;

	while (cJSON_IsArray(part) && part->child != nullptr) {
		cJSON *line = cJSON_DetachItemViaPointer(part, part->child->prev);

		if (decode(line, &entry) && entry.sequence < before &&
		    cJSON_InsertItemInArray(lines, 0, line))
			has_any = true;
		else
			cJSON_Delete(line);
	}
	return has_any;
}

enum code older_fetch(const struct older_question *question, const struct gathered_member *member,
                      struct error *error)
{
	struct journal_entry oldest;

	for (unsigned i = 0; i < PARTS_MAX && find_oldest(member, &oldest) &&
	                     older_missing_before(member, question->since_ms) != 0;
	     i++) {
		const struct control_request request = {
		    .action = "ask",
		    .document = question->is_summary ? "summary" : "journal",
		    .members = member->name,
		    .before = (uint32_t)oldest.sequence,
		    .limit = span_ms(PART_MS)};
		[[gnu::cleanup(cleanup_gathered)]] struct gathered *found = nullptr;

		TRY(gather_request(question->run_dir, &request, &found, error));
		const struct gathered_member *part =
		    gathered_member_named(&found->members, member->name);

		if (!part->ok)
			return error_set(error, CODE_NOT_FOUND, "%s", part->error);
		if (!prepend(lines_of(member), lines_of(part), oldest.sequence))
			break;
	}
	return CODE_OK;
}
