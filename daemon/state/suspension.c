/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first line of the file has the command's counter, the time of the write and the time that was
 * left then; the second line has the reason. An early end is stored too, so that it still overrules
 * the file of a member that was down at that time.
 */
#include "daemon/state/suspension.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/wall_clock.h"

enum { FILE_BYTES = 64 + DISARM_REASON_BYTES };

static void encode(void *context, struct buffer *content)
{
	const struct suspension *suspension = context;

	buffer_add(content, "%" PRIu64 " %" PRId64 " %" PRIu32 "\n%s", suspension->command.counter,
	           suspension->saved_ms, suspension->command.left_ms, suspension->command.reason);
}

/* A damaged file is ignored. */
static void decode(struct suspension *suspension, const char *text)
{
	struct disarm_report command = {0};
	const char *reason = strchr(text, '\n');
	int64_t saved_ms;

	if (reason == NULL ||
	    sscanf(text, "%" SCNu64 " %" SCNd64 " %" SCNu32, &command.counter, &saved_ms,
	           &command.left_ms) != 3 ||
	    saved_ms < 0 || command.left_ms > DISARM_MAX_MS)
		return;
	(void)snprintf(command.reason, sizeof command.reason, "%s", reason + 1);
	suspension->command = command;
	suspension->saved_ms = saved_ms;
}

enum code suspension_open(struct suspension *suspension, uv_loop_t *loop, struct log *log,
                          const char *state_dir, struct error *error)
{
	const struct writer_settings file = {
	    .loop = loop,
	    .log = log,
	    .topic = "maintenance",
	    .consequence = "this member may forget the maintenance command when it reboots",
	    .context = suspension,
	    .encode = encode};

	*suspension = (struct suspension){0};
	const enum code code =
	    writer_open(&suspension->writer, state_dir, "maintenance", &file, error);
	char *text = code == CODE_OK ? writer_load(suspension->writer, FILE_BYTES, NULL) : NULL;

	if (text != NULL)
		decode(suspension, text);
	free(text);
	return code;
}

void suspension_note(struct suspension *suspension, const struct disarm_report *command)
{
	if (command->counter == suspension->command.counter)
		return;
	suspension->command = *command;
	suspension->saved_ms = wall_clock_ms();
	writer_save(suspension->writer);
}

bool suspension_recall(const struct suspension *suspension, struct event *event)
{
	const struct disarm_report *command = &suspension->command;
	const int64_t now_ms = wall_clock_ms();
	/* A host without a real-time clock boots in the past. */
	const int64_t passed_ms = now_ms > suspension->saved_ms ? now_ms - suspension->saved_ms : 0;

	if (command->counter == 0 || passed_ms > DISARM_MAX_MS)
		return false;
	*event = (struct event){.kind = EVENT_DISARM};
	event->as.disarm.limit =
	    span_ms(passed_ms < command->left_ms ? command->left_ms - passed_ms : 0);
	event->as.disarm.reason = command->reason;
	/* The original command takes precedence, if a running member still has it. */
	event->as.disarm.wall_ms = command->counter - 1;
	return true;
}

void suspension_close(struct suspension *suspension)
{
	writer_close(suspension->writer);
	suspension->writer = NULL;
}
