/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is made of any bytes has only lines that a configuration may have, and names nothing that it
 * does not define. Knows no source.
 */
#pragma once

#include "tools/import/output/sheet.h"

/* Ends the process when it is otherwise. */
void imported_check(const struct sheet *sheet);
