/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Kind `follow`: ties a role to something that another system moves between the nodes. It starts
 * nothing. Every node checks continuously whether that thing is present, and is fit for the role
 * only while it is.
 */
#include "daemon/resource/kinds/table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "daemon/base/timer.h"
#include "daemon/resource/task.h"
#include "daemon/run/program.h"

struct follow {
	struct resource *resource;
	struct account account;  /* of the command */
	struct program *program; /* owned, as is the timer; NULL: none runs */
	struct timer *next;
	unsigned late; /* consecutive runs that timed out */
	bool is_known; /* the command has answered since the start of the daemon */
	bool is_here;
	bool is_starting; /* its role waits for the first answer */
};

static void answer_start(struct follow *follow)
{
	if (!follow->is_starting || !follow->is_known)
		return;
	follow->is_starting = false;
	if (follow->is_here)
		resource_report(follow->resource, REPORT_UP);
	else
		resource_report_problem(follow->resource, REPORT_FAILED, "%s",
		                        follow->resource->unfit_why);
}

/* `is_answer`: the check itself worked. */
static void conclude(struct follow *follow, bool is_here, bool is_answer, const char *why)
{
	follow->resource->is_elsewhere = !is_here && is_answer;
	follow->is_known = true;
	follow->is_here = is_here;
	resource_set_fit(follow->resource, is_here, why);
	answer_start(follow);
}

/* An address. */

static bool follows_address(const struct follow *follow)
{
	return follow->resource->config->start.word_count == 0;
}

static void look_for_address(struct follow *follow)
{
	const struct address *address = &follow->resource->config->address;
	struct network_place place;
	struct error error;
	char why[DETAIL_BYTES];
	const enum code code =
	    network_find(follow->resource->site->network, address, &place, &error);
	if (code == CODE_NOT_FOUND)
		snprintf(why, sizeof why, "%s is not on this host", address_string(address).text);
	else
		snprintf(why, sizeof why, "%.*s", DETAIL_BYTES - 1, error.text);
	conclude(follow, code == CODE_OK, code == CODE_NOT_FOUND, why);
}

static void catch_up_hear(struct resource *resource, const struct network_change *change)
{
	struct follow *follow = resource->kind;
	if (follows_address(follow) && change->news != NEWS_LINK)
		look_for_address(follow);
}

/* A command. */

static void on_ended(void *context, const struct program_end *end)
{
	struct follow *follow = context;
	const bool is_answer = end->problem[0] == '\0' && !end->is_late && end->child.exited;
	const bool is_here = is_answer && end->child.status == 0;
	char why[DETAIL_BYTES] = "the command ";
	program_describe(end, &(struct given){.resource = follow->resource->config},
	                 why + strlen(why), sizeof why - strlen(why));
	program_close(follow->program);
	follow->program = NULL;
	timer_set(follow->next, follow->resource->config->status_interval);
	follow->late = end->is_late ? follow->late + 1 : 0;
	/* A late run has found nothing out, so the last answer holds for a while. */
	if (end->is_late && follow->is_here && follow->late < follow->resource->config->status_fall)
		return;
	conclude(follow, is_here, is_answer, why);
}

static void run_command(struct follow *follow)
{
	const struct config_resource *config = follow->resource->config;
	struct task_call call;
	struct error error;
	task_call_fill(&call, follow->resource, "status", &config->start,
	               account_user(&follow->account));
	const struct program_events events = {.context = follow, .ended = on_ended};
	if (program_start(&follow->program, follow->resource->site->loop, &call.options,
	                  config->status_timeout, &events, &error) == CODE_OK)
		return;
	timer_set(follow->next, config->status_interval);
	conclude(follow, false, false, error.text);
}

static void on_next(void *context)
{
	struct follow *follow = context;
	if (follows_address(follow))
		look_for_address(follow);
	else
		run_command(follow);
}

/* --- resource_ops */

static void follow_start(struct resource *resource)
{
	struct follow *follow = resource->kind;
	follow->is_starting = true;
	answer_start(follow);
}

static void follow_stop(struct resource *resource)
{
	struct follow *follow = resource->kind;
	follow->is_starting = false;
	resource_report(resource, REPORT_DOWN);
}

static void follow_kill(struct resource *resource, struct span limit)
{
	(void)limit;
	follow_stop(resource);
}

/* The next check shows whether it is still here. */
static enum code follow_adopt(struct resource *resource, enum found *found, struct error *error)
{
	(void)resource, (void)error;
	*found = FOUND_UP;
	return CODE_OK;
}

static void follow_close(struct resource *resource)
{
	struct follow *follow = resource->kind;
	timer_close(follow->next);
	program_close(follow->program);
	free(follow);
}

static enum code follow_open(struct resource *resource, struct error *error)
{
	struct follow *follow = calloc(1, sizeof *follow);
	if (follow == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	follow->resource = resource;
	resource->kind = follow;
	follow->next = timer_open(resource->site->loop, on_next, follow);
	if (follow->next == NULL) {
		follow_close(resource);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	task_account(resource, &follow->account);
	if (resource->is_fit)
		timer_set(follow->next, (struct span){0});
	return CODE_OK;
}

/* Nothing of it outlives the daemon. */
static const struct resource_part parts[] = {{.what = NULL}};

const struct resource_ops follow_ops = {
    .open = follow_open,
    .close = follow_close,
    .adopt = follow_adopt,
    .start = follow_start,
    .stop = follow_stop,
    .kill = follow_kill,
    .network = catch_up_hear,
    .parts = parts,
};
