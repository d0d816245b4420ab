/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Remarks on the settings of a Windows cluster. A value needs none if it is the default, or if
 * failoverd behaves that way too.
 */
#pragma once

#include "daemon/tools/import/sheet.h"
#include "daemon/tools/import/wsfc/cluster.h"

/* Remarks on each setting that needs it. `of` is "cluster", "group", "resource", or a
 * resource type for its parameters; `subject` begins the remark. */
void known_remark(struct sheet *sheet, const char *subject, const char *of,
                  const struct wsfc_setting *settings);

enum { SETTINGS_BYTES = 1000 };

/* A summary for an object that is not imported: " It had A = 1, B = 2.", or "". */
void known_list(const char *of, const struct wsfc_setting *settings, char out[SETTINGS_BYTES]);

/* Whether a parameter of this name is known to be no secret. */
bool known_is_public(const char *name);
/* Whether export-wsfc.ps1 writes a member of this name. */
bool known_is_section(const char *name);
