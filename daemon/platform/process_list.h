/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the host's process list shows of this process.
 */
#pragma once

/* Overwrites an argument of this process with asterisks, in the process list too. `argument`
 * points into the result of platform_words. */
void process_list_hide(const char *argument);
