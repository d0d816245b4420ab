/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Turns the verdict on a command into a message: which node, why, and what to do.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/constraint.h"
#include "proto/base/setup.h"
#include "proto/wire/heartbeat.h"

/* What was asked, to explain what was answered. */
struct answer_about {
	enum request_kind kind;
	enum move_purpose purpose;
	uint8_t role;             /* index of setup.roles; ignored for pause and resume */
	uint8_t target;           /* index of a member; NO_MEMBER: none was named */
	char removed[NAME_BYTES]; /* the name of `role` if the setup lacks it; else "" */
	struct span limit;
	struct span duration;          /* of a maintenance; 0: it ends */
	char note[REQUEST_NOTE_BYTES]; /* the reason for a maintenance */
	struct constraint constraint;  /* what is known to keep the role from the target */
	bool lacks_quorum;             /* this member does */
	bool is_unowned;               /* the role has no owner */
	const char *lack; /* what the target lacks, as far as is known here; NULL: not known */
	/* The resource to restart or reload, or one that a clear retries; borrowed from the
	 * configuration. NULL: the role as a whole. */
	const char *resource;
	const char *first; /* of a role to restart, its first resource; borrowed like that */
	const char *cause; /* of VERDICT_FAILED; NULL or "": not known */
	/* Of replicated data, as from status_copies_behind and status_copies_outage; or NULL. */
	const char *behind, *outage;
	bool is_seeded;
};

enum { ANSWER_TEXT_BYTES = 512 };

/* Whether the command may succeed if it is simply repeated shortly. */
bool verdict_passes(const struct answer *answer);
void verdict_text(const struct setup *setup, const struct answer_about *about,
                  const struct answer *answer, char out[ANSWER_TEXT_BYTES]);
