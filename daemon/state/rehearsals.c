/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One line for each role: its name, when, and the outage in milliseconds. A role that the
 * configuration does not have any more is forgotten with the next write.
 */
#include "daemon/state/rehearsals.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/io/log.h"

enum { NS_PER_MS = 1000000 };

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

enum code rehearsals_open(struct rehearsals *rehearsals, const struct setup *setup, uv_loop_t *loop,
                          struct log *log, const char *state_dir, struct error *error)
{
	char text[sizeof rehearsals->text + 1];
	size_t length = 0;
	enum code code;

	*rehearsals = (struct rehearsals){.setup = setup, .loop = loop, .log = log};
	code = file_path(rehearsals->path, state_dir, "rehearsals", error);
	/* Whatever is wrong with the file, the cluster does not need it. */
	if (code != CODE_OK || file_read_own(rehearsals->path, (uint8_t *)text,
	                                     sizeof rehearsals->text, &length, NULL) != CODE_OK)
		return code;
	text[length] = '\0';
	for (const char *line = text; *line != '\0'; line += *line == '\n') {
		take_line(rehearsals, line);
		line += strcspn(line, "\n");
	}
	return CODE_OK;
}

static void write_file(uv_work_t *work)
{
	struct rehearsals *rehearsals = work->data;

	rehearsals->error.code = file_replace(rehearsals->path, (const uint8_t *)rehearsals->text,
	                                      rehearsals->length, &rehearsals->error);
}

static void follow(struct rehearsals *rehearsals);

static void written(uv_work_t *work, int status)
{
	struct rehearsals *rehearsals = work->data;

	(void)status; /* it is never cancelled */
	rehearsals->is_writing = false;
	if (rehearsals->error.code != CODE_OK)
		log_write(rehearsals->log, LEVEL_WARNING, "rehearsals: %s", rehearsals->error.text);
	follow(rehearsals);
}

static void encode(struct rehearsals *rehearsals)
{
	rehearsals->length = 0;
	for (uint8_t r = 0; r < rehearsals->setup->role_count; r++) {
		const struct rehearsal_record *record = &rehearsals->roles[r];

		if (record->at != 0)
			rehearsals->length += (size_t)snprintf(
			    rehearsals->text + rehearsals->length, REHEARSAL_LINE_BYTES,
			    "%s %" PRId64 " %" PRId64 "\n", rehearsals->setup->roles[r].name,
			    record->at, record->longest.ns / NS_PER_MS);
	}
}

/* Has the file written if it is behind; one write at a time. */
static void follow(struct rehearsals *rehearsals)
{
	if (rehearsals->is_writing || !rehearsals->is_behind)
		return;
	rehearsals->is_behind = false;
	rehearsals->is_writing = true;
	rehearsals->work.data = rehearsals;
	encode(rehearsals);
	(void)uv_queue_work(rehearsals->loop, &rehearsals->work, write_file, written);
}

void rehearsals_note(struct rehearsals *rehearsals, uint8_t role, struct span longest)
{
	uv_timeval64_t now = {0};

	(void)uv_gettimeofday(&now);
	rehearsals->roles[role] = (struct rehearsal_record){now.tv_sec, longest};
	rehearsals->is_behind = true;
	follow(rehearsals);
}
