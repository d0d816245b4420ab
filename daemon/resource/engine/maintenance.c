/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Saves a maintenance in the run directory, and loads it.
 */
#include "daemon/resource/engine/maintenance.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/io/run_file.h"

enum { FILE_NAME_BYTES = MAINTENANCE_SUBJECT_BYTES + 16 };

struct saved {
	struct boot boot; /* `until` is on the clock of this boot */
	struct maintenance maintenance;
};

static const struct keyvalue_field fields[] = {
    {"boot", KEYVALUE_BYTES, offsetof(struct saved, boot.bytes), sizeof(struct boot)},
    {"epoch", KEYVALUE_NUMBER, offsetof(struct saved, maintenance.epoch), 8},
    {"until", KEYVALUE_NUMBER, offsetof(struct saved, maintenance.until.ns), 8},
    {"note", KEYVALUE_TEXT, offsetof(struct saved, maintenance.reason), MAINTENANCE_REASON_BYTES},
};
static const struct keyvalue_format format = {"failoverd-maintenance 1", fields, 4, 4};

static void name_of(const char *subject, char name[FILE_NAME_BYTES])
{
	(void)snprintf(name, FILE_NAME_BYTES, "maintenance.%s", subject);
}

struct maintenance maintenance_find(const char *run_dir, const struct boot *boot,
                                    const char *subject)
{
	char name[FILE_NAME_BYTES];
	struct saved saved = {0};
	name_of(subject, name);
	if (!run_file_load(run_dir, name, &format, &saved) ||
	    memcmp(&saved.boot, boot, sizeof *boot) != 0)
		return (struct maintenance){.until = INSTANT_PAST};
	plain_make(saved.maintenance.reason);
	return saved.maintenance;
}

enum code maintenance_record(const struct maintenance *maintenance, const char *run_dir,
                             const struct boot *boot, const char *subject, struct error *error)
{
	char name[FILE_NAME_BYTES];
	name_of(subject, name);
	return run_file_save(run_dir, name, &format, &(struct saved){*boot, *maintenance}, error);
}
