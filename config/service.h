/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `service`: unit names, and the commands of failoverd itself that start, stop
 * and watch a unit.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"
#include "proto/base/error.h"

/* Adds a missing suffix: "nginx" becomes "nginx.service". */
enum code unit_parse(const char *text, char unit[CONFIG_UNIT_BYTES], struct error *error);
/* Converts the name of a Windows service to a unit name, escaping as \xNN what systemd.unit(5)
 * forbids, such as the $ of MSSQL$LEDGER. False if it is too long. */
bool unit_of_service(const char *name, char unit[CONFIG_UNIT_BYTES]);
/* The mount unit of a directory, as systemd-escape --path names it. False: the path is not
 * absolute, or too long. */
bool unit_of_mount(const char *directory, char unit[CONFIG_UNIT_BYTES]);
void unit_add_commands(struct config_resource *resource, const struct config_member *self);

extern const struct rule unit_rules[];
