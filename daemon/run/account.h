/* SPDX-License-Identifier: Apache-2.0 */
/*
 * As whom commands run for which no `user` is set: never as the user of the daemon, who can read
 * the secret key and the state, where the daemon can run programs as anybody else.
 */
#pragma once

#include "config/config.h"
#include "daemon/platform/platform.h"
#include "proto/base/error.h"

/* Names the common account of this host where commands run and no `user` is set. Without
 * the right to run programs as other users all stays as it is: then they run as this process. So
 * do those of root on a system that cannot do that at all, and has no such account. */
void account_fill(struct config *config);

/* The account that its `exec` and `file` probes run as; "" for the common one. */
const char *account_of_probe(const struct config_resource *resource);

/* Looks the account up, as platform_user does; the sentence also says what to do. */
enum code account_find(const char *name, struct user *user, struct error *error);
/* The same of whose rights commands get, unless those are the ones that this process, which is
 * `self`, has already: to become who one is takes rights that it may lack. `self` NULL: not known.
 * *is_other false: nothing has to be done, and there is no `user`. */
enum code account_become(const char *name, const struct user *self, struct user *user,
                         bool *is_other, struct error *error);
