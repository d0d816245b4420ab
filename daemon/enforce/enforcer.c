/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The ledger is written by the worker, which has fewer rights than its readers here. So a process
 * is killed only if the permits show that the daemon has started it.
 */
#include "daemon/enforce/enforcer.h"

#include "daemon/platform/platform.h"

enum code enforcer_open(struct enforcer *enforcer, const char *run_dir, const char *state_dir,
                        struct error *error)
{
	enum code code = reboot_reason_path(enforcer->last_resort.path, state_dir, error);
	if (code == CODE_OK && permits_are_protected())
		code = permits_open(&enforcer->permits, run_dir, error);
	if (code == CODE_OK)
		code = network_open_unsubscribed(&enforcer->network, error);
	if (code == CODE_OK)
		code = log_open_for_guard(&enforcer->log, error);
	enforcer->last_resort.log = enforcer->log;
	return code;
}

void enforcer_close(struct enforcer *enforcer)
{
	log_close(enforcer->log);
	permits_close(enforcer->permits);
	network_close(enforcer->network);
	shared_memory_close(enforcer->memory);
}

static bool may_kill(void *context, const struct ledger_entry *entry)
{
	struct enforcer *enforcer = context;
	if (enforcer->permits == NULL ||
	    validate_by_permits(enforcer->permits, (enum ledger_kind)entry->kind, &entry->child))
		return true;
	if (!enforcer->has_refused)
		log_event(enforcer->log, EVENT_ID_GUARD, LEVEL_ERROR,
		          "guard: resource %s: not killing the process recorded for the resource, "
		          "because the daemon did not start that process",
		          entry->resource);
	enforcer->has_refused = true;
	return false;
}

struct instant enforcer_release(struct enforcer *enforcer, struct instant now, bool everything)
{
	const struct enforce_filter filter = {may_kill, enforcer, &enforcer->quiet_until};
	return guard_enforce_some(enforcer->memory, enforcer->network, now, everything, &filter,
	                          enforcer->log);
}

void enforcer_catch_up(struct enforcer *enforcer)
{
	const struct enforce_filter filter = {may_kill, enforcer, &enforcer->quiet_until};
	guard_enforce_late(enforcer->memory, enforcer->network, platform_now(), &filter,
	                   enforcer->log);
}

struct instant enforcer_escalate(struct enforcer *enforcer)
{
	return atomic_load(&enforcer->memory->escalates)
	           ? last_resort_update(&enforcer->last_resort, enforcer->memory, platform_now())
	           : INSTANT_NEVER;
}
