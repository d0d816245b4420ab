/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The version of this program. It has its own file so that a test can link the same daemon with a
 * different version.
 */
#pragma once

extern const char failoverd_version[]; /* such as "0.2.0" */
