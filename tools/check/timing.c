/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges whether leases would have lasted on this host, from the delays that the daemon measures
 * (proto/state/margin.h). `failoverd check --timing` judges every `timing` preset; `failoverd
 * check` judges only the configured lease, and only if it is short. Heartbeats reveal only the part
 * of a pause that delays a heartbeat, so the command also watches for pauses of this host while it
 * waits.
 */
#include <inttypes.h>
#include <stdio.h>
#include <uv.h>

#include "config/schema.h"
#include "config/value.h"
#include "daemon/platform/loop.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "daemon/worker/realtime.h"
#include "proto/base/setup.h"
#include "proto/state/margin.h"
#include "tools/check/check.h"
#include "tools/check/checks.h"
#include "tools/check/cluster.h"
#include "tools/client/client.h"
#include "tools/client/gather.h"

enum {
	/* How many heartbeat intervals count towards a lease's age at its renewal: the last
	 * heartbeat sent is up to two intervals older when the next answer arrives. */
	HEARTBEATS_OF_AGE = 2,
	/* Safety factor for the slowest answer: a short measurement misses rare delays. */
	SAFETY = 3,
	/* The ratio of lease to heartbeat interval in most presets. */
	HEARTBEATS_OF_LEASE = 10,
	HEARTBEAT_LEAST_MS = 5,
	/* The time limit for all members to report their facts. */
	FACTS_MS = 1000,
	/* The interval between two clock readings while watching for pauses. */
	WATCH_MS = 1,
	PAUSES_SHOWN = 3,
};

struct sample {
	double incarnation;
	struct span heartbeat;
	uint64_t count;
	uint64_t classes[MARGIN_CLASSES];
};

/* How late this command woke up from its sleeps. Each delay is counted like a lease renewal with no
 * heartbeat interval and no network delay. */
struct pauses {
	struct sample sample;
	struct span longest[PAUSES_SHOWN]; /* the longest pauses, in descending order */
	bool is_ordinary; /* the command ran without the daemon's real-time priority */
};

static unsigned class_of(double ms)
{
	unsigned class = 0;

	while (class < MARGIN_CLASSES - 1 && (double)margin_limit(class).ns / 1e6 < ms - 0.001)
		class++;
	return class;
}

static struct sample sample_of(const struct status *status)
{
	const cJSON *class;
	struct sample sample = {
	    .incarnation = status->incarnation,
	    .heartbeat = {(int64_t)(status->timing.heartbeat_ms * 1e6)},
	    .count = (uint64_t)status->timing.renewals.count,
	};

	cJSON_ArrayForEach(class, status->timing.renewals.classes)
	{
		const double limit = cJSON_GetArrayItem(class, 0)->valuedouble;

		sample.classes[class_of(limit)] =
		    (uint64_t)cJSON_GetArrayItem(class, 1)->valuedouble;
	}
	return sample;
}

static enum exit_code fetch_sample(const struct options *options, struct sample *sample)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;
	const enum exit_code result = client_status(options, &status);

	*sample = sample_of(status);
	return result;
}

static void add_pause(struct pauses *pauses, struct span pause)
{
	pauses->sample.count++;
	pauses->sample.classes[class_of((double)pause.ns / 1e6)]++;
	for (unsigned i = 0; i < PAUSES_SHOWN; i++) {
		const struct span shown = pauses->longest[i];

		if (pause.ns <= shown.ns)
			continue;
		pauses->longest[i] = pause;
		pause = shown;
	}
}

static void watch_pauses(struct pauses *pauses, struct span time)
{
	struct error error;

	pauses->is_ordinary = platform_hold_processor(HOLD_WORKER, &error) != CODE_OK;
	struct instant now = platform_now();
	const struct instant end = instant_plus(now, time);

	while (instant_before(now, end)) {
		const struct instant due = instant_plus(now, span_ms(WATCH_MS));

		uv_sleep(WATCH_MS);
		now = platform_now();
		add_pause(pauses, instant_since(instant_later(now, due), due));
	}
	platform_let_processor_go();
}

static void subtract(struct sample *from, const struct sample *what)
{
	from->count -= what->count;
	for (unsigned i = 0; i < MARGIN_CLASSES; i++)
		from->classes[i] -= what->classes[i];
}

static struct span slowest(const struct sample *sample)
{
	unsigned class = MARGIN_CLASSES - 1;

	while (class > 0 && sample->classes[class] == 0)
		class--;
	return margin_limit(class);
}

static struct span preset_span(const char *key, enum timing_preset preset)
{
	struct span span = {0};

	(void)value_span(row_default(row_find(SECTION_CLUSTER, key), preset), &span, NULL);
	return span;
}

/* Returns how often a lease with this timing would have expired before it was renewed. */
static uint64_t losses(const struct sample *sample, struct span heartbeat, struct span lease)
{
	const struct span slower =
	    span_times((struct span){heartbeat.ns - sample->heartbeat.ns}, HEARTBEATS_OF_AGE);
	uint64_t lost = 0;

	for (unsigned i = 0; i < MARGIN_CLASSES; i++)
		if (margin_limit(i).ns + slower.ns > lease.ns)
			lost += sample->classes[i];
	return lost;
}

/* Returns whether the histogram is too coarse to judge a lease this short: the heartbeat interval's
 * share of each renewal hides the other delays. */
static bool is_too_coarse(const struct sample *sample, struct span lease)
{
	const unsigned class =
	    class_of((double)(HEARTBEATS_OF_AGE * sample->heartbeat.ns) / 1e6) + 1;

	return margin_limit(class).ns - margin_limit(class - 1).ns > lease.ns / 2;
}

static struct span longer(struct span a, struct span b)
{
	return a.ns > b.ns ? a : b;
}

/* Returns the shortest lease that holds two heartbeats, each a tenth of the lease, plus the slowest
 * answers. */
static struct span shortest_lease(const struct sample *sample)
{
	const int64_t heartbeats = HEARTBEATS_OF_AGE * sample->heartbeat.ns;
	const int64_t worst = slowest(sample).ns;
	const int64_t answer = worst > heartbeats ? (worst - heartbeats) * SAFETY : 0;
	const struct span lease = {answer * HEARTBEATS_OF_LEASE /
	                           (HEARTBEATS_OF_LEASE - HEARTBEATS_OF_AGE)};
	/* The heartbeat interval cannot be shorter than HEARTBEAT_LEAST_MS. */
	const struct span least = {answer + HEARTBEATS_OF_AGE * span_ms(HEARTBEAT_LEAST_MS).ns};

	return longer(longer(lease, least), preset_span("lease", TIMING_ULTRA));
}

static struct span heartbeat_for(struct span lease)
{
	return longer(span_divided(lease, HEARTBEATS_OF_LEASE), span_ms(HEARTBEAT_LEAST_MS));
}

/* Prints how often the preset's lease would have been lost. A pause also delays a renewal, so the
 * larger of the two counts is used, not their sum. */
static void print_preset(const struct sample *sample, const struct pauses *pauses,
                         enum timing_preset preset)
{
	const struct span heartbeat = preset_span("heartbeat", preset);
	const struct span lease = preset_span("lease", preset);
	const bool is_known = !is_too_coarse(sample, lease);
	const uint64_t late = is_known ? losses(sample, heartbeat, lease) : 0;
	const uint64_t paused = losses(&pauses->sample, heartbeat, lease);
	const uint64_t lost = late > paused ? late : paused;

	(void)printf("  %-7s  %-7s  ", preset_word(preset), span_string(lease).text);
	if (!is_known && lost == 0)
		(void)printf("unknown: measure again with a shorter heartbeat interval\n");
	else
		(void)printf("%" PRIu64 " time%s%s\n", lost, lost == 1 ? "" : "s",
		             is_known ? "" : " or more");
}

static void print_pauses(const struct pauses *pauses)
{
	if (pauses->sample.count == 0)
		return;
	(void)printf("The longest pauses of this host (scheduling delays):");
	for (unsigned i = 0; i < PAUSES_SHOWN; i++)
		(void)printf("%s %.1f ms", i == 0 ? "" : ",", (double)pauses->longest[i].ns / 1e6);
	(void)printf("%s\n", pauses->is_ordinary ? " (without real-time priority)" : "");
}

static void print(const struct sample *sample, const struct pauses *pauses, struct span time)
{
	char text[SPAN_TEXT_BYTES];
	const struct span shortest =
	    longer(shortest_lease(sample), shortest_lease(&pauses->sample));

	span_text(time, text);
	(void)printf("%" PRIu64 " renewals of a lease %s %s, the slowest within %.0f ms\n",
	             sample->count, time.ns > 0 ? "in" : "since",
	             time.ns > 0 ? text : "the daemon started", (double)slowest(sample).ns / 1e6);
	print_pauses(pauses);
	(void)printf("\n  timing   lease    would have been lost\n");
	for (unsigned i = 0; i < PRESETS; i++)
		print_preset(sample, pauses, i);
	(void)printf("\n"
	             "The shortest recommended here: lease = %.0fms, heartbeat = %.0fms\n",
	             (double)shortest.ns / 1e6, (double)heartbeat_for(shortest).ns / 1e6);
}

/* Prints every member's state disk timing, because a takeover may wait for any voter's disk. */
static void print_disks(const struct options *options)
{
	const struct gather_question question = {"check", "facts", NULL, span_ms(FACTS_MS)};
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *found = nullptr;
	struct error error;
	char text[CHECK_DISK_BYTES];

	if (gather_quietly(options->run_dir, &question, &found, &error) != CODE_OK)
		return;
	(void)printf("\n"
	             "Sync times of the state disks, since each daemon started:\n");
	FOR_EACH (member, found->members) {
		[[gnu::cleanup(cleanup_facts)]] struct facts *facts = facts_read(member->document);
		const char *warning = check_disk_warning(&facts->disk);

		check_disk_text(&facts->disk, text);
		(void)printf("  %s: %s\n", member->name, text);
		if (warning != NULL)
			(void)printf("    warning: %s\n", warning);
	}
}

static void judge(struct check *check, const struct sample *sample)
{
	const struct timing *timing = &check->config->setup.timing;
	const uint64_t lost = losses(sample, timing->heartbeat, timing->lease);
	char lease[SPAN_TEXT_BYTES];

	span_text(timing->lease, lease);
	if (sample->count == 0 || is_too_coarse(sample, timing->lease))
		check_ok(check, "lease",
		         "whether this host can keep a lease of %s is not measured yet: see "
		         "`failoverd check --timing`",
		         lease);
	else if (lost > 0)
		check_warning(check, "lease",
		              "this host or its network is too slow for a lease of %s: %" PRIu64
		              " of %" PRIu64 " renewals since the daemon started would have "
		              "been too late; see `failoverd check --timing`",
		              lease, lost, sample->count);
	else
		check_ok(check, "lease",
		         "%s; renewed %" PRIu64 " times, the slowest within %.0f ms", lease,
		         sample->count, (double)slowest(sample).ns / 1e6);
}

void check_short_lease(struct check *check)
{
	struct error error;

	if (check->config->setup.timing.lease.ns >= span_ms(REALTIME_SHORT_LEASE_MS).ns)
		return;
	if (latency_probe(&error) == CODE_OK)
		check_ok(check, "latency",
		         "while it owns a role, this host can keep its processors out of deep "
		         "sleep states, which delay heartbeats");
	else
		check_warning(check, "latency", "%s", error.text);
	[[gnu::cleanup(cleanup_status)]] struct status *status = check_ask_status(check);
	const struct sample sample = sample_of(status);

	judge(check, &sample);
}

enum exit_code check_timing(const struct options *options, struct span duration)
{
	struct sample before = {0}, now;
	struct pauses pauses = {0};
	const bool waits = duration.ns > 0;
	enum exit_code result = waits ? fetch_sample(options, &before) : EXIT_DONE;

	if (result == EXIT_DONE && waits)
		watch_pauses(&pauses, duration);
	if (result == EXIT_DONE)
		result = fetch_sample(options, &now);
	if (result != EXIT_DONE)
		return result;
	if (waits && now.incarnation != before.incarnation)
		return command_fail(
		    options, "the daemon was restarted during the measurement; measure again");
	if (now.count <= before.count)
		return command_fail(
		    options,
		    "nothing was measured, because no lease could have been renewed: this member "
		    "hears no majority of the voters, or its daemon has just started");
	subtract(&now, &before);
	print(&now, &pauses, duration);
	print_disks(options);
	return EXIT_DONE;
}
