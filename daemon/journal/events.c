/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Makes the journal entries for decisions, resources and the daemon itself. A table names the
 * numbers and the reason of each kind of decision.
 */
#include "daemon/journal/events.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/version.h"
#include "daemon/journal/dates.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/watchdog.h"
#include "proto/explain/copies_view.h"
#include "proto/explain/decision.h"

/* --- context: what the member knew when it decided. Only `why` needs it, so it is neither in the
 * log nor in recordings. */

enum { NS_PER_MS = 1000000 };

/* Adds an item to the list that follows the colon in the text, as far as it fits. */
__attribute__((format(__printf__, 2, 3))) static void add_item(struct journal_entry *entry,
                                                               const char *format, ...)
{
	struct text text = text_continue(entry->text, sizeof entry->text);
	va_list arguments;
	if (text.bytes[text.length - 1] != ':')
		text_add_char(&text, ',');
	va_start(arguments, format);
	text_format_list(&text, format, arguments);
	va_end(arguments);
}

/* Lists in the entry which nodes could own the role, and why the others cannot. */
static void list_candidates(struct journal_entry *entry, const struct member *member, uint8_t role)
{
	const struct setup *setup = member->setup;
	struct role_view view;
	struct copies_view copies;
	member_view_role(member, role, platform_now(), &view);
	(void)member_view_copies(member, role, platform_now(), &copies);
	journal_set(entry->event, sizeof entry->event, "candidates");
	(void)snprintf(entry->text, sizeof entry->text, "%s: nodes:", setup->roles[role].name);
	for (uint8_t i = 0; i < view.candidate_count; i++) {
		const struct candidate_view *node = &view.candidates[i];
		/* A primary cannot be promoted, but it is not stale. */
		const char *word =
		    node->effect == BARS_UNTIL_SYNC && set_has(copies.in_sync, node->member)
			? sync_word(SYNC_CURRENT)
			: candidate_word(node);
		char penalty[32] = "";
		if (node->penalty != 0 && node->penalty != PENALTY_UNKNOWN)
			(void)snprintf(penalty, sizeof penalty, " with penalty %u", node->penalty);
		add_item(entry, " %s %s%s", setup->members[node->member].name,
		         word[0] == '\0' ? "ready" : word, penalty);
	}
}

/* Lists the peer's last heartbeat on each path. With a single path this is skipped, as the decision
 * itself says when the last heartbeat came. */
static void list_paths(struct journal_entry *entry, const struct member *member, uint8_t peer)
{
	const char *name = member->setup->members[peer].name;
	struct peer_view view;
	member_view_peer(member, peer, member->now, &view);
	if (view.path_count < 2)
		return;
	journal_set(entry->event, sizeof entry->event, "last-heartbeats");
	journal_set(entry->peer, sizeof entry->peer, name);
	(void)snprintf(entry->text, sizeof entry->text, "last heartbeat of %s:", name);
	for (uint8_t i = 0; i < view.path_count; i++) {
		const struct path_view *path = &view.paths[i];
		if (path->heard || path->age.ns > 0)
			add_item(entry, " %" PRId64 " ms ago on network %d",
			         path->age.ns / NS_PER_MS, i + 1);
		else
			add_item(entry, " none on network %d", i + 1);
	}
}

/* Lists each voter's last vote. */
static void list_votes(struct journal_entry *entry, const struct member *member, uint8_t role)
{
	const struct setup *setup = member->setup;
	const struct span lease = member->timing.lease;
	journal_set(entry->event, sizeof entry->event, "last-votes");
	(void)snprintf(entry->text, sizeof entry->text, "%s: last votes:", setup->roles[role].name);
	for (uint8_t i = 0; i < setup->member_count; i++) {
		const char *name = setup->members[i].name;
		struct vote_view vote;
		if (i == setup->self || !voters_contain(&member->voters, setup->members[i].id))
			continue;
		if (!member_view_vote(member, role, (uint64_t)entry->epoch, i, &vote)) {
			add_item(entry, " %s none", name);
			continue;
		}
		add_item(entry, " %s %" PRId64 " ms ago (took %" PRId64 " ms)", name,
		         vote.age.ns / NS_PER_MS, vote.took.ns / NS_PER_MS);
	}
	journal_add_number(entry, "lease_ms", lease.ns / NS_PER_MS);
	if (causes_votes_were_late(member, role, (uint64_t)entry->epoch))
		journal_set(entry->reason, sizeof entry->reason, "late");
}

/* Journals the context of a decision. `role` is the setup's role_count if the decision has no
 * role. */
static void write_context(struct journal *journal, const struct member *member,
                          const struct decision *decision, uint8_t role)
{
	struct journal_entry entry = {.level = LEVEL_INFO};
	if (decision->kind == DECISION_PEER_SILENT) {
		list_paths(&entry, member, decision->peer);
	} else if (role < member->setup->role_count) {
		entry.epoch = (int64_t)decision->epoch;
		journal_set(entry.role, sizeof entry.role, member->setup->roles[role].name);
		if (decision->kind == DECISION_SEEKING || decision->kind == DECISION_RELEASING)
			list_candidates(&entry, member, role);
		else if (decision->kind == DECISION_LEASE_OVER)
			list_votes(&entry, member, role);
	}
	if (entry.event[0] != '\0')
		journal_write(journal, &entry);
}

/* --- decisions */

static const char *word_of_release(const struct decision *decision)
{
	return release_word((enum release_reason)decision->detail);
}

static const char *word_of_refusal(const struct decision *decision)
{
	return refused_vote_word((enum refusal_reason)decision->detail);
}

static const char *word_of_unfit(const struct decision *decision)
{
	return condition_word((enum condition_code)decision->detail);
}

static const char *word_of_obstacle(const struct decision *decision)
{
	return decision->detail == OBSTACLE_UNFIT
	           ? condition_word((enum condition_code)decision->count)
	           : obstacle_word((enum obstacle)decision->detail);
}

static const char *word_of_wanted(const struct decision *decision)
{
	return wanted_word((enum wanted)decision->detail);
}

static const char *word_of_verdict(const struct decision *decision)
{
	return verdict_word((enum verdict)decision->detail);
}

/* The equivalent events of a Windows failover cluster. */
enum wsfc {
	WSFC_RESOURCE_FAILED = 1069,
	WSFC_INTERFACE_FAILED = 1127,
	WSFC_MEMBER_LOST = 1135,
	WSFC_QUORUM_LOST = 1177,
	WSFC_ROLE_FAILED = 1205,
	WSFC_ROLE_UP = 1201,
	WSFC_ROLE_DOWN = 1204,
};

/* The journal's names for the numbers of each kind of decision. A field is NULL if the decision has
 * no such number, or no reason. */
static const struct evidence {
	const char *count, *total, *span;
	const char *(*reason)(const struct decision *decision);
	enum wsfc wsfc;
	bool is_asked; /* the decision's peer is the member where an operator ran the command */
	bool is_incarnation; /* the decision's epoch field holds an incarnation */
} evidence[DECISIONS] = {
    [DECISION_JOINED] = {.span = "abstains_ms", .is_incarnation = true},
    [DECISION_PEER_HEARD] = {.is_incarnation = true},
    [DECISION_PEER_SILENT] = {.span = "silent_ms",
                              .wsfc = WSFC_MEMBER_LOST,
                              .is_incarnation = true},
    [DECISION_PEER_ONE_WAY] = {.is_incarnation = true},
    [DECISION_QUORUM_SEEN] = {.count = "heard", .total = "voters"},
    [DECISION_QUORUM_LOST] = {.count = "heard", .total = "voters", .wsfc = WSFC_QUORUM_LOST},
    [DECISION_SEEKING] = {.count = "better_nodes"},
    [DECISION_WITHDRAWN] = {.count = "votes", .total = "voters"},
    [DECISION_TAKEN] = {.count = "votes", .total = "voters", .span = "lease_ms"},
    [DECISION_UP] = {.span = "start_ms", .wsfc = WSFC_ROLE_UP},
    [DECISION_GRANTED] = {.span = "promise_ms"},
    [DECISION_REFUSED] = {.reason = word_of_refusal},
    [DECISION_LEASE_OVER] = {.span = "silent_ms"},
    [DECISION_STALLED] = {.span = "silent_ms"},
    [DECISION_LEASE_SHORT] = {.span = "retry_ms"},
    [DECISION_FLAPS] = {.count = "failovers", .span = "wait_ms"},
    [DECISION_QUARANTINED] = {.count = "dropouts", .span = "wait_ms"},
    [DECISION_TOO_FAR] = {.span = "lease_ms"},
    [DECISION_PROMISE_LAPSED] = {.span = "promise_ms"},
    [DECISION_RELEASING] = {.reason = word_of_release},
    [DECISION_DEFERRED] = {.reason = word_of_release},
    [DECISION_RELEASED] = {.span = "stop_ms", .wsfc = WSFC_ROLE_DOWN},
    [DECISION_FAILED_HERE] = {.count = "failures", .span = "retry_ms", .wsfc = WSFC_ROLE_FAILED},
    [DECISION_UNFIT] = {.reason = word_of_unfit},
    [DECISION_PENALTY] = {.count = "penalty"},
    [DECISION_IN_SYNC] = {.count = "in_sync", .total = "copies"},
    [DECISION_STALE] = {.count = "in_sync", .total = "copies"},
    [DECISION_SEEDED] = {.is_asked = true},
    [DECISION_DATA_LOSS] = {.is_asked = true},
    [DECISION_WANTED] = {.reason = word_of_wanted, .is_asked = true},
    [DECISION_PAUSED] = {.is_asked = true},
    [DECISION_RESUMED] = {.is_asked = true},
    [DECISION_PAUSE_RECALLED] = {.is_asked = true},
    [DECISION_RESUME_RECALLED] = {.is_asked = true},
    [DECISION_RESTARTING] = {.is_asked = true},
    [DECISION_CLEARED] = {.is_asked = true},
    [DECISION_REQUEST_REFUSED] = {.reason = word_of_verdict, .is_asked = true},
    [DECISION_INCARNATION_TAKEN] = {.is_incarnation = true},
    [DECISION_INCARNATION_DISBELIEVED] = {.is_incarnation = true},
    [DECISION_PAUSE_NOTICED] = {.span = "pause_ms"},
    [DECISION_UNOWNED] = {.span = "down_ms", .reason = word_of_obstacle},
    [DECISION_FENCING] = {.span = "limit_ms", .is_incarnation = true},
    [DECISION_FENCED] = {.span = "fence_ms", .is_incarnation = true},
    [DECISION_FENCE_FAILED] = {.count = "failures", .span = "retry_ms"},
    [DECISION_CLOCK_STOOD] = {.span = "pause_ms"},
    [DECISION_FOUND_OFF] = {.span = "silent_ms", .is_incarnation = true},
    [DECISION_STATUS_WORKS] = {.span = "fence_ms"},
    [DECISION_CLOCK_SLEWED] = {.count = "ppm"},
    [DECISION_PATH_SILENT] = {.count = "path", .span = "silent_ms", .wsfc = WSFC_INTERFACE_FAILED},
    [DECISION_PATH_HEARD] = {.count = "path"},
    [DECISION_MAY_RUN] = {.span = "overdue_ms"},
    [DECISION_TOO_MANY_ROLES] = {.count = "roles"},
    [DECISION_WAITS] = {.span = "limit_ms"},
    [DECISION_WAITED] = {.span = "limit_ms"},
    [DECISION_DISARMED] = {.span = "limit_ms", .is_asked = true},
    [DECISION_ARMED] = {.is_asked = true},
};

static const char *member_name(const struct setup *setup, uint8_t member)
{
	return member < setup->member_count ? setup->members[member].name : "";
}

static void add_evidence(struct journal_entry *entry, const struct decision *decision)
{
	const struct evidence *known = &evidence[decision->kind];
	if (known->count != NULL)
		journal_add_number(entry, known->count, decision->count);
	if (known->total != NULL)
		journal_add_number(entry, known->total, decision->total);
	if (known->span != NULL)
		journal_add_number(entry, known->span,
		                   decision->span.ns > 0 ? decision->span.ns / NS_PER_MS : 0);
	if (known->is_incarnation)
		journal_add_number(entry, "incarnation", (int64_t)decision->epoch);
	else
		entry->epoch = (int64_t)decision->epoch;
	if (known->reason != NULL)
		journal_set(entry->reason, sizeof entry->reason, known->reason(decision));
}

static bool reports_up(const struct member *member, uint8_t peer, uint8_t role)
{
	const struct peer_role_report *heard = &member->peers[peer].roles[role];
	return heard->known && heard->report.claim == CLAIM_HOLDING &&
	       heard->report.phase == PHASE_UP;
}

/* Whether the decision follows from the absence of a drained node. */
static bool is_announced(const struct member *member, const struct decision *decision)
{
	const bool is_absence =
	    decision->kind == DECISION_PEER_SILENT || decision->kind == DECISION_PEER_LEAVING ||
	    (decision->kind == DECISION_STALE &&
	     (decision->detail == STALE_UNREACHABLE || decision->detail == STALE_LEAVING ||
	      decision->detail == STALE_DISCONNECTED));

	if (decision->kind == DECISION_UNFIT)
		return decision->detail == CONDITION_LEAVING && member->paused;
	return is_absence && decision->peer != NO_MEMBER && member->peers[decision->peer].paused;
}

void journal_decision(struct journal *journal, const struct member *member,
                      const struct decision *decision, const char *text)
{
	const struct setup *setup = member->setup;
	const uint8_t role =
	    decision->role == 0 ? setup->role_count : setup_role_of(setup, decision->role);
	const struct evidence *known = &evidence[decision->kind];
	struct journal_entry entry = {.level = decision_level(decision), .wsfc = known->wsfc};
	if (entry.level == LEVEL_DEBUG)
		return;
	if (decision->kind == DECISION_JOINED || decision->kind == DECISION_INCARNATION_TAKEN)
		journal_set_incarnation(journal, (uint32_t)decision->epoch);
	if (decision->kind == DECISION_RELEASING)
		journal_set(entry.asked_on, sizeof entry.asked_on,
		            member_name(setup, decision->other));
	journal_set(entry.event, sizeof entry.event, decision_word(decision->kind));
	if (role < setup->role_count)
		journal_set(entry.role, sizeof entry.role, setup->roles[role].name);
	else if (decision->role != 0) /* an unknown role is named as in the log */
		(void)snprintf(entry.role, sizeof entry.role, "role-%016" PRIx64, decision->role);
	if (known->is_asked)
		journal_set(entry.asked_on, sizeof entry.asked_on,
		            member_name(setup, decision->peer));
	else
		journal_set(entry.peer, sizeof entry.peer, member_name(setup, decision->peer));
	journal_set(entry.text, sizeof entry.text, text);
	entry.is_announced = is_announced(member, decision);
	add_evidence(&entry, decision);
	if (decision->kind == DECISION_OWNER_SEEN && role < setup->role_count &&
	    !reports_up(member, decision->peer, role))
		journal_set(entry.reason, sizeof entry.reason, "not-up");
	if (decision->kind == DECISION_PEER_SILENT || decision->kind == DECISION_FOUND_OFF ||
	    decision->kind == DECISION_LEASE_OVER)
		journal_add_number(&entry, "interval_ms", member->timing.heartbeat.ns / NS_PER_MS);
	journal_write(journal, &entry);
	write_context(journal, member, decision, role);
}

void journal_restart(struct journal *journal, const struct member *member, uint8_t peer,
                     bool has_lost_memory)
{
	struct journal_entry entry = {.level = LEVEL_INFO, .event = "member-restarted"};
	struct peer_view view;
	member_view_peer(member, peer, platform_now(), &view);
	/* A longer silence was reported as a lost member; a shorter one is normal. */
	if (!view.heard || (view.age.ns < member->timing.heartbeat.ns && !has_lost_memory))
		return;
	journal_set(entry.peer, sizeof entry.peer, member_name(member->setup, peer));
	(void)snprintf(entry.text, sizeof entry.text,
	               "the daemon on %s has restarted: no heartbeat for %" PRId64 " ms",
	               member_name(member->setup, peer), view.age.ns / NS_PER_MS);
	journal_add_number(&entry, "silent_ms", view.age.ns / NS_PER_MS);
	journal_add_number(&entry, "interval_ms", member->timing.heartbeat.ns / NS_PER_MS);
	journal_write(journal, &entry);
}

uint64_t journal_roles_up(const struct member *member, uint8_t peer)
{
	uint64_t roles = 0;
	for (uint8_t r = 0; r < member->setup->role_count; r++)
		roles |= (uint64_t)reports_up(member, peer, r) << r;
	return roles;
}

void journal_heartbeat(struct journal *journal, const struct member *member, uint8_t peer,
                       uint64_t before, uint64_t interrupted)
{
	const struct setup *setup = member->setup;
	for (uint8_t r = 0; r < setup->role_count; r++) {
		const struct role_report *report = &member->peers[peer].roles[r].report;
		const bool was_up = (before >> r & 1) != 0;
		/* An owner that shuts down cannot be asked later when it began to stop. */
		const bool leaves =
		    report->claim == CLAIM_RELEASING && report->effect == BARS_LEAVING;
		if (was_up == reports_up(member, peer, r) || (was_up && !leaves))
			continue;
		struct journal_entry entry = {.level = LEVEL_INFO,
		                              .epoch = (int64_t)report->claim_epoch};
		journal_set(entry.event, sizeof entry.event, was_up ? "owner-leaving" : "up-seen");
		if ((interrupted >> r & 1) != 0)
			journal_set(entry.reason, sizeof entry.reason, "not-up");
		journal_set(entry.role, sizeof entry.role, setup->roles[r].name);
		journal_set(entry.peer, sizeof entry.peer, member_name(setup, peer));
		(void)snprintf(entry.text, sizeof entry.text, "%s: %s %s", setup->roles[r].name,
		               member_name(setup, peer),
		               was_up ? "is stopping the role because it is shutting down"
		                      : "reports it up");
		journal_write(journal, &entry);
	}
}

/* --- resources */

void journal_resource(struct journal *journal, const struct config *config,
                      const struct resource_change *change)
{
	static const struct {
		const char *word, *span;
		enum log_level level;
		enum wsfc wsfc;
	} kinds[] = {
	    [CHANGE_UP] = {"resource-up", "start_ms", LEVEL_INFO, 0},
	    [CHANGE_DOWN] = {"resource-down", "stop_ms", LEVEL_INFO, 0},
	    [CHANGE_FAILED] = {"resource-failed", "silent_ms", LEVEL_WARNING, WSFC_RESOURCE_FAILED},
	    [CHANGE_STOP_FAILED] = {"stop-failed", NULL, LEVEL_ERROR, 0},
	    [CHANGE_PROBE_FAILED] = {"probe-failed", NULL, LEVEL_WARNING, 0},
	    [CHANGE_STRAY] = {"stray", NULL, LEVEL_ERROR, 0},
	    [CHANGE_STRAY_GONE] = {"stray-gone", NULL, LEVEL_INFO, 0},
	    [CHANGE_INTERRUPTED] = {"interrupted", "silent_ms", LEVEL_INFO, 0},
	    [CHANGE_RESTORED] = {"restored", NULL, LEVEL_INFO, 0},
	    [CHANGE_DEMOTING] = {"demoting", NULL, LEVEL_WARNING, 0},
	    [CHANGE_REBUILDING] = {"rebuilding", NULL, LEVEL_WARNING, 0},
	    [CHANGE_REBUILT] = {"rebuilt", NULL, LEVEL_INFO, 0},
	    [CHANGE_KEPT] = {"data-kept", NULL, LEVEL_WARNING, 0},
	};
	struct journal_entry entry = {.level = kinds[change->kind].level,
	                              .epoch = (int64_t)change->epoch,
	                              .wsfc = kinds[change->kind].wsfc};
	journal_set(entry.event, sizeof entry.event, kinds[change->kind].word);
	journal_set(entry.role, sizeof entry.role, config->setup.roles[change->role].name);
	journal_set(entry.resource, sizeof entry.resource, change->resource);
	journal_set(entry.text, sizeof entry.text, change->text);
	if (kinds[change->kind].span != NULL)
		journal_add_number(&entry, kinds[change->kind].span, change->took.ns / NS_PER_MS);
	if (change->unchecked.ns > 0)
		journal_add_number(&entry, "interval_ms", change->unchecked.ns / NS_PER_MS);
	if (change->failure != 0)
		journal_add_number(&entry, "failure", change->failure);
	entry.is_announced = change->is_maintained && change->kind != CHANGE_STOP_FAILED;
	if (change->is_optional)
		journal_add_number(&entry, "optional", 1);
	if (change->reason != NULL)
		journal_set(entry.reason, sizeof entry.reason, change->reason);
	journal_write(journal, &entry);
}

void journal_unable(struct journal *journal, const struct config *config, uint8_t role,
                    const char *why)
{
	struct journal_entry entry = {.level = LEVEL_WARNING, .event = "unable"};
	const char *name = config->setup.roles[role].name;
	char text[JOURNAL_TEXT_BYTES];
	(void)snprintf(text, sizeof text, "%s: this role cannot run on this node: %s", name, why);
	journal_set(entry.role, sizeof entry.role, name);
	journal_set(entry.text, sizeof entry.text, text);
	journal_write(journal, &entry);
}

/* --- the daemon */

enum last_exit journal_last_exit(const struct journal *journal, const char *device)
{
	const struct journal_entry *before = journal_previous(journal);
	struct journal_entry now = {0};
	struct watchdog_facts watchdog;
	if (before == NULL)
		return EXIT_WAS_NONE;
	const bool was_orderly = strcmp(before->event, "daemon-ended") == 0;
	dates_stamp(&now, dates_boot());
	/* The lease clock starts at boot; not every system identifies the boot. */
	if (before->clock_ms <= now.clock_ms && (before->boot == 0 || before->boot == now.boot))
		return was_orderly ? EXIT_WAS_ORDERLY : EXIT_WAS_KILL;
	if (was_orderly && strcmp(before->reason, "replaced") != 0)
		return EXIT_WAS_REBOOT;
	return platform_watchdog_query(device, &watchdog, NULL) == CODE_OK && watchdog.caused_boot
	           ? EXIT_WAS_WATCHDOG
	           : EXIT_WAS_POWER_LOSS;
}

void journal_begin(struct journal *journal, const struct config *config, enum last_exit ending)
{
	static const struct {
		const char *reason, *fault;
	} endings[] = {
	    [EXIT_WAS_NONE] = {"first-start", ""},
	    [EXIT_WAS_ORDERLY] = {"start", ""},
	    [EXIT_WAS_REBOOT] = {"boot", ""},
	    [EXIT_WAS_KILL] = {"killed", "; the previous daemon was killed or crashed"},
	    [EXIT_WAS_POWER_LOSS] = {"power-lost",
	                             "; the host had lost power, crashed or been reset"},
	    [EXIT_WAS_WATCHDOG] = {"watchdog", "; the watchdog had reset the host"},
	    [EXIT_WAS_CRASH_LOOP] =
		{"crash-loop",
	         "; the previous daemons kept crashing, so this one hands its roles over"},
	};
	const char *fault = endings[ending].fault;
	struct journal_entry entry = {.level = fault[0] != '\0' ? LEVEL_WARNING : LEVEL_INFO,
	                              .event = "daemon-started"};
	(void)snprintf(entry.text, sizeof entry.text,
	               "failoverd %s started with configuration %016" PRIx64 "%s",
	               failoverd_version, config->setup.config_digest, fault);
	journal_set(entry.reason, sizeof entry.reason, endings[ending].reason);
	journal_write(journal, &entry);
}

void journal_end(struct journal *journal, const char *reason, const char *text)
{
	struct journal_entry entry = {.level = LEVEL_INFO, .event = "daemon-ended"};
	journal_set(entry.reason, sizeof entry.reason, reason);
	journal_set(entry.text, sizeof entry.text, text);
	journal_write_last(journal, &entry);
}
