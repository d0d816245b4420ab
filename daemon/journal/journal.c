/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two lists of entries: one fills while a thread writes the other.
 */
#include "daemon/journal/journal.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"
#include "daemon/journal/dates.h"
#include "daemon/journal/read.h"
#include "daemon/platform/access.h"

/* About ten takeovers. */
enum { KEPT_MAX = JOURNAL_WAITING_MAX / 2 };

struct list {
	unsigned count;
	struct journal_entry entries[JOURNAL_WAITING_MAX];
};

struct journal {
	struct journal_settings settings;
	struct journal_entry before;
	int64_t sequence;
	int64_t boot;                                    /* of this host */
	struct journal_entry recent[JOURNAL_RECENT_MAX]; /* by sequence */
	struct list *waiting;                            /* owned, as is `writing` */
	unsigned kept;   /* the first of those that wait have failed to be written */
	int64_t lost;    /* since a line said so */
	bool is_failing; /* the last write failed, and the log has it */
	bool is_deferred;
	bool is_ended;  /* the last entry was added */
	bool is_closed; /* freed when the thread is done */

	uv_work_t work;
	bool is_writing;      /* `work` is with its thread, which alone uses the rest */
	struct list *writing; /* which it only reads */
	unsigned done;        /* of these */
	char path[FILE_PATH_BYTES];
	bool is_torn; /* the file does not end with the end of a line */
	struct error error;
};

/* --- in the thread */

static enum code fail(struct journal *journal, const char *what, int failed)
{
	return error_set(&journal->error, CODE_SYSTEM, "%s: %s: %s", journal->path, what,
	                 uv_strerror(failed));
}

static void close_file(int file)
{
	uv_fs_t request;
	(void)uv_fs_close(NULL, &request, file, NULL);
	uv_fs_req_cleanup(&request);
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
	const int written = uv_fs_write(NULL, &request, file, &buffer, 1, -1, NULL);
	uv_fs_req_cleanup(&request);
	/* A disk that is nearly full takes a part. */
	return written < 0 ? written : (size_t)written == length ? 0 : UV_ENOSPC;
}

size_t journal_line(struct journal_entry entry, char line[JOURNAL_LINE_BYTES])
{
	if (entry.user[0] != '\0')
		platform_user_name(entry.user, sizeof entry.user);
	return journal_encode(&entry, line);
}

static int write_entries(struct journal *journal, int file)
{
	char line[JOURNAL_LINE_BYTES];
	int failed = journal->is_torn ? write_line(file, "\n", 1) : 0;
	while (failed == 0 && journal->done < journal->writing->count) {
		const size_t length = journal_line(journal->writing->entries[journal->done], line);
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
		                "%s: the disk is nearly full: what is left is for the state file",
		                journal->path);
		return;
	}
	int file = file_open_to_append(journal->path, 0600);
	if (file >= 0 && is_full(file)) {
		close_file(file);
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
	close_file(file);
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

static void add(struct journal *journal, const struct journal_entry *entry)
{
	struct journal_entry *added = &journal->waiting->entries[journal->waiting->count++];
	*added = *entry;
	added->sequence = ++journal->sequence;
	dates_stamp(added, journal->boot);
	added->incarnation = journal->settings.incarnation;
	journal_set(added->member, sizeof added->member, journal->settings.member);
	journal->recent[added->sequence % JOURNAL_RECENT_MAX] = *added;
}

static void tell_lost(struct journal *journal)
{
	struct journal_entry entry = {.level = LEVEL_WARNING};
	journal_set(entry.event, sizeof entry.event, "entries-lost");
	journal_set(entry.text, sizeof entry.text,
	            "journal: entries are missing here: the disk was too slow or full");
	journal_add_number(&entry, "entries", journal->lost);
	journal->lost = 0;
	add(journal, &entry);
}

/* The newest entries that were not written wait again, and leave room for others. */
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

static void follow(struct journal *journal);

static void written(uv_work_t *work, int status)
{
	struct journal *journal = work->data;
	const bool has_failed = journal->error.code != CODE_OK;
	(void)status; /* it is never cancelled */
	journal->is_writing = false;
	if (has_failed)
		keep_unwritten(journal);
	if (has_failed && !journal->is_failing)
		log_write(journal->settings.log, LEVEL_WARNING,
		          "journal: %s; events are missing in `failoverd history` until it can be "
		          "written",
		          journal->error.text);
	if (!has_failed && journal->is_failing)
		log_write(journal->settings.log, LEVEL_INFO, "journal: writable again");
	journal->is_failing = has_failed;
	if (!has_failed && journal->lost > 0 && journal->waiting->count < JOURNAL_WAITING_MAX)
		tell_lost(journal);
	follow(journal);
}

/* Has written what waits; one write at a time. */
static void follow(struct journal *journal)
{
	struct list *list = journal->writing;
	if (journal->is_writing)
		return;
	if (journal->waiting->count == journal->kept) {
		if (journal->is_closed)
			free_journal(journal);
		return;
	}
	journal->writing = journal->waiting;
	journal->waiting = list;
	list->count = journal->kept = journal->done = 0;
	journal->is_writing = true;
	const int failed =
	    uv_queue_work(journal->settings.loop, &journal->work, write_in_thread, written);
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
	(void)journal_read_last(settings->state_dir, &made->before, &made->is_torn);
	made->sequence = made->before.sequence;
	*journal = made;
	return CODE_OK;
}

const struct journal_entry *journal_before(const struct journal *journal)
{
	return journal->before.sequence > 0 ? &journal->before : NULL;
}

const struct journal_entry *journal_recent(const struct journal *journal, unsigned back)
{
	if (journal == NULL || back >= JOURNAL_RECENT_MAX || back >= journal->sequence)
		return NULL;
	const struct journal_entry *entry =
	    &journal->recent[(journal->sequence - back) % JOURNAL_RECENT_MAX];
	return entry->sequence > 0 ? entry : NULL;
}

struct journal_entry *journal_unwritten(const struct journal *journal, size_t *count)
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

void journal_retry(struct journal *journal)
{
	if (journal == NULL || journal->is_closed)
		return;
	journal->kept = 0;
	follow(journal);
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
		follow(journal);
}

void journal_defer(struct journal *journal, bool is_deferred)
{
	if (journal == NULL || journal->is_closed)
		return;
	journal->is_deferred = is_deferred;
	if (!is_deferred)
		follow(journal);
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
	follow(journal);
}
