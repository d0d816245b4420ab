/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A process that is killed while it waits for a dead server keeps its place until the kernel lets
 * it go. There are some places, so that a server that returns is asked at once.
 */
#include "daemon/witness/helper.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/act.h"
#include "config/witness.h"
#include "daemon/platform/child.h"
#include "daemon/platform/platform.h"
#include "daemon/run/account.h"

enum { PROCESSES_MAX = 4, WHY_BYTES = 160 };

static_assert(sizeof(struct store_place) + sizeof(struct store_message) <= CHILD_SAY_BYTES,
              "the first request can be said at once");

struct process {
	struct helper *helper;
	struct child *child; /* owned; NULL: the place is free */
	char problem[WHY_BYTES];
};

struct helper {
	struct helper_settings settings;
	struct command command;
	struct store_place place;
	struct user user;
	bool is_other;        /* who it runs as: `user` */
	struct error no_user; /* it cannot be found */
	struct process processes[PROCESSES_MAX];
	struct process *current; /* NULL: none that could answer */
	bool has_answered;       /* the current one */
	struct store_message answer;
	size_t have; /* of the answer */
};

static void on_began(void *context, const char *problem)
{
	struct process *process = context;

	(void)snprintf(process->problem, sizeof process->problem, "%s",
	               problem == NULL ? "" : problem);
}

static size_t size_of(const struct helper *helper)
{
	return MESSAGE_HEAD_BYTES + (helper->have < MESSAGE_HEAD_BYTES ? 0 : helper->answer.length);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct process *process = context;
	struct helper *helper = process->helper;

	while (length > 0 && process == helper->current) {
		const size_t lacking = size_of(helper) - helper->have;
		const size_t part = length < lacking ? length : lacking;

		memcpy((char *)&helper->answer + helper->have, bytes, part);
		helper->have += part;
		bytes += part;
		length -= part;
		/* It was told to be brief; this is no answer of this program. */
		if (helper->have >= MESSAGE_HEAD_BYTES &&
		    helper->answer.length > sizeof helper->answer.bytes) {
			helper_give_up(helper);
			return;
		}
		if (helper->have < size_of(helper))
			continue;
		helper->have = 0;
		helper->has_answered = true;
		helper->settings.answered(helper->settings.context, &helper->answer);
	}
}

static void on_ended(void *context, struct child_end end)
{
	struct process *process = context;
	struct helper *helper = process->helper;
	const bool was_current = process == helper->current;
	char why[WHY_BYTES];

	if (process->problem[0] != '\0')
		(void)snprintf(why, sizeof why, "%s", process->problem);
	else
		(void)snprintf(why, sizeof why, "the process that reads it ended: %s",
		               end.exited ? "it exited" : end.meaning);
	(void)platform_child_kill(process->child);
	platform_child_close(process->child);
	process->child = NULL;
	if (!was_current)
		return;
	helper->current = NULL;
	helper->settings.ended(helper->settings.context, why);
}

static struct process *find_place(struct helper *helper)
{
	for (int i = 0; i < PROCESSES_MAX; i++)
		if (helper->processes[i].child == NULL)
			return &helper->processes[i];
	return NULL;
}

static enum code start(struct helper *helper, struct error *error)
{
	const struct child_options options = {
	    .command = &helper->command,
	    .environment = (const char *const[]){"LC_ALL=C", NULL},
	    .directory = "",
	    .user = helper->is_other ? &helper->user : NULL,
	    .name = "witness",
	    .listens = true,
	};
	struct process *process = find_place(helper);

	if (helper->no_user.code != CODE_OK) {
		*error = helper->no_user;
		return error->code;
	}
	if (process == NULL)
		return error_set(
		    error, CODE_TIMEOUT,
		    "%s: %d processes hang there and cannot be ended: is its server down?",
		    witness_place(&helper->place.at), PROCESSES_MAX);
	const struct child_events events = {
	    .context = process, .began = on_began, .output = on_output, .ended = on_ended};

	process->helper = helper;
	process->problem[0] = '\0';
	if (platform_child_start(&process->child, helper->settings.loop, &options, &events,
	                         error) != CODE_OK) {
		process->child = NULL;
		return error->code;
	}
	platform_child_go(process->child);
	helper->current = process;
	helper->has_answered = false;
	helper->have = 0;
	/* The request that follows fails if this does. */
	(void)platform_child_say(process->child, &helper->place, sizeof helper->place);
	return CODE_OK;
}

enum code helper_open(struct helper **helper, const struct helper_settings *settings,
                      struct error *error)
{
	const struct config_member *member = &settings->config->members[settings->witness];
	struct helper *made = calloc(1, sizeof *made);
	struct user self;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	const bool is_known = platform_self(&self, NULL) == CODE_OK;
	(void)account_become(member->user, is_known ? &self : NULL, &made->user, &made->is_other,
	                     &made->no_user);
	/* Like all that has no user: `check` runs beside the daemon without this right. */
	made->is_other = made->is_other && platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK;
	act_begin(&made->command, "witness-store", witness_place(&member->store));
	made->place = (struct store_place){.type = member->type,
	                                   .at = member->store,
	                                   .trial = settings->trial,
	                                   .patience = settings->patience};
	memcpy(made->place.cluster, settings->config->cluster, sizeof made->place.cluster);
	*helper = made;
	return CODE_OK;
}

enum code helper_ask(struct helper *helper, const struct store_message *request,
                     struct error *error)
{
	if (helper->current == NULL && start(helper, error) != CODE_OK)
		return error->code;
	if (platform_child_say(helper->current->child, request,
	                       MESSAGE_HEAD_BYTES + request->length))
		return CODE_OK;
	helper_give_up(helper);
	return error_set(error, CODE_SYSTEM, "the process that reads it takes no request");
}

bool helper_is_starting(const struct helper *helper)
{
	return helper->current != NULL && !helper->has_answered;
}

void helper_give_up(struct helper *helper)
{
	if (helper->current == NULL)
		return;
	/* on_ended follows when the kernel lets it go, perhaps never. */
	(void)platform_child_kill(helper->current->child);
	helper->current = NULL;
}

void helper_close(struct helper *helper)
{
	if (helper == NULL)
		return;
	for (int i = 0; i < PROCESSES_MAX; i++) {
		if (helper->processes[i].child == NULL)
			continue;
		(void)platform_child_kill(helper->processes[i].child);
		platform_child_close(helper->processes[i].child);
	}
	free(helper);
}
