/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Installing this program as a service of the host. Where a package does that, each function
 * returns CODE_UNSUPPORTED and says what to type. All block.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/platform/files.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { INSTALLATION_LACKING_BYTES = 400 };

/* What an administrator types to start the daemon now and whenever the host starts. */
extern const char PLATFORM_START[];
/* Separates two commands on one command line. */
extern const char PLATFORM_THEN[];

/* Whether the service is set up without the rights that a node needs, as by the package for
 * witnesses. */
bool platform_is_witness_only(void);

struct installation {
	const char *const *words; /* the command line, this program first; NULL-terminated */
	const char *user;         /* NULL: as before; at first, the administrator of the host */
	struct platform_places places; /* those that the words name */
	/* Optional settings that the host refused; "": none. */
	char lacking[INSTALLATION_LACKING_BYTES];
};

/* Makes the directory for the programs if it is missing. CODE_DENIED: a user who is no
 * administrator could change it, or what it holds. */
enum code platform_install_directory(const char *path, struct error *error);

/* CODE_DENIED: every user could replace this configuration through one of its directories, or the
 * daemon's account could gain rights by changing it. What cannot be examined passes. */
enum code platform_check_config_path(const char *path, struct error *error);

/* Whether the firewall of the host lets a program, such as PROGRAM_DAEMON, receive on the port.
 * CODE_DENIED: it does not, and the text says what to type. CODE_UNSUPPORTED: there is no firewall
 * to ask. */
enum code platform_check_firewall(const char *receiver, bool is_tcp, uint16_t port,
                                  struct error *error);

/* Whether the host starts the daemon with this state directory when it boots. CODE_DENIED: it does
 * not, and the text says what to type. Other codes: no service is known to run that daemon. */
enum code platform_check_boot(const char *state_dir, struct error *error);

/* For a program with nothing to save: if a service manager has started it and expects an answer,
 * reports that it runs, and ends the process when the manager asks. */
void platform_run_as_service(void);

/* From now on the host runs PROGRAM_DAEMON when it starts, and again when it fails. To be repeated
 * to change the words or the user. CODE_DENIED: only an administrator may do it, and only where no
 * other user can change the program or its places. */
enum code platform_install(struct installation *installation, struct error *error);
/* CODE_NOT_FOUND: it is not installed. CODE_EXISTS: it runs. */
enum code platform_uninstall(struct error *error);

/* Starts the service, or stops it in order, and waits until that is done: at most `limit`, then
 * CODE_TIMEOUT. CODE_OK when nothing had to be done. */
enum code platform_start_service(struct span limit, struct error *error);
enum code platform_stop_service(struct span limit, struct error *error);

/* Sets how long a shutdown of the host waits for the service. CODE_NOT_FOUND: not installed. */
enum code platform_set_shutdown_limit(struct span limit, struct error *error);
/* The same in the background, where the service can and may do so itself. Does not block. */
void platform_request_shutdown_limit(struct span limit);
