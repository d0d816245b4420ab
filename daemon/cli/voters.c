/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd voters set`: writes the set of voters of the configuration file into the stored
 * state of this stopped member. For voters that cannot change one at a time, and for a member that
 * lost its state to vote again when those it should recover from are permanently gone.
 */
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/base/host.h"
#include "daemon/cli/commands.h"
#include "daemon/io/file.h"
#include "daemon/platform/process.h"
#include "daemon/state/store.h"

static void ignore_closed(void *context)
{
	(void)context;
}

static void ignore_written(void *context, uint64_t write_seq)
{
	(void)context;
	(void)write_seq;
}

static void ignore_trouble(void *context, const struct error *error)
{
	(void)context;
	(void)error;
}

/* Opens the store only for one synchronous write. */
static enum code write_state(const struct options *options, const struct state_owner *owner,
                             const struct durable *durable, struct error *error)
{
	const struct store_hooks hooks = {.written = ignore_written, .trouble = ignore_trouble};
	struct store *store = NULL;
	uv_loop_t loop;
	int failed = uv_loop_init(&loop);
	if (failed != 0)
		return error_set(error, CODE_SYSTEM, "event loop: %s", uv_strerror(failed));
	enum code code = store_open(&store, &loop, options->state_dir, owner, &hooks, error);
	if (code == CODE_OK) {
		code = store_write_now(store, durable, error);
		store_close(store, ignore_closed, NULL);
	}
	(void)uv_run(&loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&loop);
	return code;
}

static void print_set(const char *title, const struct voters *voters, const struct setup *setup)
{
	(void)printf("%s:", title);
	for (uint8_t i = 0; i < voters->count; i++) {
		uint8_t member = setup_member_of(setup, voters->ids[i]);
		(void)printf(" %s", member == NO_MEMBER ? "(one not in the file)"
		                                        : setup->members[member].name);
	}
	(void)printf("%s\n", voters->count == 0 ? " none" : "");
}

static enum code adopt(const struct options *options, const struct config *config,
                       struct error *error)
{
	const struct setup *setup = &config->setup;
	const struct state_owner owner = {setup->cluster_id, setup->members[setup->self].id};
	struct durable durable;
	enum store_origin origin = STORE_NONE;
	struct error why;
	char lock[FILE_PATH_BYTES];
	enum code code = file_path(lock, options->run_dir, "lock", error);
	if (code == CODE_OK)
		code = platform_check_lock(lock, error);
	if (code != CODE_OK)
		return error_wrap(error, "stop the daemon of every member first");
	memset(&durable, 0, sizeof durable);
	code = store_load(options->state_dir, &owner, &durable, &origin, &why, error);
	if (code != CODE_OK)
		return code;
	if (origin == STORE_NONE || origin == STORE_LOST)
		return error_set(error, CODE_NOT_FOUND,
		                 "nothing is stored in %s: a member without state takes the voters "
		                 "of the file on its own",
		                 options->state_dir);
	print_set("previous voters", &durable.voters, setup);
	durable_set_voters(&durable, setup);
	code = write_state(options, &owner, &durable, error);
	if (code == CODE_OK)
		print_set("new voters", &durable.voters, setup);
	return code;
}

static enum exit_code run_voters_set(const struct options *options)
{
	struct host *host = NULL;
	struct error error;
	enum exit_code result = host_open(&host, options);
	if (result == EXIT_DONE && adopt(options, &host->config, &error) != CODE_OK)
		result = command_fail(options, "%s", error.text);
	host_close(host);
	return result;
}

const struct subcommand command_voters_set = {
    .name = "voters set",
    .options = {HOST_OPTIONS},
    .run = run_voters_set,
    .summary = "make the file's voters those of this stopped member",
    .details = "Seldom needed: the voters of a running cluster follow its file. To replace them "
	       "all at once, stop every member, copy the new file to each, run this on each, and "
	       "start them. Never do it while any member runs: two members with different voters "
	       "could each find a majority.\nAlso lets a member that lost its state vote again "
	       "when the members that it should recover from are permanently gone. Commands that "
	       "only they had stored are then lost.",
};
