/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the questions of `failoverd check` have in common: whom they ask about, and the four ways
 * to answer; and those questions that several kinds of resources ask. A question changes nothing.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"

struct options;
struct service;

struct check {
	const struct options *options; /* of the command line */
	const struct config *config;
	const char *run_dir;
	int64_t guard; /* process of the daemon that runs now; 0: none does */
	/* Whether the daemon has it down now, or none runs. Who runs it all the same is not the
	 * daemon. */
	bool (*is_down)(const struct check *check, const struct config_resource *resource);
	/* Whether the daemon has it up now. */
	bool (*is_up)(const struct check *check, const struct config_resource *resource);
	/* Whether a daemon runs with the file that is checked. One that does not answer may. */
	bool (*is_file_in_use)(const struct check *check);
	struct span trials; /* how long commands have run for subject_try */
	bool is_periodic;   /* the daemon runs this check */
	bool is_in_unit;    /* commands run in the sandbox of the daemon's unit */
	bool stands_in;     /* for the daemon of the unit, as its user */
	struct error unit;  /* CODE_SYSTEM: why the unit cannot be started */
	unsigned lacks;     /* the daemon, or a role here, will not work */
	unsigned warnings;  /* it will, but an operator should know */
};

void check_lack(struct check *check, const char *what, const struct error *error);
void check_warn(struct check *check, const char *what, const char *text);
void check_fine(const char *what, const char *text);
/* This process cannot tell. That is neither a lack nor a warning. */
void check_unknown(const char *what, const char *text);

/* What the commands of a resource need. `key` is that of its `start`. */
void check_program(struct check *check, const struct config_resource *resource, const char *key);
/* What its probes need, and how soon they notice a failure. */
void check_probes(struct check *check, const struct config_resource *resource);
/* Whether anybody else on this host starts the services that its `start` names. False: it names
 * none. */
bool check_services(struct check *check, const struct config_resource *resource);
/* What such a service pulls in. Corrects its `wanted_by`: the units of roles do not count, and
 * every other dependency does. `resource` is one of check->config. */
void check_dependencies(struct check *check, const struct config_resource *resource,
                        struct service *service);
/* Whether this process is the user of the resource, and so has its permissions. */
bool check_is_user(const struct config_resource *resource);
/* As check_services, of one service that it may start, if this host has it. */
void check_unit_of(struct check *check, const struct config_resource *resource, const char *unit);
/* Whether the program of its `start` runs already. */
void check_running(struct check *check, const struct config_resource *resource);
