/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sentences about the passive witness. Private to proto/.
 */
#pragma once

#include <stddef.h>

#include "proto/explain/note_fence.h"

void note_witness_needed(const struct words *w, char *out, size_t size);
void note_witness_spare(const struct words *w, char *out, size_t size);
void note_witness_empty(const struct words *w, char *out, size_t size);
void note_witness_votes(const struct words *w, char *out, size_t size);
