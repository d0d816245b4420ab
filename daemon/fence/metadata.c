/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Looks for one tag and parses no XML: warnings of the interpreter may be mixed into the text.
 */
#include "daemon/fence/metadata.h"

#include <string.h>

static const char BLANKS[] = " \t\r\n";

/* `tag` ends at `end`. */
static bool has_attribute(const char *tag, const char *end, const char *name, const char *value)
{
	const size_t length = strlen(value);

	for (const char *at = tag; at < end; at++) {
		if (strchr(BLANKS, *at) == NULL || strncmp(at + 1, name, strlen(name)) != 0)
			continue;
		const char *rest = at + 1 + strlen(name);
		rest += strspn(rest, BLANKS);
		if (*rest != '=')
			continue;
		rest += 1 + strspn(rest + 1, BLANKS);
		return (*rest == '"' || *rest == '\'') && strncmp(rest + 1, value, length) == 0 &&
		       rest[1 + length] == *rest;
	}
	return false;
}

enum fence_method metadata_method(const char *text)
{
	/* `required` is the name that older agents use. */
	static const char *const names[] = {"automatic", "required"};
	const char *tag = text;

	while ((tag = strstr(tag, "<action")) != NULL) {
		const char *end = tag + strcspn(tag, ">");

		for (size_t i = 0; i < sizeof names / sizeof *names; i++)
			if (has_attribute(tag, end, "name", "on") &&
			    (has_attribute(tag, end, names[i], "1") ||
			     has_attribute(tag, end, names[i], "true")))
				return FENCE_FABRIC;
		tag = end;
	}
	return FENCE_POWER;
}

const char *metadata_agent_name(const struct config_fence *fence)
{
	const char *slash = strrchr(fence->agent, '/');

	return slash == NULL ? fence->agent : slash + 1;
}

/* The agents for disks must not pass for power switches when they are missing or broken.
 * A site's own script that does not know `status` may power the node off whatever it is asked. */
enum fence_method metadata_assumed(const struct config_fence *fence)
{
	const char *name = metadata_agent_name(fence);
	const bool is_packaged = strncmp(name, "fence_", strlen("fence_")) == 0;

	if (strcmp(name, "fence_scsi") == 0 || strcmp(name, "fence_mpath") == 0)
		return FENCE_FABRIC;
	return strcmp(fence->agent, "command") == 0 || (!fence->verify && !is_packaged)
	           ? FENCE_POWER
	           : FENCE_UNKNOWN;
}
