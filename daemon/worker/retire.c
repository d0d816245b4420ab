/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The configuration is saved in printed form, without fence agents: a retired role fences no node,
 * and the agents' options may hold secrets. Each retired role has a copy of the last configuration
 * that listed this node for the role, so any number of reloads may follow before the role is down.
 */
#include "daemon/worker/retire.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/load.h"
#include "config/print.h"
#include "config/reload.h"
#include "daemon/child/account.h"
#include "daemon/enforce/validate.h"
#include "daemon/io/file.h"
#include "daemon/io/log.h"
#include "daemon/io/run_file.h"
#include "daemon/platform/platform.h"
#include "daemon/resource/engine/runner.h"
#include "proto/member.h"

static const char NAME[] = "running.ini";
enum { COPY_NAME_BYTES = 40 };

/* Working memory for loading a configuration; too large for the stack. */
struct work {
	struct config config;
	struct findings findings;
	char text[CONFIG_FILE_BYTES];
	size_t length;
};

static bool has_claim(const struct kept_role *role)
{
	return role->claim == CLAIM_HOLDING || role->claim == CLAIM_RELEASING;
}

static bool is_listed(const struct setup *setup, uint64_t id)
{
	uint8_t r = setup_role_of(setup, id);
	return r < setup->role_count && setup_role_lists(&setup->roles[r], setup->self);
}

static enum code read_before(struct work *work, const char *run_dir, const char *name,
                             struct error *error)
{
	char path[FILE_PATH_BYTES];
	const enum code code = file_path(path, run_dir, name, error);
	return code != CODE_OK ? code
	                       : file_read_own(path, (uint8_t *)work->text, sizeof work->text,
	                                       &work->length, error);
}

/* Parses the saved configuration with this member's per-node values, unless the member had another
 * key then. */
static enum code load_before(struct work *work, const struct config *now, struct error *error)
{
	const struct public_key *self = &now->members[now->setup.self].keys[0];
	if (config_load(work->text, work->length, self, &work->config, &work->findings) !=
	        CODE_OK &&
	    config_load(work->text, work->length, NULL, &work->config, &work->findings) != CODE_OK)
		return error_set(error, CODE_DAMAGED, "%s: %s", NAME, work->findings.items[0].text);
	(void)account_fill(&work->config, 0, NULL, NULL);
	return CODE_OK;
}

static void name_copy(char name[COPY_NAME_BYTES], uint64_t role)
{
	(void)snprintf(name, COPY_NAME_BYTES, "retired.%016" PRIx64 ".ini", role);
}

/* Loads the saved configuration file `name`. Returns CODE_NOT_FOUND if that file does not list this
 * member for the role. */
static enum code load_with_role(struct work *work, const struct config *config, const char *run_dir,
                                const char *name, uint64_t role, struct error *error)
{
	struct setup *before = &work->config.setup;
	enum code code = read_before(work, run_dir, name, error);
	if (code == CODE_OK)
		code = load_before(work, config, error);
	if (code != CODE_OK)
		return code;
	const uint8_t self = setup_member_of(before, config->setup.members[config->setup.self].id);
	const uint8_t r = setup_role_of(before, role);
	return r < before->role_count && setup_role_lists(&before->roles[r], self)
	           ? CODE_OK
	           : error_set(error, CODE_NOT_FOUND,
	                       "no saved copy of the configuration lists this node for the role");
}

/* Adds the retired role to `config`, and leaves the configuration text that defines the role in
 * `work`. */
static enum code add_retired(struct config *config, struct work *work, const char *run_dir,
                             uint64_t role, struct error *error)
{
	char name[COPY_NAME_BYTES];
	name_copy(name, role);
	if (load_with_role(work, config, run_dir, NAME, role, error) != CODE_OK &&
	    load_with_role(work, config, run_dir, name, role, &(struct error){0}) != CODE_OK)
		return error->code;
	return config_retire(config, &work->config, setup_role_of(&work->config.setup, role))
	           ? CODE_OK
	           : error_set(error, CODE_TOO_LARGE,
	                       "the configuration already has the maximum number of roles");
}

void retire_preview(struct config *config, const char *run_dir, uint64_t role)
{
	struct work *work = is_listed(&config->setup, role) ? NULL : calloc(1, sizeof *work);
	if (work != NULL)
		(void)add_retired(config, work, run_dir, role, &(struct error){0});
	free(work);
}

static enum code copy_path(char path[FILE_PATH_BYTES], const char *run_dir, uint64_t role,
                           struct error *error)
{
	char name[COPY_NAME_BYTES];
	name_copy(name, role);
	return file_path(path, run_dir, name, error);
}

/* Adds a retired role whose definition is lost. The role has no resources, order or hook; whatever
 * it has running is stopped according to the run records. */
static bool add_by_name(const struct retire_settings *settings, struct work *work, uint64_t role)
{
	struct setup *before = &work->config.setup;
	struct cleanup_remains remains;
	cleanup_find_remains(settings->run_dir, &remains);
	memset(&work->config, 0, sizeof work->config);
	for (uint8_t i = 0; i < remains.count; i++) {
		if (remains.roles[i].role != role)
			continue;
		before->role_count = 1;
		before->roles[0].id = role;
		memcpy(before->roles[0].name, remains.roles[i].name, NAME_BYTES);
		return config_retire(settings->config, &work->config, 0);
	}
	return false;
}

static void retire_role(struct retire *retire, struct work *work, uint64_t role)
{
	const struct retire_settings *settings = &retire->settings;
	const struct setup *setup = &settings->config->setup;
	char name[COPY_NAME_BYTES];
	struct error error;
	/* A saved configuration that another user can write is not used, because its commands would
	 * run with this process's rights. */
	const enum code code =
	    validation_is_needed(settings->run_dir)
		? error_set(&error, CODE_DENIED,
	                    "another user can write the saved configuration %s", NAME)
		: add_retired(settings->config, work, settings->run_dir, role, &error);
	if (code != CODE_OK) {
		log_write(settings->log, LEVEL_WARNING,
		          "a role that is up here is no longer in the configuration, and its "
		          "definition is not available (%s): stopping its resources as recorded "
		          "when they were started",
		          error.text);
		if (!add_by_name(settings, work, role))
			return;
	}
	const uint8_t r = setup_role_of(setup, role);
	retire->roles |= UINT64_C(1) << r;
	if (code != CODE_OK)
		return;
	log_write(settings->log, LEVEL_WARNING,
	          "%s: up here, but the configuration no longer lets this node own the role: "
	          "stopping it in order, as in a move",
	          setup->roles[r].name);
	name_copy(name, role);
	if (run_file_replace(settings->run_dir, name, work->text, work->length, &error) != CODE_OK)
		log_write(settings->log, LEVEL_WARNING, "%s", error.text);
}

static void retire_if_unlisted(struct retire *retire, uint64_t role)
{
	struct work *work =
	    is_listed(&retire->settings.config->setup, role) ? NULL : calloc(1, sizeof *work);
	if (work != NULL)
		retire_role(retire, work, role);
	free(work);
}

void retire_load(struct retire *retire, const struct kept *kept)
{
	const struct cleanup_remains *remains = retire->settings.remains;
	for (uint8_t i = 0; kept != NULL && i < kept->role_count; i++)
		if (has_claim(&kept->roles[i]))
			retire_if_unlisted(retire, kept->roles[i].role);
	for (uint8_t i = 0; i < remains->count; i++)
		retire_if_unlisted(retire, remains->roles[i].role);
}

/* Warns if the new configuration cuts members off from each other, which a manual restart does not
 * check. */
static void warn_of_cuts(const struct config *config, struct log *log, struct work *before)
{
	char why[CUT_OFF_WHY_BYTES];
	struct error error;

	if (load_before(before, config, &error) != CODE_OK)
		return;
	for (uint8_t i = 0; i < config->setup.member_count; i++)
		if (cut_off_is(&before->config, config, i, why))
			log_write(log, LEVEL_WARNING, "%s", why);
}

/* Returns whether the saved copy of the configuration is up to date. If it is not, warns if the
 * change cuts members off. */
static bool compare_with_copy(const struct config *config, const struct retire_settings *settings,
                              const struct work *fresh)
{
	struct work *work = calloc(1, sizeof *work);
	struct error error;
	const bool is_read =
	    work != NULL && read_before(work, settings->run_dir, NAME, &error) == CODE_OK;
	const bool is_same = is_read && work->length == fresh->length &&
	                     memcmp(work->text, fresh->text, fresh->length) == 0;

	if (is_read && !is_same)
		warn_of_cuts(config, settings->log, work);
	free(work);
	return is_same;
}

static enum code retire_save(const struct config *config, const struct retire_settings *settings,
                             struct error *error)
{
	struct work *work = calloc(1, sizeof *work);
	enum code code;
	if (work == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	config_copy(&work->config, config);
	work->config.fence_count = 0;
	/* without fence agents, the copy would otherwise be refused */
	work->config.two_node &= !config->setup.is_pair;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		work->config.setup.roles[r].fences = work->config.setup.roles[r].on_proof = false;
	code = config_print(&work->config, work->text, sizeof work->text, &work->length, error);
	if (code == CODE_OK && !compare_with_copy(config, settings, work))
		code = run_file_replace(settings->run_dir, NAME, work->text, work->length, error);
	free(work);
	return code == CODE_OK
	           ? code
	           : error_wrap(error, "cannot save a copy of the running configuration");
}

static bool is_here(const struct retire *retire, uint8_t role)
{
	struct role_view view;
	if (!retire->settings.config->setup.roles[role].retired)
		return false;
	member_view_role(retire->settings.member, role, platform_now(), &view);
	return view.claim != CLAIM_NONE;
}

void retire_open(struct retire *retire, const struct retire_settings *settings,
                 const struct config *file, const struct kept *kept)
{
	struct error error;
	retire->settings = *settings;
	retire_load(retire, kept);
	if (settings->is_kept && retire_save(file, settings, &error) != CODE_OK)
		log_write(settings->log, LEVEL_WARNING, "%s", error.text);
}

void retire_update(struct retire *retire)
{
	char path[FILE_PATH_BYTES];
	for (uint8_t r = 0; r < ROLES_MAX && retire->roles >> r != 0; r++) {
		if ((retire->roles >> r & 1) == 0 || is_here(retire, r))
			continue;
		retire->roles &= ~(UINT64_C(1) << r);
		if (copy_path(path, retire->settings.run_dir,
		              retire->settings.config->setup.roles[r].id, NULL) == CODE_OK)
			file_remove(path);
	}
}
