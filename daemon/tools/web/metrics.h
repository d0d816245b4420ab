/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The text format of OpenMetrics 1.0, for scrapers that ask for it. Knows no metric.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/base/buffer.h"

/* --- metrics:
 * The status document as metrics, in the text format of Prometheus
 * (https://prometheus.io/docs/instrumenting/exposition_formats/). failoverd-web(8) lists them.
 * Every series keeps its labels while the configuration stays the same: what changes are values.
 */

/* `status` NULL: the daemon does not answer, and nothing but that is known. */
void metrics_write(struct buffer *buffer, const cJSON *status);

/* Whether the header Accept names it, and ranks plain text no higher. NULL: there is no header. */
bool openmetrics_is_preferred(const char *accept);
/* The same series as in `text`, which is of metrics_write. */
void openmetrics_write(struct buffer *buffer, const char *text);
