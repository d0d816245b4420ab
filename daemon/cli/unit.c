/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd unit`: one act on a service of this host's own manager. The daemon runs it for
 * resources of type `service`.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/cli/commands.h"
#include "daemon/resource/service/acts.h"
#include "daemon/resource/service/standby.h"

enum exit_code command_unit(const struct options *options)
{
	static const struct {
		const char *word;
		enum service_result (*act)(const char *name);
	} acts[] = {
	    {"start", service_start},     {"await", service_await}, {"stop", service_stop},
	    {"confirm", service_confirm}, {"clear", service_clear}, {"reload", service_reload},
	    {"status", service_status},   {"find", service_find},   {"standby", service_standby}};
	const char *word = options->operands[0], *name = options->operands[1];

	if (strcmp(word, "watch") == 0)
		return (enum exit_code)service_watch(name, options->timeout);
	for (size_t i = 0; i < sizeof acts / sizeof *acts; i++)
		if (strcmp(word, acts[i].word) == 0)
			return (enum exit_code)acts[i].act(name);
	(void)fprintf(stderr,
	              "failoverd: unit: expected start, await, stop, confirm, clear, reload, "
	              "status, find, standby or watch, not %s\n",
	              word);
	return EXIT_USAGE;
}
