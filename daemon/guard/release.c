/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The last duties of a guard, for a program that refuses to become one. Starts no worker.
 */
#include <uv.h>

#include "daemon/guard/enforce.h"
#include "daemon/guard/guard.h"
#include "daemon/guard/guard_log.h"
#include "daemon/io/file.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/self.h"
#include "daemon/resource/vet.h"

enum {
	AGAIN_MS = 5,
	/* The program is to end anyway. */
	RELEASE_LIMIT_S = 10,
	WATCH_MS = 20,
};

/* What is in doubt stays in the ledger, for a command that has the configuration. */
static bool may_release(void *context, const struct ledger_entry *entry)
{
	struct error why;
	if (vet_target(context, (enum ledger_kind)entry->kind, entry->resource, &entry->child,
	               &why) == CODE_OK)
		return true;
	guard_say(LEVEL_ERROR, "%s; it may still run here", why.text);
	return false;
}

/* No other guard will come, and only the worker can hand its roles over. Until it has ended, leases
 * are enforced as usual, and it is killed if it hangs. */
static void shut_worker_down(struct shared_memory *memory, struct network *network,
                             const struct enforce_filter *filter, const struct worker_id *worker)
{
	uint64_t turns = 0;
	int silent_ms = 0;
	atomic_store(&memory->worker_task, WORKER_SHUTS_DOWN);
	while (guard_host_worker_lives(worker) && silent_ms < 2 * GUARD_HANG_LIMIT_S * 1000) {
		const uint64_t seen = atomic_load(&memory->worker_turns);
		silent_ms = seen == turns ? silent_ms + WATCH_MS : 0;
		turns = seen;
		if (silent_ms == GUARD_HANG_LIMIT_S * 1000) {
			guard_say(LEVEL_ERROR,
			          "guard: the worker was unresponsive for %d s: killing it",
			          GUARD_HANG_LIMIT_S);
			(void)guard_host_end_orphan(worker);
		}
		(void)guard_enforce_some(memory, network, platform_now(), false, filter);
		uv_sleep(WATCH_MS);
	}
}

static void release_what_is_up(struct shared_memory *memory, struct network *network,
                               const struct enforce_filter *filter)
{
	const struct instant until = instant_plus(platform_now(), span_ms(RELEASE_LIMIT_S * 1000));
	while (instant_before(guard_enforce_some(memory, network, platform_now(), true, filter),
	                      INSTANT_NEVER)) {
		if (instant_reached(platform_now(), until)) {
			guard_say(LEVEL_ERROR,
			          "guard: some resources could not be released: see `failoverd "
			          "status` on the other members, and stop them by hand");
			return;
		}
		uv_sleep(AGAIN_MS);
	}
}

bool guard_release(const char *run_dir)
{
	struct shared_memory *memory = NULL;
	struct network *network = NULL;
	struct error error;
	char path[FILE_PATH_BYTES];
	struct vet vet = {.run_dir = run_dir};
	const struct enforce_filter filter = {may_release, &vet};
	/* Where nothing ever ran nothing is made. */
	if (shared_memory_find(&memory, run_dir, &error) != CODE_OK)
		return false;
	const struct worker_id recorded = {atomic_load(&memory->worker_pid),
	                                   atomic_load(&memory->worker_started)};
	const bool is_alone = (ledger_is_used(memory) || guard_host_worker_lives(&recorded)) &&
	                      file_path(path, run_dir, "lock", &error) == CODE_OK &&
	                      platform_lock(path, &error) == CODE_OK;
	const bool can_enforce = is_alone && network_open_deaf(&network, &error) == CODE_OK;
	if (can_enforce) {
		const struct worker_id worker = vet_worker(run_dir, memory);
		shut_worker_down(memory, network, &filter, &worker);
	}
	const bool has_scripts = is_alone && ledger_has_scripts(memory);
	if (can_enforce)
		release_what_is_up(memory, network, &filter);
	network_close(network);
	shared_memory_close(memory);
	return has_scripts;
}
