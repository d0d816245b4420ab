/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The package, or `ninja install`, brings a unit of systemd.
 */
#include "daemon/platform/installation.h"

const char PLATFORM_START[] = "systemctl enable --now failoverd";
const char PLATFORM_THEN[] = " && ";

static enum code advise(const char *what, struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "the daemon of this host is a unit of systemd: systemctl %s failoverd",
	                 what);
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
