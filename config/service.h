/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Units of systemd as resources of type `service`: their names, and the commands that start, stop
 * and watch them, which are this program's own. Knows nothing of what those do.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"
#include "proto/base/error.h"

/* Without its suffix, too: "nginx" becomes "nginx.service". */
enum code unit_parse(const char *text, char unit[CONFIG_UNIT_BYTES], struct error *error);
/* The name of any service of Windows as that of a unit: \xNN is for what a unit may not have, such
 * as the dollar sign of MSSQL$LEDGER (systemd.unit(5)). False: it is too long. */
bool unit_of_service(const char *name, char unit[CONFIG_UNIT_BYTES]);
/* The mount unit of a directory, as systemd-escape --path names it. False: the path is not
 * absolute, or too long. */
bool unit_of_mount(const char *directory, char unit[CONFIG_UNIT_BYTES]);
void unit_add_commands(struct config_resource *resource, const struct config_member *self);

extern const struct rule unit_rules[];
