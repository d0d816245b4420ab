/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any lines as the journal of a member, each with a right sum, which no fuzzer finds by itself:
 * what is read can be written again, and `why` explains it for every role that it names.
 */
#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "daemon/journal/entry.h"
#include "tools/history/explain.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

enum { ENTRIES_MAX = 128 };

/* `bytes`: a line without the sum and what follows it. */
static bool read_line(const uint8_t *bytes, size_t length, struct journal_entry *entry)
{
	static const uint8_t key[crypto_shorthash_KEYBYTES] = {0};
	uint8_t sum[crypto_shorthash_BYTES];
	char line[JOURNAL_LINE_BYTES], digits[2 * sizeof sum + 1];
	if (length > sizeof line - 32)
		return false;
	crypto_shorthash(sum, bytes, length, key);
	memcpy(line, bytes, length);
	const int more = snprintf(line + length, sizeof line - length, ",\"sum\":\"%s\"}",
	                          sodium_bin2hex(digits, sizeof digits, sum, sizeof sum));
	return journal_decode(line, length + (size_t)more, entry);
}

static void write_again(const struct journal_entry *entry)
{
	struct journal_entry again;
	char line[JOURNAL_LINE_BYTES];
	const size_t length = journal_encode(entry, line);
	assert(length > 0 && length < sizeof line && line[length - 1] == '\n');
	assert(journal_decode(line, length - 1, &again));
	assert(memcmp(&again, entry, sizeof again) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static struct journal_entry entries[ENTRIES_MAX];
	struct why why;
	size_t count = 0;
	while (length > 0 && count < ENTRIES_MAX) {
		const uint8_t *end = memchr(bytes, '\n', length);
		const size_t line = end == NULL ? length : (size_t)(end - bytes);
		if (read_line(bytes, line, &entries[count]))
			write_again(&entries[count++]);
		bytes += end == NULL ? line : line + 1;
		length -= end == NULL ? line : line + 1;
	}
	for (size_t i = 0; i < count; i++)
		if (entries[i].role[0] != '\0' &&
		    why_explain(entries, count,
		                &(struct why_query){.role = entries[i].role,
		                                    .self = "",
		                                    .at_ms = entries[i].time_ms},
		                &why))
			assert(why.cause[0] != '\0' && why.steps.count <= STEPS_MAX);
	return 0;
}
