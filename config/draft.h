/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A configuration while it is read: the struct as far as it is filled, and for each section of the
 * file where it and its keys stand and which of them were refused. So a rule can name a line, and a
 * mistake is told once: what rests on a refused value is not judged.
 */
#pragma once

#include "config/findings.h"
#include "config/schema.h"

enum {
	DRAFT_SECTIONS_MAX = 1 + MEMBERS_MAX + ROLES_MAX + CONFIG_RESOURCES_MAX +
	                     CONFIG_FENCES_MAX + CONFIG_MATCHES_MAX
};

struct section {
	enum section_kind kind;
	uint8_t index; /* in members, roles, resources, fences or matches of the config */
	uint8_t variant;
	bool has_variant;
	bool stray; /* its header was refused: its keys are looked at, what it lacks is not */
	bool refused[ROWS_MAX];
	unsigned line;
	unsigned key_lines[ROWS_MAX]; /* 0: not set */
};

struct draft {
	struct config *config;
	const struct public_key *self; /* NULL: nobody in particular */
	struct findings *findings;
	bool may_lack_id; /* a witness */
	bool is_partial;  /* a header was refused: what all sections together lack is not judged */
	unsigned section_count;
	struct section sections[]; /* room for all of the text, DRAFT_SECTIONS_MAX at most */
};

/* The line of a key, or of its section when it is not set. */
unsigned draft_line(const struct section *section, const struct row *row);
bool draft_refused(const struct section *section, const struct row *row);
void draft_refuse(struct section *section, const struct row *row);
/* The section at this line, or NULL. */
struct section *draft_section_at(struct draft *draft, unsigned line);
/* "" for [cluster], and for a section whose name was refused. */
const char *draft_name(const struct draft *draft, const struct section *section);
/* "[node alpha]" */
enum { SECTION_TITLE_BYTES = FENCE_NAME_BYTES + 12 };
void draft_title(const struct draft *draft, const struct section *section,
                 char out[SECTION_TITLE_BYTES]);

/* --- outline:
 * The first reading of a file: which sections there are, and what their names are, so that the
 * second can resolve references in any order. Knows no keys.
 */

/* One section header, with the text between its brackets. A header with a slip in it is told and
 * read as what was probably meant, so that what stands below is looked at all the same. */
void outline_section(struct draft *draft, unsigned line, const char *inside);

/* When all headers were seen: what they refer to. */
void outline_finish(struct draft *draft);
