/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints a recorded incident as a scenario for tests/simulated/scenario. It continues past a broken
 * promise, since that is what the scenario should show.
 *
 * usage: to_scenario [--until 2026-12-20T22:50:10.600Z] RECORDING...
 */
#include <stdio.h>
#include <string.h>

#include "daemon/base/utc.h"
#include "tests/simulated/recorded/incident.h"
#include "tools/replay/merge.h"

static enum code convert(struct scenario *scenario, const char *const *paths, unsigned count,
                         int64_t until_ms, struct error *error)
{
	const struct player *player;
	struct merge merge;

	if (merge_open(&merge, paths, count, error) != CODE_OK)
		return error->code;
	while ((player = merge_turn(&merge, error)) != NULL &&
	       merge_time(&merge, player) / 1000000 <= until_ms)
		scenario_look(scenario, player, merge_time(&merge, player));
	for (unsigned i = 0; i < merge.count; i++)
		if (merge.players[i]->unread_bytes > 0)
			(void)fputs("to_scenario: part of a recording is damaged\n", stderr);
	merge_close(&merge);
	return error->code != CODE_OK ? error->code : scenario_end(scenario, error);
}

int main(int argc, char **argv)
{
	static struct scenario scenario;
	const int first = argc > 2 && strcmp(argv[1], "--until") == 0 ? 3 : 1;
	int64_t until_ms = INT64_MAX;
	struct error error = {0};

	if (first >= argc || (first > 1 && !utc_parse(argv[2], &until_ms))) {
		(void)fputs("usage: to_scenario [--until 2026-12-20T22:50:10.600Z] RECORDING...\n",
		            stderr);
		return 2;
	}
	if (convert(&scenario, (const char *const *)argv + first, (unsigned)(argc - first),
	            until_ms, &error) != CODE_OK) {
		(void)fprintf(stderr, "to_scenario: %s\n", error.text);
		return 1;
	}
	scenario_print(&scenario, stdout);
	return 0;
}
