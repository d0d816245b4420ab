/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The accounts that commands run as. If the daemon can change user, a command without `user` never
 * runs as the daemon's user, who can read the secret key and the state.
 */
#pragma once

#include "config/config.h"
#include "daemon/platform/platform.h"
#include "proto/base/error.h"

/* Names the default account wherever commands run and no `user` is set. That depends on the rights
 * of the process `daemon`, which is to run the commands; 0: this process. If that process may not
 * run programs as other users, no account is named, and the commands run as that process. So do
 * those of root on a system that has no such account. */
void account_fill(struct config *config, int64_t daemon);

/* The common account; "" without the right to run programs as other users. */
const char *account_common(void);

/* The account that its `exec` and `file` probes run as; "" for the common one. */
const char *account_of_probe(const struct config_resource *resource);

/* As platform_user followed by platform_user_can_run. The error also says what to do. */
enum code account_find(const char *name, struct user *user, struct error *error);

/* Whose rights commands get. All zero: those of this process. */
struct account {
	bool is_other; /* false: those of this process, and `user` is not set */
	struct user user;
	struct error error; /* CODE_OK, or why no command may run */
};

/* Looks up `name`, unless it is "" or that of this process, which is `self`: to become who one is
 * takes rights that it may lack. `self` NULL: not known. May block on a name service. */
void account_choose(struct account *account, const char *name, const struct user *self);
/* Whether a program could be started as this account now. May block on a logon. */
bool account_can_run(const struct account *account);
/* For struct child_options; borrowed from the account. NULL: as this process. */
const struct user *account_user(const struct account *account);
