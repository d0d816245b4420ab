/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Installation on Linux is left to the package or `ninja install`, which bring a systemd unit.
 */
#include "daemon/platform/installation.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/platform/linux/process/spawn.h"
#include "daemon/platform/permits.h"

enum { PATH_BYTES = 128, PATIENCE_S = 5 };

const char PLATFORM_START[] = "systemctl enable --now failoverd";
const char PLATFORM_THEN[] = " && ";

bool platform_is_witness_only(void)
{
	static const char *const places[] = {"/etc", "/usr/local/lib", "/usr/lib"};
	char path[PATH_BYTES];
	struct stat facts;

	/* The first drop-in with this name applies; an empty one, or /dev/null, masks the
	 * others. */
	for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
		(void)snprintf(path, sizeof path,
		               "%s/systemd/system/failoverd.service.d/witness.conf", places[i]);
		if (stat(path, &facts) == 0)
			return facts.st_size > 0;
	}
	return false;
}

enum code platform_check_firewall(const char *receiver, bool is_tcp, uint16_t port,
                                  struct error *error)
{
	(void)receiver;
	(void)is_tcp;
	(void)port;
	return error_set(error, CODE_UNSUPPORTED,
	                 "on Linux, failoverd cannot check whether the firewall allows a port");
}

enum code platform_check_boot(const char *state_dir, struct error *error)
{
	static const char *const show[] = {
	    "systemctl", "show", "--property=UnitFileState", "--value", "failoverd.service", NULL};
	static const struct {
		const char *state, *remedy;
	} cases[] = {
	    {"disabled", "systemctl enable failoverd"},
	    {"enabled-runtime", "systemctl enable failoverd"},
	    {"linked", "systemctl enable failoverd"},
	    {"masked", "systemctl unmask failoverd && systemctl enable failoverd"},
	};
	char *state = strcmp(state_dir, platform_places()->state_dir) == 0
	                  ? spawn_for_output(show, -1, PATIENCE_S, NULL)
	                  : NULL;
	enum code code = CODE_UNSUPPORTED;

	if (state == NULL)
		return error_set(error, code,
		                 "cannot tell whether failoverd starts at boot: no systemd unit is "
		                 "known to run this daemon");
	state[strcspn(state, "\n")] = '\0';
	code = strcmp(state, "enabled") == 0
	           ? CODE_OK
	           : error_set(error, code, "the state of failoverd.service is '%s'", state);
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		if (strcmp(state, cases[i].state) == 0)
			code = error_set(error, CODE_DENIED, "%s", cases[i].remedy);
	free(state);
	return code;
}

/* Does nothing: on Linux, the service manager's SIGTERM terminates the program. */
void platform_run_as_service(void)
{
}

void platform_report_failed_start(void)
{
}

static enum code advise(const char *what, struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "systemd manages the daemon on this host: use systemctl %s failoverd",
	                 what);
}

enum code platform_install_directory(const char *path, struct error *error)
{
	(void)path;
	return advise("enable --now", error);
}

enum code platform_install(struct installation *installation, struct error *error)
{
	(void)installation;
	return advise("enable --now", error);
}

enum code platform_uninstall(struct error *error)
{
	return advise("disable --now", error);
}

enum code platform_start_service(struct span limit, struct error *error)
{
	(void)limit;
	return advise("start", error);
}

enum code platform_stop_service(struct span limit, struct error *error)
{
	(void)limit;
	return advise("stop", error);
}

static enum code refuse(const char *path, const char *who, const char *remedy, struct error *error)
{
	return error_set(error, CODE_DENIED,
	                 "%s: %s can change this path, and so run programs here as root: run %s %s",
	                 path, who, remedy, path);
}

/* Checks who can write to `path` by its mode, because in the unit's sandbox access(2) finds
 * everything read-only. */
static enum code check_writers(const char *path, bool is_separated, struct error *error)
{
	struct stat facts;

	if (stat(path, &facts) != 0)
		return CODE_OK;
	if (is_separated && facts.st_uid == geteuid())
		return refuse(path, "the daemon's user", "chown root", error);
	if (S_ISDIR(facts.st_mode) && (facts.st_mode & S_ISVTX) != 0)
		return CODE_OK;
	if ((facts.st_mode & S_IWOTH) != 0)
		return refuse(path, "every user", "chmod o-w", error);
	if (is_separated && (facts.st_mode & S_IWGRP) != 0 && facts.st_gid == getegid())
		return refuse(path, "the daemon's group", "chmod g-w", error);
	return CODE_OK;
}

/* Checks who can write to `path` and to each of its parent directories. Overwrites `path`. */
static enum code check_upwards(char *path, bool is_separated, struct error *error)
{
	enum code code;

	while ((code = check_writers(path, is_separated, error)) == CODE_OK &&
	       path[strspn(path, "/")] != '\0' && strcmp(path, ".") != 0)
		path = dirname(path);
	return code;
}

/* Checks both the given path and the resolved path, because both a link and its target can be
 * replaced. */
enum code platform_check_config_path(const char *path, struct error *error)
{
	const bool is_separated = permits_are_protected();
	char copy[PATH_MAX];

	(void)snprintf(copy, sizeof copy, "%s", path);
	const enum code code = check_upwards(copy, is_separated, error);
	return code == CODE_OK && realpath(path, copy) != NULL
	           ? check_upwards(copy, is_separated, error)
	           : code;
}

enum code platform_absolute_path(const char *path, char absolute[FILE_PATH_BYTES],
                                 struct error *error)
{
	char directory[PATH_MAX];

	if (getcwd(directory, sizeof directory) == nullptr)
		return error_set(
		    error, CODE_SYSTEM,
		    "%s: cannot find the working directory (%s): give an absolute path", path,
		    strerror(errno));
	if (snprintf(absolute, FILE_PATH_BYTES, "%s/%s",
	             strcmp(directory, "/") != 0 ? directory : "", path) >= FILE_PATH_BYTES)
		return error_set(error, CODE_TOO_LARGE, "%s: the absolute path is too long", path);
	return CODE_OK;
}

enum code platform_set_shutdown_limit(struct span limit, struct error *error)
{
	(void)limit;
	return error_set(error, CODE_UNSUPPORTED,
	                 "this command is only for Windows: here, `failoverd check` prints the "
	                 "systemctl commands");
}

void platform_request_shutdown_limit(struct span limit)
{
	(void)limit;
}
