/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resource kinds. To add one, write its struct resource_ops and give it a row in table.c.
 */
#pragma once

#include "daemon/resource/resource.h"

extern const struct resource_ops vip_ops;
extern const struct resource_ops process_ops;
extern const struct resource_ops script_ops;
extern const struct resource_ops ocf_ops;
extern const struct resource_ops service_ops;
extern const struct resource_ops follow_ops;
extern const struct resource_ops dns_ops;
extern const struct resource_ops inert_ops;
extern const struct resource_ops health_port_ops, replicated_ops;
extern const struct resource_ops route_ops;

/* Returns the operations of a resource type. Never returns NULL. */
const struct resource_ops *resource_kind(enum resource_type type);
