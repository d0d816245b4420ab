/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A scenario as text. Knows no recording.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "tests/simulated/recorded/incident.h"

enum {
	NS_PER_MS = 1000000,
	/* What takes less is as in any scenario. */
	SLOW_MS = 100,
	/* After a longer time without any event the cluster has settled. */
	CALM_MS = 30 * 1000,
};

static void print_roles(FILE *out, const struct scenario *scenario, uint8_t role, const char *key,
                        uint64_t others)
{
	const char *before = "";

	if (others == 0)
		return;
	(void)fprintf(out, " r%u.%s=", role + 1U, key);
	for (uint8_t i = 0; i < scenario->setup.role_count; i++) {
		if ((others & UINT64_C(1) << i) == 0)
			continue;
		(void)fprintf(out, "%sr%u", before, i + 1U);
		before = ",";
	}
}

static void print_cluster(FILE *out, const struct scenario *scenario)
{
	const struct setup *setup = &scenario->setup;
	unsigned nodes = 0;

	for (uint8_t i = 0; i < setup->member_count; i++)
		nodes += setup->members[i].is_node;
	(void)fprintf(out, "# Recorded of");
	for (uint8_t i = 0; i < setup->member_count; i++)
		(void)fprintf(out, "%s %s (%s)", i > 0 ? "," : "", setup->members[i].name,
		              scenario_name(scenario, i).text);
	(void)fprintf(out,
	              ".\n\ncluster nodes=%u witnesses=%u timing=%" PRId64 "ms/%" PRId64
	              "ms/%" PRId64 "ms roles=%u",
	              nodes, setup->member_count - nodes, setup->timing.heartbeat.ns / NS_PER_MS,
	              setup->timing.lease.ns / NS_PER_MS, setup->timing.release.ns / NS_PER_MS,
	              setup->role_count);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		const struct setup_role *role = &setup->roles[r];

		(void)fprintf(out, " r%u=", r + 1U);
		for (uint8_t i = 0; i < role->node_count; i++)
			(void)fprintf(out, "%s%s", i > 0 ? "," : "",
			              scenario_name(scenario, role->nodes[i]).text);
		print_roles(out, scenario, r, "never_with",
		            role->never_with & ((UINT64_C(1) << r) - 1));
		print_roles(out, scenario, r, "avoid", role->avoid & ((UINT64_C(1) << r) - 1));
		print_roles(out, scenario, r, "with", role->with);
		print_roles(out, scenario, r, "after", role->after);
		if (role->is_gated && (scenario->gates >> r & 1) != 0)
			(void)fprintf(out, " r%u.release_mode=gate", r + 1U);
	}
	(void)fprintf(out, "%s\n\nsettle\n", scenario->gates != 0 ? " gate" : "");
}

static void print_slow_resources(FILE *out, const struct scenario *scenario)
{
	for (uint8_t i = 0; i < scenario->setup.member_count; i++) {
		for (uint8_t r = 0; r < scenario->setup.role_count; r++) {
			const int64_t start_ms = scenario->members[i].start_ms[r];
			const int64_t stop_ms = scenario->members[i].stop_ms[r];

			if (start_ms <= SLOW_MS && stop_ms <= SLOW_MS)
				continue;
			(void)fprintf(out, "\nresource %s r%u", scenario_name(scenario, i).text,
			              r + 1U);
			if (start_ms > SLOW_MS)
				(void)fprintf(out, " start=%" PRId64 "ms", start_ms);
			if (stop_ms > SLOW_MS)
				(void)fprintf(out, " stop=%" PRId64 "ms", stop_ms);
			(void)fprintf(out, "\n");
		}
	}
}

static int compare(const void *a, const void *b)
{
	const struct scenario_act *one = a, *other = b;

	if (one->at_ns != other->at_ns)
		return one->at_ns < other->at_ns ? -1 : 1;
	return one->order < other->order ? -1 : 1;
}

void scenario_print(struct scenario *scenario, FILE *out)
{
	int64_t at_ns = scenario->count > 0 ? scenario->acts[0].at_ns : 0;

	print_cluster(out, scenario);
	print_slow_resources(out, scenario);
	qsort(scenario->acts, scenario->count, sizeof *scenario->acts, compare);
	for (unsigned i = 0; i < scenario->count; i++) {
		const struct scenario_act *act = &scenario->acts[i];
		const int64_t pause_ms = (act->at_ns - at_ns) / NS_PER_MS;

		if (pause_ms > CALM_MS)
			(void)fprintf(out, "\nsettle\n");
		else if (pause_ms > 0 && !act->is_condition)
			(void)fprintf(out, "\nrun %" PRId64 "ms\n", pause_ms);
		(void)fprintf(out, "\n%s\n", act->text);
		at_ns = act->at_ns;
	}
	(void)fprintf(out, "\nuntil quiet\n");
}
