/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Releases what an earlier incarnation of this daemon left on this host, before the loop runs.
 * Addresses first, as in every release. How anything ends is its kind's.
 */
#include "daemon/resource/clean.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/type.h"
#include "daemon/enforce/validate.h"
#include "daemon/platform/files.h"
#include "daemon/platform/network.h"
#include "daemon/resource/cleaning.h"
#include "daemon/resource/run_file.h"
#include "daemon/resource/run_tracking.h"
#include "daemon/resource/task.h"
#include "daemon/resource/unknown.h"

enum { LINE_BYTES = 256 };

static const struct span KILL_LIMIT = {5 * 1000000000LL};
static const struct span GLANCE_LIMIT = {20 * 1000000LL};

void clean_report(const struct cleaning *cleaning, const char *resource, const char *what)
{
	char line[LINE_BYTES + NAME_BYTES + 64];
	snprintf(line, sizeof line, "resource %s: an earlier daemon left %s", resource, what);
	cleaning->asked->report(cleaning->asked->context, line);
}

enum code clean_child(const struct cleaning *cleaning, const struct leftover *leftover,
                      struct error *error)
{
	char mark[LEDGER_MARK_BYTES], detail[LINE_BYTES];
	ledger_mark(mark, leftover->resource);
	bool was_there = false;
	enum code code = platform_child_end(&leftover->child, mark, KILL_LIMIT, &was_there, error);
	if (code != CODE_OK)
		return error_wrap(error, "resource %s", leftover->resource);
	if (!was_there)
		return CODE_OK;
	snprintf(detail, sizeof detail, "process %lld: killed", (long long)leftover->child.pid);
	clean_report(cleaning, leftover->resource, detail);
	return CODE_OK;
}

/* One that hangs in a dead disk must neither hold up nor end the daemon. */
enum code clean_quietly(const struct cleaning *cleaning, const struct leftover *leftover,
                        struct error *error)
{
	char mark[LEDGER_MARK_BYTES];
	bool was_there = false;
	ledger_mark(mark, leftover->resource);
	if (cleaning->asked->adopted == NULL)
		return platform_child_end(&leftover->child, mark, KILL_LIMIT, &was_there, error) ==
		               CODE_OK
		           ? CODE_OK
		           : error_wrap(error, "resource %s", leftover->resource);
	(void)platform_child_end(&leftover->child, mark, GLANCE_LIMIT, &was_there, error);
	return CODE_OK;
}

/* It may run beside the next owner. If it hangs in a dead disk, it must not keep this daemon from
 * renewing the leases of other roles. */
static enum code clean_after_stop(const struct cleaning *cleaning, const struct leftover *leftover,
                                  struct error *error)
{
	char mark[LEDGER_MARK_BYTES];
	bool was_there = false;
	ledger_mark(mark, leftover->resource);
	if (platform_child_end(&leftover->child, mark, GLANCE_LIMIT, &was_there, error) != CODE_OK)
		clean_report(cleaning, leftover->resource, "a process: killed, and not gone yet");
	else if (was_there)
		clean_report(cleaning, leftover->resource, "a process: killed");
	return CODE_OK;
}

/* Neither is adopted, for its exit status would be lost: it is run again. */
const struct resource_part hook_parts[] = {
    {"before-start", .is_in_ledger = true, .kind = LEDGER_CHILD, .has_output = true,
     .end = clean_child},
    {"after-stop", .has_output = true, .end = clean_after_stop},
    {.what = NULL},
};

/* Another id proves no other boot: in a container, the sandbox of the daemon shows that of the
 * host, and a shell that of the container (seen with systemd 252). */
static bool is_of_this_boot(const struct cleaning *cleaning, const struct leftover *leftover)
{
	const struct platform_places *places = platform_places();
	if (places->boot_empties_run_dir && strcmp(cleaning->site.run_dir, places->run_dir) == 0)
		return true;
	return memcmp(&leftover->boot, &cleaning->site.boot, sizeof leftover->boot) == 0;
}

uint8_t clean_adopting_role(const struct cleaning *cleaning, const struct leftover *leftover)
{
	const struct setup *setup = &cleaning->config->setup;
	const uint64_t *adopted = cleaning->asked->adopted;
	uint8_t r = 0;
	while (r < setup->role_count && strcmp(setup->roles[r].name, leftover->role) != 0)
		r++;
	if (adopted == NULL || r == setup->role_count || !is_of_this_boot(cleaning, leftover))
		return ROLES_MAX;
	return adopted[r] != 0 && setup_role_lists(&setup->roles[r], setup->self) ? r : ROLES_MAX;
}

static bool is_adopted(const struct cleaning *cleaning, const struct resource_part *part,
                       const struct leftover *leftover)
{
	return part->is_adopted && clean_adopting_role(cleaning, leftover) < ROLES_MAX;
}

/* Without it nobody can tell what the commands of a script say. */
static bool is_of_known_type(const struct leftover *leftover)
{
	enum resource_type type;
	return leftover->type[0] == '\0' ||
	       (type_find(leftover->type, &type) && resource_kind(type)->dialect != NULL);
}

static const struct resource_part *part_among(const struct resource_part *part, const char *name,
                                              const struct leftover *leftover)
{
	for (; part->what != NULL; part++)
		if (leftover_is(name, part->what, leftover->resource))
			return part;
	return NULL;
}

const struct resource_part *clean_part_of(const char *name, const struct leftover *leftover)
{
	if (!is_of_known_type(leftover))
		return NULL;
	const struct resource_part *part = part_among(probe_parts, name, leftover);
	if (part == NULL)
		part = part_among(hook_parts, name, leftover);
	if (part == NULL)
		part = part_among(unknown_parts, name, leftover);
	for (enum resource_type i = 0; part == NULL && i < RESOURCE_TYPES; i++)
		part = part_among(resource_kind(i)->parts, name, leftover);
	return part;
}

/* Nothing outlives a boot. */
static enum code clean_unknown(const struct cleaning *cleaning, const char *name,
                               const struct leftover *leftover, struct error *error)
{
	if (is_of_this_boot(cleaning, leftover))
		return error_set(
		    error, CODE_DAMAGED,
		    "%s/%s: this version does not know such a record; end by hand what "
		    "resource %s has running on this host, then delete the file",
		    cleaning->site.run_dir, name, leftover->resource);
	leftover_forget_file(cleaning->site.run_dir, name);
	return CODE_OK;
}

/* A script is vetted when it is stopped. */
static bool may_be_forged(const struct cleaning *cleaning, const struct resource_part *part,
                          const struct leftover *leftover, struct error *why)
{
	const struct validation validation = {cleaning->site.run_dir, cleaning->config};
	const enum ledger_kind kind = part->is_in_ledger ? part->kind : LEDGER_COMMAND;
	return kind != LEDGER_SCRIPT && part != unknown_parts &&
	       is_of_this_boot(cleaning, leftover) &&
	       validate_target(&validation, kind, leftover->resource, &leftover->child, why) !=
	           CODE_OK;
}

/* A process in doubt may be a real leftover: its record stays, and the cleaning fails once it has
 * ended the rest. */
static bool is_in_doubt(struct cleaning *cleaning, const char *name,
                        const struct resource_part *part, const struct leftover *leftover)
{
	struct error why;
	if (!may_be_forged(cleaning, part, leftover, &why))
		return false;
	error_set(&cleaning->doubt, why.code, "%s; stop the resource by hand, then delete %s/%s",
	          why.text, cleaning->site.run_dir, name);
	return true;
}

/* *error says why the thing was not ended. The cleaning fails once it has ended the rest. */
static enum code give_up(struct cleaning *cleaning, const char *name, const char *resource,
                         const char *role, struct error *error)
{
	cleaning->doubt = *error;
	return unknown_record(cleaning->asked, &cleaning->site, name, resource, role,
	                      cleaning->doubt.text, error);
}

static enum code clean_record(void *context, const char *name, const struct leftover *leftover,
                              struct error *error)
{
	struct cleaning *cleaning = context;
	const struct resource_part *part = clean_part_of(name, leftover);
	enum code code = CODE_OK;
	if (part == NULL)
		return clean_unknown(cleaning, name, leftover, error);
	cleaning->kinds |= 1U << leftover->kind;
	if ((enum leftover_kind)leftover->kind != cleaning->kind ||
	    is_in_doubt(cleaning, name, part, leftover) || is_adopted(cleaning, part, leftover))
		return CODE_OK;
	if (is_of_this_boot(cleaning, leftover) && part->end == NULL)
		return error_set(error, CODE_DAMAGED,
		                 "resource %s may still run: stop it by hand, then delete %s/%s",
		                 leftover->resource, cleaning->site.run_dir, name);
	if (is_of_this_boot(cleaning, leftover) && part->end_all != NULL &&
	    cleaning->scripts != NULL && cleaning->script_count < CONFIG_RESOURCES_MAX) {
		cleaning->scripts[cleaning->script_count++] = *leftover;
		cleaning->script_part = part;
		return CODE_OK;
	}
	if (is_of_this_boot(cleaning, leftover))
		code = part->end(cleaning, leftover, error);
	if (code == CODE_OK)
		run_tracking_forget_part(&cleaning->site, part, leftover->resource);
	else if (cleaning->asked->adopted != NULL)
		return give_up(cleaning, name, leftover->resource, leftover->role, error);
	return code;
}

static enum code stop_scripts(struct cleaning *cleaning, struct error *error)
{
	bool are_down[CONFIG_RESOURCES_MAX] = {false};
	const size_t count = cleaning->script_count;
	const struct resource_part *part = cleaning->script_part;
	const enum code code = part->end_all(cleaning, cleaning->scripts, count, are_down, error);
	for (size_t i = 0; i < count; i++)
		if (are_down[i])
			run_tracking_forget_part(&cleaning->site, part,
			                         cleaning->scripts[i].resource);
	cleaning->script_count = 0;
	return code;
}

static enum code note_address(void *context, const char *name, const struct leftover *leftover,
                              struct error *error)
{
	struct cleaning *cleaning = context;
	(void)name, (void)error;
	if (leftover->kind == LEFTOVER_ADDRESS &&
	    clean_adopting_role(cleaning, leftover) < ROLES_MAX &&
	    cleaning->adopted_address_count < CONFIG_RESOURCES_MAX)
		cleaning->adopted_addresses[cleaning->adopted_address_count++] =
		    leftover->address.address;
	return CODE_OK;
}

/* Also what has no record. */
static enum code sweep(struct cleaning *cleaning, struct error *error)
{
	const struct config *config = cleaning->config;
	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct config_resource *resource = &config->resources[i];
		const struct resource_ops *ops = resource_kind(resource->type);
		struct leftover known;
		if (ops->sweep == NULL || ops->sweep(cleaning, resource, error) == CODE_OK)
			continue;
		const enum code code = error_wrap(error, "resource %s", resource->name);
		if (cleaning->asked->adopted == NULL)
			return code;
		if (leftover_find(cleaning->site.run_dir, unknown_parts->what, resource->name,
		                  &known, NULL) != CODE_OK &&
		    give_up(cleaning, NULL, resource->name, NULL, error) != CODE_OK)
			return error->code;
	}
	return CODE_OK;
}

struct search {
	struct cleaning cleaning;
	struct runner_remains *remains;
};

static enum code note_role(void *context, const char *name, const struct leftover *leftover,
                           struct error *error)
{
	const struct search *search = context;
	struct runner_remains *remains = search->remains;
	const struct resource_part *part = clean_part_of(name, leftover);
	const uint64_t role = name_id(leftover->role);
	uint8_t at = 0;
	(void)error;
	if (part == NULL || part->matches == NULL || leftover->kind == LEFTOVER_ADDRESS ||
	    !is_of_this_boot(&search->cleaning, leftover))
		return CODE_OK;
	while (at < remains->count && remains->roles[at].role != role)
		at++;
	if (at < remains->count || at == ROLES_MAX)
		return CODE_OK;
	remains->roles[remains->count].role = role;
	memcpy(remains->roles[remains->count].name, leftover->role, NAME_BYTES);
	remains->roles[remains->count++].epoch = leftover->epoch > 0 ? leftover->epoch : 1;
	return CODE_OK;
}

static enum code sift_record(void *context, const char *name, const struct leftover *leftover,
                             struct error *error)
{
	const struct cleaning *cleaning = context;
	const struct resource_part *part = clean_part_of(name, leftover);
	struct error why;
	if (part == NULL && is_of_this_boot(cleaning, leftover))
		error_set(&why, CODE_DAMAGED, "this version does not know the record %s", name);
	else if (part == NULL || !may_be_forged(cleaning, part, leftover, &why))
		return CODE_OK;
	return unknown_record(cleaning->asked, &cleaning->site, name, leftover->resource,
	                      leftover->role, why.text, error);
}

static enum code sift_damaged(void *context, const char *name, const char *resource,
                              struct error *error)
{
	const struct cleaning *cleaning = context;
	char why[LINE_BYTES];
	snprintf(why, sizeof why, "the record %s is damaged", name);
	return unknown_record(cleaning->asked, &cleaning->site, name, resource, NULL, why, error);
}

enum code runner_sift(const struct runner_cleaning *asked, struct error *error)
{
	struct cleaning cleaning;
	enum code code = clean_begin(&cleaning, asked, error);
	if (code == CODE_OK)
		code =
		    run_records_sift(asked->run_dir, sift_record, sift_damaged, &cleaning, error);
	clean_end(&cleaning);
	return code;
}

void runner_find_remains(const char *run_dir, struct runner_remains *remains)
{
	struct search search = {.cleaning.site.run_dir = run_dir, .remains = remains};
	struct error error;
	remains->count = 0;
	if (platform_boot(&search.cleaning.site.boot, &error) == CODE_OK)
		(void)run_records_read(run_dir, note_role, &search, &error);
}

enum code clean_begin(struct cleaning *cleaning, const struct runner_cleaning *asked,
                      struct error *error)
{
	const struct setup *setup = &asked->config->setup;
	*cleaning = (struct cleaning){
	    .asked = asked,
	    .config = asked->config,
	    .site = {.config = asked->config,
	             .run_dir = asked->run_dir,
	             .memory = asked->memory,
	             .node = setup->members[setup->self].name},
	};
	enum code code = platform_boot(&cleaning->site.boot, error);
	return code == CODE_OK ? network_open(&cleaning->site.network, error) : code;
}

void clean_end(struct cleaning *cleaning)
{
	network_close(cleaning->site.network);
}

enum code runner_clean(const struct runner_cleaning *asked, struct error *error)
{
	struct cleaning cleaning;
	/* Processes of a script before its stop command: as in a release, commands under way are
	 * ended for `stop` to run alone. */
	static const enum leftover_kind order[] = {LEFTOVER_ADDRESS, LEFTOVER_CHILD,
	                                           LEFTOVER_SCRIPT, LEFTOVER_UNKNOWN};
	enum code code = clean_begin(&cleaning, asked, error);
	if (asked->force_for.ns > 0) /* without the memory they are stopped one by one */
		cleaning.scripts = calloc(CONFIG_RESOURCES_MAX, sizeof *cleaning.scripts);
	run_file_discard_all(asked->run_dir);
	/* A damaged record is reported below, when the addresses are gone. */
	(void)run_records_read(asked->run_dir, note_address, &cleaning, &(struct error){0});
	if (code == CODE_OK)
		code = sweep(&cleaning, error);
	for (size_t i = 0; code == CODE_OK && i < sizeof order / sizeof order[0]; i++) {
		cleaning.kind = order[i];
		/* The first pass has seen them all. */
		if (i == 0 || (cleaning.kinds & 1U << order[i]) != 0)
			code = run_records_read(asked->run_dir, clean_record, &cleaning, error);
		if (cleaning.script_count > 0 && stop_scripts(&cleaning, error) != CODE_OK)
			code = error->code;
	}
	free(cleaning.scripts);
	clean_end(&cleaning);
	if (code == CODE_OK && cleaning.doubt.code != CODE_OK)
		return error_set(error, cleaning.doubt.code, "%s", cleaning.doubt.text);
	return code;
}
