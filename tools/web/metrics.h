/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The status document as metrics, in the text formats of Prometheus
 * (https://prometheus.io/docs/instrumenting/exposition_formats/) and OpenMetrics 1.0.
 * failoverd-web(8) lists them. Labels change only with the configuration.
 */
#pragma once

#include "daemon/base/buffer.h"
#include "tools/status_types.h"

/* Writes the metrics in the Prometheus format. `status` is NULL if the daemon does not answer; only
 * that fact is then reported. */
void metrics_write(struct buffer *buffer, const struct status *status);

/* Whether the Accept header, which may be NULL, names OpenMetrics and ranks plain text no
 * higher. */
bool openmetrics_is_preferred(const char *accept);
/* Converts the output of metrics_write to OpenMetrics. */
void openmetrics_write(struct buffer *buffer, const char *text);
