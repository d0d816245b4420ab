/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Converts configured addresses to socket addresses. Does no I/O.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/address.h"

void endpoint_fill(struct sockaddr_storage *out, const struct address *address, uint16_t port);
/* Whether `from` is this address, at any port. */
bool endpoint_is_at(const struct sockaddr *from, const struct address *address);
