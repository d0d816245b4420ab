/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks whether other hosts answer now: by ICMP echo, and neighbours by ARP or neighbour
 * solicitation as well, because many gateways drop ICMP. A cached answer never counts.
 */
#pragma once

#include "config/probe.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { PING_AGAIN_MS = 250 }; /* the interval between requests to a target */

/*
 * Pings the targets, and blocks until one answers. Needs no privilege in a probe command that
 * platform_child_start has started. The process should exit afterwards, because threads may remain.
 * Returns CODE_TIMEOUT, without a text, if no target answered within `limit`, and CODE_UNSUPPORTED
 * if this host was too short of memory to send. Other codes mean that no request could be sent to
 * any target, and the text says why.
 */
enum code platform_ping(const struct ping_targets *targets, struct span limit, struct error *error);
