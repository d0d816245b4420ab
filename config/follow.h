/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `follow`, which tie a role to a service, an address or a command's answer.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"

/* For resource_type.c. */
extern const struct rule follow_rules[];

/* Sets `follows` of each role that has a critical resource of this type. */
void follow_mark_roles(struct config *config);
