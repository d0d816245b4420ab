/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Installing this program as a service of the host. Where a package does that, each function
 * returns CODE_UNSUPPORTED and says what to type. All block.
 */
#pragma once

#include <stddef.h>

#include "daemon/platform/files.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { INSTALLATION_LACKING_BYTES = 400 };

/* What an administrator types to start the daemon now and whenever the host starts. */
extern const char PLATFORM_START[];
/* Separates two commands on one command line. */
extern const char PLATFORM_THEN[];

/* Whether the service is set up without the rights that a node needs, as the witness package
 * does. */
bool platform_is_witness_only(void);

struct installation {
	const char *const *words; /* the command line, this program first; NULL-terminated */
	/* the service's account; NULL keeps it, and at first means the administrator */
	const char *user;
	struct platform_places places; /* the paths that the command line names */
	/* The optional settings that the host refused; empty if there are none. */
	char lacking[INSTALLATION_LACKING_BYTES];
};

/* Creates the directory for the programs if it is missing. Returns CODE_DENIED if a user other than
 * an administrator could change the directory or its contents. */
enum code platform_install_directory(const char *path, struct error *error);

/* Writes the absolute form of a path that is relative to the working directory. */
enum code platform_absolute_path(const char *path, char absolute[FILE_PATH_BYTES],
                                 struct error *error);

/* Returns CODE_DENIED if every user could replace this configuration through one of its
 * directories, or if the daemon's account could gain rights by changing it. A path that cannot be
 * examined passes. */
enum code platform_check_config_path(const char *path, struct error *error);

/* Checks whether the host's firewall lets a program, such as PROGRAM_DAEMON, receive on the port.
 * If not, returns CODE_DENIED with the command to type in the error. Returns CODE_UNSUPPORTED if
 * there is no firewall to query. */
enum code platform_check_firewall(const char *receiver, bool is_tcp, uint16_t port,
                                  struct error *error);

/* Checks whether the host starts the daemon with this state directory when it boots. If not,
 * returns CODE_DENIED with the command to type in the error. Other failures mean that no service is
 * known to run that daemon. */
enum code platform_check_boot(const char *state_dir, struct error *error);

/* For a program with nothing to save: if a service manager has started the program and expects an
 * answer, reports that it is running, and exits when the manager asks. */
void platform_run_as_service(void);

/* Tells the service manager, if it has started this process, that the service has failed, so that
 * the manager starts it again. This is for a guard that exits before guard_host_open. Does nothing
 * where the exit code is enough. */
void platform_report_failed_start(void);

/* Makes the host run PROGRAM_DAEMON at boot, and again when the daemon fails. Repeat the call to
 * change the command line or the user. Returns CODE_DENIED unless the caller is an administrator
 * and no other user can change the program or its paths. */
enum code platform_install(struct installation *installation, struct error *error);
/* Removes the service. Returns CODE_NOT_FOUND if it is not installed, and CODE_EXISTS if it is
 * running. */
enum code platform_uninstall(struct error *error);

/* These start the service, or stop it in an orderly way, and wait until that is done. They return
 * CODE_TIMEOUT after `limit`, and CODE_OK if nothing had to be done. */
enum code platform_start_service(struct span limit, struct error *error);
enum code platform_stop_service(struct span limit, struct error *error);

/* Sets how long a shutdown of the host waits for the service. Returns CODE_NOT_FOUND if the service
 * is not installed. */
enum code platform_set_shutdown_limit(struct span limit, struct error *error);
/* Does what platform_set_shutdown_limit does, in the background, where the service is able and
 * allowed to do so itself. Does not block. */
void platform_request_shutdown_limit(struct span limit);
