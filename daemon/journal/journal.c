/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The journal's writer. Entries are double-buffered: the loop fills one list while a thread writes
 * the other.
 */
#include "daemon/journal/journal.h"

#include <assert.h>
#include <cjson/cJSON.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"
#include "daemon/journal/dates.h"
#include "daemon/journal/reader.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/platform/sockets.h"

/* The number of entries kept after a failed write: about ten takeovers. */
enum { KEPT_MAX = JOURNAL_WAITING_MAX / 2 };
enum { RETRY_MS = 1000 };

struct list {
	unsigned count;
	struct journal_entry entries[JOURNAL_WAITING_MAX];
};

/* The name of the user of an entry. */
struct named {
	int64_t sequence;
	char user[JOURNAL_USER_BYTES];
};

struct journal {
	struct journal_settings settings;
	struct journal_entry before;
	int64_t sequence;
	int64_t boot; /* the boot ID of this host */
	struct recent recent;
	const struct setup *setup; /* borrowed */
	uint64_t planned;          /* see journal_set_planned */
	struct list *waiting;      /* `waiting` and `writing` are owned */
	unsigned kept;   /* how many of the waiting entries are left from a failed write */
	int64_t lost;    /* the entries dropped since the last entry that reported a loss */
	bool is_failing; /* the last write failed, and the failure has been logged */
	bool is_deferred;
	bool is_ended;  /* the last entry was added */
	bool is_closed; /* the journal is freed when the thread is done */
	uv_timer_t retry;

	uv_work_t work;
	bool is_writing;      /* the thread owns the fields below */
	struct list *writing; /* the entries being written; the thread only reads them */
	unsigned done;        /* how many entries of `writing` have been written */
	char path[FILE_PATH_BYTES];
	bool is_torn; /* the file does not end with a newline */
	struct error error;
	/* the user names looked up in this write; `named` keeps the last ones */
	unsigned named_count;
	struct named named[RECENT_MAX];
};

/* --- in the thread */

static enum code fail(struct journal *journal, const char *what, int failed)
{
	return error_set(&journal->error, CODE_SYSTEM, "%s: %s: %s", journal->path, what,
	                 uv_strerror(failed));
}

static bool is_full(int file)
{
	uv_fs_t request;
	const int failed = uv_fs_fstat(NULL, &request, file, NULL);
	const uint64_t size = request.statbuf.st_size;
	uv_fs_req_cleanup(&request);
	return failed == 0 && size >= JOURNAL_FILE_BYTES;
}

static int write_line(int file, const char *line, size_t length)
{
	uv_buf_t buffer = uv_buf_init((char *)(uintptr_t)line, (unsigned)length);
	uv_fs_t request;
	const int on_written = uv_fs_write(NULL, &request, file, &buffer, 1, -1, NULL);
	uv_fs_req_cleanup(&request);
	/* A nearly full disk may accept only part of the line. */
	return on_written < 0 ? on_written : (size_t)on_written == length ? 0 : UV_ENOSPC;
}

/* Encodes a journal entry as a line, after looking up the user's name, which may block. */
static size_t encode_named(struct journal_entry *entry, char line[JOURNAL_LINE_BYTES])
{
	if (entry->user[0] != '\0')
		platform_user_name(entry->user, sizeof entry->user);
	return journal_encode(entry, line);
}

static void keep_name(struct journal *journal, const struct journal_entry *entry)
{
	if (entry->user[0] == '\0')
		return;
	struct named *named = &journal->named[journal->named_count++ % RECENT_MAX];
	named->sequence = entry->sequence;
	journal_set(named->user, sizeof named->user, entry->user);
}

static int write_entries(struct journal *journal, int file)
{
	char line[JOURNAL_LINE_BYTES];
	int failed = journal->is_torn ? write_line(file, "\n", 1) : 0;
	while (failed == 0 && journal->done < journal->writing->count) {
		struct journal_entry entry = journal->writing->entries[journal->done];
		const size_t length = encode_named(&entry, line);
		keep_name(journal, &entry);
		failed = length == 0 ? UV_ENOMEM : write_line(file, line, length);
		journal->done += failed == 0;
	}
	journal->is_torn = failed != 0;
	return failed;
}

static int sync_file(int file)
{
	uv_fs_t request;
	const int failed = uv_fs_fdatasync(NULL, &request, file, NULL);
	uv_fs_req_cleanup(&request);
	return failed;
}

static void write_in_thread(uv_work_t *work)
{
	struct journal *journal = work->data;
	journal->error.code = CODE_OK;
	if (!file_has_room(journal->settings.state_dir)) {
		(void)error_set(&journal->error, CODE_SYSTEM,
		                "%s: the disk is nearly full; the remaining space is reserved for "
		                "the state file",
		                journal->path);
		return;
	}
	int file = file_open_to_append(journal->path, 0600);
	if (file >= 0 && is_full(file)) {
		file_close(file);
		if (file_set_aside(journal->path, ".old", &journal->error) != CODE_OK)
			return;
		file = file_open_to_append(journal->path, 0600);
	}
	if (file < 0) {
		(void)fail(journal, "open", file);
		return;
	}
	int failed = write_entries(journal, file);
	if (failed == 0)
		failed = sync_file(file);
	file_close(file);
	if (failed != 0)
		(void)fail(journal, "write", failed);
}

/* --- in the loop */

static void free_journal(struct journal *journal)
{
	free(journal->waiting);
	free(journal->writing);
	free(journal);
}

static void on_closed(uv_handle_t *handle)
{
	free_journal(handle->data);
}

static bool is_in_planned_work(const struct journal *journal, const char *role)
{
	for (uint8_t r = 0; journal->planned != 0 && r < journal->setup->role_count; r++)
		if (strcmp(journal->setup->roles[r].name, role) == 0)
			return (journal->planned >> r & 1) != 0;
	return false;
}

static void add(struct journal *journal, const struct journal_entry *entry)
{
	struct journal_entry *added = &journal->waiting->entries[journal->waiting->count++];
	*added = *entry;
	added->sequence = ++journal->sequence;
	dates_stamp(added, journal->boot);
	added->incarnation = journal->settings.incarnation;
	journal_set(added->member, sizeof added->member, journal->settings.member);
	recent_add(&journal->recent, added, is_in_planned_work(journal, added->role));
}

static void add_loss_entry(struct journal *journal)
{
	struct journal_entry entry = {.level = LEVEL_WARNING,
	                              .event = "entries-lost",
	                              .text = "journal: some events were not recorded at this "
	                                      "point, because the disk was too slow or full"};
	journal_add_number(&entry, "entries", journal->lost);
	journal->lost = 0;
	add(journal, &entry);
}

/* Queues the newest unwritten entries again, leaving room for new ones. */
static void keep_unwritten(struct journal *journal)
{
	struct list *waiting = journal->waiting;
	const struct list *writing = journal->writing;
	const unsigned left = writing->count - journal->done;
	const unsigned room =
	    journal->is_closed || waiting->count > KEPT_MAX ? 0 : KEPT_MAX - waiting->count;
	const unsigned kept = left < room ? left : room;
	memmove(waiting->entries + kept, waiting->entries,
	        waiting->count * sizeof *waiting->entries);
	memcpy(waiting->entries, writing->entries + writing->count - kept,
	       kept * sizeof *waiting->entries);
	waiting->count += kept;
	journal->kept = kept;
	journal->lost += left - kept;
}

static void flush(struct journal *journal);

static void retry(uv_timer_t *timer)
{
	struct journal *journal = timer->data;
	journal->kept = 0;
	flush(journal);
}

static void on_written(uv_work_t *work, int status)
{
	struct journal *journal = work->data;
	const bool has_failed = journal->error.code != CODE_OK;
	(void)status; /* the work is never cancelled */
	journal->is_writing = false;
	for (unsigned i = 0; i < journal->named_count && i < RECENT_MAX; i++)
		recent_name_user(&journal->recent, journal->named[i].sequence,
		                 journal->named[i].user);
	journal->named_count = 0;
	if (has_failed) {
		keep_unwritten(journal);
		(void)uv_timer_start(&journal->retry, retry, RETRY_MS, 0);
	}
	if (has_failed && !journal->is_failing)
		log_write(journal->settings.log, LEVEL_WARNING,
		          "journal: %s; events are missing from `failoverd history` until it can "
		          "be written",
		          journal->error.text);
	if (!has_failed && journal->is_failing)
		log_write(journal->settings.log, LEVEL_INFO, "journal: writable again");
	journal->is_failing = has_failed;
	if (!has_failed && journal->lost > 0 && journal->waiting->count < JOURNAL_WAITING_MAX)
		add_loss_entry(journal);
	flush(journal);
}

/* Hands the waiting entries to the thread, one write at a time. */
static void flush(struct journal *journal)
{
	struct list *list = journal->writing;
	if (journal->is_writing)
		return;
	if (journal->waiting->count == journal->kept) {
		if (journal->is_closed)
			uv_close((uv_handle_t *)&journal->retry, on_closed);
		return;
	}
	journal->writing = journal->waiting;
	journal->waiting = list;
	list->count = journal->kept = journal->done = 0;
	journal->is_writing = true;
	const int failed =
	    uv_queue_work(journal->settings.loop, &journal->work, write_in_thread, on_written);
	assert(failed == 0);
}

enum code journal_open(struct journal **journal, const struct journal_settings *settings,
                       struct error *error)
{
	struct journal *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	made->boot = dates_boot();
	made->work.data = made;
	made->waiting = calloc(1, sizeof *made->waiting);
	made->writing = calloc(1, sizeof *made->writing);
	const enum code code = made->waiting != NULL && made->writing != NULL
	                           ? file_path(made->path, settings->state_dir, JOURNAL_FILE, error)
	                           : error_set(error, CODE_SYSTEM, "out of memory");
	if (code != CODE_OK) {
		free_journal(made);
		return code;
	}
	(void)uv_timer_init(settings->loop, &made->retry);
	uv_unref((uv_handle_t *)&made->retry);
	made->retry.data = made;
	(void)journal_read_last(settings->state_dir, &made->before, &made->is_torn);
	made->sequence = made->before.sequence;
	*journal = made;
	return CODE_OK;
}

const struct journal_entry *journal_previous(const struct journal *journal)
{
	return journal->before.sequence > 0 ? &journal->before : NULL;
}

const struct recent *journal_recent(const struct journal *journal)
{
	return &journal->recent;
}

void journal_set_planned(struct journal *journal, const struct setup *setup, uint64_t roles)
{
	if (journal == NULL)
		return;
	journal->setup = setup;
	journal->planned = roles;
}

/* A copy of the entries that may not be in the file yet, oldest first, which the caller frees. */
static struct journal_entry *copy_unwritten(const struct journal *journal, size_t *count)
{
	*count = 0;
	if (journal == NULL)
		return NULL;
	const size_t first = journal->is_writing ? journal->writing->count : 0;
	const size_t all = first + journal->waiting->count;
	struct journal_entry *entries = all == 0 ? NULL : malloc(all * sizeof *entries);
	if (entries == NULL)
		return NULL;
	memcpy(entries, journal->writing->entries, first * sizeof *entries);
	memcpy(entries + first, journal->waiting->entries, (all - first) * sizeof *entries);
	*count = all;
	return entries;
}

bool journal_is_failing(const struct journal *journal)
{
	return journal != NULL && journal->is_failing;
}

void journal_set_incarnation(struct journal *journal, uint32_t incarnation)
{
	journal->settings.incarnation = incarnation;
}

void journal_write(struct journal *journal, const struct journal_entry *entry)
{
	if (journal == NULL || journal->is_ended || journal->is_closed)
		return;
	if (journal->waiting->count == JOURNAL_WAITING_MAX)
		journal->lost++;
	else
		add(journal, entry);
	if (!journal->is_deferred || journal->waiting->count >= JOURNAL_WAITING_MAX / 2)
		flush(journal);
}

void journal_defer(struct journal *journal, bool is_deferred)
{
	if (journal == NULL || journal->is_closed)
		return;
	journal->is_deferred = is_deferred;
	if (!is_deferred)
		flush(journal);
}

void journal_write_last(struct journal *journal, const struct journal_entry *entry)
{
	journal_write(journal, entry);
	if (journal != NULL)
		journal->is_ended = true;
}

void journal_close(struct journal *journal)
{
	if (journal == NULL)
		return;
	journal->is_closed = true;
	journal->kept = 0;
	flush(journal);
}

/* --- the tail */

/* A tail older than this is discarded, as the member that asked may be gone by the time the lines
 * are read. */
enum { FRESH_MS = 2000 };

struct journal_tail {
	uv_loop_t *loop; /* borrowed */
	char state_dir[FILE_PATH_BYTES];
	uv_work_t work;
	bool is_reading, is_closed;
	struct journal_entry *unwritten; /* owned while the thread reads */
	size_t unwritten_count;
	struct journal_part part;
	char *text; /* owned; read but not taken yet */
	struct instant read_at;
};

static bool is_in_part(struct journal_part part, int64_t sequence, const char *event)
{
	return (part.before == 0 || (uint64_t)sequence < part.before) &&
	       !(part.is_summary && journal_is_routine(event));
}

/* Appends a line. The oldest lines are dropped to make room; *used counts the bytes. */
static void add_line(cJSON *lines, const char *line, size_t *used)
{
	if (cJSON_AddItemToArray(lines, cJSON_CreateString(line)))
		*used += strlen(line) + 1;
	while (*used > JOURNAL_TAIL_BYTES) {
		*used -= strlen(lines->child->valuestring) + 1;
		cJSON_DeleteItemFromArray(lines, 0);
	}
}

/* Appends the queued entries that have not reached the file meanwhile. */
static void add_unwritten(cJSON *lines, const struct journal_tail *tail, int64_t last, size_t *used)
{
	char line[JOURNAL_LINE_BYTES];

	for (size_t i = 0; i < tail->unwritten_count; i++) {
		struct journal_entry entry = tail->unwritten[i];
		const bool is_wanted =
		    entry.sequence > last && is_in_part(tail->part, entry.sequence, entry.event);
		const size_t length = is_wanted ? encode_named(&entry, line) : 0;

		if (length == 0)
			continue;
		line[length - 1] = '\0'; /* the newline */
		add_line(lines, line, used);
	}
}

/* An older part takes a pass over both files, so the lines are selected without being decoded. */
static void read_in_thread(uv_work_t *work)
{
	struct journal_tail *tail = work->data;
	struct journal_reader *reader = NULL;
	int64_t last = 0;
	size_t used = 0;
	cJSON *json = journal_reader_document(NULL, &last);
	cJSON *lines = cJSON_GetObjectItemCaseSensitive(json, "lines");

	if (journal_reader_open(&reader, tail->state_dir, NULL) == CODE_OK &&
	    tail->part.before == 0 && !tail->part.is_summary)
		journal_reader_keep_last(reader, JOURNAL_TAIL_BYTES);
	for (const char *line; reader != NULL && (line = journal_reader_line(reader)) != NULL;) {
		const struct journal_glimpse glimpse = journal_peek(line);

		last = glimpse.sequence;
		if (is_in_part(tail->part, glimpse.sequence, glimpse.event))
			add_line(lines, line, &used);
	}
	journal_reader_close(reader);
	add_unwritten(lines, tail, last, &used);
	tail->text = cJSON_PrintUnformatted(json);
	cJSON_Delete(json);
}

static void free_tail(struct journal_tail *tail)
{
	cJSON_free(tail->text);
	free(tail);
}

static void on_read(uv_work_t *work, int status)
{
	struct journal_tail *tail = work->data;

	(void)status;
	free(tail->unwritten);
	platform_pages_for_tables(false);
	tail->is_reading = false;
	tail->read_at = platform_now();
	if (tail->is_closed)
		free_tail(tail);
}

struct journal_tail *journal_tail_open(uv_loop_t *loop, const char *state_dir)
{
	struct journal_tail *tail = calloc(1, sizeof *tail);

	if (tail == NULL)
		return NULL;
	(void)snprintf(tail->state_dir, sizeof tail->state_dir, "%s", state_dir);
	tail->loop = loop;
	tail->work.data = tail;
	return tail;
}

char *journal_tail_take(struct journal_tail *tail, const struct journal *journal,
                        struct journal_part part)
{
	if (tail->is_reading)
		return NULL;
	char *text = tail->text;
	const bool is_fresh =
	    instant_since(platform_now(), tail->read_at).ns <= span_ms(FRESH_MS).ns;

	/* Another member's part waits for that member. */
	if (text != NULL && is_fresh &&
	    (part.before != tail->part.before || part.is_summary != tail->part.is_summary))
		return NULL;
	tail->text = NULL;
	if (text != NULL && is_fresh)
		return text;
	cJSON_free(text);
	tail->part = part;
	tail->unwritten = copy_unwritten(journal, &tail->unwritten_count);
	/* Without this, each thread that has ever read the tail would retain several times the
	 * tail's size in memory. */
	platform_pages_for_tables(true);
	tail->is_reading = uv_queue_work(tail->loop, &tail->work, read_in_thread, on_read) == 0;
	if (!tail->is_reading)
		on_read(&tail->work, 0);
	return NULL;
}

void journal_tail_close(struct journal_tail *tail)
{
	if (tail == NULL)
		return;
	tail->is_closed = true;
	if (!tail->is_reading)
		free_tail(tail);
}
