/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the sentences of note.c are made of, and those about switching hosts off. Used there only.
 */
#pragma once

#include <stddef.h>

#include "proto/base/limits.h"
#include "proto/explain/note.h"

struct words {
	const struct note *note;
	char role[NAME_BYTES + 8];
	const char *peer, *other;
	char constraint[CONSTRAINT_TEXT_BYTES];
	char span[32];
};

void note_fencing(const struct words *w, char *out, size_t size);
void note_fence_delayed(const struct words *w, char *out, size_t size);
void note_fence_barred(const struct words *w, char *out, size_t size);
void note_partner_forgot(const struct words *w, char *out, size_t size);
void note_alone_not_stored(const struct words *w, char *out, size_t size);
void note_fenced(const struct words *w, char *out, size_t size);
void note_fence_failed(const struct words *w, char *out, size_t size);
void note_fence_cancelled(const struct words *w, char *out, size_t size);
void note_freed_by_off(const struct words *w, char *out, size_t size);
void note_not_off(const struct words *w, char *out, size_t size);
void note_called_off(const struct words *w, char *out, size_t size);
void note_found_off(const struct words *w, char *out, size_t size);
void note_status_works(const struct words *w, char *out, size_t size);
void note_status_fails(const struct words *w, char *out, size_t size);
