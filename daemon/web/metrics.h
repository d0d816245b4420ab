/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The status document as metrics, in the text format of Prometheus
 * (https://prometheus.io/docs/instrumenting/exposition_formats/). failoverd-web(8) lists them.
 * Every series keeps its labels while the configuration stays the same: what changes are values.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/base/buffer.h"

/* `status` NULL: the daemon does not answer, and nothing but that is known. */
void metrics_write(struct buffer *buffer, const cJSON *status);
