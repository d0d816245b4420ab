/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A command is journaled before it runs, so that its consequences follow it in the journal. But
 * while the rate limit on refusals is exhausted, a command is journaled only once it is known not
 * to have been refused.
 */
#include "daemon/control/command_log.h"

#include <assert.h>
#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/control_request.h"
#include "daemon/base/json.h"
#include "daemon/control/dispatch.h"
#include "daemon/platform/platform.h"
#include "proto/base/rate_limit.h"

/* The burst sizes for journaled refusals. After a burst one refusal an hour is journaled, so
 * refusals need months to fill one journal file. */
enum { ADMINS_REFUSALS = 200, OTHERS_REFUSALS = 10, REFUSAL_EVERY_MS = 3600 * 1000 };

/* Returns the command that an operator types for a request verb. */
static const char *command_of(const char *action)
{
	const struct route *route = dispatcher_route(action);

	return route != nullptr && route->typed != nullptr ? route->typed : action;
}

static bool is_command(const char *action)
{
	const struct route *route = dispatcher_route(action);

	return route != nullptr && (route->needs & NEEDS_ADMIN) != 0;
}

/* Formats the request as the journal shows it, such as "move web beta". */
static void describe(const struct control_request *request, char *text, size_t size)
{
	(void)snprintf(text, size, "%s", command_of(request->action));
	request_append_operands(request, text, size);
	if (request->reason[0] != '\0')
		text_append(text, size, ": %s", request->reason);
}

/* Returns the slot of the client, which has one command at a time. For NULL, returns a free
 * slot. */
static struct logged_command *find_place(struct command_log *commands,
                                         const struct control_client *client)
{
	for (unsigned i = 0; i < sizeof commands->typed / sizeof *commands->typed; i++)
		if (commands->typed[i].client == client)
			return &commands->typed[i];
	return NULL;
}

/* Returns whether the rate limit allows journaling a refusal for this client. If `counts`, the
 * refusal is charged to the limit. */
static bool has_room(struct command_log *commands, const struct control_client *client, bool counts)
{
	const bool is_admin = control_is_admin(client);
	struct instant *full_at = is_admin ? &commands->admins_full_at : &commands->others_full_at;
	struct instant copy = *full_at;
	return rate_limit_take(counts ? full_at : &copy, platform_now(), span_ms(REFUSAL_EVERY_MS),
	                       is_admin ? ADMINS_REFUSALS : OTHERS_REFUSALS);
}

bool command_log_admit_refusal(struct command_log *commands, bool is_given_here)
{
	if (rate_limit_take(&commands->requests_full_at, platform_now(), span_ms(REFUSAL_EVERY_MS),
	                    ADMINS_REFUSALS))
		return true;
	commands->omitted += !is_given_here; /* a local command is counted with its reply */
	return false;
}

static void write_omitted(struct command_log *commands)
{
	struct journal_entry entry = {.level = LEVEL_WARNING, .event = "commands-omitted"};
	if (commands->omitted == 0)
		return;
	(void)snprintf(entry.text, sizeof entry.text,
	               "refused commands that were left out of the journal: %lld",
	               (long long)commands->omitted);
	commands->omitted = 0;
	journal_write(commands->journal, &entry);
}

/* Journals the command unless it is journaled already. Accepts NULL. */
static void write_command(struct command_log *commands, struct logged_command *typed)
{
	if (typed == NULL || typed->is_written)
		return;
	typed->is_written = true;
	write_omitted(commands);
	journal_write(commands->journal, &typed->entry);
}

void command_log_flush(struct command_log *commands)
{
	for (unsigned i = 0; i < sizeof commands->typed / sizeof *commands->typed; i++)
		if (commands->typed[i].client != NULL)
			write_command(commands, &commands->typed[i]);
	write_omitted(commands);
}

static void note_command(struct command_log *commands, struct control_client *client,
                         const struct control_request *request)
{
	struct journal_entry entry = {.level = LEVEL_INFO};
	char what[JOURNAL_TEXT_BYTES - 16], text[JOURNAL_TEXT_BYTES];
	describe(request, what, sizeof what);
	(void)snprintf(text, sizeof text, "command: %s", what);
	journal_set(entry.event, sizeof entry.event, "command");
	journal_set(entry.role, sizeof entry.role, request->role);
	journal_set(entry.peer, sizeof entry.peer, request->node);
	journal_set(entry.reason, sizeof entry.reason, request->action);
	journal_set(entry.text, sizeof entry.text, text);
	control_user(client, entry.user, sizeof entry.user);
	struct logged_command *place = find_place(commands, client);
	if (place == NULL)
		place = find_place(commands, NULL);
	assert(place != NULL);
	*place = (struct logged_command){.client = client, .entry = entry};
	if (has_room(commands, client, false))
		write_command(commands, place);
}

static void take_line(void *context, struct control_client *client, const char *line, size_t length)
{
	struct command_log *commands = context;
	struct control_request request;
	/* Journal the client's pending command first: the reply to this line could be mistaken for
	 * the reply to that command. */
	write_command(commands, find_place(commands, client));
	if (request_parse(line, length, &request, NULL) == CODE_OK && is_command(request.action) &&
	    !request.is_dry_run)
		note_command(commands, client, &request);
	commands->next.line(commands->next.context, client, line, length);
}

static void write_answer(struct command_log *commands, struct logged_command *typed,
                         const char *reply)
{
	struct journal_entry *entry = &typed->entry;
	cJSON *json = cJSON_Parse(reply);
	const bool is_done = json_is(json, "ok");
	const char *says = json_string(json, is_done ? "text" : "error", NULL);
	const char *verdict = json_string(json, "verdict", "");
	const bool is_cut_short = strcmp(entry->reason, "restart") == 0 &&
	                          (strcmp(verdict, verdict_word(VERDICT_SUPERSEDED)) == 0 ||
	                           strcmp(verdict, verdict_word(VERDICT_TIMEOUT)) == 0);
	const bool has_failed = is_cut_short || strcmp(verdict, verdict_word(VERDICT_FAILED)) == 0;
	const char *outcome = is_done ? "done" : has_failed ? "failed" : "refused";
	char text[JOURNAL_TEXT_BYTES];
	(void)snprintf(text, sizeof text, "%s: %s: %s", command_of(entry->reason), outcome,
	               says == NULL ? "" : says);
	cJSON_Delete(json);
	if (!is_done && !has_failed && !has_room(commands, typed->client, true) &&
	    !typed->is_written) {
		commands->omitted++;
		return;
	}
	write_command(commands, typed);
	(void)snprintf(entry->event, sizeof entry->event, "command-%s", outcome);
	journal_set(entry->text, sizeof entry->text, text);
	journal_write(commands->journal, entry);
}

static void take_reply(void *context, struct control_client *client, const char *text)
{
	struct command_log *commands = context;
	struct logged_command *typed = find_place(commands, client);
	if (typed == NULL)
		return;
	write_answer(commands, typed, text);
	typed->client = NULL;
}

static void forget_client(void *context, struct control_client *client)
{
	struct command_log *commands = context;
	struct logged_command *typed = find_place(commands, client);
	write_command(commands, typed);
	if (typed != NULL)
		typed->client = NULL;
	commands->next.gone(commands->next.context, client);
}

struct control_hooks command_log_open(struct command_log *commands, struct journal *journal,
                                      const struct control_hooks *next)
{
	commands->journal = journal;
	commands->next = *next;
	commands->admins_full_at = commands->others_full_at = commands->requests_full_at =
	    INSTANT_PAST;
	return (struct control_hooks){
	    .context = commands, .line = take_line, .replied = take_reply, .gone = forget_client};
}
