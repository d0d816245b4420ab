/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `service`: unit names, and the commands of failoverd itself that start, stop
 * and watch a unit.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"
#include "proto/base/error.h"

/* Unit names with these prefixes stand for IIS sites and application pools. */
#define UNIT_IIS_SITE "iis-site:"
#define UNIT_IIS_POOL "iis-pool:"

/* The grace period that applies if restart_grace is not set. */
static const struct span UNIT_GRACE = {60 * 1000000000LL};

enum unit_type {
	UNIT_SERVICE,
	UNIT_TRIGGER, /* a timer, a socket or a path, which starts a service */
	UNIT_MOUNT,
	UNIT_OTHER, /* any other type of unit, or a name without a suffix */
};

/* Returns the type of a unit by the suffix of its name. */
enum unit_type unit_type_of(const char *unit);
/* Parses a unit name and adds a missing suffix: "nginx" becomes "nginx.service", on every system,
 * so that members agree. A name that only Windows can have, such as MSSQL$LEDGER, stays as it
 * is. */
enum code unit_parse(const char *text, char unit[CONFIG_UNIT_BYTES], struct error *error);
/* Reads one character of a service name and advances *at. Returns the same number for all
 * characters that Windows may treat as equal. */
uint32_t unit_fold(const char **at);
/* Whether two names may be one service on some host. Every member gets the same answer. */
bool unit_may_be_same(const char *one, const char *other);
/* Parses start_parameters as value_words does, and refuses more than fits into the start
 * command. */
enum code unit_parse_parameters(const char *text, struct command *words, struct error *doubt,
                                struct error *error);
/* Builds the command for the action "start" or "await", with the start parameters. */
void unit_start_command(struct command *command, const struct config_resource *resource,
                        const char *action);
/* Writes the name of the mount unit for a directory, as systemd-escape --path does. Returns false
 * if the path is not absolute, or is too long. */
bool unit_of_mount(const char *directory, char unit[CONFIG_UNIT_BYTES]);
/* Writes the name of the mount unit for the directory that the resource mounts with
 * ocf:heartbeat:Filesystem or mount(8). Returns false if it uses neither. */
bool unit_mounted_by(const struct config_resource *resource, char unit[CONFIG_UNIT_BYTES]);
void unit_add_commands(struct config_resource *resource, const struct config_member *self);

extern const struct rule unit_rules[];
