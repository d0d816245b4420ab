/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The role or node that a client names. Knows no verbs.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/control/control.h"
#include "proto/base/setup.h"

/* Index in setup.roles; refuses the client otherwise and returns ROLES_MAX. */
uint8_t names_role(const struct setup *setup, struct control_client *client, const char *name);
/* Index in setup.members of the name with `length` bytes; NO_MEMBER: unknown. */
uint8_t names_find_member(const struct setup *setup, const char *name, size_t length);
/* A bit for each member of a list with commas; refuses the client otherwise and returns 0. */
uint16_t names_members(const struct setup *setup, struct control_client *client, const char *list);
/* Index in setup.members of a node; refuses the client otherwise and returns NO_MEMBER. */
uint8_t names_node(const struct setup *setup, struct control_client *client, const char *name);
