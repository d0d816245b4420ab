/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Logs pauses, and limits the rate of repeated announcements.
 */
#include "daemon/resource/engine/reannounce.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "daemon/io/log.h"
#include "daemon/platform/platform.h"
#include "daemon/resource/engine/runner.h"
#include "proto/member.h"

enum {
	/* The shortest delay that counts as a pause of this process, however fast the heartbeats
	 * are. Shorter delays are due to the timer's resolution. */
	PAUSE_LEAST_MS = 10,
	/* The least interval between log lines about pauses, unless a pause is twice as long as the
	 * last one logged. */
	LOG_EVERY_MS = 10000,
	/* The least interval between repeated announcements of a role's addresses, so that a
	 * flapping member causes no flood. */
	ANNOUNCED_EVERY_MS = 5000,
};

void reannounce_init(struct reannounce *reannounce, const struct reannounce_settings *settings)
{
	memset(reannounce, 0, sizeof *reannounce);
	reannounce->settings = *settings;
	reannounce->paused_at = reannounce->logged_at = INSTANT_PAST;
	for (uint8_t r = 0; r < ROLES_MAX; r++)
		reannounce->announced_at[r] = INSTANT_PAST;
}

/* --- pauses */

static struct span tolerated(const struct setup *setup)
{
	const struct span half = span_divided(setup->timing.heartbeat, 2);

	return half.ns > span_ms(PAUSE_LEAST_MS).ns ? half : span_ms(PAUSE_LEAST_MS);
}

static void log_pause(struct reannounce *reannounce, struct instant now, struct span late)
{
	char others[64] = "", promised[SPAN_TEXT_BYTES];

	if (instant_since(now, reannounce->logged_at).ns < span_ms(LOG_EVERY_MS).ns &&
	    late.ns / 2 < reannounce->logged.ns) {
		reannounce->unlogged++;
		return;
	}
	if (reannounce->unlogged > 0)
		(void)snprintf(others, sizeof others,
		               "; %" PRIu64 " more pauses since the last such message",
		               reannounce->unlogged);
	span_text(reannounce->settings.setup->timing.lease, promised);
	log_write(reannounce->settings.log, LEVEL_WARNING,
	          "this process was not scheduled for %" PRId64
	          " ms (the lease is %s): the host was busy or paused%s",
	          late.ns / 1000000, promised, others);
	reannounce->logged_at = now;
	reannounce->logged = late;
	reannounce->unlogged = 0;
}

void reannounce_late(struct reannounce *reannounce, struct instant now, struct span late)
{
	if (late.ns <= tolerated(reannounce->settings.setup).ns)
		return;
	reannounce->pauses++;
	reannounce->paused_at = now;
	reannounce->last_pause = late;
	if (late.ns > reannounce->longest_pause.ns)
		reannounce->longest_pause = late;
	log_pause(reannounce, now, late);
}

/* --- announcing */

void reannounce_hear(struct reannounce *reannounce, const struct hints *hints)
{
	if (!hints->was_paused && !hints->has_peer_returned)
		return;
	for (uint8_t r = 0; r < ROLES_MAX; r++)
		reannounce->owed[r] = hints->was_paused ? SENSE_PAUSE : SENSE_RETURN;
}

enum sense reannounce_due(struct reannounce *reannounce, uint8_t role, bool holds, bool may_act,
                          struct instant now)
{
	const enum sense why = reannounce->owed[role];

	if (!holds)
		/* the next start announces the addresses anyway */
		reannounce->owed[role] = SENSE_NOTHING;
	if (!holds || !may_act || why == SENSE_NOTHING ||
	    instant_since(now, reannounce->announced_at[role]).ns < span_ms(ANNOUNCED_EVERY_MS).ns)
		return SENSE_NOTHING;
	reannounce->owed[role] = SENSE_NOTHING;
	reannounce->announced_at[role] = now;
	return why;
}

static void announce(struct reannounce *reannounce, struct runner *runner, uint8_t role,
                     enum sense why)
{
	static const char *const reasons[] = {
	    [SENSE_NOTHING] = "",
	    [SENSE_PAUSE] = "this host was paused or stalled",
	    [SENSE_RETURN] = "a cluster member is reachable again",
	};
	unsigned count;

	if (why == SENSE_NOTHING)
		return;
	count = runner_announce(runner, role);
	if (count == 0)
		return;
	reannounce->announced++;
	log_write(reannounce->settings.log, LEVEL_INFO,
	          "%s: %s: announcing the role's IP addresses again",
	          reannounce->settings.setup->roles[role].name, reasons[why]);
}

void reannounce_update(struct reannounce *reannounce, const struct hints *hints,
                       struct runner *runner)
{
	const struct member *member = reannounce->settings.member;
	const struct instant now = platform_now();

	reannounce_hear(reannounce, hints);
	for (uint8_t r = 0; r < reannounce->settings.setup->role_count; r++) {
		const bool holds = member_lease_end(member, r).ns != INSTANT_PAST.ns;

		announce(reannounce, runner, r,
		         reannounce_due(reannounce, r, holds, member_may_act(member, r, now), now));
	}
}
