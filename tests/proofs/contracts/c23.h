/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The keywords of C23 in terms of C11, which Frama-C 25 reads. check.py includes this header before
 * each proof, and itself replaces the syntax that a macro cannot hide.
 */
#pragma once

#include <assert.h>
#include <stdbool.h>
#include <stddef.h>

#define nullptr   NULL
#define constexpr const
#define alignas   _Alignas
#define alignof   _Alignof
#define typeof    __typeof__
