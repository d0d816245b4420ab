/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The version as meson.build has it. Nothing else is in this file, so that a test can replace it.
 */
#include "daemon/base/version.h"

const char failoverd_version[] = FAILOVERD_VERSION;
