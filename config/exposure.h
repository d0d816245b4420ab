/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Settings that expose something unless the file accepts that in writing: a secret in the arguments
 * of a command, DNS updates without a signature, a command that can leave a second copy, and an NFS
 * server that can acknowledge lost writes. They are refused when they are new to a member. A member
 * that has them in use only warns, because its roles must stay up.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"
#include "proto/base/error.h"

/* Returns true if `after` has an exposure that it does not accept, and that `before`, which may be
 * NULL, does not have. *why then gives the line that accepts it. DNS updates count only if this
 * member sends them; `has_dns_client` says that its system signs them without a key in the file. */
bool exposure_is_new(const struct config *before, const struct config *after, bool has_dns_client,
                     struct error *why);

/* Describes each exposure of the file that depends on the host, as exposure_is_new would. */
void exposure_list_of_host(const struct config *config, bool has_dns_client,
                           void (*take)(void *context, const char *why), void *context);
/* Adds a warning for each of the others, which are exposures on every host. */
void exposure_warn(const struct draft *draft);
