/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The kernel reads the arguments from where `main` has them.
 */
#include "daemon/platform/process_list.h"

#include <stdint.h>
#include <string.h>

void process_list_hide(const char *argument)
{
	memset((char *)(uintptr_t)argument, '*', strlen(argument));
}
