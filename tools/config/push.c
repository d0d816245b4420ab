/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd config push` and `config rollback`: one configuration for all members, or for none.
 * The network of the cluster carries no configuration, so that a member with a stolen key cannot
 * change one: the operator's own access to each host does.
 *
 *   1. Every member checks the file and stages it. If one refuses, nothing has changed anywhere.
 *   2. The members switch to it, one at a time. After a failure the command stops, and prints which
 *      member uses which file.
 *   3. The roles that were up have to be up again, and no new role may fail. Otherwise all members
 *      go back in the same way.
 *
 * The command keeps no state. Run again after an interruption, it skips members that have switched.
 */
#include "tools/config/push.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/io/wait.h"
#include "daemon/main/host.h"
#include "daemon/platform/console.h"
#include "daemon/state/versions.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/turns.h"
#include "tools/config/applied.h"
#include "tools/config/judge.h"
#include "tools/config/member.h"
#include "tools/config/plan.h"
#include "tools/config/target.h"
#include "tools/config/verify.h"

enum { ASK_AGAIN_MS = 500 };

static const struct cli_option from_option = {
    .name = "--from", .value = "FILE", .help = "install this configuration file, on this host too"};

struct push {
	struct target_context context;
	const char *action;           /* "push" or "rollback" */
	const char *invited;          /* a member that already has the file, or NULL */
	const struct push_edit *edit; /* NULL if the pushed version is a file on this host */
	bool is_new; /* the daemon of this host used another version at the start */
	struct verification *verification; /* borrowed, while the members switch forward */
	struct target targets[MEMBERS_MAX];
	unsigned count;
};

/* --- which members get the file */

static void add_target(struct push *push, const struct member_turn *turn,
                       const struct status *status)
{
	struct target *target = &push->targets[push->count++];
	const struct status_member *member = status_member_named(&status->members, turn->name);

	*target = (struct target){.is_self = turn->is_self,
	                          .is_known = member->is_present,
	                          .differs = turn->is_up && member->config_differs,
	                          .state = turn->is_left_out ? TARGET_LEFT_OUT : TARGET_UNCHANGED};
	memcpy(target->name, turn->name, sizeof target->name);
	if (turns_is_listed(push->invited, turn->name))
		target->state = TARGET_INSTALLED;
}

static bool has_member(const struct setup *setup, const char *name)
{
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (strcmp(setup->members[i].name, name) == 0)
			return true;
	return false;
}

/* Prints a notice for each member that the new file no longer lists. Such a member is skipped, and
 * keeps its old file. */
static void print_dropped(const struct setup *setup, const struct status *status)
{
	FOR_EACH (member, status->members) {
		if (!has_member(setup, member->name) && !view_is_passive(member))
			(void)printf("%s: not in the new configuration, so it is skipped: stop its "
			             "daemon when the other members have switched\n",
			             member->name);
	}
}

static enum exit_code find_targets(struct push *push, const struct setup *setup)
{
	struct turns turns = {0};
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	enum exit_code result = client_status(push->context.options, &status);

	for (uint8_t i = 0; i < setup->member_count; i++)
		if (!setup->members[i].is_passive)
			turns_add(&turns, status, setup->members[i].name,
			          setup->members[i].is_node);
	if (result == EXIT_DONE &&
	    !turns_leave_out(&turns, status, "config", push->context.options->without))
		result = EXIT_REFUSED;
	for (unsigned i = 0; i < turns.count; i++)
		add_target(push, &turns.items[i], status);
	if (result == EXIT_DONE)
		print_dropped(setup, status);
	return result;
}

/* --- the final report */

/* Prints a space and the word, quoted for a shell. */
static void print_word(const char *word, FILE *out)
{
	const bool is_plain = strpbrk(word, " \t\"'$\\&|;<>()*?`#~!") == NULL;

	(void)fputs(is_plain ? " " : " '", out);
	for (; *word != '\0'; word++)
		if (*word == '\'')
			(void)fputs("'\\''", out);
		else
			(void)fputc(*word, out);
	if (!is_plain)
		(void)fputc('\'', out);
}

/* Prints this command line with the subcommand `action`. `without` lists members to leave out, or
 * is NULL. */
static void print_command(const struct push *push, const char *action, const char *without,
                          FILE *out)
{
	const struct transport *transport = &push->context.reach->transport;
	const char *from = option_text(push->context.options, &from_option);
	const bool is_forward = strcmp(action, "push") == 0 && !push->context.is_back;

	/* If this host has not switched to the --from file, advise `push` to go back: this host's
	 * file is still the previous version. */
	if (from != NULL &&
	    version_read_meaning(from) != version_read_meaning(push->context.options->config))
		action = "push";
	/* Without a transport command, a rollback concerns only this host, so advise a rollback
	 * followed by a push. */
	if (transport->count == 0 && strcmp(action, "rollback") == 0) {
		(void)fputs("    failoverd config rollback\n", out);
		action = "push";
	}
	(void)fprintf(out, "    failoverd config %s", action);
	if (from != NULL && is_forward) {
		(void)fputs(" --from", out);
		print_word(from, out);
	}
	(void)fprintf(out, "%s%s%s%s", push->context.options->force ? " --force" : "",
	              without != NULL ? " --without " : "", without != NULL ? without : "",
	              transport->count > 0 ? " --" : "");
	for (int i = 0; i < transport->count; i++)
		print_word(transport->words[i], out);
	(void)fputc('\n', out);
}

static bool has_switched_here(const struct push *push)
{
	for (unsigned i = 0; i < push->count; i++)
		if (push->targets[i].is_self)
			return push->targets[i].state == TARGET_SWITCHED;
	return false;
}

static void print_states(const struct push *push)
{
	static const char *const states[] = {
	    [TARGET_UNCHANGED] = "uses the previous configuration",
	    [TARGET_STAGED] = "uses the previous configuration",
	    [TARGET_SWITCHED] = "uses the new configuration",
	    [TARGET_INSTALLED] = "has the new configuration; no daemon runs there",
	    [TARGET_UNKNOWN] =
		"configuration not known: `failoverd check --all` shows which one its daemon uses",
	    [TARGET_LEFT_OUT] = "left out: uses the previous configuration",
	};

	const char *without = push->context.options->without;
	/* Choose the subcommands that continue and that go back. After a partial rollback they
	 * depend on whether this host has had its turn, which exchanges its two files. */
	const char *on = push->action, *back = "rollback";

	if (strcmp(push->action, "rollback") == 0 && !has_switched_here(push))
		back = "push";
	else if (strcmp(push->action, "rollback") == 0)
		on = "push";
	(void)fputs("\n"
	            "Stopped before all members had switched their configuration:\n"
	            "\n",
	            stderr);
	for (unsigned i = 0; i < push->count; i++)
		(void)fprintf(stderr, "    %s: %s\n", push->targets[i].name,
		              states[push->targets[i].state]);
	(void)fputs("\nTo continue, once the cause is fixed:\n\n", stderr);
	print_command(push, on, without, stderr);
	(void)fputs("\nTo go back:\n\n", stderr);
	print_command(push, back, without, stderr);
}

static void print_left_out(const struct push *push)
{
	if (push->context.options->without == NULL)
		return;
	(void)printf("\n"
	             "Left out: %s. To send these members the configuration when they are back:\n"
	             "\n",
	             push->context.options->without);
	print_command(push, "push", NULL, stdout);
}

/* --- the two phases */

static void discard_all(struct push *push)
{
	for (unsigned i = 0; i < push->count; i++)
		target_discard(&push->context, &push->targets[i]);
}

/* Has every member check and stage the file. Continues after a refusal, so that one run reports
 * them all. */
static enum exit_code stage_all(struct push *push)
{
	bool is_accepted = true;

	for (unsigned i = 0; i < push->count; i++)
		if (push->targets[i].state == TARGET_UNCHANGED)
			is_accepted &= target_stage(&push->context, &push->targets[i]);
	if (is_accepted && !push->context.options->dry_run)
		return EXIT_DONE;
	discard_all(push);
	if (push->edit != NULL) /* the calling command reports the result */
		return is_accepted ? EXIT_DONE : EXIT_REFUSED;
	if (is_accepted)
		(void)printf("dry run: every member accepts the new file; nothing was changed\n");
	else
		(void)fputs("failoverd: config: nothing was changed on any member, since not all "
		            "accepted the file; leave out one that is down with --without\n",
		            stderr);
	return is_accepted ? EXIT_DONE : EXIT_REFUSED;
}

/* Tries once to switch each member that has not switched yet. Sets *waits to the first member that
 * has to wait. */
static enum exit_code switch_some(struct push *push, const struct target **waits, bool *is_any)
{
	*waits = NULL;
	*is_any = false;
	for (unsigned i = 0; i < push->count; i++) {
		struct target *target = &push->targets[i];

		if (target->state != TARGET_STAGED)
			continue;
		switch (target_switch(&push->context, target)) {
		case TARGET_DONE:
			*is_any = true;
			if (push->verification != NULL && target->state == TARGET_SWITCHED &&
			    !verification_wait_member(push->verification, target->name))
				return EXIT_REFUSED;
			break;
		case TARGET_WAITS:
			*waits = *waits == NULL ? target : *waits;
			break;
		case TARGET_FAILED:
			return EXIT_REFUSED;
		}
	}
	return EXIT_DONE;
}

/* Switches all members, retrying those that wait: a waiting member learns a heartbeat later that
 * the other has switched. */
static enum exit_code switch_all(struct push *push)
{
	struct instant end = wait_deadline(push->context.options->timeout);
	const struct target *waits = NULL;
	bool is_any = false;

	while (switch_some(push, &waits, &is_any) == EXIT_DONE) {
		if (waits == NULL)
			return EXIT_DONE;
		if (is_any)
			end = wait_deadline(push->context.options->timeout);
		if (!wait_again(end, ASK_AGAIN_MS)) {
			(void)fprintf(stderr, "%s: %s\n", waits->name, waits->why);
			break;
		}
	}
	return EXIT_REFUSED;
}

/* --- the roles */

/* Stages the previous version for a rollback. Members that only the new version lists cannot use
 * the previous one, and keep their file. */
static bool stage_again(struct push *push)
{
	bool is_accepted = true;

	for (unsigned i = 0; i < push->count; i++) {
		struct target *target = &push->targets[i];

		/* Do not roll back a member that never switched to the edit: it may have another
		 * edit by now. */
		if (push->edit != NULL && target->state == TARGET_UNCHANGED)
			target->state = TARGET_LEFT_OUT;
		if (target->state == TARGET_LEFT_OUT)
			continue;
		target->state = target->is_known ? TARGET_UNCHANGED : TARGET_LEFT_OUT;
		if (target->is_known)
			is_accepted &= target_stage(&push->context, target);
		else
			(void)printf("%s: not in the previous configuration, so it cannot be "
			             "rolled back: stop its daemon\n",
			             target->name);
	}
	return is_accepted;
}

/* Returns all members to the version `before`, which is NULL if this host does not have it. */
static void go_back(struct push *push, const struct version *before,
                    struct verification *verification)
{
	if (before == NULL) {
		(void)fputs("failoverd: config: cannot go back: this host has no copy of the "
		            "previous configuration; correct the configuration file and push it\n",
		            stderr);
		return;
	}
	(void)fputs("failoverd: config: going back to the previous configuration\n", stderr);
	if (push->edit != NULL) {
		discard_all(push);
		push->context.replaces = push->context.version->digest;
	}
	push->context.is_back = true;
	push->context.is_forced |= push->is_new; /* a push that fails retires no key */
	push->context.version = before;
	push->context.config_digest = version_meaning(before);
	if (!stage_again(push) || switch_all(push) != EXIT_DONE) {
		discard_all(push);
		(void)fputs("failoverd: config: not all members have gone back to the previous "
		            "configuration: `failoverd check --all` shows which differ.",
		            stderr);
		/* Print advice only for a plain push: a command that has made the edit gives its
		 * own. */
		(void)fputs(push->edit != NULL ? "\n" : " When the cause is fixed:\n\n", stderr);
		if (push->edit == NULL)
			print_command(push, has_switched_here(push) ? "push" : "rollback",
			              push->context.options->without, stderr);
		return;
	}
	const bool is_up = verification_wait_restored(verification);
	(void)fflush(stdout);
	(void)fprintf(stderr, "failoverd: config: the members use the previous configuration, %s",
	              is_up ? "and the roles are up again" : "but not all roles are up");
	if (push->edit == NULL)
		(void)fprintf(stderr, "; the configuration that failed is saved as %s.previous",
		              push->context.options->config);
	(void)fputc('\n', stderr);
}

/* Moves the owners to the end, so that a file that breaks the standbys stops nothing on an
 * owner. */
static void put_owners_last(struct push *push, const struct verification *verification)
{
	for (unsigned i = push->count, end = push->count; i-- > 0;) {
		const struct target target = push->targets[i];

		if (!verification_goes_last(verification, target.name))
			continue;
		memmove(&push->targets[i], &push->targets[i + 1], (--end - i) * sizeof target);
		push->targets[end] = target;
	}
}

static enum exit_code switch_and_verify(struct push *push, const struct version *before,
                                        struct verification *verification)
{
	for (unsigned i = 0; push->is_new && i < push->count; i++) {
		const struct target *target = &push->targets[i];

		if (target->differs && target->state != TARGET_LEFT_OUT &&
		    target_uses(&push->context, target, version_meaning(push->context.version)))
			verification_note_ahead(verification, target->name);
	}
	if (push->edit != NULL)
		verification_expect(verification, push->edit->role, push->edit->problems);
	put_owners_last(push, verification);
	push->verification = verification;
	const bool is_switched = switch_all(push) == EXIT_DONE;

	push->verification = NULL;
	if (is_switched && verification_wait(verification)) {
		print_left_out(push);
		return EXIT_DONE;
	}
	if (is_switched || push->edit != NULL || verification_has_failed(verification))
		go_back(push, before, verification);
	else
		print_states(push);
	return EXIT_REFUSED;
}

static bool is_used_here(const struct push *push, const struct version *version)
{
	const struct options *options = push->context.options;
	const uint64_t in_use = client_local_digest(options->run_dir, options->timeout, 0);

	return in_use != 0 && in_use == version_local_meaning(version);
}

/* Returns whether a member whose configuration differs from this host's uses `version`. */
static bool is_used_elsewhere(const struct push *push, const struct version *version)
{
	for (unsigned i = 0; i < push->count; i++) {
		const struct target *target = &push->targets[i];

		if (target->differs && target->state != TARGET_LEFT_OUT &&
		    target_uses(&push->context, target, version_meaning(version)))
			return true;
	}
	return false;
}

/* Reads the version that is about to be replaced: here or, if this host is ahead, on others. */
static bool find_replaced(const struct push *push, struct version *version)
{
	struct versions versions;
	const char *const paths[] = {versions.file, versions.applied, versions.previous};

	if (push->is_new) {
		if (applied_read(push->context.options, version))
			return true;
		(void)fputs("failoverd: config: warning: this host has no copy of the "
		            "configuration in use, and cannot go back to it if the new one fails\n",
		            stderr);
		return false;
	}
	if (versions_name(&versions, push->context.options->config, NULL) != CODE_OK)
		return false;
	for (size_t i = 0; i < sizeof paths / sizeof *paths; i++)
		if (version_read(paths[i], version, NULL) == CODE_OK &&
		    is_used_elsewhere(push, version))
			return true;
	return false;
}

/* Switches all members, once they have all staged the file, and verifies the roles. */
static enum exit_code commit(struct push *push)
{
	struct version *before = calloc(1, sizeof *before);
	const bool is_known = before != NULL && find_replaced(push, before);
	const struct version *after = push->context.version;
	struct verification *verification = verification_open(
	    push->context.options, VERIFY_CLUSTER, is_known ? before : NULL, after, push->is_new);
	const enum exit_code result =
	    verification == NULL ? EXIT_REFUSED
				 : switch_and_verify(push, is_known ? before : NULL, verification);

	push->context.version = after;
	verification_close(verification);
	free(before);
	return result;
}

/* Judges what concerns the whole cluster. Each member judges the rest when it stages the file. */
static enum exit_code check_roles(const struct push *push, const struct config *config)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	const enum exit_code result = client_status(push->context.options, &status);

	if (result != EXIT_DONE)
		return result;
	const struct edit_verdict verdict =
	    judge_edit(push->context.options, config, status, EDIT_DEADLOCK | EDIT_OUTAGE, NULL);

	if (verdict.objection == EDIT_ACCEPTED)
		return EXIT_DONE;
	(void)fprintf(stderr, "failoverd: config: %s; nothing was changed on any member\n",
	              verdict.why.text);
	return EXIT_REFUSED;
}

/* Runs the push. `config` is the loaded form of the version being pushed. */
static enum exit_code run(struct push *push, struct config *config)
{
	enum exit_code result = find_targets(push, &config->setup);

	if (result != EXIT_DONE)
		return result;
	push->is_new = !is_used_here(push, push->context.version);
	/* A rollback to the configuration that is already in use needs no check. */
	if (push->is_new || !push->context.is_back)
		result = check_roles(push, config);
	if (result == EXIT_DONE)
		result = stage_all(push);
	if (result != EXIT_DONE || push->context.options->dry_run)
		return result;
	result = push->edit == NULL || push->edit->before_switch(push->edit->context)
	             ? commit(push)
	             : EXIT_REFUSED;
	discard_all(push);
	return result;
}

/* Brings the file at `path` to all members. */
static enum exit_code bring(const struct options *options, const char *action, const char *path,
                            const char *invited)
{
	struct push *push = calloc(1, sizeof *push);
	struct version *version = calloc(1, sizeof *version);
	struct options source = *options;
	struct host *host = NULL;
	struct error error;
	enum exit_code result = EXIT_REFUSED;
	struct reach reach = {.transport = {"config", options->operands, options->operand_count}};

	source.config = path;
	if (push == NULL || version == NULL)
		(void)fputs("failoverd: config: out of memory\n", stderr);
	else if (version_read(path, version, &error) != CODE_OK)
		(void)fprintf(stderr, "failoverd: config: %s\n", error.text);
	else if ((result = host_open_for_daemon(&host, &source)) == EXIT_DONE &&
	         (result = reach_open(&reach, options, &host->config)) == EXIT_DONE) {
		push->action = action;
		push->invited = invited;
		push->context = (struct target_context){
		    .options = options,
		    .reach = &reach,
		    .version = version,
		    .is_back = strcmp(action, "rollback") == 0,
		    .is_private = option_is_set(options, &from_option) && file_is_private(path),
		    .is_forced = options->force,
		    .config_digest = host->config.setup.config_digest};
		result = run(push, &host->config);
	}
	reach_close(&reach, result);
	host_close(host);
	free(version);
	free(push);
	return result;
}

enum exit_code config_push_edit(const struct options *options, const struct push_edit *edit)
{
	struct push *push = calloc(1, sizeof *push);
	struct config *config = config_as_member(
	    config_of_text(edit->version->text, edit->version->length), options, edit->self);
	enum exit_code result = EXIT_REFUSED;

	if (push == NULL || config == NULL) {
		(void)fputs("failoverd: config: out of memory\n", stderr);
	} else {
		push->action = "push";
		push->edit = edit;
		push->context =
		    (struct target_context){.options = options,
		                            .reach = edit->reach,
		                            .version = edit->version,
		                            .config_digest = config->setup.config_digest,
		                            .replaces = edit->base->digest,
		                            .new_service = edit->service,
		                            .unfixed = edit->unfixed,
		                            .is_quiet = !options->dry_run,
		                            .problems = edit->problems};
		result = run(push, config);
	}
	free(config);
	free(push);
	return result;
}

static bool names_member(const struct options *options)
{
	return reach_is_possible(
	    &(struct transport){"config", options->operands, options->operand_count});
}

enum exit_code config_push(const struct options *options, const char *invited)
{
	return names_member(options) ? bring(options, "push", options->config, invited)
	                             : EXIT_USAGE;
}

const char *config_push_example(void)
{
	char program[FILE_PATH_BYTES];

	return console_remote_shell(program) ? "failoverd config push"
	                                     : "failoverd config push -- ssh root@%m";
}

static enum exit_code run_config_push(const struct options *options)
{
	const char *from = option_text(options, &from_option);

	if (from == NULL)
		return config_push(options, NULL);
	return names_member(options) ? bring(options, "push", from, NULL) : EXIT_USAGE;
}

static enum exit_code run_config_rollback(const struct options *options)
{
	struct versions versions;
	struct error error;
	const char *path = NULL;

	if (options->operand_count == 0)
		return config_rollback_here(options);
	if (!names_member(options))
		return EXIT_USAGE;
	if (versions_name(&versions, options->config, &error) == CODE_OK &&
	    applied_choose(options, &versions, &path, &error) == CODE_OK)
		return bring(options, "rollback", path, NULL);
	(void)fprintf(stderr, "failoverd: config: %s\n", error.text);
	return EXIT_REFUSED;
}

enum exit_code config_prepare(const struct options *options, const char *caller,
                              struct config *config)
{
	struct options trial = *options;
	struct reload_plan plan;
	struct error error;
	const enum code code = reload_plan_make(&plan, options, config, 0, &error);
	const bool is_current = plan.is_current;

	reload_plan_clear(&plan);
	if (code != CODE_OK)
		return client_failed(caller, &error);
	if (!is_current) {
		(void)fprintf(
		    stderr,
		    "failoverd: %s: %s has changes that are not in use, and this command would "
		    "send them to all members: `failoverd config push` or `rollback` first\n",
		    caller, options->config);
		return EXIT_REFUSED;
	}
	(void)puts("Checking that every member can be reached");
	trial.dry_run = true;
	return config_push(&trial, NULL);
}

const struct subcommand command_config_push = {
    .name = "config push",
    .operands = "[-- COMMAND WORD...]",
    .most = OPERANDS_MAX,
    .options = {&from_option, &option_dry_run, &option_force, &option_without, &option_by_hand,
                HOST_OPTIONS, &option_timeout},
    .run = run_config_push,
    .summary = "send this host's configuration to all members, or none",
    .details = "COMMAND reaches a member, with %m replaced by its name: -- ssh root@%m. All "
	       "members check the file first, and then switch one after the other.\n" REACH_HELP,
};

const struct subcommand command_config_rollback = {
    .name = "config rollback",
    .operands = "[-- COMMAND WORD...]",
    .most = OPERANDS_MAX,
    .options = {&option_dry_run, &option_force, &option_without, HOST_OPTIONS, &option_timeout},
    .run = run_config_rollback,
    .summary = "return to the previous configuration",
    .details = "Works like `config push`. Without COMMAND, only this host rolls back.",
};
