/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The text format of OpenMetrics 1.0, for scrapers that ask for it. Knows no metric.
 */
#pragma once

#include <stdbool.h>

#include "daemon/base/buffer.h"

/* Whether the header Accept names it, and ranks plain text no higher. NULL: there is no header. */
bool openmetrics_is_preferred(const char *accept);
/* The same series as in `text`, which is of metrics_write. */
void openmetrics_write(struct buffer *buffer, const char *text);
