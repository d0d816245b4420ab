/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asks whether other hosts answer now: by ICMP echo, and neighbours by ARP or neighbour
 * solicitation as well, because many gateways drop ICMP. A cached answer never counts.
 */
#pragma once

#include "config/probe.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { PING_AGAIN_MS = 250 }; /* between two requests to a target */

/*
 * Blocks until one target answers. Needs no privilege in the command of a probe that
 * platform_child_start has started. For a process that exits afterwards: threads may remain.
 * CODE_TIMEOUT, without a text: none answered within `limit`. CODE_UNSUPPORTED: this host was too
 * short of memory to ask. Other codes: no request could be sent to any, and the text says why not.
 */
enum code platform_ping(const struct ping_targets *targets, struct span limit, struct error *error);
