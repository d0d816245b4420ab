/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The settings of Windows clusters: which values need no equivalent here, because they are the
 * defaults or because failoverd does the same, and what to do about others. Writes remarks only.
 */
#pragma once

#include "daemon/tools/import/sheet.h"
#include "daemon/tools/import/wsfc/cluster.h"

/* A remark for each setting whose value is not such a one. `of` is "cluster", "node", "group",
 * "resource", or a type of resource for its parameters; `subject` begins the remark. */
void known_remark(struct sheet *sheet, const char *subject, const char *of,
                  const struct wsfc_setting *settings);

enum { SETTINGS_BYTES = 1000 };

/* The same in short for what is not imported: " It had A = 1, B = 2.", or "". */
void known_list(const char *of, const struct wsfc_setting *settings, char out[SETTINGS_BYTES]);
