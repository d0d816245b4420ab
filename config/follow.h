/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `follow`, which tie a role to a service, an address or a command's answer.
 */
#pragma once

#include "config/config.h"
#include "config/rules.h"

/* The rules for resources of type `follow`, which resource_type.c refers to. */
extern const struct rule follow_rules[];

/* Sets `follows` in each role that has a critical resource of type `follow`. */
void follow_mark_roles(struct config *config);
