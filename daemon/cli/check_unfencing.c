/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Refuses fence agents that need unfencing, by their metadata. Their "off" only means that the key
 * of a node is not registered, which is also true of a node that writes to an unreserved disk.
 */
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "daemon/cli/check.h"
#include "daemon/fence/agent.h"

enum { ROW_BYTES = FENCE_NAME_BYTES + 8 };

struct reply {
	struct agent *agent; /* while it runs */
	struct agent_result result;
};

static void on_said(void *context, const char *line, uint64_t left_out)
{
	(void)context, (void)line, (void)left_out;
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

static void check_fabric(struct check *check, const char *row, const struct config_fence *fence)
{
	struct error error;

	(void)error_set(&error, CODE_UNSUPPORTED,
	                "%s needs unfencing, which failoverd does not do; use an agent that powers "
	                "the node off",
	                metadata_agent_name(fence));
	check_lack(check, row, &error);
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
			check_fabric(check, row, fence);
		else if (methods[i] == FENCE_UNKNOWN && !answer.result.is_missing)
			check_lack(check, row, &error);
	}
}
