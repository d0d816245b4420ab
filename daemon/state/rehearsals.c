/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rehearsals file has one line for each role: its name, the time of the rehearsal, and the
 * outage in milliseconds. A role that the configuration no longer has is dropped with the next
 * write.
 */
#include "daemon/state/rehearsals.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/keyvalue.h"
#include "daemon/base/wall_clock.h"
#include "proto/base/count.h"

enum { NS_PER_MS = 1000000, FILE_BYTES = ROLES_MAX * (NAME_BYTES + 48) };

struct line {
	char role[NAME_BYTES];
	int64_t at, outage_ms;
};

static const struct keyvalue_field fields[] = {
    {"role", KEYVALUE_TEXT, offsetof(struct line, role), NAME_BYTES},
    {"at", KEYVALUE_NUMBER, offsetof(struct line, at), 8},
    {"outage_ms", KEYVALUE_NUMBER, offsetof(struct line, outage_ms), 8},
};
static const struct keyvalue_format row = {nullptr, fields, COUNT_OF(fields), COUNT_OF(fields)};

static void take_line(struct rehearsals *rehearsals, char **text)
{
	struct line line;

	if (!keyvalue_read(&row, text, &line) || line.at == 0 ||
	    line.outage_ms > INT64_MAX / NS_PER_MS)
		return;
	for (uint8_t r = 0; r < rehearsals->setup->role_count; r++) {
		if (strcmp(rehearsals->setup->roles[r].name, line.role) == 0)
			rehearsals->roles[r] =
			    (struct rehearsal_record){line.at, span_ms(line.outage_ms)};
	}
}

static void encode(void *context, struct buffer *content)
{
	const struct rehearsals *rehearsals = context;

	for (uint8_t r = 0; r < rehearsals->setup->role_count; r++) {
		const struct rehearsal_record *record = &rehearsals->roles[r];
		struct line line = {.at = record->at, .outage_ms = record->longest.ns / NS_PER_MS};

		memcpy(line.role, rehearsals->setup->roles[r].name, sizeof line.role);
		if (record->at != 0)
			keyvalue_add(&row, &line, content);
	}
}

enum code rehearsals_open(struct rehearsals *rehearsals, const struct setup *setup, uv_loop_t *loop,
                          struct log *log, const char *state_dir, struct error *error)
{
	const struct writer_settings file = {.loop = loop,
	                                     .log = log,
	                                     .topic = "rehearsals",
	                                     .context = rehearsals,
	                                     .encode = encode};

	*rehearsals = (struct rehearsals){.setup = setup};
	const enum code code =
	    writer_open(&rehearsals->writer, state_dir, "rehearsals", &file, error);
	/* A missing or damaged file is ignored, because the cluster does not need it. */
	char *text = code == CODE_OK ? writer_load(rehearsals->writer, FILE_BYTES, NULL) : NULL;
	for (char *rest = text; rest != nullptr;)
		take_line(rehearsals, &rest);
	free(text);
	return code;
}

void rehearsals_note(struct rehearsals *rehearsals, uint8_t role, struct span longest)
{
	rehearsals->roles[role] = (struct rehearsal_record){wall_clock_s(), longest};
	writer_save(rehearsals->writer);
}

void rehearsals_close(struct rehearsals *rehearsals)
{
	writer_close(rehearsals->writer);
	rehearsals->writer = NULL;
}
