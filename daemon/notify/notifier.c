/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Delivers the oldest notice, and retries with back-off. A notice leaves the queue when its command
 * has succeeded, or when the queue is full.
 */
#include "daemon/notify/notifier.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/timer.h"
#include "daemon/base/wall_clock.h"
#include "daemon/child/account.h"
#include "daemon/child/program.h"
#include "daemon/notify/spool.h"
#include "daemon/platform/platform.h"
#include "proto/base/backoff.h"

enum {
	WHY_BYTES = 200,
	REASON_LENGTH = 130,
	PATH_VARIABLE_BYTES = 96,
	/* The command is deferred by this long: starting a process takes a millisecond, which would
	 * delay the role that the notice is about. */
	RUN_AFTER_MS = 50,
};

static const struct span RETRY_FIRST = {1000000000LL}, RETRY_MAX = {300 * 1000000000LL};

struct notifier {
	struct notifier_settings settings;
	struct notice_past past;
	struct spool *spool;        /* owned */
	struct notice_queue *queue; /* borrowed from the spool */
	bool is_first_started;      /* the command for the oldest notice is running or has run */
	unsigned lost;              /* the notices dropped since the queue was last empty */

	struct account accounts[ACCOUNT_NO_ROLE + 1]; /* for each role, and for the cluster */
	struct program *program;                      /* the running command, or NULL; owned */
	struct timer *retry;                          /* owned */
	struct span delay;                            /* the wait before the next attempt */
	char why[WHY_BYTES]; /* why the last attempt failed; "" if it succeeded */
};

static struct log *log_of(const struct notifier *notifier)
{
	return notifier->settings.log;
}

static void choose_accounts(struct notifier *notifier)
{
	const struct config *config = notifier->settings.config;
	for (unsigned r = 0; r <= ACCOUNT_NO_ROLE; r++)
		if (r == ACCOUNT_NO_ROLE ||
		    (r < config->setup.role_count && config->roles[r].notify.word_count > 0))
			account_choose(&notifier->accounts[r],
			               account_of_commands(config, (uint8_t)r).text, NULL);
}

/* --- the queue */

static void drop_first(struct notifier *notifier)
{
	notice_queue_drop(notifier->queue);
	notifier->is_first_started = false;
}

static void count_loss(struct notifier *notifier)
{
	if (notifier->lost++ == 0)
		log_write(log_of(notifier), LEVEL_ERROR,
		          "notifications: the queue is full with %u events: dropping the oldest; "
		          "fix the notify command",
		          notifier->queue->count);
}

static void add(struct notifier *notifier, const struct notice *notice)
{
	while (!notice_queue_fits(notifier->queue, notice)) {
		count_loss(notifier);
		drop_first(notifier);
	}
	if (!notice_queue_add(notifier->queue, notice))
		count_loss(notifier);
	spool_save(notifier->spool);
}

static void finish_first(struct notifier *notifier)
{
	drop_first(notifier);
	spool_save(notifier->spool);
	if (notifier->queue->count > 0 || notifier->lost == 0)
		return;
	log_write(log_of(notifier), LEVEL_ERROR,
	          "notifications: the queue is empty again; %u events were dropped",
	          notifier->lost);
	notifier->lost = 0;
}

/* --- the command */

static void on_line(void *context, const char *line)
{
	log_write(log_of(context), LEVEL_DEBUG, "notifications: %s", line);
}

static void run_next(struct notifier *notifier);

static void try_later(struct notifier *notifier)
{
	if (notifier->delay.ns == 0) {
		notifier->delay = RETRY_FIRST;
		log_write(log_of(notifier), LEVEL_WARNING,
		          "notifications: the notify command %s; trying again until it succeeds",
		          notifier->why);
	}
	timer_set(notifier->retry, notifier->delay);
	notifier->delay = backoff(notifier->delay, RETRY_MAX, 1);
}

static void succeed(struct notifier *notifier)
{
	if (notifier->why[0] != '\0')
		log_write(log_of(notifier), LEVEL_INFO,
		          "notifications: the notify command works again");
	notifier->why[0] = '\0';
	notifier->delay = (struct span){0};
	if (notifier->is_first_started)
		finish_first(notifier);
	run_next(notifier);
}

static void on_ended(void *context, const struct program_end *end)
{
	struct notifier *notifier = context;
	program_close(notifier->program);
	notifier->program = NULL;
	if (program_status(end) == 0) {
		succeed(notifier);
		return;
	}
	program_describe(end, &(struct given){0}, notifier->why, sizeof notifier->why);
	try_later(notifier);
}

static enum code start(struct notifier *notifier, const struct command *command,
                       const struct notice *notice, struct error *error)
{
	struct notice scratch;
	const char *words[NOTICE_WORDS_MAX + 2];
	char path[PATH_VARIABLE_BYTES];
	const struct config *config = notifier->settings.config;
	uint8_t role = ACCOUNT_NO_ROLE;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		role = command == &config->roles[r].notify ? r : role;
	const bool is_retired = role != ACCOUNT_NO_ROLE && config->setup.roles[role].retired;
	const struct account *account = &notifier->accounts[role];
	if (account->error.code != CODE_OK) {
		*error = account->error;
		return error->code;
	}
	notice_words(notice, &scratch, words + 1);
	(void)snprintf(path, sizeof path, "PATH=%s", CHILD_PATH);
	words[0] = path;
	const struct child_options options = {
	    .command = command,
	    .environment = words,
	    .secret_files = is_retired ? &config->retired_secret_files : &config->secret_files,
	    .directory = "",
	    .user = account_user(account),
	    .name = "notify"};
	const struct program_events events = {
	    .context = notifier, .line = on_line, .ended = on_ended};
	return program_start(&notifier->program, notifier->settings.loop, &options,
	                     notifier->settings.config->notify_timeout, &events, error);
}

static void run_next(struct notifier *notifier)
{
	struct error error;
	struct notice notice;
	while (notifier->queue->count > 0 && notifier->program == NULL) {
		notice_queue_first(notifier->queue, &notice);
		const struct command *command = notice_command(notifier->settings.config, &notice);
		if (command == NULL) {
			/* The command was removed from the configuration. */
			finish_first(notifier);
			continue;
		}
		notifier->is_first_started = true;
		if (start(notifier, command, &notice, &error) != CODE_OK) {
			snprintf(notifier->why, sizeof notifier->why, "could not be run: %.*s",
			         REASON_LENGTH, error.text);
			try_later(notifier);
			return;
		}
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
	made->retry = timer_open(settings->loop, on_retry, made);
	enum code code = made->retry != NULL ? spool_open(&made->spool, settings->loop,
	                                                  settings->log, settings->state_dir, error)
	                                     : error_set(error, CODE_SYSTEM, "out of memory");
	if (code != CODE_OK) {
		notifier_close(made);
		return code;
	}
	choose_accounts(made);
	made->queue = spool_queue(made->spool);
	if (made->queue->count > 0)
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

static void submit(struct notifier *notifier, const struct notice *notice)
{
	if (notice_command(notifier->settings.config, notice) == NULL)
		return;
	const bool is_first = notifier->queue->count == 0;
	add(notifier, notice);
	if (is_first)
		timer_set(notifier->retry, span_ms(RUN_AFTER_MS));
}

void notifier_send(struct notifier *notifier, const struct decision *decision, const char *text)
{
	struct notice notice;
	if (notifier == NULL)
		return;
	if (!notice_make(notifier->settings.config, &notifier->past, decision, text, wall_clock_s(),
	                 &notice))
		return;
	if (notifier->settings.causes != NULL)
		notice_add_cause(&notice, notifier->settings.causes, decision);
	submit(notifier, &notice);
}

void notifier_send_stray(struct notifier *notifier, const struct stray_notice *stray)
{
	struct notice notice;
	if (notifier == NULL)
		return;
	notice_make_stray(notifier->settings.config, stray, wall_clock_s(), &notice);
	submit(notifier, &notice);
}

struct notifier_backlog notifier_backlog(const struct notifier *notifier)
{
	if (notifier == NULL)
		return (struct notifier_backlog){.why = ""};
	return (struct notifier_backlog){.count = notifier->queue->count,
	                                 .lost = notifier->lost,
	                                 .is_half_full =
	                                     notifier->queue->bytes > NOTICE_QUEUE_BYTES / 2,
	                                 .why = notifier->why};
}

void notifier_carry(struct notifier *notifier, struct handover *record,
                    enum handover_direction direction)
{
	static const struct keyvalue_field fields[] = {
	    {"quorum-lost", KEYVALUE_FLAG, offsetof(struct notifier, past.quorum), sizeof(bool)},
	    {"dropped", KEYVALUE_NUMBER, offsetof(struct notifier, lost), sizeof(unsigned)},
	};
	static const struct keyvalue_field lost = {"lost", KEYVALUE_FLAG, 0, sizeof(bool)};
	static const struct keyvalue_format own = {"notifier 1", fields, 2, 2};
	static const struct keyvalue_format member = {"notified 1", &lost, 1, 1};
	if (notifier == NULL)
		return;
	const struct setup *setup = &notifier->settings.config->setup;
	handover_carry(record, direction, "", &own, notifier);
	for (uint8_t i = 0; i < setup->member_count; i++)
		handover_carry(record, direction, setup->members[i].name, &member,
		               &notifier->past.members[i]);
}

void notifier_close(struct notifier *notifier)
{
	if (notifier == NULL)
		return;
	timer_close(notifier->retry);
	program_close(notifier->program);
	spool_close(notifier->spool);
	free(notifier);
}
