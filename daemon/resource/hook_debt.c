/* SPDX-License-Identifier: Apache-2.0 */
/*
 * In the run directory a file for each role, with one line: a version, the epoch, and 0 or 1. In
 * the state directory one file, with a line for each debt: the role and the epoch. So the state
 * file, which has the same thread, never waits for more than one write.
 */
#include "daemon/resource/hook_debt.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/hook.h"
#include "daemon/io/file.h"
#include "daemon/resource/run_file.h"

enum { LINE_BYTES = 64, FILE_NAME_BYTES = NAME_BYTES + 8 };

static_assert(NAME_BYTES + sizeof "18446744073709551615\n" <= LINE_BYTES, "a debt fits a line");

struct entry {
	char name[NAME_BYTES];
	uint64_t epoch;
	bool is_changed;     /* since the last write began */
	bool is_in_write;    /* the write under way has a change of it */
	struct timer *timer; /* borrowed; NULL: nobody watches */
};

struct hook_debts {
	uv_loop_t *loop;
	struct log *log;
	const char *run_dir;
	char path[FILE_PATH_BYTES];
	bool is_closed; /* freed when the thread is done */

	uv_work_t work;
	bool is_writing; /* the thread has the next two */
	char text[ROLES_MAX * LINE_BYTES];
	struct error error;

	uint8_t count;
	struct entry entries[]; /* one for each role */
};

/* The state directory. */

static void save(struct hook_debts *debts);

static void write_file(uv_work_t *work)
{
	struct hook_debts *debts = work->data;
	debts->error.code = file_replace(debts->path, (const uint8_t *)debts->text,
	                                 strlen(debts->text), &debts->error);
}

/* After a failure, the next change has it written again. */
static void file_written(uv_work_t *work, int status)
{
	struct hook_debts *debts = work->data;
	bool is_behind = false;
	(void)status; /* it is never cancelled */
	debts->is_writing = false;
	if (debts->error.code != CODE_OK)
		log_write(debts->log, LEVEL_WARNING,
		          "hooks: %s; a reboot may lose or repeat after-stop", debts->error.text);
	for (uint8_t r = 0; r < debts->count; r++) {
		struct entry *entry = &debts->entries[r];
		if (entry->is_in_write && entry->timer != NULL)
			timer_set(entry->timer, (struct span){0});
		entry->is_in_write = false;
		is_behind = is_behind || entry->is_changed;
	}
	if (is_behind)
		save(debts);
	if (debts->is_closed)
		hook_debts_close(debts);
}

static void save(struct hook_debts *debts)
{
	char *end = debts->text;
	*end = '\0';
	for (uint8_t r = 0; r < debts->count; r++) {
		struct entry *entry = &debts->entries[r];
		entry->is_in_write = entry->is_changed;
		entry->is_changed = false;
		if (entry->epoch != 0)
			end += snprintf(end, LINE_BYTES, "%s %" PRIu64 "\n", entry->name,
			                entry->epoch);
	}
	debts->is_writing = true;
	int failed = uv_queue_work(debts->loop, &debts->work, write_file, file_written);
	assert(failed == 0);
}

static void store(struct hook_debts *debts, uint8_t role, uint64_t epoch)
{
	struct entry *entry = &debts->entries[role];
	if (entry->epoch == epoch)
		return;
	entry->epoch = epoch;
	entry->is_changed = true;
	if (!debts->is_writing)
		save(debts);
}

static void take_line(struct hook_debts *debts, const char *line)
{
	for (uint8_t r = 0; r < debts->count; r++) {
		struct entry *entry = &debts->entries[r];
		const size_t length = strlen(entry->name);
		if (strncmp(line, entry->name, length) == 0 && line[length] == ' ')
			entry->epoch = strtoull(line + length, NULL, 10);
	}
}

static void read_file(struct hook_debts *debts)
{
	struct error error;
	size_t length = 0;
	const enum code code = file_read_own(debts->path, (uint8_t *)debts->text,
	                                     sizeof debts->text - 1, &length, &error);
	if (code != CODE_OK && code != CODE_NOT_FOUND)
		log_write(debts->log, LEVEL_WARNING, "hooks: %s", error.text);
	debts->text[code == CODE_OK ? length : 0] = '\0';
	for (const char *line = debts->text, *end; (end = strchr(line, '\n')) != NULL;
	     line = end + 1)
		take_line(debts, line);
}

/* The run directory. */

static void name_of(const struct entry *entry, char name[FILE_NAME_BYTES])
{
	(void)snprintf(name, FILE_NAME_BYTES, "hook.%s", entry->name);
}

struct hook_debt hook_debt_find(struct hook_debts *debts, uint8_t role)
{
	char name[FILE_NAME_BYTES], path[FILE_PATH_BYTES], line[LINE_BYTES] = "", digit;
	uint64_t epoch;
	size_t length;
	name_of(&debts->entries[role], name);
	if (file_path(path, debts->run_dir, name, NULL) != CODE_OK ||
	    file_read_own(path, (uint8_t *)line, sizeof line - 1, &length, NULL) != CODE_OK ||
	    sscanf(line, "failoverd-hook 1 %" SCNu64 " %c", &epoch, &digit) != 2)
		return (struct hook_debt){.epoch = debts->entries[role].epoch};
	store(debts, role, epoch); /* the last incarnation may have ended before its write */
	return (struct hook_debt){epoch, digit == '1'};
}

void hook_debt_record(struct hook_debts *debts, uint8_t role, struct hook_debt debt)
{
	char name[FILE_NAME_BYTES], line[LINE_BYTES];
	struct error error;
	const int length = snprintf(line, sizeof line, "failoverd-hook 1 %" PRIu64 " %d\n",
	                            debt.epoch, debt.is_prepared);
	name_of(&debts->entries[role], name);
	if (run_file_replace(debts->run_dir, name, line, (size_t)length, &error) != CODE_OK)
		log_write(debts->log, LEVEL_WARNING, "%s", error.text);
	store(debts, role, debt.epoch);
}

bool hook_debt_is_pending(const struct hook_debts *debts, uint8_t role)
{
	return debts->entries[role].is_changed || debts->entries[role].is_in_write;
}

void hook_debt_watch(struct hook_debts *debts, uint8_t role, struct timer *timer)
{
	debts->entries[role].timer = timer;
}

static bool has_hooks(const struct config *config)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (hook_limit(config, r).ns > 0)
			return true;
	return false;
}

enum code hook_debts_open(struct hook_debts **debts, const struct resource_site *site,
                          const char *state_dir, struct error *error)
{
	const struct setup *setup = &site->config->setup;
	if (!has_hooks(site->config))
		return CODE_OK;
	struct hook_debts *made =
	    calloc(1, sizeof *made + setup->role_count * sizeof(struct entry));
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const enum code code = file_path(made->path, state_dir, "hooks", error);
	if (code != CODE_OK) {
		free(made);
		return code;
	}
	made->loop = site->loop;
	made->log = site->log;
	made->run_dir = site->run_dir;
	made->work.data = made;
	made->count = setup->role_count;
	for (uint8_t r = 0; r < made->count; r++)
		memcpy(made->entries[r].name, setup->roles[r].name, NAME_BYTES);
	read_file(made);
	*debts = made;
	return CODE_OK;
}

void hook_debts_close(struct hook_debts *debts)
{
	if (debts == NULL)
		return;
	debts->is_closed = true;
	if (!debts->is_writing)
		free(debts);
}
