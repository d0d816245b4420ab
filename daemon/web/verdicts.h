/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Short answers for load balancers and monitoring: an HTTP status, and why in words. Knows the
 * status document and the clock of its host, no connections.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/base/buffer.h"
#include "proto/base/clock.h"

/* 200: the cluster is healthy, perhaps degraded; 503. `status` NULL: the daemon does not answer,
 * here and below. */
unsigned verdicts_health(const cJSON *status, struct buffer *text);
/* 200: this host owns the role by a lease that has not expired, and the role is up; 404: there is
 * no such role; 503. */
unsigned verdicts_role(const cJSON *status, const char *name, struct instant now,
                       struct buffer *text);
