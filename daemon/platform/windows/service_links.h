/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The dependencies of a service, in both directions. Private to the Windows platform.
 */
#pragma once

#include "daemon/platform/windows/scm.h"

/* As service_links; a service that does not exist has none. */
enum code service_links_ask(SC_HANDLE manager, const char *unit,
                            const struct service_link_sink *sink, struct service_traits *traits,
                            struct error *error);
