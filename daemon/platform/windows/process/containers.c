/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows shows containers and virtual machines only through their engines.
 */
#include "daemon/platform/containers.h"

bool containers_list(void (*found)(void *context, const char *name), void *context)
{
	(void)found, (void)context;
	return false;
}
