/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The server that a resource of type health_port runs as its process.
 */
#pragma once

#include <stdint.h>

#include "proto/base/error.h"

/* The line that the server prints once it is listening. */
#define HEALTH_PORT_READY "listening"

/* Serves the health port on all IPv4 and IPv6 addresses. Returns only on failure or, with
 * `is_trial`, after checking that the port is free. The calling process must exit afterwards. */
enum code health_port_serve(uint16_t port, bool is_trial, struct error *error);
