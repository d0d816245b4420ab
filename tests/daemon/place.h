/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A temporary directory for the files of one test, on any system.
 */
#pragma once

void make_place(void);
void remove_place(void);
/* Of a file in it; valid until the next call. */
const char *path_of(const char *name);
