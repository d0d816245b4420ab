/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What calls of Windows have in common: failures, and functions that only some versions have.
 */
#pragma once

#include <stdint.h>

#include "proto/base/error.h"

/* As error_set, with the code that fits the error number of Windows best, and ": " and its reason
 * behind the text. */
enum code system_failure(struct error *error, uint32_t number, const char *format, ...)
    __attribute__((format(__printf__, 3, 4)));

typedef void (*system_any)(void);

/* A function of one of the system's own libraries; NULL: this Windows does not have it. */
system_any system_function(const char *library, const char *name);
