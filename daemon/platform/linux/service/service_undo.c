/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Disables a unit and the sockets, timers and paths that trigger it, and enables them again, all
 * with systemctl. Triggers are also stopped, because an active trigger may start the unit at any
 * time. Whatever else pulls the unit in is left to its reservation (service_reserve.h).
 */
#include "daemon/platform/service_undo.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "daemon/platform/linux/process/spawn.h"
#include "daemon/platform/linux/service/unit_start.h"

enum { ORDER_WAIT_S = 300, VALUE_BYTES = 1024, STATE_BYTES = 32 };

struct unit_state {
	char file[STATE_BYTES]; /* the UnitFileState property */
	char active[STATE_BYTES];
};

static enum code read_property(const char *unit, const char *property, char *out, size_t size,
                               struct error *error)
{
	const char *const words[] = {"systemctl", "show", "--all", "--property",
	                             property,    "--",   unit,    NULL};
	char *text = spawn_for_output(words, -1, SERVICES_WAIT_S, NULL);
	const char *value = text != NULL ? strchr(text, '=') : NULL;
	const bool is_read = value != NULL;

	if (is_read)
		(void)snprintf(out, size, "%.*s", (int)strcspn(value + 1, "\n"), value + 1);
	free(text);
	return is_read
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM,
	                       "cannot query systemd: `systemctl show %s` gives no answer", unit);
}

/* Whether systemd has generated the unit from an init script that starts at boot. systemctl
 * enables and disables such a script like a unit. */
static bool is_enabled_script(const char *unit)
{
	static const char scripts[] = "/etc/init.d/";
	char source[sizeof scripts] = "", wanted_by[STATE_BYTES] = "";

	(void)read_property(unit, "SourcePath", source, sizeof source, NULL);
	return strcmp(source, scripts) == 0 &&
	       read_property(unit, "WantedBy", wanted_by, sizeof wanted_by, NULL) == CODE_OK &&
	       wanted_by[0] != '\0';
}

static enum code read_state(const char *unit, struct unit_state *state, struct error *error)
{
	const enum code code =
	    read_property(unit, "UnitFileState", state->file, sizeof state->file, error);

	if (code != CODE_OK)
		return code;
	if (strcmp(state->file, "generated") == 0 && is_enabled_script(unit))
		(void)snprintf(state->file, sizeof state->file, "enabled");
	return read_property(unit, "ActiveState", state->active, sizeof state->active, error);
}

static bool is_enabled(const struct unit_state *state)
{
	return strcmp(state->file, "enabled") == 0 || strcmp(state->file, "enabled-runtime") == 0;
}

static bool is_active(const struct unit_state *state)
{
	return strcmp(state->active, "active") == 0 || strcmp(state->active, "activating") == 0 ||
	       strcmp(state->active, "reloading") == 0;
}

#define RELOAD " and run systemctl daemon-reload"

/* Returns whether a generator has created the link by which another unit pulls this unit in. The
 * link's directory need not be named after the other unit, since default.target is an alias. */
static bool has_generated_link(const char *unit)
{
	char pattern[SERVICE_NAME_BYTES + 32];
	glob_t found = {0};

	(void)snprintf(pattern, sizeof pattern, "/run/systemd/generator*/*/%s", unit);
	const bool has = glob(pattern, GLOB_NOESCAPE | GLOB_NOSORT, NULL, &found) == 0;
	globfree(&found);
	return has;
}

static bool is_pod(const char *unit)
{
	char source[VALUE_BYTES] = "";

	(void)read_property(unit, "SourcePath", source, sizeof source, NULL);
	return strrchr(source, '.') != NULL && strcmp(strrchr(source, '.'), ".pod") == 0;
}

static void remedy_for_pod(const char *unit, const char *pod, char out[SERVICE_REMEDY_BYTES])
{
	char source[140] = "";

	(void)read_property(unit, "SourcePath", source, sizeof source, NULL);
	(void)snprintf(out, SERVICE_REMEDY_BYTES,
	               "let the role run %.80s instead, or set StartWithPod=false in %s" RELOAD,
	               pod, source);
}

static void remedy_for_generated(const char *unit, char out[SERVICE_REMEDY_BYTES])
{
	char source[200] = "";

	(void)read_property(unit, "SourcePath", source, sizeof source, NULL);
	if (strstr(source, "/containers/systemd/") != NULL) /* a podman quadlet */
		(void)snprintf(out, SERVICE_REMEDY_BYTES,
		               "remove the [Install] section from %s and its drop-ins" RELOAD,
		               source);
	else if (strcmp(source, "/etc/fstab") == 0)
		(void)snprintf(out, SERVICE_REMEDY_BYTES,
		               "add noauto to the mount's options in /etc/fstab" RELOAD);
	else
		(void)snprintf(
		    out, SERVICE_REMEDY_BYTES,
		    "the systemd unit is generated, so turn off its automatic start in %s" RELOAD,
		    source[0] != '\0' ? source : "the file that the unit is generated from");
}

void unit_start_remedy(const char *unit, const char *wanted_by, char out[SERVICE_REMEDY_BYTES])
{
	struct unit_state state = {0};
	char version[16], cluster[64];

	(void)read_state(unit, &state, NULL);
	const bool is_generated = strcmp(state.file, "generated") == 0;
	/* Debian generates the links for PostgreSQL clusters from each cluster's start.conf. */
	if (sscanf(unit, "postgresql@%15[0-9]-%63[^.].service", version, cluster) == 2 &&
	    strcmp(wanted_by, "postgresql.service") == 0)
		(void)snprintf(
		    out, SERVICE_REMEDY_BYTES,
		    "set the start mode to manual in /etc/postgresql/%s/%s/start.conf" RELOAD,
		    version, cluster);
	else if (is_generated && (wanted_by[0] == '\0' || has_generated_link(unit)))
		remedy_for_generated(unit, out);
	else if (is_generated && is_pod(wanted_by))
		remedy_for_pod(unit, wanted_by, out);
	else if (is_enabled(&state) || state.file[0] == '\0')
		(void)snprintf(out, SERVICE_REMEDY_BYTES, "systemctl disable %s%s",
		               strcmp(state.file, "enabled-runtime") == 0 ? "--runtime " : "",
		               unit);
	else if (wanted_by[0] == '\0')
		(void)snprintf(out, SERVICE_REMEDY_BYTES, "systemctl %s --now %s",
		               strcmp(state.file, "disabled") == 0 ? "disable" : "mask", unit);
	else
		(void)snprintf(out, SERVICE_REMEDY_BYTES,
		               "remove the unit from Wants= and Requires= of %.180s, or its link "
		               "from that unit's .wants or .requires directory," RELOAD,
		               wanted_by);
}

/* Runs `systemctl VERB UNIT`. A unit that is enabled only until the next boot needs --runtime,
 * because its links are in another directory. */
static enum code order(const char *verb, const char *unit, const struct unit_state *state,
                       struct error *error)
{
	const bool is_runtime = state != NULL && strcmp(state->file, "enabled-runtime") == 0;
	const char *const words[] = {"systemctl", verb, is_runtime ? "--runtime" : "--quiet",
	                             "--",        unit, NULL};
	int code = -1;

	free(spawn_for_output(words, -1, ORDER_WAIT_S, &code));
	return code == 0
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM, "`systemctl %s %s` has failed", verb, unit);
}

/* `systemctl disable` would also remove the link to a unit file outside the search path. */
static bool is_linked(const char *unit)
{
	char path[SERVICE_NAME_BYTES + 32];
	struct stat found;

	(void)snprintf(path, sizeof path, "/etc/systemd/system/%s", unit);
	return lstat(path, &found) == 0 && S_ISLNK(found.st_mode);
}

struct walk {
	/* reports a planned change */
	void (*found)(void *context, const struct service_change *change);
	void *context;
	/* if set, the changes are made and reported here */
	void (*changed)(const char *service, const char *how);
};

static enum code change(const struct walk *walk, const char *unit, const struct unit_state *state,
                        struct error *error)
{
	const char *how = state != NULL ? "disabled" : "stopped";

	if (walk->changed == NULL) {
		walk->found(walk->context, &(struct service_change){unit, how, true});
		return CODE_OK;
	}
	const enum code code = order(state != NULL ? "disable" : "stop", unit, state, error);
	if (code == CODE_OK)
		walk->changed(unit, how);
	return code;
}

static enum code visit(const struct walk *walk, const char *unit, bool is_trigger,
                       struct error *error)
{
	struct unit_state state;
	enum code code = read_state(unit, &state, error);

	if (code == CODE_OK && is_enabled(&state) && !is_linked(unit))
		code = change(walk, unit, &state, error);
	if (code == CODE_OK && is_trigger && is_active(&state))
		code = change(walk, unit, NULL, error);
	return code;
}

/* Visits a unit's triggers and then the unit. The triggers must be restored first, because systemd
 * refuses to start a socket whose service is already running. */
static enum code visit_all(const struct walk *walk, const char *unit, struct error *error)
{
	char triggers[VALUE_BYTES], *rest = triggers;
	enum code code = read_property(unit, "TriggeredBy", triggers, sizeof triggers, error);

	for (const char *one; code == CODE_OK && (one = strsep(&rest, " ")) != NULL;)
		if (one[0] != '\0')
			code = visit(walk, one, true, error);
	return code == CODE_OK ? visit(walk, unit, false, error) : code;
}

enum code services_plan(const char *name,
                        void (*found)(void *context, const struct service_change *change),
                        void *context, struct error *error)
{
	return visit_all(&(struct walk){.found = found, .context = context}, name, error);
}

enum code services_fix(const char *name, void (*changed)(const char *service, const char *how),
                       struct error *error)
{
	return visit_all(&(struct walk){.changed = changed}, name, error);
}

enum code services_save(const char *name, struct service_saved *saved, struct error *error)
{
	struct unit_state state = {0};
	const enum code code = read_state(name, &state, error);

	memset(saved, 0, sizeof *saved);
	(void)snprintf(saved->name, sizeof saved->name, "%s", name);
	saved->runs = is_active(&state);
	memcpy(saved->opaque, &state, sizeof state);
	return code;
}

enum code services_restore(const struct service_saved *saved, struct error *error)
{
	struct unit_state state;
	enum code code = CODE_OK;

	memcpy(&state, saved->opaque, sizeof state);
	if (saved->name[sizeof saved->name - 1] != '\0' || state.file[STATE_BYTES - 1] != '\0' ||
	    state.active[STATE_BYTES - 1] != '\0')
		return error_set(error, CODE_DAMAGED,
		                 "cannot restore a systemd unit to its earlier state: the saved "
		                 "settings are damaged");
	if (is_enabled(&state))
		code = order("enable", saved->name, &state, error);
	if (saved->runs && order("start", saved->name, NULL, error) != CODE_OK)
		code = CODE_SYSTEM;
	return code;
}
