/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Three quarters of a page are room for reports of roles, and most pages have one or two. These
 * functions touch only the reports that are counted; the others keep what they had.
 * Private to proto/.
 */
#pragma once

#include "proto/wire/heartbeat.h"

/* Whoever counts a report afterwards writes all of it. */
void counted_clear(struct heartbeat *page);
void counted_copy(struct heartbeat *to, const struct heartbeat *from);
