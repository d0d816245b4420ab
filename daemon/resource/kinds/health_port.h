/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The server that a resource of type health_port runs as its process.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/error.h"

/* The line that it prints once it listens. */
#define HEALTH_PORT_READY "listening"

/* Listens on all addresses of both families, and returns only if it cannot, or with `is_trial`.
 * For a process that exits afterwards. */
enum code health_port_serve(uint16_t port, bool is_trial, struct error *error);
