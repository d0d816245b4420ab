/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide for [match NAME]: settings that only Windows has. Another
 * one answers CODE_UNSUPPORTED. Both block as long as the system does.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

bool platform_has_registry(void);

/* The type and the bytes of a value, "HKLM\KEY\NAME"; nothing behind the last \ is the value of the
 * key itself. CODE_NOT_FOUND, CODE_DENIED, CODE_TOO_LARGE. */
enum code platform_registry_read(const char *path, uint8_t *bytes, size_t size, size_t *length,
                                 struct error *error);
/* The account that a service runs as, in small letters. CODE_NOT_FOUND: there is no such service.
 */
enum code platform_service_account(const char *service, uint8_t *bytes, size_t size, size_t *length,
                                   struct error *error);
