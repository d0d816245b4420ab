/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table is searched from end to end, because it has few rows.
 */
#include "tools/history/role_names.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "proto/base/setup.h"

static bool is_id(const char *role)
{
	static constexpr char prefix[] = "role-";
	constexpr size_t digits = 2 * sizeof(uint64_t);

	return strncmp(role, prefix, strlen(prefix)) == 0 &&
	       strlen(role) == strlen(prefix) + digits &&
	       strspn(role + strlen(prefix), "0123456789abcdef") == digits;
}

/* Finds a role by its id or its name. */
static const struct known_role *find(const struct role_names *names, const char *role)
{
	for (size_t i = 0; i < names->learned && i < ROLE_NAMES_MAX; i++)
		if (strcmp(names->roles[i].name, role) == 0 ||
		    strcmp(names->roles[i].id, role) == 0)
			return &names->roles[i];
	return nullptr;
}

void role_names_learn(struct role_names *names, const struct journal_entry *entry)
{
	if (entry->role[0] == '\0' || is_id(entry->role) || find(names, entry->role) != nullptr)
		return;
	struct known_role *known = &names->roles[names->learned++ % ROLE_NAMES_MAX];

	(void)snprintf(known->id, sizeof known->id, "role-%016" PRIx64, name_id(entry->role));
	journal_set(known->name, sizeof known->name, entry->role);
}

bool role_names_apply(const struct role_names *names, struct journal_entry *entry)
{
	char text[NAME_BYTES + JOURNAL_TEXT_BYTES];

	if (!is_id(entry->role))
		return true;
	const struct known_role *known = find(names, entry->role);

	if (known == nullptr)
		return false;
	const char *id = strstr(entry->text, known->id);

	journal_set(entry->role, sizeof entry->role, known->name);
	if (id != nullptr) {
		(void)snprintf(text, sizeof text, "%.*s%s%s", (int)(id - entry->text), entry->text,
		               known->name, id + strlen(known->id));
		journal_set(entry->text, sizeof entry->text, text);
	}
	return true;
}
