/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What `check` asks of fence agents that cut a node off from its storage: that nothing takes their
 * "off" for a power-off, that this node has access, and that the disks are reserved. Runs only
 * actions that change nothing.
 */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "config/fences.h"
#include "config/option.h"
#include "daemon/cli/check.h"
#include "daemon/cli/gather.h"
#include "daemon/cli/view_values.h"
#include "daemon/fence/agent.h"

enum { ROW_BYTES = FENCE_NAME_BYTES + 8, LINE_BYTES = 120, DIGEST_BYTES = 24, ANSWER_MS = 5000 };

/* The agents whose status does not tell whether a reservation exists, and what does. */
static const struct reader {
	const char *agent, *option, *program, *arguments;
} readers[] = {
    {"fence_scsi", "sg_persist_path", "/usr/bin/sg_persist", "--no-inquiry --in -r -d"},
    {"fence_mpath", "mpathpersist_path", "/sbin/mpathpersist", "--in -r -d"},
};

struct reply {
	struct agent *agent; /* while it runs */
	struct agent_result result;
	bool is_reserved;
	char last_line[LINE_BYTES];
};

/* The types "registrants only" and "all registrants" keep out exactly those without a key. */
static void on_said(void *context, const char *line, uint64_t left_out)
{
	struct reply *answer = context;

	(void)left_out;
	answer->is_reserved |= strstr(line, "registrants") != NULL;
	if (line[strspn(line, " ")] != '\0')
		(void)snprintf(answer->last_line, sizeof answer->last_line, "%s",
		               line + strspn(line, " "));
}

static void on_ended(void *context, const struct agent_result *result)
{
	struct reply *answer = context;

	answer->result = *result;
	agent_close(answer->agent);
}

/* Blocks for the time-out of the section at most. */
static void ask(const struct config_fence *fence, struct agent_order order, struct reply *answer)
{
	const struct agent_events events = {answer, on_said, on_ended};
	uv_loop_t loop;

	*answer = (struct reply){.result.text = "out of memory"};
	if (uv_loop_init(&loop) != 0)
		return;
	answer->agent = agent_start(&loop, fence, &order, &events);
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&loop);
}

static const char *option_of(const struct config_fence *fence, const char *wanted,
                             const char *otherwise)
{
	const char *name = NULL, *value = NULL;

	while (option_next(&fence->options, &name, &value))
		if (strcmp(name, wanted) == 0)
			return value;
	return otherwise;
}

/* Runs the reader like the `is_off` of a section, with the user and the time-out of this one. */
static bool is_reserved(const struct config_fence *fence, const struct reader *reader,
                        const char *device, int length, struct error *why)
{
	struct config_fence as = {.agent = "command", .timeout = fence->timeout};
	char command[CONFIG_COMMAND_BYTES];
	struct reply answer;

	memcpy(as.user, fence->user, sizeof as.user);
	(void)snprintf(command, sizeof command, "'%s' %s '%.*s'",
	               option_of(fence, reader->option, reader->program), reader->arguments, length,
	               device);
	if (option_add(&as.options, "is_off", command, why) != CODE_OK)
		return false;
	ask(&as, (struct agent_order){.purpose = FENCE_TO_ASK}, &answer);
	if (!answer.is_reserved)
		(void)error_set(why, CODE_NOT_FOUND,
		                "%.*s is not reserved for registered nodes, so a fenced node can "
		                "write to it: %s",
		                length, device,
		                answer.last_line[0] != '\0' ? answer.last_line
		                                            : answer.result.text);
	return answer.is_reserved;
}

/* `text`: what was found, either way. */
static bool are_disks_reserved(const struct config_fence *fence, struct error *text)
{
	const char *const all = option_of(fence, "devices", "");

	(void)error_set(text, CODE_OK, "%s: this node is unfenced", metadata_agent_name(fence));
	for (size_t i = 0; i < sizeof readers / sizeof *readers; i++) {
		if (strcmp(readers[i].agent, metadata_agent_name(fence)) != 0 || all[0] == '\0')
			continue;
		for (const char *at = all; *(at += strspn(at, ", ")) != '\0';
		     at += strcspn(at, ", "))
			if (!is_reserved(fence, &readers[i], at, (int)strcspn(at, ", "), text))
				return false;
		(void)error_set(
		    text, CODE_OK,
		    "the key of this node is registered, and a reservation is held on %s", all);
	}
	return true;
}

bool check_is_file_in_use(const struct check *check)
{
	const struct setup *setup = &check->config->setup;
	const char *self = setup->members[setup->self].name;
	const struct gather_question question = {"check", "facts", self, span_ms(ANSWER_MS)};
	char digest[DIGEST_BYTES];
	cJSON *found = NULL;
	struct error error;

	if (check->guard == 0)
		return false;
	(void)snprintf(digest, sizeof digest, "%016" PRIx64, setup->config_digest);
	(void)gather_quietly(check->run_dir, &question, &found, &error);
	const cJSON *facts = view_get(view_named(view_get(found, "members"), self), "document");
	const bool is_same = strcmp(view_text(facts, "config", digest), digest) == 0;
	cJSON_Delete(found);
	return is_same;
}

/* `check` comes before a start or a reload, which must not depend on what only they bring about. */
static void check_access(struct check *check, const char *row, const struct config_fence *fence)
{
	struct reply answer;
	struct error text;

	if (!fence->verify) {
		check_warn(check, row,
		           "with verify = no, nothing proves that this node is unfenced");
		return;
	}
	ask(fence, (struct agent_order){.purpose = FENCE_TO_ASK, .method = FENCE_FABRIC}, &answer);
	if (answer.result.is_on && are_disks_reserved(fence, &text)) {
		check_fine(row, text.text);
	} else if (!answer.result.is_on && !answer.result.is_off) {
		(void)error_set(&text, CODE_SYSTEM, "this node cannot be unfenced: %s %s",
		                metadata_agent_name(fence), answer.result.text);
		check_lack(check, row, &text);
	} else if (!check_is_file_in_use(check)) {
		check_warn(check, row,
		           "this node is not unfenced yet: the daemon does that when it has a "
		           "quorum; run `failoverd check` again then");
	} else {
		if (answer.result.is_off)
			(void)error_set(
			    &text, CODE_NOT_FOUND,
			    "this node is not unfenced: %s reports it off, so it has no "
			    "access to its storage; see `failoverd status`",
			    metadata_agent_name(fence));
		check_lack(check, row, &text);
	}
}

static bool has_fenced_role(const struct setup *setup, uint8_t member)
{
	for (uint8_t r = 0; r < setup->role_count; r++)
		if (setup->roles[r].fences && setup_role_lists(&setup->roles[r], member))
			return true;
	return false;
}

static void check_fabric(struct check *check, const struct config_fence *fence)
{
	const struct config *config = check->config;
	const char *problem = NULL;
	char row[ROW_BYTES];
	struct error error;

	(void)snprintf(row, sizeof row, "fence %s", fence->name);
	if (config->setup.is_pair)
		problem = "two nodes without a third vote need an agent that does; add a witness";
	else if (fences_for_status(config, fence->member) == fence)
		problem = "its status proves nothing; remove early_status";
	else if (!has_fenced_role(&config->setup, fence->member))
		problem =
		    "it protects only roles with fence = before-takeover, and that node has none";
	if (problem != NULL) {
		(void)error_set(&error, CODE_INVALID,
		                "%s needs unfencing and does not power the node off: %s",
		                metadata_agent_name(fence), problem);
		check_lack(check, row, &error);
	} else if (fence->member == config->setup.self) {
		check_access(check, row, fence);
	}
}

void check_unfencing(struct check *check)
{
	const struct config *config = check->config;
	enum fence_method methods[CONFIG_FENCES_MAX] = {FENCE_UNKNOWN};

	if (!config->setup.members[config->setup.self].is_node || sodium_init() < 0)
		return;
	for (uint8_t i = 0; i < config->fence_count; i++) {
		const struct config_fence *fence = &config->fences[i];
		struct agent_order order = {.purpose = FENCE_TO_IDENTIFY};
		struct reply answer;
		char row[ROW_BYTES];
		struct error error;

		for (uint8_t j = 0; j < i; j++)
			if (strcmp(config->fences[j].agent, fence->agent) == 0 &&
			    config->fences[j].verify == fence->verify)
				order.method = methods[j];
		ask(fence, order, &answer);
		methods[i] = answer.result.method;
		(void)snprintf(row, sizeof row, "fence %s", fence->name);
		(void)error_set(&error, CODE_SYSTEM, "%s", answer.result.text);
		if (methods[i] == FENCE_FABRIC)
			check_fabric(check, fence);
		else if (methods[i] == FENCE_UNKNOWN && !answer.result.is_missing)
			check_lack(check, row, &error);
	}
}
