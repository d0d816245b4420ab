/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The number of elements of an array.
 */
#pragma once

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))
