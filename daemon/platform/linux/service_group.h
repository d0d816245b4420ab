/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The control group of a unit, for other parts of this platform. Asks nobody.
 */
#pragma once

/* Its open directory, which the caller closes; -1: nothing of the unit runs. */
int service_group_find(const char *unit);
