/* SPDX-License-Identifier: Apache-2.0 */
/* Formats are those of ISO C; the compiler takes `printf` in an attribute for an older one. */
#include <float.h>
#include <math.h>
#include <stddef.h>
#include <string.h>

#define printf gnu_printf
#include "check_api.h"
#undef printf
