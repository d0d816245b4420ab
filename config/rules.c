/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Applies tables of rules to a draft, and reports each breach at the line to look at.
 */
#include "config/rules.h"

#include <string.h>

#include "config/config.h"
#include "config/probe.h"
#include "config/resource_type.h"
#include "proto/base/count.h"
#include "proto/explain/template.h"

struct trial {
	const struct rule *rule;
	/* The rows of the rule's keys; NULL: not looked up yet. */
	const struct row *rows[RULE_KEYS_MAX];
	struct subject on;
};

static bool has_row(const struct section *section, const struct row *row)
{
	return section != NULL && row_is_in(row, section->kind);
}

static const struct row *rule_row(struct trial *trial, size_t index)
{
	const struct rule *rule = trial->rule;
	if (index == RULE_KEYS_MAX || rule->keys[index].key == NULL)
		return NULL;
	if (trial->rows[index] == NULL)
		trial->rows[index] = row_find(rule->keys[index].kind, rule->keys[index].key);
	return trial->rows[index];
}

/* Whether a key can be checked: it exists and was not refused. Looks in the sections under test if
 * they have the key, otherwise in all sections. */
static bool is_sound(const struct subject *on, const struct row *row)
{
	const bool in_a = has_row(on->a, row), in_b = has_row(on->b, row);
	bool judged = false;
	if (in_a || in_b)
		return !(in_a && draft_refused(on->a, row)) && !(in_b && draft_refused(on->b, row));
	for (unsigned i = 0; i < on->draft->section_count; i++) {
		if (!has_row(&on->draft->sections[i], row))
			continue;
		if (draft_refused(&on->draft->sections[i], row))
			return false;
		judged = true;
	}
	return judged;
}

static bool can_be_tried(struct trial *trial)
{
	const struct row *row;
	for (size_t i = 0; (row = rule_row(trial, i)) != NULL; i++)
		if (!is_sound(&trial->on, row))
			return false;
	return true;
}

/* Returns the line at which to report a breach, or 0 for the whole file. Prefers the later section
 * to the earlier, and a key to its section. */
static unsigned blamed_line(struct trial *trial)
{
	const struct section *section = trial->on.b != NULL ? trial->on.b : trial->on.a;
	const struct row *row;
	for (size_t i = 0; (row = rule_row(trial, i)) != NULL; i++) {
		for (unsigned j = trial->on.draft->section_count; j > 0; j--) {
			const struct section *candidate = &trial->on.draft->sections[j - 1];
			bool on_trial = candidate == section;
			if (section == NULL)
				on_trial = candidate->kind == SECTION_CLUSTER;
			if (on_trial && has_row(candidate, row) &&
			    candidate->key_lines[row_index(row)] != 0)
				return draft_line(candidate, row);
		}
	}
	return section == NULL ? 0 : section->line;
}

/* Writes the rule's sentence with {a}, {b}, {x}, {y} and {z} filled in. */
static void fill(const struct trial *trial, const struct evidence *evidence,
                 char out[CONFIG_LINE_BYTES])
{
	char a[SECTION_TITLE_BYTES] = "", b[SECTION_TITLE_BYTES] = "";
	const struct template_part parts[] = {{"{a}", a},
	                                      {"{b}", b},
	                                      {"{x}", evidence->text[0]},
	                                      {"{y}", evidence->text[1]},
	                                      {"{z}", evidence->text[2]}};
	if (trial->on.a != nullptr)
		draft_title(trial->on.draft, trial->on.a, a);
	if (trial->on.b != nullptr)
		draft_title(trial->on.draft, trial->on.b, b);
	template_expand(trial->rule->sentence, parts, COUNT_OF(parts), out, CONFIG_LINE_BYTES);
}

static void try_rule(struct trial *trial, const struct section *a, const struct section *b)
{
	struct findings *findings = trial->on.draft->findings;
	struct evidence evidence;
	char sentence[CONFIG_LINE_BYTES];
	trial->on.a = a;
	trial->on.b = b;
	if (!can_be_tried(trial))
		return;
	for (size_t i = 0; i < EVIDENCE_MAX; i++)
		*evidence.text[i] = '\0';
	if (!trial->rule->is_broken(&trial->on, &evidence))
		return;
	fill(trial, &evidence, sentence);
	if ((trial->rule->traits & RULE_ERROR) != 0)
		findings_error(findings, blamed_line(trial), "%s", sentence);
	else
		findings_warning(findings, blamed_line(trial), "%s", sentence);
}

/* Returns true if the section is valid and of one of `kinds`. `only` restricts resources to one
 * type; NULL allows all types. */
static bool is_among(unsigned kinds, const enum resource_type *only, const struct section *section)
{
	if ((kinds >> section->kind & 1) == 0 || section->stray)
		return false;
	return only == NULL || section->kind != SECTION_RESOURCE || section->variant == *only;
}

static void try_on_sections(const struct draft *draft, const struct rule *rule,
                            const enum resource_type *only)
{
	struct trial trial = {.rule = rule, .on = {.draft = draft}};
	if ((rule->traits & RULE_COUNTS) != 0 && draft->is_partial)
		return;
	if (rule->a == 0)
		try_rule(&trial, NULL, NULL);
	for (unsigned i = 0; i < draft->section_count; i++) {
		const struct section *a = &draft->sections[i];
		if (!is_among(rule->a, only, a))
			continue;
		if (rule->b == 0) {
			try_rule(&trial, a, NULL);
			continue;
		}
		for (unsigned j = rule->a == rule->b ? i + 1 : 0; j < draft->section_count; j++)
			if (is_among(rule->b, only, &draft->sections[j]))
				try_rule(&trial, a, &draft->sections[j]);
	}
}

void config_rules_apply(const struct draft *draft, const struct rule *rules,
                        const enum resource_type *only)
{
	for (; rules != NULL && rules->sentence != NULL; rules++)
		try_on_sections(draft, rules, only);
}
