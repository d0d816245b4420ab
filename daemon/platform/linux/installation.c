/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Installation on Linux is left to the package or `ninja install`, which bring a systemd unit.
 */
#include "daemon/platform/installation.h"

#include <stdio.h>
#include <sys/stat.h>

enum { PATH_BYTES = 128 };

const char PLATFORM_START[] = "systemctl enable --now failoverd";
const char PLATFORM_THEN[] = " && ";

bool platform_is_witness_only(void)
{
	static const char *const places[] = {"/etc", "/usr/local/lib", "/usr/lib"};
	char path[PATH_BYTES];
	struct stat facts;

	/* The first drop-in of that name counts; an empty one, or /dev/null, masks the others. */
	for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
		(void)snprintf(path, sizeof path,
		               "%s/systemd/system/failoverd.service.d/witness.conf", places[i]);
		if (stat(path, &facts) == 0)
			return facts.st_size > 0;
	}
	return false;
}

static enum code advise(const char *what, struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "the daemon of this host is a systemd unit: systemctl %s failoverd", what);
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
