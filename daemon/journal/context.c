/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One function for each list: the nodes of a role, the paths to a member, the votes for a lease.
 */
#include "daemon/journal/context.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "proto/base/quorum.h"

enum { NS_PER_MS = 1000000 };

/* Adds an item to the list that follows the colon in the text, as far as it fits. */
__attribute__((format(__printf__, 2, 3))) static void add_item(struct journal_entry *entry,
                                                               const char *format, ...)
{
	size_t used = strlen(entry->text);
	va_list arguments;
	if (entry->text[used - 1] != ':' && used + 1 < sizeof entry->text)
		entry->text[used++] = ',';
	va_start(arguments, format);
	(void)vsnprintf(entry->text + used, sizeof entry->text - used, format, arguments);
	va_end(arguments);
}

/* Who could have the role, and what is to be said against the others. */
static void list_candidates(struct journal_entry *entry, const struct member *member, uint8_t role)
{
	const struct setup *setup = member->setup;
	struct role_view view;
	member_view_role(member, role, platform_now(), &view);
	journal_set(entry->event, sizeof entry->event, "candidates");
	(void)snprintf(entry->text, sizeof entry->text, "%s: nodes:", setup->roles[role].name);
	for (uint8_t i = 0; i < view.candidate_count; i++) {
		const struct candidate_view *node = &view.candidates[i];
		const char *word = candidate_word(node);
		add_item(entry, " %s %s", setup->members[node->member].name,
		         word[0] == '\0' ? "ready" : word);
	}
}

/* With a single path, the decision itself says when the last heartbeat came. */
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

/* A cut stops the votes about a lease before the lease expires. If a majority still voted in its
 * second half, the votes did not stop: they took too long. */
static void list_votes(struct journal_entry *entry, const struct member *member, uint8_t role)
{
	const struct setup *setup = member->setup;
	const struct span lease = member->timing.lease;
	unsigned voting = voters_contain(&member->voters, member->self_id), late = 0;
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
		voting += vote.age.ns < lease.ns / 2;
		late += vote.took.ns > lease.ns / 2;
	}
	journal_add_number(entry, "lease_ms", lease.ns / NS_PER_MS);
	if (late > 0 && voting >= quorum_of(member->voters.count))
		journal_set(entry->reason, sizeof entry->reason, "late");
}

void journal_context(struct journal *journal, const struct member *member, const struct note *note,
                     uint8_t role)
{
	struct journal_entry entry = {.level = LEVEL_INFO};
	if (note->kind == NOTE_PEER_SILENT) {
		list_paths(&entry, member, note->peer);
	} else if (role < member->setup->role_count) {
		entry.epoch = (int64_t)note->epoch;
		journal_set(entry.role, sizeof entry.role, member->setup->roles[role].name);
		if (note->kind == NOTE_SEEKING || note->kind == NOTE_RELEASING)
			list_candidates(&entry, member, role);
		else if (note->kind == NOTE_LEASE_OVER)
			list_votes(&entry, member, role);
	}
	if (entry.event[0] != '\0')
		journal_write(journal, &entry);
}
