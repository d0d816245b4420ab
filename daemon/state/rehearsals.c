/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rehearsals file has one line for each role: its name, the time of the rehearsal, and the
 * outage in milliseconds. A role that the configuration no longer has is dropped with the next
 * write.
 */
#include "daemon/state/rehearsals.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/wall_clock.h"

enum { NS_PER_MS = 1000000, FILE_BYTES = ROLES_MAX * (NAME_BYTES + 48) };

static void take_line(struct rehearsals *rehearsals, const char *line)
{
	char name[NAME_BYTES];
	int64_t at, ms;

	if (sscanf(line, "%31s %" SCNd64 " %" SCNd64, name, &at, &ms) != 3 || at <= 0 || ms < 0 ||
	    ms > INT64_MAX / NS_PER_MS)
		return;
	for (uint8_t r = 0; r < rehearsals->setup->role_count; r++) {
		if (strcmp(rehearsals->setup->roles[r].name, name) == 0)
			rehearsals->roles[r] = (struct rehearsal_record){at, span_ms(ms)};
	}
}

static void encode(void *context, struct buffer *content)
{
	const struct rehearsals *rehearsals = context;

	for (uint8_t r = 0; r < rehearsals->setup->role_count; r++) {
		const struct rehearsal_record *record = &rehearsals->roles[r];

		if (record->at != 0)
			buffer_add(content, "%s %" PRId64 " %" PRId64 "\n",
			           rehearsals->setup->roles[r].name, record->at,
			           record->longest.ns / NS_PER_MS);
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
	for (const char *line = text; line != NULL && *line != '\0'; line += *line == '\n') {
		take_line(rehearsals, line);
		line += strcspn(line, "\n");
	}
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
