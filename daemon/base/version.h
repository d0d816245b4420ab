/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The version of this program, in a file of its own: a test links the same daemon with another.
 */
#pragma once

extern const char failoverd_version[]; /* such as "0.2.0" */
