/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The daemon itself as a version that is far from every other one: this file takes the place of
 * daemon/base/version.c.
 */
#include "daemon/base/version.h"

const char failoverd_version[] = "0.900.0";
