/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Rules between values that are each valid alone. Every section's file has a table of them. An
 * error is what cannot work, or not safely; a warning is what works but is probably a mistake.
 */
#pragma once

#include <string.h>

#include "config/draft.h"
#include "config/findings.h"

enum {
	RULE_WARNING = 0,
	RULE_ERROR = 1 << 0,
	/* The rule depends on all sections together, so it is skipped if a header was refused. */
	RULE_COUNTS = 1 << 1,
};
enum { RULE_KEYS_MAX = 8 };

/* The sections that a rule is applied to. */
struct subject {
	const struct draft *draft;
	const struct section *a, *b; /* NULL if the rule takes fewer sections */
};

static inline const struct config_member *member_of(const struct draft *draft,
                                                    const struct section *section)
{
	return &draft->config->members[section->index];
}

struct rule {
	unsigned traits; /* a set of RULE_ERROR and RULE_COUNTS */
	bool (*is_broken)(const struct subject *on, struct evidence *evidence);
	/* Sets of section kinds. The rule applies to each section of `a` with each of `b`; if the
	 * sets are equal, to each pair once, with `b` the later. With no set it applies to the
	 * file. */
	unsigned a, b;
	/* The keys that the rule checks. The finding gets the line of the first key that the file
	 * sets. If one of the keys was refused, the rule is skipped. */
	struct {
		enum section_kind kind;
		const char *key;
	} keys[RULE_KEYS_MAX];
	const char *sentence; /* the message, in which {a} and {b} stand for the section titles */
};

/* Adds a finding for each breach of `rules`, whose last row has no sentence. If `only` is not NULL,
 * resources of other types are left out. */
void config_rules_apply(const struct draft *draft, const struct rule *rules,
                        const enum resource_type *only);

/* Returns true if several roles list the resource `a`, and records their names as {x}. */
static inline bool is_in_several_roles(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	unsigned count = 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct config_role *role = &config->roles[r];
		if (memchr(role->resources, on->a->index, role->resource_count) == NULL)
			continue;
		evidence_add(evidence, 'x', config->setup.roles[r].name);
		count++;
	}
	return count > 1;
}
