/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command or fence agent writes, in any pieces, on its way to the log: no secret, no control
 * character, no line that is too long, and not more lines than are allowed.
 */
#include <assert.h>
#include <string.h>

#include "config/text.h"
#include "daemon/child/output_lines.h"
#include "daemon/fence/redaction.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static const char SECRET[] = "s3cret";

struct way {
	struct redact mask;
	struct output_lines lines;
	struct instant now;
	unsigned shown;
};

static void show(void *context, const char *line, uint64_t left_out)
{
	struct way *way = context;
	char again[LINES_LENGTH_MAX + 4];
	(void)left_out;
	assert(strlen(line) < sizeof again);
	memcpy(again, line, strlen(line) + 1);
	plain_make(again);
	assert(strcmp(again, line) == 0);
	assert(strstr(line, SECRET) == NULL);
	way->shown++;
}

static void pass(void *context, const char *bytes, size_t length)
{
	struct way *way = context;
	output_lines_feed(&way->lines, bytes, length, way->now);
}

/* The first byte of a piece says how long it is. All comes in one second. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static struct way way;
	memset(&way, 0, sizeof way);
	way.now = (struct instant){1000000000};
	output_lines_init(&way.lines, show, &way);
	redact_init(&way.mask, pass, &way);
	redact_hide(&way.mask, SECRET);
	while (length > 1) {
		const size_t piece = bytes[0] < length - 1 ? bytes[0] : length - 1;
		redact_feed(&way.mask, (const char *)bytes + 1, piece);
		bytes += piece + 1;
		length -= piece + 1;
	}
	redact_end(&way.mask);
	output_lines_end(&way.lines, way.now);
	assert(way.shown <= LINES_PER_SECOND + LINES_TAIL + 1);
	return 0;
}
