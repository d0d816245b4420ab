/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The dependencies of a unit, read from its properties. Private to the Linux platform.
 */
#pragma once

#include "daemon/platform/linux/sd_bus.h"
#include "daemon/platform/service_manager.h"

/* Reads a reply to GetAll from its beginning. Returns a negative errno on failure. */
int unit_links_read(const struct sd_bus_api *api, sd_bus_message *properties,
                    const struct service_link_sink *sink, struct service_traits *traits);
/* The same for any unit, which systemd loads if necessary. Blocks. */
int unit_links_ask(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                   const struct service_link_sink *sink, struct service_traits *traits);
/* Calls the sink for each name in one property of a unit, such as "Before". Blocks. */
int unit_links_list(const struct sd_bus_api *api, sd_bus *bus, const char *unit,
                    const char *property, const struct service_link_sink *sink);
