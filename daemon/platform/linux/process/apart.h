/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the programs without a `user` apart from each other.
 */
#pragma once

/* Changes to the primary group of the programs that belong to `owner`. failoverd's own helpers get
 * another group than the programs of the configuration. Returns false with errno on failure. Safe
 * between fork and exec; needs the daemon's capabilities, so call it before setuid. */
bool apart_take_group(const char *owner, bool is_helper);
