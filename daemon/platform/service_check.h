/* SPDX-License-Identifier: Apache-2.0 */
/*
 * For `check`: what the service manager knows about the programs that roles start, so that nothing
 * runs twice. For [match]: the registry. Each query blocks for at most SERVICES_WAIT_S.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"

enum { SERVICES_WAIT_S = 5, SERVICE_NAME_BYTES = 256, SERVICE_REMEDY_BYTES = 320 };

struct service {
	char name[SERVICE_NAME_BYTES];
	char wanted_by[SERVICE_NAME_BYTES]; /* what starts it, at boot or later; empty: nothing */
	char remedy[SERVICE_REMEDY_BYTES];  /* what an administrator does, so that nothing does */
	bool is_automatic;                  /* wanted_by is the host itself, not another service */
	bool is_active;
	bool is_named; /* the command has the manager start it, which may need a right to */
	bool is_absent;
	bool is_masked;    /* it cannot be started */
	bool is_hollow;    /* it runs nothing itself, but groups others */
	bool is_outdated;  /* its files have changed, and the manager has not read them */
	bool is_restarted; /* by the manager, when it has failed */
	/* Unless its code is CODE_OK, a query has failed, and only the name is certain. */
	struct error doubt;
};

enum service_fault {
	SERVICE_FAULT_RUNS,   /* where it should not */
	SERVICE_FAULT_BARRED, /* it cannot be started */
	SERVICE_FAULT_HOLLOW,
	SERVICE_FAULT_OUTDATED,
	SERVICE_FAULT_RESTARTED,
	SERVICE_FAULT_SILENT,  /* the manager does not answer */
	SERVICE_FAULT_TRIGGER, /* what it pulls in stays active, and can start it */
	SERVICE_FAULT_LEFT,    /* what it pulls in stays active */
	SERVICE_FAULT_USER,    /* may lack the right to start it; the name is that of the user */
	SERVICE_FAULTS
};

/* What an administrator does about it, as a command where there is one. */
void services_remedy(enum service_fault fault, const char *name, char out[SERVICE_REMEDY_BYTES]);

/* Removes each setting by which the host would start the service itself, and reports each change.
 * CODE_NOT_FOUND: there is no such service. CODE_UNSUPPORTED: the error says how to do it here. */
enum code services_fix(const char *name, void (*changed)(const char *service, const char *how),
                       struct error *error);

/*
 * Calls `found` for each service that the command starts by its name, or whose program is that of
 * the command. Programs that run others, such as interpreters, have to have the same arguments.
 * Nothing is found where there is no manager that could be asked.
 */
void services_of(const struct command *command,
                 void (*found)(void *context, const struct service *service), void *context);

/* Calls `found` for each service that the command starts by name, as it is written there. Asks
 * nothing and does not block. */
void services_named(const struct command *command, void (*found)(void *context, const char *name),
                    void *context);

/* A process that runs exactly this command, or the interpreter of its script; 0: none. */
int64_t services_process(const struct command *command);

/* Whether a process has set a title with this beginning and this end. Also true if the processes
 * of other users are hidden. */
bool services_may_have_title(const char *beginning, const char *end);

/* For [match NAME]: settings that only Windows has; other systems return CODE_UNSUPPORTED. These
 * block without a limit. */

bool platform_has_registry(void);

/* The type and bytes of a value, "HKLM\KEY\NAME"; an empty NAME means the key's default value.
 * CODE_NOT_FOUND, CODE_DENIED, CODE_TOO_LARGE. */
enum code platform_registry_read(const char *path, uint8_t *bytes, size_t size, size_t *length,
                                 struct error *error);

enum {
	REGISTRY_ENTRIES_MAX = 4096,      /* values and subkeys together */
	REGISTRY_DEPTH_MAX = 32,          /* levels of subkeys */
	REGISTRY_BYTES_MAX = 1024 * 1024, /* the data of all values together */
	REGISTRY_NAME_BYTES = 96,
};

struct registry_walk {
	/* Gets each value and each subkey once, in no particular order, as bytes that hold its path
	 * below the key in small letters, and for a value its type and data. */
	void (*found)(void *context, const uint8_t *bytes, size_t length);
	void *context;

	/* Results, which are zero before the walk. */
	unsigned values, subkeys;
	int64_t written_s;                 /* the last write to any part of the key, since 1970 */
	char written[REGISTRY_NAME_BYTES]; /* the subkey of that write, cut; "": the key itself */
};

/* Reads a whole key, "HKLM\KEY". CODE_NOT_FOUND, CODE_DENIED; CODE_TOO_LARGE: it exceeds one of the
 * limits above. */
enum code platform_registry_walk(const char *path, struct registry_walk *walk, struct error *error);

/* The account that a service runs as, in small letters. CODE_NOT_FOUND: there is no such service.
 */
enum code platform_service_account(const char *service, uint8_t *bytes, size_t size, size_t *length,
                                   struct error *error);
/* The file and product versions in the version resource of a program or library, which is not run.
 * CODE_INVALID: it has none. */
enum { FILE_VERSION_WORDS = 4 };
enum code platform_file_version(const char *path, uint32_t version[FILE_VERSION_WORDS],
                                struct error *error);
