/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The drop-ins that reserve units. Their condition is that a run record of the unit's role exists:
 * the daemon writes it before a start, and removes it when the stop is proven, and a boot begins
 * without any. Unlike ExecCondition=, such a condition suits every type of unit, runs nothing in
 * the unit's sandbox, and does not trigger ExecStopPost=. systemd tests it only at a start.
 *
 * The record of any unit of the role counts, because one unit may pull in another that the role
 * lists later. A unit whose condition fails still pulls in its dependencies, so those that stop
 * with it are reserved too. systemd 254 and newer test no condition for Restart=, so a unit that
 * the guard has killed is kept down by its exit status.
 */
#include "daemon/platform/service_reserve.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/role.h"
#include "config/service.h"
#include "daemon/platform/linux/process/spawn.h"
#include "daemon/platform/linux/service/unit_file.h"
#include "daemon/platform/linux/service/unit_start.h"

enum { CLAIMS_MAX = 1024, PATH_BYTES = 1024, RELOAD_WAIT_S = 60 };

/* Has the text of all drop-ins, to tell whether they are current. */
#define SUMMARY "failoverd.summary"

enum origin {
	BY_SERVICE,    /* a resource of type service names the unit */
	BY_SCRIPT,     /* a script starts and stops the unit by its name */
	BY_TRIGGER,    /* a claimed timer, socket or path starts the unit */
	BY_DEPENDENCY, /* the unit stops with a claimed unit, or a resource mounts its directory */
};

/* One resource's use of one unit. */
struct claim {
	char unit[CONFIG_UNIT_BYTES];
	enum origin origin;
	const struct claim *parent; /* the claim that leads to this one, or NULL */
	const struct config *config;
	const struct config_resource *resource;
};

struct claims {
	struct claim next; /* what `add` makes a claim from */
	size_t count;
	struct claim all[CLAIMS_MAX];
};

/* --- finding the units */

static void add(void *context, const char *name)
{
	struct claims *claims = context;
	struct claim made = claims->next;

	if (claims->count == CLAIMS_MAX || unit_parse(name, made.unit, NULL) != CODE_OK ||
	    unit_type_of(made.unit) == UNIT_OTHER)
		return;
	for (size_t i = 0; i < claims->count; i++)
		if (claims->all[i].resource == made.resource &&
		    strcmp(claims->all[i].unit, made.unit) == 0)
			return;
	claims->all[claims->count++] = made;
}

struct search {
	const char *unit;
	bool is_found;
};

static void compare(void *context, const char *name)
{
	struct search *search = context;
	char unit[CONFIG_UNIT_BYTES];

	search->is_found |=
	    unit_parse(name, unit, NULL) == CODE_OK && strcmp(unit, search->unit) == 0;
}

/* A script may also restart a unit that every node needs, which its stop command leaves alone. */
static void add_if_stopped(void *context, const char *name)
{
	struct claims *claims = context;
	char unit[CONFIG_UNIT_BYTES] = "";
	struct search search = {.unit = unit};

	if (unit_parse(name, unit, NULL) == CODE_OK)
		units_stopped_by(&claims->next.resource->stop, compare, &search);
	if (search.is_found)
		add(claims, unit);
}

static void add_if_follower(void *context, const char *name)
{
	static const char *const keys[] = {"PartOf", "BindsTo", "Requires", "Requisite",
	                                   "StopPropagatedFrom"};
	struct claims *claims = context;
	struct search search = {.unit = claims->next.parent->unit};

	for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
		unit_file_words(name, keys[i], compare, &search);
	if (search.is_found)
		add(claims, name);
}

/* A script may only remount a file system that every node needs. */
static bool unmounts(const struct config_resource *resource)
{
	const char *program = strrchr(resource->stop.words, '/');

	return resource->type != RESOURCE_SCRIPT ||
	       (program != NULL && strcmp(program, "/umount") == 0);
}

static void add_resource(struct claims *claims, const struct config *config,
                         const struct config_resource *resource)
{
	char mount[CONFIG_UNIT_BYTES];

	claims->next = (struct claim){.config = config, .resource = resource};
	if (resource->unit[0] != '\0') {
		add(claims, resource->unit);
	} else if (unit_mounted_by(resource, mount) && unmounts(resource)) {
		claims->next.origin = BY_DEPENDENCY;
		add(claims, mount);
	} else if (resource->type == RESOURCE_SCRIPT) {
		claims->next.origin = BY_SCRIPT;
		services_named(&resource->start, add_if_stopped, claims);
	}
}

static void add_dependents(struct claims *claims, const struct claim *parent)
{
	char triggered[SERVICE_ID_BYTES];

	claims->next = *parent;
	claims->next.parent = parent;
	claims->next.origin = BY_TRIGGER;
	if (unit_type_of(parent->unit) == UNIT_TRIGGER && parent->origin != BY_DEPENDENCY) {
		unit_file_triggered(parent->unit, triggered);
		add(claims, triggered);
	}
	claims->next.origin = BY_DEPENDENCY;
	unit_file_wants(parent->unit, add_if_follower, claims);
}

static bool has_claim(const struct claims *claims, const char *unit)
{
	for (size_t i = 0; unit != NULL && i < claims->count; i++)
		if (strcmp(claims->all[i].unit, unit) == 0)
			return true;
	return false;
}

/* Returns the claims, which the caller frees, or NULL for lack of memory. No more unit files are
 * read once `sought`, which may be NULL, has a claim. */
static struct claims *find_claims(const struct reserving *reserving, const char *sought)
{
	struct claims *claims = calloc(1, sizeof *claims);

	for (size_t c = 0; claims != NULL && c < reserving->count; c++) {
		const struct config *config = reserving->configs[c];
		const struct setup *setup = &config->setup;

		if (setup->self == NO_MEMBER || !setup->members[setup->self].is_node)
			continue;
		for (uint8_t i = 0; i < config->resource_count; i++)
			if (roles_listing(config, i) != 0)
				add_resource(claims, config, &config->resources[i]);
	}
	for (size_t i = 0; claims != NULL && i < claims->count && !has_claim(claims, sought); i++)
		add_dependents(claims, &claims->all[i]);
	return claims;
}

/* --- what the claims ask of a unit */

static bool is_barred(const struct claims *claims, const char *unit)
{
	bool is_claimed = false;

	for (const struct claim *one = claims->all; one < claims->all + claims->count; one++) {
		if (strcmp(one->unit, unit) != 0)
			continue;
		if (one->resource->everywhere || one->resource->stray != STRAY_STOP)
			return false;
		is_claimed = true;
	}
	return is_claimed;
}

/* Only a resource of type service waits until the unit's control group is empty. */
static bool needs_kill_mode(const struct claim *claim)
{
	const struct config_resource *resource = claim->resource;
	char mode[SERVICE_ID_BYTES];

	if (resource->type != RESOURCE_SCRIPT || claim->origin == BY_DEPENDENCY ||
	    resource->everywhere || resource->accepts_overlap ||
	    unit_type_of(claim->unit) != UNIT_SERVICE)
		return false;
	unit_file_value(claim->unit, "KillMode", mode);
	return strcmp(mode, "process") == 0 || strcmp(mode, "none") == 0;
}

/* Returns whether the resource of `other` runs only where a role of `claim` runs. */
static bool is_sibling(const struct claim *claim, const struct claim *other)
{
	const struct config *config = claim->config;

	return other->config == config && other->parent == NULL && !other->resource->everywhere &&
	       (roles_listing(config, (uint8_t)(other->resource - config->resources)) &
	        ~roles_listing(config, (uint8_t)(claim->resource - config->resources))) == 0;
}

static void print_condition(FILE *out, const struct claims *claims, const char *unit)
{
	const struct claim *end = claims->all + claims->count;
	const char *before = "[Unit]\nConditionPathExistsGlob=/run/{";

	for (const struct claim *one = claims->all; one < end; one++) {
		if (strcmp(one->unit, unit) != 0)
			continue;
		(void)fprintf(out, "%sfailoverd-allow.%s", before, one->resource->name);
		before = ",";
		for (const struct claim *other = claims->all; other < end; other++)
			if (is_sibling(one, other))
				(void)fprintf(out, ",failoverd/left.script.%s",
				              other->resource->name);
	}
	(void)fputs("}\n", out);
}

static void print_settings(FILE *out, const struct claim *claim)
{
	if (claim->resource->everywhere || claim->origin == BY_DEPENDENCY)
		return;
	/* The time of the last run is stored on each node, which knows nothing of the other's. */
	if (strcmp(strrchr(claim->unit, '.'), ".timer") == 0)
		(void)fputs("[Timer]\nPersistent=false\n", out);
	if (claim->resource->type == RESOURCE_SERVICE && unit_type_of(claim->unit) == UNIT_SERVICE)
		(void)fputs("[Service]\nRestartPreventExitStatus=SIGKILL\n", out);
	if (claim->resource->type == RESOURCE_SCRIPT && claim->origin == BY_TRIGGER)
		(void)fprintf(out, "[Unit]\nStopPropagatedFrom=%s\n", claim->parent->unit);
	if (needs_kill_mode(claim))
		(void)fputs("[Service]\nKillMode=mixed\n", out);
}

static void print_drop_in(FILE *out, const struct claims *claims, const char *unit)
{
	(void)fprintf(out, "# failoverd runs %s: see failoverd-resource-service(5).\n", unit);
	if (is_barred(claims, unit))
		print_condition(out, claims, unit);
	for (size_t i = 0; i < claims->count; i++)
		if (strcmp(claims->all[i].unit, unit) == 0)
			print_settings(out, &claims->all[i]);
}

/* Returns the text of all drop-ins, which the caller frees, or NULL for lack of memory. */
static char *summarize(const struct claims *claims)
{
	char *text = NULL;
	size_t length;
	FILE *out = claims == NULL ? NULL : open_memstream(&text, &length);

	if (out == NULL)
		return NULL;
	for (size_t i = 0; i < claims->count; i++)
		print_drop_in(out, claims, claims->all[i].unit);
	(void)fclose(out);
	return text;
}

/* --- files */

/* Drop-ins apply in the order of their names, and a later one could remove the condition. */
static bool write_drop_in(const struct claims *claims, const char *unit, const char *directory)
{
	char path[PATH_BYTES];

	(void)snprintf(path, sizeof path, "%s/%s.d", directory, unit);
	(void)mkdir(path, 0755);
	(void)snprintf(path, sizeof path, "%s/%s.d/zz-failoverd.conf", directory, unit);
	FILE *out = fopen(path, "we");
	if (out != NULL)
		print_drop_in(out, claims, unit);
	return out != NULL && fclose(out) == 0;
}

/* A missing link keeps the daemon from starting the trigger, so a failure needs no report. */
static void link_triggered(const char *trigger, const char *directory)
{
	char path[PATH_BYTES], triggered[SERVICE_ID_BYTES];

	(void)snprintf(path, sizeof path, "%s/" UNIT_TRIGGERS, directory);
	(void)mkdir(path, 0755);
	(void)snprintf(path, sizeof path, "%s/" UNIT_TRIGGERS "/%s", directory, trigger);
	unit_file_triggered(trigger, triggered);
	(void)!symlink(triggered, path);
}

static bool write_summary(const struct claims *claims, const char *directory)
{
	char path[PATH_BYTES], *text = summarize(claims);

	(void)snprintf(path, sizeof path, "%s/" SUMMARY, directory);
	FILE *out = text == NULL ? NULL : fopen(path, "we");
	if (out != NULL)
		(void)fputs(text, out);
	free(text);
	return out != NULL && fclose(out) == 0;
}

enum code reservations_write(const struct reserving *reserving, const char *directory,
                             struct error *error)
{
	struct claims *claims = find_claims(reserving, NULL);
	bool is_written = claims != NULL;

	for (size_t i = 0; claims != NULL && i < claims->count; i++) {
		is_written &= write_drop_in(claims, claims->all[i].unit, directory);
		if (unit_type_of(claims->all[i].unit) == UNIT_TRIGGER)
			link_triggered(claims->all[i].unit, directory);
	}
	is_written = is_written && write_summary(claims, directory);
	free(claims);
	return is_written ? CODE_OK
	                  : error_set(error, CODE_SYSTEM,
	                              "cannot write the drop-ins for the units of roles into %s",
	                              directory);
}

static bool has_generator(void)
{
	return access("/run/systemd/system", F_OK) == 0 &&
	       (access("/usr/lib/systemd/system-generators/failoverd-generator", X_OK) == 0 ||
	        access("/usr/local/lib/systemd/system-generators/failoverd-generator", X_OK) == 0);
}

bool reservations_are_current(const struct reserving *reserving)
{
	if (!has_generator())
		return true;
	struct claims *claims = find_claims(reserving, NULL);
	char *wanted = summarize(claims), *found = NULL;
	size_t size = 0;
	FILE *file = fopen(UNIT_GENERATED "/" SUMMARY, "re");
	const bool is_read = file != NULL && getdelim(&found, &size, '\0', file) > 0;
	const bool is_same = wanted != NULL && strcmp(wanted, is_read ? found : "") == 0;

	if (file != NULL)
		(void)fclose(file);
	free(found);
	free(wanted);
	free(claims);
	return is_same;
}

bool reservations_renew(void)
{
	static const char *const words[] = {"systemctl", "daemon-reload", NULL};
	int code = -1;

	if (geteuid() == 0 && has_generator())
		free(spawn_for_output(words, -1, RELOAD_WAIT_S, &code));
	return code == 0;
}

unsigned reservations_of(const struct config *config, const char *unit)
{
	struct claims *claims =
	    has_generator() ? find_claims(&(struct reserving){{config}, 1}, unit) : NULL;
	unsigned flags = claims != NULL && is_barred(claims, unit) ? RESERVED_START : 0;

	for (size_t i = 0; claims != NULL && i < claims->count; i++)
		if (strcmp(claims->all[i].unit, unit) == 0 && needs_kill_mode(&claims->all[i]))
			flags |= RESERVED_CHILDREN;
	free(claims);
	return flags;
}

void service_reserve(const char *name)
{
	(void)name;
}

void service_bar(const char *name, bool is_barred)
{
	(void)name, (void)is_barred;
}

enum code service_check_outliving(const char *name, int64_t guard, struct error *error)
{
	(void)name, (void)guard, (void)error;
	return CODE_OK;
}
