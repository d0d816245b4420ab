/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state of one run of the checks, and the verdicts with which a check adds a row.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/main/options.h"
#include "proto/base/error.h"

enum { ROW_BYTES = 2 * NAME_BYTES + 64, CHECK_TEXT_BYTES = 2048 };

enum check_format { CHECK_TEXT, CHECK_JSON, CHECK_JSON_LINES, CHECK_HTML };

struct check {
	/* Set by the caller. */
	const struct options *options;
	const char *run_dir;
	enum check_format format;
	bool (*would_refuse_reload)(const struct check *check, const cJSON *status,
	                            char why[CHECK_TEXT_BYTES]);

	const struct config *config;
	int64_t guard;         /* process of the running daemon; 0: there is none */
	struct error lock;     /* its text describes that process */
	struct span trials;    /* time spent on trial runs of commands */
	bool is_periodic;      /* the daemon runs this check */
	bool is_in_unit;       /* commands run in the sandbox of the daemon's unit */
	bool stands_in;        /* this process has become the unit's user */
	bool has_asked_daemon; /* the daemon has repeated its own check for this one */
	struct error unit;     /* CODE_SYSTEM: why the unit cannot be started */

	const char *name;                       /* of the current check */
	const struct config_resource *resource; /* which cannot start if something is missing now */
	cJSON *rows;                            /* borrowed from the result */
	unsigned missing, warnings;
};

/* The subject of a row: "FIRST SECOND". */
struct check_name {
	char text[ROW_BYTES];
};
struct check_name check_name(const char *first, const char *second);

void check_ok(struct check *check, const char *subject, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* It will work, but an operator should know. */
void check_warning(struct check *check, const char *subject, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* The daemon, or a role on this host, will not work. */
void check_missing(struct check *check, const char *subject, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* Reported like check_missing, but the resource would start: something else may start it, too. */
void check_unsafe(struct check *check, const char *subject, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));
/* This process cannot find out. Not counted. */
void check_unknown(struct check *check, const char *subject, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));

/* Calls `visit` for each resource that may run on this host. */
void check_each_resource(struct check *check,
                         void (*visit)(struct check *check, const struct config_resource *resource,
                                       void *context),
                         void *context);
