/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Private values: the arguments of commands, the values of variables and of an agent's options, the
 * query and the expected text of an HTTP probe, and the digest_key. Any of them may hold a password
 * that secret.h does not recognize, and a digest lets its reader test guesses. So digests that
 * leave this host are made from the form below, which all versions of the daemon must share.
 */
#pragma once

#include "config/config.h"
#include "config/schema.h"
#include "config/text.h"

/* Appends the public part of a value in its printed form. Returns true if the value also has a
 * private part. */
bool private_omit_from_value(enum value_kind kind, const char *value, struct text *out);
/* Appends the public part of a probe. Returns true if the probe also has a private part. */
bool private_omit_from_probe(const struct config_probe *probe, struct text *out);
