/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The precompiled header, with what most of the daemon's sources include. <windows.h>, which <uv.h>
 * includes, takes ten times as long to read as one of our sources.
 */
#include <uv.h>
