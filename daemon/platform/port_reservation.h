/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps other users from binding the daemon's UDP port while no daemon runs.
 */
#pragma once

#include <stdint.h>

#include "proto/base/error.h"

/* Reserves the port on all addresses for the user of this process. The service manager keeps the
 * reservation until the unit of this process is stopped. May block briefly. Returns
 * CODE_UNSUPPORTED if there is no such manager, and CODE_SYSTEM if the port is taken or may not be
 * bound. */
enum code platform_reserve_port(uint16_t port, struct error *error);

/* Reserves the port in the background, where the daemon's service does that itself. The reservation
 * replaces an earlier one, and lasts until the service is uninstalled. Does not block. */
void platform_request_port(uint16_t port);
