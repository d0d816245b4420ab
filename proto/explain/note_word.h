/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decisions and their reasons as words for programs: for the journal, notices and commands of
 * resources. Administrators filter by them, so no word changes its meaning, and none is used again
 * for something else.
 */
#pragma once

#include "proto/explain/note.h"
#include "proto/state/effect.h"

/* Each is unlike the others of its kind. None returns NULL. */
const char *note_word(enum note_kind kind);
const char *refused_vote_word(enum refusal_reason reason);
const char *obstacle_word(enum obstacle obstacle);
