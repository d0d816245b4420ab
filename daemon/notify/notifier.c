/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The queue in memory is what counts; its file follows, written whole by another thread, because a
 * disk may hang.
 */
#include "daemon/notify/notifier.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "daemon/file.h"
#include "daemon/notify/notice.h"
#include "daemon/platform/platform.h"
#include "daemon/program.h"
#include "daemon/resource/account.h"
#include "daemon/resource/output_lines.h"
#include "daemon/resource/timers.h"

enum {
	FILE_BYTES = NOTICES_MAX * (NOTICE_BYTES + 1) + 1,
	WHY_BYTES = 200,
	REASON_LENGTH = 130,
	PATH_VARIABLE_BYTES = 96,
	/* To make a process takes a millisecond, which the role that the notice is about would
	 * wait for. */
	RUN_AFTER_MS = 50,
};

static const char FILE_NAME[] = "notices";
static const struct span RETRY_FIRST = {1000000000LL}, RETRY_MAX = {300 * 1000000000LL};

struct notifier {
	struct notifier_settings settings;
	char path[FILE_PATH_BYTES];
	struct notice_past past;
	struct notice notices[NOTICES_MAX]; /* a ring */
	unsigned first, count;
	bool is_first_told; /* its command runs or has run */
	bool has_dropped;   /* since a command last succeeded */

	struct user user; /* as whom commands run */
	bool has_user;    /* false: as this process */
	struct error no_user;
	struct program *program; /* owned; NULL: none runs */
	struct timer *retry;     /* owned, as is the next */
	struct timer *limit;
	bool is_late;
	struct span delay; /* before the next try */
	struct output_lines lines;
	char last_line[WHY_BYTES];
	char why[WHY_BYTES]; /* of the last failure; "": the last try succeeded */

	uv_work_t work;
	bool is_writing; /* `work` is with its thread, which alone uses the last four */
	bool is_behind;  /* the file is not as the queue is */
	bool is_closed;  /* freed when the thread is done */
	char *bytes;     /* owned */
	size_t length;
	enum code written;
	struct error error;
};

static struct log *log_of(const struct notifier *notifier)
{
	return notifier->settings.log;
}

/* The file. */

static void encode(struct notifier *notifier)
{
	notifier->length = 0;
	for (unsigned i = 0; i < notifier->count; i++) {
		const char *lines = notifier->notices[(notifier->first + i) % NOTICES_MAX].lines;
		const size_t length = strlen(lines);
		memcpy(notifier->bytes + notifier->length, lines, length);
		notifier->length += length;
		notifier->bytes[notifier->length++] = '\n';
	}
}

static void write_file(uv_work_t *work)
{
	struct notifier *notifier = work->data;
	notifier->written = file_replace(notifier->path, (const uint8_t *)notifier->bytes,
	                                 notifier->length, &notifier->error);
}

static void free_notifier(struct notifier *notifier)
{
	free(notifier->bytes);
	free(notifier);
}

static void follow(struct notifier *notifier);

static void file_written(uv_work_t *work, int status)
{
	struct notifier *notifier = work->data;
	(void)status; /* it is never cancelled */
	notifier->is_writing = false;
	/* The next notice has it written again. */
	if (notifier->written != CODE_OK)
		log_write(log_of(notifier), LEVEL_WARNING, "notifications: %s",
		          notifier->error.text);
	follow(notifier);
}

/* Has the file written if it is behind; one write at a time, each of the whole queue. */
static void follow(struct notifier *notifier)
{
	if (notifier->is_writing)
		return;
	if (!notifier->is_behind) {
		if (notifier->is_closed)
			free_notifier(notifier);
		return;
	}
	notifier->is_behind = false;
	notifier->is_writing = true;
	encode(notifier);
	int failed =
	    uv_queue_work(notifier->settings.loop, &notifier->work, write_file, file_written);
	assert(failed == 0);
}

/* The queue. */

static void drop_first(struct notifier *notifier)
{
	notifier->first = (notifier->first + 1) % NOTICES_MAX;
	notifier->count--;
	notifier->is_behind = true;
}

static void add(struct notifier *notifier, const struct notice *notice)
{
	if (notifier->count == NOTICES_MAX) {
		if (!notifier->has_dropped)
			log_write(log_of(notifier), LEVEL_ERROR,
			          "notifications: more than %d wait: dropping the oldest ones",
			          NOTICES_MAX);
		notifier->has_dropped = true;
		/* The first one may be with its command now. */
		drop_first(notifier);
		notifier->is_first_told = false;
	}
	notifier->notices[(notifier->first + notifier->count++) % NOTICES_MAX] = *notice;
	notifier->is_behind = true;
}

static void read_file(struct notifier *notifier)
{
	struct error error;
	struct notice notice;
	size_t length = 0;
	enum code code = file_read_own(notifier->path, (uint8_t *)notifier->bytes, FILE_BYTES - 1,
	                               &length, &error);
	if (code != CODE_OK && code != CODE_NOT_FOUND)
		log_write(log_of(notifier), LEVEL_WARNING, "notifications: %s", error.text);
	notifier->bytes[code == CODE_OK ? length : 0] = '\0';
	for (const char *at = notifier->bytes; (at = notice_read(at, &notice)) != NULL;)
		add(notifier, &notice);
	notifier->is_behind = false;
}

/* The command. */

static void show_line(void *context, const char *line, uint64_t left_out)
{
	struct notifier *notifier = context;
	(void)left_out;
	if (line[strspn(line, " \t")] != '\0')
		snprintf(notifier->last_line, sizeof notifier->last_line, "%s", line);
	log_write(log_of(notifier), LEVEL_DEBUG, "notifications: %s", line);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct notifier *notifier = context;
	output_lines_feed(&notifier->lines, bytes, length, platform_now());
}

static void run_next(struct notifier *notifier);

static void try_later(struct notifier *notifier)
{
	if (notifier->delay.ns == 0) {
		notifier->delay = RETRY_FIRST;
		log_write(log_of(notifier), LEVEL_WARNING,
		          "notifications: the command %s; trying again until it succeeds",
		          notifier->why);
	}
	timer_set(notifier->retry, notifier->delay);
	notifier->delay = span_times(notifier->delay, 2);
	if (notifier->delay.ns > RETRY_MAX.ns)
		notifier->delay = RETRY_MAX;
}

static void succeed(struct notifier *notifier)
{
	if (notifier->why[0] != '\0')
		log_write(log_of(notifier), LEVEL_INFO, "notifications: the command works again");
	notifier->why[0] = '\0';
	notifier->has_dropped = false;
	notifier->delay = (struct span){0};
	if (notifier->is_first_told)
		drop_first(notifier);
	notifier->is_first_told = false;
	follow(notifier);
	run_next(notifier);
}

static void describe(struct notifier *notifier, const struct program_end *end)
{
	char how[64], limit[SPAN_TEXT_BYTES], *why = notifier->why;
	span_text(notifier->settings.config->notify_timeout, limit);
	if (end->problem[0] != '\0')
		snprintf(how, sizeof how, "could not be run");
	else if (notifier->is_late)
		snprintf(how, sizeof how, "was killed after %s", limit);
	else if (end->child.exited)
		snprintf(how, sizeof how, "exited with status %d", end->child.status);
	else
		snprintf(how, sizeof how, "was killed by %s", end->child.cause);
	const char *more = end->problem[0] != '\0' ? end->problem : notifier->last_line;
	snprintf(why, sizeof notifier->why, "%s%s%.*s", how, more[0] != '\0' ? ": " : "",
	         REASON_LENGTH, more);
}

static void on_ended(void *context, const struct program_end *end)
{
	struct notifier *notifier = context;
	output_lines_end(&notifier->lines, platform_now());
	timer_stop(notifier->limit);
	program_close(notifier->program);
	notifier->program = NULL;
	if (end->problem[0] == '\0' && end->child.exited && end->child.status == 0) {
		succeed(notifier);
		return;
	}
	describe(notifier, end);
	try_later(notifier);
}

static void on_limit(void *context)
{
	struct notifier *notifier = context;
	notifier->is_late = program_kill(notifier->program);
}

static enum code start(struct notifier *notifier, const struct command *command,
                       struct error *error)
{
	const struct notice *notice = &notifier->notices[notifier->first];
	struct notice scratch;
	const char *words[NOTICE_WORDS_MAX + 2];
	char path[PATH_VARIABLE_BYTES];
	if (notifier->no_user.code != CODE_OK) {
		*error = notifier->no_user;
		return error->code;
	}
	notice_words(notice, &scratch, words + 1);
	(void)snprintf(path, sizeof path, "PATH=%s", CHILD_PATH);
	words[0] = path;
	const struct child_options options = {.command = command,
	                                      .environment = words,
	                                      .directory = "",
	                                      .user = notifier->has_user ? &notifier->user : NULL,
	                                      .name = "notify"};
	const struct program_events events = {
	    .context = notifier, .output = on_output, .ended = on_ended};
	notifier->is_late = false;
	notifier->last_line[0] = '\0';
	output_lines_init(&notifier->lines, show_line, notifier);
	return program_start(&notifier->program, notifier->settings.loop, &options, &events, error);
}

static void run_next(struct notifier *notifier)
{
	struct error error;
	while (notifier->count > 0 && notifier->program == NULL) {
		const struct command *command =
		    notice_command(notifier->settings.config, &notifier->notices[notifier->first]);
		if (command == NULL) {
			/* The command was removed from the configuration. */
			drop_first(notifier);
			continue;
		}
		notifier->is_first_told = true;
		if (start(notifier, command, &error) != CODE_OK) {
			snprintf(notifier->why, sizeof notifier->why, "could not be run: %.*s",
			         REASON_LENGTH, error.text);
			try_later(notifier);
			return;
		}
		timer_set(notifier->limit, notifier->settings.config->notify_timeout);
	}
}

static void on_retry(void *context)
{
	run_next(context);
}

static bool is_wanted(const struct config *config)
{
	bool wanted = config->notify.word_count > 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		wanted = wanted || config->roles[r].notify.word_count > 0;
	return wanted;
}

enum code notifier_open(struct notifier **notifier, const struct notifier_settings *settings,
                        struct error *error)
{
	if (!is_wanted(settings->config))
		return CODE_OK;
	struct notifier *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	made->work.data = made;
	made->bytes = malloc(FILE_BYTES);
	made->retry = timer_open(settings->loop, on_retry, made);
	made->limit = timer_open(settings->loop, on_limit, made);
	enum code code = made->bytes != NULL && made->retry != NULL && made->limit != NULL
	                     ? file_path(made->path, settings->state_dir, FILE_NAME, error)
	                     : error_set(error, CODE_SYSTEM, "out of memory");
	if (code != CODE_OK) {
		notifier_close(made);
		return code;
	}
	made->has_user = settings->config->notify_user[0] != '\0';
	if (made->has_user)
		(void)account_find(settings->config->notify_user, &made->user, &made->no_user);
	read_file(made);
	if (made->count > 0)
		timer_set(made->retry, (struct span){0});
	*notifier = made;
	return CODE_OK;
}

void notifier_explain(struct notifier *notifier, uint8_t role, const char *reason,
                      const char *previous_owner)
{
	if (notifier == NULL)
		return;
	notifier->past.reasons[role] = reason;
	notifier->past.previous_owners[role] = previous_owner;
}

void notifier_tell(struct notifier *notifier, const struct note *note, const char *text)
{
	struct notice notice;
	uv_timeval64_t now = {0};
	if (notifier == NULL)
		return;
	(void)uv_gettimeofday(&now);
	if (!notice_make(notifier->settings.config, &notifier->past, note, text, now.tv_sec,
	                 &notice) ||
	    notice_command(notifier->settings.config, &notice) == NULL)
		return;
	const bool is_first = notifier->count == 0;
	add(notifier, &notice);
	follow(notifier);
	if (is_first)
		timer_set(notifier->retry, span_ms(RUN_AFTER_MS));
}

unsigned notifier_waiting(const struct notifier *notifier, const char **why)
{
	*why = notifier == NULL ? "" : notifier->why;
	return notifier == NULL ? 0 : notifier->count;
}

void notifier_close(struct notifier *notifier)
{
	if (notifier == NULL)
		return;
	timer_close(notifier->retry);
	timer_close(notifier->limit);
	program_close(notifier->program);
	notifier->is_closed = true;
	follow(notifier);
}
