/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Schedules the probes. The paths on one file system share a probe, and take turns at being the one
 * that is probed, so each is soon found if something is mounted over it. No path gets a new probe
 * while its last one waits.
 */
#include <stdlib.h>

#include "daemon/io/log.h"
#include "daemon/readiness/disks/watcher_state.h"
#include "proto/member.h"

/* While a probe waits, the device's counters are read this often. */
constexpr int WAITING_MS = 250;
/* A turn that is this late shows that the worker itself did not run. */
constexpr int LATE_MS = 1'000;

/* A probe holds a file system for a moment, which would make an unmount fail. */
static uint64_t stopping_roles(const struct disk_watcher *watcher)
{
	uint64_t roles = 0;

	for (uint64_t left = watcher->roles; left != 0; left &= left - 1) {
		const uint8_t r = (uint8_t)__builtin_ctzll(left);
		const struct role *role = &watcher->settings.member->roles[r];

		if (role->claim.state == CLAIM_RELEASING || role->phase == PHASE_STOPPING)
			roles |= UINT64_C(1) << r;
	}
	return roles;
}

/* A role that has started or stopped may have mounted or unmounted something. */
static void notice_starts(struct disk_watcher *watcher)
{
	const struct config *config = watcher->settings.config;
	uint64_t running = 0;

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		running |= (uint64_t)(watcher->settings.member->roles[r].phase == PHASE_UP) << r;
	const uint64_t changed = running ^ watcher->running;

	watcher->running = running;
	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (watcher->paths[i] != nullptr &&
		    (watcher->paths[i]->source->users & changed) != 0)
			watcher->paths[i]->is_unsure = true;
	for (unsigned i = 0; i < watcher->source_count; i++) {
		struct watch_source *source = watcher->sources[i];

		if ((source->users & changed & running) != 0 &&
		    disk_paths_are_listed(&config->resources[source->resource]))
			source->list_at = INSTANT_PAST;
	}
}

static bool may_begin(const struct watch_path *path, uint64_t stopping)
{
	return path != nullptr && !path->record.is_probing && (path->source->users & stopping) == 0;
}

/* Returns the slot of the due path whose own probe is the oldest, or PROBER_SLOTS. */
static unsigned next_due(struct disk_watcher *watcher, uint64_t stopping, struct instant now)
{
	unsigned best = PROBER_SLOTS;

	for (unsigned i = 0; i < watcher->slot_count; i++) {
		const struct watch_path *path = watcher->paths[i];

		if (may_begin(path, stopping) && instant_reached(now, path->due_at) &&
		    (best == PROBER_SLOTS ||
		     instant_before(path->asked_at, watcher->paths[best]->asked_at)))
			best = i;
	}
	return best;
}

/* All probes begin at the same multiples of the interval, so the worker wakes up once for them. */
static struct instant next_round(struct instant now)
{
	const int64_t interval = span_ms(DISK_PROBE_MS).ns;

	return (struct instant){now.ns - (now.ns % interval) + interval};
}

/* Lets a probe of the same file system that has not ended stand for the path, if there is one. */
static bool join_probe(const struct disk_watcher *watcher, struct watch_path *path)
{
	for (unsigned i = 0; i < watcher->slot_count; i++) {
		struct watch_path *other = watcher->paths[i];

		if (other == nullptr || !other->record.is_probing || other->leader != other ||
		    other->earlier != nullptr || other->is_unsure ||
		    !disk_records_match(&other->record, &path->record))
			continue;
		path->leader = other;
		disk_record_begin(&path->record, other->record.is_test, other->record.began_at);
		disk_record_progress(&path->record, other->record.moved_at);
		return true;
	}
	return false;
}

/* A path that is unsure gets a probe of its own, which only looks and so does not wait for a frozen
 * file system. */
static void begin_probe(struct disk_watcher *watcher, unsigned slot, uint64_t stopping,
                        struct instant now)
{
	struct watch_path *leader = watcher->paths[slot];
	struct prober *prober = leader->source->account->prober;
	const bool is_alone = leader->is_unsure;
	const bool syncs = !is_alone && disk_record_needs_sync(&leader->record);

	leader->due_at = next_round(now);
	if ((!is_alone && join_probe(watcher, leader)) || !prober_prepare(prober))
		return;
	for (unsigned i = 0; i < watcher->slot_count; i++) {
		struct watch_path *path = watcher->paths[i];

		if (path != leader && (is_alone || !may_begin(path, stopping) || path->is_unsure ||
		                       !disk_records_match(&leader->record, &path->record)))
			continue;
		path->leader = leader;
		path->due_at = leader->due_at;
		disk_record_begin(&path->record, syncs, now);
	}
	leader->asked_at = now;
	leader->has_count = false;
	prober_ask(prober, slot, leader->path, syncs);
}

static bool has_progressed(struct watch_path *leader)
{
	const uint64_t before = leader->count;
	const bool had_count = leader->has_count;

	leader->has_count = platform_disk_completions(&leader->record.sample, &leader->count);
	return (had_count && leader->has_count && leader->count != before) ||
	       (leader->earlier == nullptr && prober_resume(leader->source->account->prober));
}

/* The time in which this process or the prober did not run is not counted against a disk. */
static void follow_waiting(struct disk_watcher *watcher, bool is_late, struct instant now)
{
	for (unsigned i = 0; i < watcher->slot_count; i++) {
		struct watch_path *leader = watcher->paths[i];

		if (leader == nullptr || !leader->record.is_probing || leader->leader != leader ||
		    !(has_progressed(leader) || is_late))
			continue;
		for (unsigned k = 0; k < watcher->slot_count; k++)
			if (watcher->paths[k] != nullptr && watcher->paths[k]->record.is_probing &&
			    watcher->paths[k]->leader == leader)
				disk_record_progress(&watcher->paths[k]->record, now);
	}
}

static void set_timer(struct disk_watcher *watcher, struct instant now)
{
	const uint64_t stopping = stopping_roles(watcher);
	struct instant due = INSTANT_NEVER;

	for (unsigned i = 0; i < watcher->slot_count; i++) {
		const struct watch_path *path = watcher->paths[i];

		if (path != nullptr && path->record.is_probing)
			due = instant_earlier(due, instant_plus(now, span_ms(WAITING_MS)));
		else if (may_begin(path, stopping))
			due = instant_earlier(due, instant_later(path->due_at, now));
		else if (path != nullptr)
			due = instant_earlier(due, next_round(now));
	}
	watcher->wake_at = due;
	if (due.ns != INSTANT_NEVER.ns)
		timer_set(watcher->timer, instant_since(due, now));
}

static void turn(void *context)
{
	struct disk_watcher *watcher = context;
	const struct instant now = platform_now();
	const uint64_t stopping = stopping_roles(watcher);

	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (watcher->paths[i] != nullptr && watcher->paths[i]->is_dropped &&
		    !watcher->paths[i]->record.is_probing)
			disk_sources_free_path(watcher, i);
	notice_starts(watcher);
	disk_sources_list(watcher, now);
	follow_waiting(watcher,
	               instant_reached(now, instant_plus(watcher->wake_at, span_ms(LATE_MS))), now);
	for (unsigned slot; (slot = next_due(watcher, stopping, now)) < PROBER_SLOTS;)
		begin_probe(watcher, slot, stopping, now);
	disk_findings_report(watcher, now);
	set_timer(watcher, now);
}

/* --- what the probers report; `context` is a struct watch_account */

static void on_ready(void *context)
{
	const struct watch_account *account = context;
	struct disk_watcher *watcher = account->watcher;

	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (watcher->paths[i] != nullptr && watcher->paths[i]->source->account == account)
			watcher->paths[i]->due_at = INSTANT_PAST;
	timer_set(watcher->timer, (struct span){});
}

static bool is_asked(const struct watch_path *path, const struct watch_account *account)
{
	return path != nullptr && path->record.is_probing && path->earlier == nullptr &&
	       path->leader->source->account == account;
}

static void on_answered(void *context, unsigned slot, const struct disk_sample *sample)
{
	struct watch_account *account = context;
	struct disk_watcher *watcher = account->watcher;
	struct watch_path *leader = watcher->paths[slot];
	const struct instant now = platform_now();

	if (!is_asked(leader, account) || leader->leader != leader)
		return;
	const bool has_changed = !disk_samples_match(sample, &leader->record.sample);

	account->is_failing = false;
	for (unsigned i = 0; i < watcher->slot_count; i++) {
		struct watch_path *path = watcher->paths[i];

		if (path == nullptr || !path->record.is_probing || path->leader != leader)
			continue;
		const bool is_shared = path == leader || !has_changed ||
		                       (sample->file_system == path->record.sample.file_system &&
		                        (sample->traits & (SAMPLE_READ_ONLY | SAMPLE_FAILS)) != 0);

		struct disk_sample own = *sample;

		if (path != leader)
			own.traits = (sample->traits & ~(unsigned)SAMPLE_MOUNT_POINT) |
			             (path->record.sample.traits & SAMPLE_MOUNT_POINT);
		if (is_shared)
			disk_record_end(&path->record, &own, now);
		else
			disk_record_abandon(&path->record);
		path->is_unsure = !is_shared;
		if (!is_shared || (!path->record.is_test && disk_record_needs_sync(&path->record)))
			path->due_at = now;
	}
	disk_findings_report(watcher, now);
	set_timer(watcher, now);
}

static void on_ended(void *context, const char *why)
{
	struct watch_account *account = context;
	struct disk_watcher *watcher = account->watcher;

	if (!account->is_failing)
		log_write(watcher->settings.log, LEVEL_WARNING,
		          "disks are not watched until their prober has been restarted: %s", why);
	account->is_failing = true;
	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (is_asked(watcher->paths[i], account))
			disk_record_abandon(&watcher->paths[i]->record);
	timer_set(watcher->timer, (struct span){});
}

enum code disk_watcher_open(struct disk_watcher **watcher,
                            const struct disk_watcher_settings *settings, struct error *error)
{
	const struct prober_events events = {
	    .ready = on_ready, .answered = on_answered, .ended = on_ended};
	uint64_t roles = 0;

	for (uint8_t i = 0; i < settings->config->resource_count; i++)
		roles |= disk_paths_roles(settings->config, i);
	*watcher = nullptr;
	if (roles == 0)
		return CODE_OK;
	struct disk_watcher *made = calloc(1, sizeof *made);

	if (made == nullptr)
		return error_set(error, CODE_SYSTEM, "out of memory");
	*watcher = made;
	made->settings = *settings;
	made->wake_at = INSTANT_NEVER;
	made->timer = timer_open(settings->loop, turn, made);
	if (made->timer == nullptr)
		return error_set(error, CODE_SYSTEM, "out of memory");
	return disk_sources_open(made, &events, error);
}

void disk_watcher_started(struct disk_watcher *watcher, uint8_t role)
{
	if (watcher == nullptr || !set_has(watcher->roles, role))
		return;
	watcher->running &= ~(UINT64_C(1) << role);
	timer_set(watcher->timer, span_ms(WAITING_MS));
}

bool disk_watcher_is_private(const struct disk_watcher *watcher, uint8_t role)
{
	return watcher != nullptr && set_has(watcher->roles, role) &&
	       disk_findings_sharing(watcher, role) == DISK_PRIVATE;
}

void disk_watcher_close(struct disk_watcher *watcher)
{
	if (watcher == nullptr)
		return;
	disk_sources_close(watcher);
	timer_close(watcher->timer);
	free(watcher);
}
