/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The linker puts the wrappers here between the world and the member. They call the product as
 * daemon/worker/ does, and tell truth.c what the world has done.
 */
#include "tests/simulated/sim/causes/shell.h"

#include <assert.h>
#include <string.h>

#include "daemon/base/version.h"
#include "daemon/base/wall_clock.h"
#include "daemon/journal/cause_log.h"
#include "daemon/journal/events.h"
#include "daemon/journal/reader.h"
#include "daemon/platform/platform.h"
#include "tests/simulated/sim/causes/truth.h"

enum { NS_PER_MS = 1000000 };
/* The world begins at this time since 1970. */
static constexpr int64_t ORIGIN_MS = 1800000000000;

struct journal {
	uint8_t host;
	uint32_t incarnation;
	bool is_ended;
	int64_t written_at[SHELL_ENTRIES_MAX];
	struct shell_journal lines;
};

struct journal_reader {
	const struct shell_journal *lines;
	size_t next;
};

struct saved_role {
	size_t length;
	uint8_t bytes[CAUSES_SAVED_BYTES];
};

struct handover {
	int64_t due_at; /* when `memory` reaches `file`; INT64_MAX if they are equal */
	struct saved_role memory[SHELL_ROLES_MAX], file[SHELL_ROLES_MAX];
};

static struct shell {
	enum last_exit last_exit;
	struct journal journal;
	struct handover handover;
	struct causes causes;
} shells[SHELL_MEMBERS_MAX];

static struct world *world;
static uint8_t current; /* the host whose worker is running */
static struct journal_reader the_reader;

/* --- the system, as the product's code sees it */

struct instant platform_now(void)
{
	return world->hosts[current].member->now;
}

const char failoverd_version[] = "0";

int uv_gettimeofday(uv_timeval64_t *time)
{
	const int64_t us = (ORIGIN_MS * 1000) + (world->now / 1000);

	*time = (uv_timeval64_t){us / 1000000, (int32_t)(us % 1000000)};
	return 0;
}

void journal_write(struct journal *journal, const struct journal_entry *entry)
{
	struct shell_journal *lines = &journal->lines;

	if (journal->is_ended)
		return;
	assert(lines->count < SHELL_ENTRIES_MAX);
	journal->written_at[lines->count] = world->now;
	struct journal_entry *added = &lines->entries[lines->count++];

	*added = *entry;
	added->sequence = (int64_t)lines->count;
	added->time_ms = wall_clock_ms();
	added->incarnation = journal->incarnation;
	memcpy(added->member, world->setup.members[journal->host].name, sizeof added->member);
	truth_check_entry(journal->host, added);
}

void journal_write_last(struct journal *journal, const struct journal_entry *entry)
{
	journal_write(journal, entry);
	journal->is_ended = true;
}

void journal_set_incarnation(struct journal *journal, uint32_t incarnation)
{
	journal->incarnation = incarnation;
}

enum code journal_reader_open(struct journal_reader **reader, const char *, struct error *)
{
	the_reader = (struct journal_reader){&shells[current].journal.lines, 0};
	*reader = &the_reader;
	return CODE_OK;
}

void journal_reader_keep_last(struct journal_reader *reader, uint64_t bytes)
{
	const size_t count = bytes / (JOURNAL_LINE_BYTES / 4);

	reader->next = reader->lines->count > count ? reader->lines->count - count : 0;
}

bool journal_reader_find(struct journal_reader *reader, bool (*is_wanted)(const char *event),
                         struct journal_entry *entry)
{
	while (reader->next < reader->lines->count) {
		*entry = reader->lines->entries[reader->next++];
		if (is_wanted(entry->event))
			return true;
	}
	return false;
}

void journal_reader_close(struct journal_reader *reader)
{
	reader->lines = nullptr;
}

void handover_flush(struct handover *record)
{
	if (record->due_at != INT64_MAX)
		memcpy(record->file, record->memory, sizeof record->file);
	record->due_at = INT64_MAX;
}

void handover_put(struct handover *record, enum handover_section, const char *key,
                  const void *value, size_t length)
{
	struct saved_role *saved = &record->memory[setup_role_of(&world->setup, name_id(key))];

	if (record->due_at <= world->now)
		handover_flush(record);
	if (record->due_at == INT64_MAX)
		record->due_at = world->now + ((int64_t)HANDOVER_DELAY_MS * NS_PER_MS);
	saved->length = length;
	memcpy(saved->bytes, value, length);
}

const void *handover_find(struct handover *record, enum handover_section, const char *key,
                          size_t *length)
{
	const struct saved_role *saved =
	    &record->memory[setup_role_of(&world->setup, name_id(key))];

	*length = saved->length;
	return saved->bytes;
}

/* --- the life of a worker */

static struct shell *enter(const struct member *member)
{
	current = member->setup->self;
	return &shells[current];
}

static struct cause_log log_of(struct shell *shell)
{
	return (struct cause_log){&shell->causes, &shell->journal, &shell->handover};
}

static const char *find_detail(const void *, uint8_t, enum cause_code code)
{
	return cause_row(code)->word;
}

static void clear_roles(struct saved_role roles[SHELL_ROLES_MAX])
{
	for (unsigned r = 0; r < SHELL_ROLES_MAX; r++)
		roles[r].length = 0;
}

void shell_reset(struct world *opened)
{
	world = opened;
	for (uint8_t h = 0; h < SHELL_MEMBERS_MAX; h++) {
		struct shell *shell = &shells[h];

		shell->last_exit = EXIT_WAS_NONE;
		shell->journal.host = h;
		shell->journal.lines.count = 0;
		shell->handover.due_at = INT64_MAX;
		clear_roles(shell->handover.memory);
		clear_roles(shell->handover.file);
	}
}

static void end_in_order(struct shell *shell, const char *reason)
{
	journal_end(&shell->journal, reason, "the daemon ended");
	handover_flush(&shell->handover);
	shell->last_exit = EXIT_WAS_ORDERLY;
}

static void lose_unwritten(struct shell *shell)
{
	struct journal *journal = &shell->journal;

	while (journal->lines.count > 0 &&
	       journal->written_at[journal->lines.count - 1] + SHELL_WRITE_NS > world->now)
		journal->lines.count--;
	if (shell->handover.due_at <= world->now)
		handover_flush(&shell->handover);
	memcpy(shell->handover.memory, shell->handover.file, sizeof shell->handover.memory);
	shell->handover.due_at = INT64_MAX;
	shell->last_exit = EXIT_WAS_KILL;
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
typeof(host_crash) __real_host_crash, __wrap_host_crash;
typeof(member_init) __real_member_init, __wrap_member_init;
typeof(member_step) __real_member_step, __wrap_member_step;
typeof(member_next_page) __real_member_next_page, __wrap_member_next_page;

void shell_replace(uint8_t host)
{
	end_in_order(&shells[host], "replaced");
	truth_exit(host, EXIT_WAS_ORDERLY);
	__real_host_crash(world, host, false, false);
}

void __wrap_host_crash(struct world *, uint8_t host, bool power, bool damage)
{
	struct shell *shell = &shells[host];
	const struct shell_journal *lines = &shell->journal.lines;
	const bool is_up = host_is_up(&world->hosts[host]);

	if (power ? !world->hosts[host].powered : !is_up || world->hosts[host].halt.is_on)
		return;
	/* The world also ends a daemon that has left in this way. */
	if (!power && shell->journal.is_ended) {
		__real_host_crash(world, host, power, damage);
		return;
	}
	if (is_up)
		lose_unwritten(shell);
	if (power && lines->count > 0) {
		shell->last_exit =
		    strcmp(lines->entries[lines->count - 1].reason, "shutdown") == 0 &&
			    shell->journal.is_ended
			? EXIT_WAS_REBOOT
			: EXIT_WAS_POWER_LOSS;
		clear_roles(shell->handover.memory);
		clear_roles(shell->handover.file);
	}
	truth_exit(host, power ? EXIT_WAS_POWER_LOSS : EXIT_WAS_KILL);
	__real_host_crash(world, host, power, damage);
}

void __wrap_member_init(struct member *m, const struct setup *setup, const struct durable *durable,
                        const struct kept *kept, uint64_t seed, struct instant now)
{
	static const struct config config;

	__real_member_init(m, setup, durable, kept, seed, now);
	struct shell *shell = enter(m);
	const struct cause_log log = log_of(shell);

	memset(&shell->causes, 0, offsetof(struct causes, held));
	causes_init(&shell->causes, m, (struct cause_host){shell->last_exit, nullptr, find_detail});
	shell->journal.is_ended = false;
	truth_begin(current);
	cause_log_restore(&log, "");
	journal_begin(&shell->journal, &config, shell->last_exit);
}

static void journal_step(struct shell *shell, const struct member *m, const struct effects *out)
{
	const struct cause_log log = log_of(shell);
	char text[DECISION_TEXT_BYTES];
	bool has_left = false;

	for (uint16_t i = 0; i < out->count; i++) {
		has_left |= out->items[i].kind == EFFECT_LEFT;
		if (out->items[i].kind != EFFECT_DECISION)
			continue;
		decision_format(m->setup, &out->items[i].as.decision, text, sizeof text);
		journal_decision(&shell->journal, m, &out->items[i].as.decision, text);
	}
	cause_log_write(&log);
	if (has_left) {
		end_in_order(shell, "shutdown");
		truth_exit(current, EXIT_WAS_ORDERLY);
	}
}

void __wrap_member_step(struct member *m, const struct event *event, struct effects *out)
{
	struct shell *shell = enter(m);
	const bool is_page = event->kind == EVENT_HEARTBEAT;
	const uint8_t sender = is_page ? event->as.heartbeat.sender : 0;
	const uint64_t roles_up = is_page ? journal_roles_up(m, sender) : 0;

	if (is_page && event->as.heartbeat.page->stamp.incarnation >
	                   member_heard(m)[sender].newest.incarnation)
		journal_restart(&shell->journal, m, sender, event->as.heartbeat.page->abstaining);
	__real_member_step(m, event, out);
	truth_step(current, event);
	causes_step(&shell->causes, event, out);
	journal_step(shell, m, out);
	if (is_page)
		journal_heartbeat(&shell->journal, m, sender, roles_up, 0);
}

bool __wrap_member_next_page(struct member *m, struct instant now, struct heartbeat *page)
{
	if (!__real_member_next_page(m, now, page))
		return false;
	causes_fill_page(&enter(m)->causes, page, now);
	return true;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

const struct shell_journal *shell_journal(uint8_t host)
{
	return &shells[host].journal.lines;
}

const struct causes *shell_causes(uint8_t host)
{
	return &shells[host].causes;
}
