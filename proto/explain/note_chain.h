/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sentences about who the voters are. Private to proto/.
 */
#pragma once

#include <stddef.h>

#include "proto/explain/note_fence.h"

void note_voters_differ(const struct words *w, char *out, size_t size);
void note_file_voters_differ(const struct words *w, char *out, size_t size);
void note_generation(const struct words *w, char *out, size_t size);
void note_generation_doubted(const struct words *w, char *out, size_t size);
void note_forced(const struct words *w, char *out, size_t size);
void note_force_open(const struct words *w, char *out, size_t size);
void note_force_refused(const struct words *w, char *out, size_t size);
void note_joining(const struct words *w, char *out, size_t size);
void note_join_over(const struct words *w, char *out, size_t size);
