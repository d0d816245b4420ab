/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The same rules as for a daemon of its own, and one more.
 */
#include "daemon/clusters/reading.h"

#include "daemon/io/file.h"

static enum code first_mistake(const struct findings *findings, struct error *error)
{
	for (unsigned i = 0; i < findings->count && i < FINDINGS_MAX; i++) {
		const struct finding *finding = &findings->items[i];

		if (!finding->is_error)
			continue;
		if (finding->line == 0)
			return error_set(error, CODE_INVALID, "%s", finding->text);
		return error_set(error, CODE_INVALID, "line %u: %s", finding->line, finding->text);
	}
	return error_set(error, CODE_INVALID, "it has too many mistakes");
}

enum code reading_take(struct reading *reading, const char *path, const struct public_key *self,
                       struct error *error)
{
	const struct setup *setup = &reading->config.setup;
	size_t length = 0;
	const enum code code = file_read(path, reading->text, sizeof reading->text, &length, error);

	if (code != CODE_OK)
		return code;
	if (config_load((const char *)reading->text, length, self, &reading->config,
	                &reading->findings) != CODE_OK)
		return first_mistake(&reading->findings, error);
	if (setup->members[setup->self].is_node)
		return error_set(error, CODE_INVALID,
		                 "this host is node %s there; expected a section [witness NAME] "
		                 "with its key",
		                 setup->members[setup->self].name);
	return CODE_OK;
}
