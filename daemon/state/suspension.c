/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first line of the file has the command's counter, the time of the write and the time that was
 * left then; the second line has the reason. An early end is stored too, so that it still overrules
 * the file of a member that was down at that time.
 */
#include "daemon/state/suspension.h"

#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include "daemon/base/keyvalue.h"
#include "daemon/base/wall_clock.h"
#include "proto/base/count.h"

enum { FILE_BYTES = 64 + DISARM_REASON_BYTES };

static const struct keyvalue_field fields[] = {
    {"counter", KEYVALUE_SERIAL, offsetof(struct suspension, command.counter), 8},
    {"saved_ms", KEYVALUE_NUMBER, offsetof(struct suspension, saved_ms), 8},
    {"left_ms", KEYVALUE_NUMBER, offsetof(struct suspension, command.left_ms), 4},
};
static const struct keyvalue_format row = {nullptr, fields, COUNT_OF(fields), COUNT_OF(fields)};

static void encode(void *context, struct buffer *content)
{
	const struct suspension *suspension = context;

	keyvalue_add(&row, suspension, content);
	buffer_add(content, "%s", suspension->command.reason);
}

/* A damaged file is ignored. */
static void decode(struct suspension *suspension, char *text)
{
	struct suspension found = *suspension;

	if (!keyvalue_read(&row, &text, &found) || found.command.left_ms > DISARM_MAX_MS)
		return;
	(void)snprintf(found.command.reason, sizeof found.command.reason, "%s", text);
	*suspension = found;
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
