/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The accounts that commands run as. If the daemon can change user, a command without `user` never
 * runs as the daemon's user, who can read the secret key and the state.
 */
#pragma once

#include "config/config.h"
#include "daemon/platform/platform.h"
#include "proto/base/error.h"

/* Fills in the default account wherever the configuration runs commands and sets no `user`. The
 * default depends on the rights of the process `daemon` that will run the commands; 0 means this
 * process. If that process may not run programs as other users, or if it is root on a system
 * without the default account, no account is filled in and the commands run as that process's
 * user. */
void account_fill(struct config *config, int64_t daemon);

/* Returns the name of the common account, or "" if this process may not run programs as other
 * users. */
const char *account_common(void);

/* Returns the account that the resource's `exec` and `file` probes run as, or "" for the common
 * account. */
const char *account_of_probe(const struct config_resource *resource);

/* Looks up a user with platform_user and checks it with platform_user_can_run. An error includes
 * the remedy. */
enum code account_find(const char *name, struct user *user, struct error *error);

/* The account that commands run as. All zero means this process's account. */
struct account {
	bool is_other; /* if false, commands run as this process, and `user` is not set */
	struct user user;
	struct error error; /* CODE_OK, or why no command may run */
};

/* Looks up the user `name`, unless `name` is "" or this process's user `self`: even switching to
 * the current user needs rights that this process may lack. `self` is NULL if unknown. May block on
 * a name service. */
void account_choose(struct account *account, const char *name, const struct user *self);
/* Returns whether a program could be started as this account now. May block on a logon. */
bool account_can_run(const struct account *account);
/* Returns the user for struct child_options, borrowed from the account, or NULL to run as this
 * process. */
const struct user *account_user(const struct account *account);

/* Returns whether another resource in one of the resource's roles runs programs as the common
 * account. `resource` may be a copy of one of config->resources. */
bool account_is_shared_in_role(const struct config *config, const struct config_resource *resource);

/* On a system that cannot keep the programs of the common account apart, returns CODE_DENIED, with
 * the line to add, if programs outside the resource's roles could read its secret_files. If
 * `resource` is NULL, checks the secret_files of notifications and hooks instead. */
enum code account_check_secrets(const struct config *config, const struct config_resource *resource,
                                struct error *error);
