/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Both ends of the helper. A helper that is killed while it waits for a dead server keeps its
 * process slot until the kernel releases it. There are several slots, so that a server that returns
 * is used at once.
 */
#include "daemon/vote_store/helper.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/command.h"
#include "config/witness.h"
#include "daemon/child/account.h"
#include "daemon/platform/child.h"
#include "daemon/platform/platform.h"
#include "daemon/vote_store/vote_store.h"

/* --- in the helper process */

enum { FROM_WORKER = 0, TO_WORKER = 1 }; /* standard input and output */
static_assert((int)ERROR_TEXT_BYTES <= (int)SEALED_BYTES,
              "an error message must fit into the helper's reply");

typedef int transfer(uv_loop_t *loop, uv_fs_t *request, uv_file file, const uv_buf_t buffers[],
                     unsigned count, int64_t offset, uv_fs_cb done);

/* Reads or writes exactly `length` bytes. Returns false if the other process has gone. */
static bool transfer_all(transfer *how, uv_file file, void *bytes, size_t length)
{
	for (char *at = bytes; length > 0;) {
		const uv_buf_t buffer = uv_buf_init(at, (unsigned)length);
		uv_fs_t request;
		const int moved = how(NULL, &request, file, &buffer, 1, -1, NULL);

		uv_fs_req_cleanup(&request);
		if (moved <= 0)
			return false;
		at += moved;
		length -= (size_t)moved;
	}
	return true;
}

static bool receive(struct store_message *message)
{
	return transfer_all(uv_fs_read, FROM_WORKER, message, MESSAGE_HEAD_BYTES) &&
	       message->length <= sizeof message->bytes &&
	       transfer_all(uv_fs_read, FROM_WORKER, message->bytes, message->length);
}

static enum code identify(struct vote_store *store, struct store_value *answer, struct error *error)
{
	bool is_new = false;
	const enum code code = store->kind->identify(store, &is_new, error);

	answer->mark.number = is_new;
	answer->length = strlen(store->place.at.id);
	memcpy(answer->bytes, store->place.at.id, answer->length);
	return code;
}

static enum code execute(struct vote_store *store, const struct store_message *message,
                         struct store_value *newest, struct error *error)
{
	switch ((enum message_action)message->what) {
	case ACT_READ:
		return store->kind->read(store, newest, error);
	case ACT_WRITE:
	case ACT_TAKE:
		if (message->what == ACT_TAKE && store->kind->rescan != NULL)
			store->kind->rescan(store);
		return store->kind->write(store, &message->mark, message->bytes, message->length,
		                          newest, error);
	case ACT_TRY:
		return store->kind->try_write(store, error);
	case ACT_CLEAR:
		return store->kind->clear(store, error);
	case ACT_IDENTIFY:
		return identify(store, newest, error);
	case ACT_DISOWN:
		store->kind->disown(store);
		return CODE_OK;
	}
	return error_set(error, CODE_UNSUPPORTED, "unknown request");
}

/* Replaces the request with its answer. A store that cannot be opened is tried again next time. One
 * that denies access is reopened, because its password may have changed. */
static void serve(const struct store_place *place, struct vote_store **store,
                  struct store_message *message)
{
	struct store_value value = {.length = 0};
	struct error error;
	enum code code = *store == NULL ? vote_store_open(store, place, &error) : CODE_OK;

	if (code == CODE_OK)
		code = execute(*store, message, &value, &error);
	if (code == CODE_DENIED && *store != NULL) {
		(*store)->kind->close(*store);
		*store = NULL;
	}
	message->what = (uint32_t)code;
	message->mark = value.mark;
	message->length = (uint32_t)value.length;
	if (code == CODE_OK) {
		memcpy(message->bytes, value.bytes, value.length);
	} else {
		message->length = (uint32_t)strlen(error.text);
		memcpy(message->bytes, error.text, message->length);
	}
}

/* The environment variable with the digest of the store's location. The worker sends the location,
 * but must not be able to choose which files this account reads and where it sends them. The
 * starter vouches for the environment. */
#define PLACE_VARIABLE "FAILOVERD_STORE"
enum { PLACE_DIGEST_BYTES = 16, PLACE_HEX_BYTES = 2 * PLACE_DIGEST_BYTES + 1 };

static const char *digest_place(const struct store_place *place, char hex[PLACE_HEX_BYTES])
{
	uint8_t digest[PLACE_DIGEST_BYTES];

	(void)crypto_generichash(digest, sizeof digest, (const uint8_t *)place,
	                         offsetof(struct store_place, trial), NULL, 0);
	return sodium_bin2hex(hex, PLACE_HEX_BYTES, digest, sizeof digest);
}

static bool is_configured(const struct store_place *place)
{
	const char *wanted = getenv(PLACE_VARIABLE);
	char hex[PLACE_HEX_BYTES];

	return wanted != NULL && strcmp(wanted, digest_place(place, hex)) == 0;
}

void message_serve(void)
{
	struct store_place place;
	struct vote_store *store = NULL;
	struct store_message message;

	if (!transfer_all(uv_fs_read, FROM_WORKER, &place, sizeof place) || !is_configured(&place))
		return;
	while (receive(&message)) {
		const bool has_written = message_writes(&message);

		serve(&place, &store, &message);
		if (!transfer_all(uv_fs_write, TO_WORKER, &message,
		                  MESSAGE_HEAD_BYTES + message.length))
			break;
		/* Sweep even after a failed write, which may have failed for lack of space. */
		if (has_written && store != NULL)
			store->kind->sweep(store);
	}
	if (store != NULL)
		store->kind->close(store);
}

/* --- in the worker */

enum { PROCESSES_MAX = 4, WHY_BYTES = 160 };

static_assert(sizeof(struct store_place) + sizeof(struct store_message) <= CHILD_QUEUE_BYTES,
              "the first request to the helper process must fit into one write");

struct process {
	struct helper *helper;
	struct child *child; /* owned; NULL if the slot is free */
	char problem[WHY_BYTES];
};

struct helper {
	struct helper_settings settings;
	struct helper_call call;
	struct account account;
	struct process processes[PROCESSES_MAX];
	struct process *current; /* the process that can answer, or NULL */
	bool has_answered;       /* the current process has answered at least once */
	struct store_message answer;
	size_t have; /* the bytes of the answer received so far */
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
		/* A genuine helper never sends an answer this long. */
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
		(void)snprintf(why, sizeof why,
		               "the helper process for the witness store ended: %s",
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
	struct process *process = find_place(helper);

	if (helper->account.error.code != CODE_OK) {
		*error = helper->account.error;
		return error->code;
	}
	if (process == NULL)
		return error_set(error, CODE_TIMEOUT,
		                 "%s: %d helper processes hang on this witness store and cannot be "
		                 "killed: is its server down?",
		                 witness_place(&helper->call.place.at), PROCESSES_MAX);
	const struct child_events events = {
	    .context = process, .began = on_began, .output = on_output, .ended = on_ended};

	process->helper = helper;
	process->problem[0] = '\0';
	if (platform_child_start(&process->child, helper->settings.loop, &helper->call.options,
	                         &events, error) != CODE_OK) {
		process->child = NULL;
		return error->code;
	}
	platform_child_go(process->child);
	helper->current = process;
	helper->has_answered = false;
	helper->have = 0;
	/* If this write fails, the request that follows fails too. */
	(void)platform_child_write(process->child, &helper->call.place, sizeof helper->call.place);
	return CODE_OK;
}

void helper_call_fill(struct helper_call *call, const struct config *config, uint8_t witness)
{
	const struct config_member *member = &config->members[witness];
	char hex[PLACE_HEX_BYTES];

	memset(call, 0, sizeof *call);
	call->place.type = member->type;
	memcpy(&call->place.at, &member->store, sizeof call->place.at);
	memcpy(call->place.cluster, config->cluster, sizeof call->place.cluster);
	command_begin_self(&call->command, "witness-store", witness_place(&member->store));
	(void)snprintf(call->variable, sizeof call->variable, PLACE_VARIABLE "=%s",
	               digest_place(&call->place, hex));
	call->environment[0] = "LC_ALL=C";
	call->environment[1] = call->variable;
	call->options = (struct child_options){.command = &call->command,
	                                       .environment = call->environment,
	                                       .directory = "",
	                                       .name = "witness",
	                                       .listens = true};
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
	account_choose(&made->account, member->user, is_known ? &self : NULL);
	/* Without the right to change users, run as this process, like every command without a
	 * configured user. `check` runs beside the daemon without this right. */
	made->account.is_other =
	    made->account.is_other && platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK;
	helper_call_fill(&made->call, settings->config, settings->witness);
	made->call.options.user = account_user(&made->account);
	made->call.place.trial = settings->trial;
	made->call.place.patience = settings->patience;
	*helper = made;
	return CODE_OK;
}

enum code helper_ask(struct helper *helper, const struct store_message *request,
                     struct error *error)
{
	if (helper->current == NULL && start(helper, error) != CODE_OK)
		return error->code;
	if (platform_child_write(helper->current->child, request,
	                         MESSAGE_HEAD_BYTES + request->length))
		return CODE_OK;
	helper_give_up(helper);
	return error_set(error, CODE_SYSTEM,
	                 "the helper process for the witness store does not accept requests");
}

bool helper_is_starting(const struct helper *helper)
{
	return helper->current != NULL && !helper->has_answered;
}

void helper_give_up(struct helper *helper)
{
	if (helper->current == NULL)
		return;
	/* on_ended is called when the kernel releases the process, which may be never. */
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
