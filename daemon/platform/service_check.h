/* SPDX-License-Identifier: Apache-2.0 */
/*
 * For `check`: what the service manager knows about the programs that roles start, so that nothing
 * runs twice. For [match]: the registry. Each query blocks for at most SERVICES_WAIT_S.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"

enum { SERVICES_WAIT_S = 5, SERVICE_NAME_BYTES = 256, SERVICE_REMEDY_BYTES = 320 };

struct service {
	char name[SERVICE_NAME_BYTES];
	/* what starts the service, at boot or later; empty if nothing */
	char wanted_by[SERVICE_NAME_BYTES];
	/* what an administrator must do so that nothing starts the service */
	char remedy[SERVICE_REMEDY_BYTES];
	/* if the service is absent because `name` is a display name, the service's real name */
	char real_name[SERVICE_NAME_BYTES];
	bool is_automatic; /* wanted_by is the host itself, not another service */
	bool is_active;
	/* the command asks the service manager to start it, which may need a privilege */
	bool is_named;
	bool is_absent;
	bool is_masked;    /* the service cannot be started */
	bool is_hollow;    /* the service runs nothing itself, but groups other services */
	bool is_outdated;  /* the service's files have changed, and the manager has not read them */
	bool is_restarted; /* the service manager restarts the service when it fails */
	bool leaves_children; /* the service manager does not stop the child processes */
	bool escapes_kill;    /* the service starts a container outside its own processes */
	/* the service needs its stop command, which the service manager skips after a crash */
	bool skips_stop;
	bool remains; /* the service counts as up even when it has no process */
	/* If its code is not CODE_OK, a query about the service has failed, and only the name is
	 * certain. */
	struct error doubt;
};

enum service_fault {
	SERVICE_FAULT_RUNS,   /* the service runs where it should not */
	SERVICE_FAULT_BARRED, /* the service cannot be started */
	SERVICE_FAULT_HOLLOW,
	SERVICE_FAULT_OUTDATED,
	SERVICE_FAULT_RESTARTED,
	SERVICE_FAULT_SILENT,  /* the service manager does not answer */
	SERVICE_FAULT_TRIGGER, /* a unit that the service pulls in stays active, and can start it */
	SERVICE_FAULT_LEFT,    /* a unit that the service pulls in stays active */
	SERVICE_FAULT_USER,    /* the named user may lack the right to start the service */
	SERVICE_FAULTS
};

/* Writes what an administrator must do about the fault, as a command where there is one. */
void services_remedy(enum service_fault fault, const char *name, char out[SERVICE_REMEDY_BYTES]);

/* Removes each setting by which the host would start the service itself, and reports each change.
 * Returns CODE_NOT_FOUND if there is no such service, and CODE_UNSUPPORTED with instructions in the
 * error if it must be done by hand. */
enum code services_fix(const char *name, void (*changed)(const char *service, const char *how),
                       struct error *error);

/*
 * Calls `found` for each service that the command starts by name, or that runs the same program as
 * the command. For programs that run others, such as interpreters, the arguments must match too.
 * Finds nothing if there is no service manager to query.
 */
void services_of(const struct command *command,
                 void (*found)(void *context, const struct service *service), void *context);

/* Calls `found` for each service that the command starts by name, with the name as written in the
 * command. Makes no query and does not block. */
void services_named(const struct command *command, void (*found)(void *context, const char *name),
                    void *context);

/* Returns a process that runs exactly this command, or the interpreter of the command's script; 0
 * if there is none. */
int64_t services_process(const struct command *command);

/* Returns whether a process has set a title with this beginning and this end. Also returns true if
 * the processes of other users are hidden. */
bool services_may_have_title(const char *beginning, const char *end);

/* Returns whether this system has a registry. The registry functions, for [match NAME], read
 * settings that only Windows has, and block without a limit; other systems return
 * CODE_UNSUPPORTED. */

bool platform_has_registry(void);

/* Reads the type and bytes of a registry value, "HKLM\KEY\NAME"; an empty NAME means the key's
 * default value. Fails with CODE_NOT_FOUND, CODE_DENIED or CODE_TOO_LARGE. */
enum code platform_registry_read(const char *path, uint8_t *bytes, size_t size, size_t *length,
                                 struct error *error);

enum {
	REGISTRY_ENTRIES_MAX = 4096,      /* the most values and subkeys in a walk, together */
	REGISTRY_DEPTH_MAX = 32,          /* the most levels of subkeys */
	REGISTRY_BYTES_MAX = 1024 * 1024, /* the most data in all values together */
	REGISTRY_NAME_BYTES = 96,
};

struct registry_walk {
	/* Receives each value and each subkey once, in no particular order, as bytes that hold its
	 * path below the key in lower case, and for a value its type and data. */
	void (*found)(void *context, const uint8_t *bytes, size_t length);
	void *context;

	/* The results of the walk, which must be zero before it. */
	unsigned values, subkeys;
	int64_t written_s; /* the last write to any part of the key, in seconds since 1970 */
	/* the subkey last written, truncated; empty for the key itself */
	char written[REGISTRY_NAME_BYTES];
};

/* Reads a whole registry key, "HKLM\KEY". Fails with CODE_NOT_FOUND, CODE_DENIED, or CODE_TOO_LARGE
 * if the key exceeds a REGISTRY_*_MAX limit. */
enum code platform_registry_walk(const char *path, struct registry_walk *walk, struct error *error);

/* Reads the account that a service runs as, in lower case. Returns CODE_NOT_FOUND if there is no
 * such service. */
enum code platform_service_account(const char *service, uint8_t *bytes, size_t size, size_t *length,
                                   struct error *error);
/* platform_file_version reads the file and product versions, this many words, from the version
 * resource of a program or library without running it. It returns CODE_INVALID if there is no
 * version resource. */
enum { FILE_VERSION_WORDS = 4 };
enum code platform_file_version(const char *path, uint32_t version[FILE_VERSION_WORDS],
                                struct error *error);
