/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What one version of the configuration says about a role or a resource, for verify.c.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"

/* Finds the index of a role. Returns false if the configuration has no such role. */
bool lookup_role(const struct config *config, const char *name, uint8_t *index);
/* Returns the resource's digest_program, or 0 if the configuration has no such resource. */
uint64_t lookup_program(const struct config *config, const char *name);
/* Whether a critical resource of the role runs on all of its nodes. */
bool lookup_runs_everywhere(const struct config *config, uint8_t role);
