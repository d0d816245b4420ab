/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Describes and judges the disk that holds a member's state, for `check --all` and `check
 * --timing`. Each function takes a member as gather() found it for "facts". Prints nothing.
 */
#pragma once

#include <cjson/cJSON.h>

enum { CHECK_DISK_BYTES = 96 };

/* "sync 2.1 ms, slowest 14.0 ms, 900 MiB free", or "unknown". */
void check_disk_text(const cJSON *member, char out[CHECK_DISK_BYTES]);
/* The worst that is wrong with the disk; NULL: nothing. */
const char *check_disk_warning(const cJSON *member);

/* --- findings_all:
 * What is wrong in a cluster, as the facts of its members tell: which of them did not answer, and
 * what differs between them that should not. Prints nothing.
 */

/* Adds "problems" and "warnings" to what gather() found of "facts": arrays of {"text": SENTENCE,
 * "members": [NAME, ...]}. */
void findings_all(cJSON *found);
