/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The questions of `failoverd check` about a resource of type `ocf`.
 */
#pragma once

#include "daemon/check/report.h"

void ocf_check(struct check *check, const struct config_resource *resource);

/* --- check:
 * What a name in the DNS needs on this host and of its server, for `failoverd check`. Changes
 * neither.
 */

void dns_check(struct check *check, const struct config_resource *config);
