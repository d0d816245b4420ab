/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Takes the place of iphlpapi.c in a wine that shares the network of its host, and therefore must
 * not change addresses.
 */
#include "tests/windows/stand_ins/habits.h"

void network_begin(void)
{
}
