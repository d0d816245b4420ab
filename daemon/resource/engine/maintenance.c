/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One line: a version, the boot, the epoch, the end in nanoseconds of its clock, and the note.
 */
#include "daemon/resource/engine/maintenance.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "config/plain.h"
#include "daemon/io/file.h"
#include "daemon/resource/run_file.h"

enum {
	BOOT_TEXT_BYTES = 2 * sizeof(struct boot) + 1,
	LINE_BYTES = 96 + BOOT_TEXT_BYTES + MAINTENANCE_NOTE_BYTES,
	FILE_NAME_BYTES = MAINTENANCE_SUBJECT_BYTES + 16,
};

#define LINE_BEGIN "failoverd-maintenance 2 %s "

static void name_of(const char *subject, char name[FILE_NAME_BYTES])
{
	(void)snprintf(name, FILE_NAME_BYTES, "maintenance.%s", subject);
}

static size_t begin_of(const struct boot *boot, char begin[LINE_BYTES])
{
	char text[BOOT_TEXT_BYTES];
	(void)sodium_bin2hex(text, sizeof text, boot->bytes, sizeof boot->bytes);
	return (size_t)snprintf(begin, LINE_BYTES, LINE_BEGIN, text);
}

struct maintenance maintenance_find(const char *run_dir, const struct boot *boot,
                                    const char *subject)
{
	char name[FILE_NAME_BYTES], path[FILE_PATH_BYTES], begin[LINE_BYTES], line[LINE_BYTES] = "";
	struct maintenance found = {.until = INSTANT_PAST};
	size_t length = 0, used = begin_of(boot, begin);
	int note = 0;
	int64_t until = 0;
	name_of(subject, name);
	if (file_path(path, run_dir, name, NULL) != CODE_OK ||
	    file_read_own(path, (uint8_t *)line, sizeof line - 1, &length, NULL) != CODE_OK ||
	    strncmp(line, begin, used) != 0 ||
	    sscanf(line + used, "%" SCNu64 " %" SCNd64 " %n", &found.epoch, &until, &note) != 2 ||
	    until < 0)
		return found;
	found.until.ns = until;
	line[strcspn(line, "\n")] = '\0';
	(void)snprintf(found.note, sizeof found.note, "%s", line + used + note);
	plain_make(found.note);
	return found;
}

enum code maintenance_record(const struct maintenance *maintenance, const char *run_dir,
                             const struct boot *boot, const char *subject, struct error *error)
{
	char name[FILE_NAME_BYTES], line[LINE_BYTES];
	size_t used = begin_of(boot, line);
	int more = snprintf(line + used, sizeof line - used, "%" PRIu64 " %" PRId64 " %s\n",
	                    maintenance->epoch, maintenance->until.ns, maintenance->note);
	name_of(subject, name);
	return run_file_replace(run_dir, name, line, used + (size_t)more, error);
}
