/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The accounts of roles. No host has to create them: platform_user derives a user ID from the name
 * alone, so that it is the same after a reload and on every node, and takes the groups from the
 * common account.
 */
#pragma once

#include <stdint.h>
#include <string.h>

/* A role's account is named ROLE_ACCOUNT_PREFIX and then like the role. */
#define ROLE_ACCOUNT_PREFIX "failoverd."
/* The account of the same kind for the commands that serve no role. */
#define CLUSTER_ACCOUNT "failoverd-cluster"

/* Whether this system has such accounts. If not, all roles use the common account. */
extern const bool ROLE_ACCOUNTS_EXIST;

static inline bool role_account_is(const char *name)
{
	return ROLE_ACCOUNTS_EXIST &&
	       (strncmp(name, ROLE_ACCOUNT_PREFIX, strlen(ROLE_ACCOUNT_PREFIX)) == 0 ||
	        strcmp(name, CLUSTER_ACCOUNT) == 0);
}

/* Returns the user ID of such an account, or 0 if this host has no IDs to spare. */
uint32_t role_account_id(const char *name);
