/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who is let in: the members of a configuration and their keys, as admission wants them.
 */
#pragma once

#include "config/config.h"
#include "proto/wire/admission.h"

/* Into memory that is all zero. Keeps nothing of `config` and `secret` but what is derived. */
void member_keys_load(struct admission *admission, const struct config *config,
                      const struct secret_key *secret);
