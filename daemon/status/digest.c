/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A digest of what the status document says about the cluster, by which a watcher learns of a
 * change. What changes all the time, such as an age or the lag of a copy, is left out: it can wait
 * for the next repetition of the document.
 */
#include "daemon/status/sections.h"
#include "daemon/status/status.h"

/* One step of FNV-1a, on a whole number. */
static void mix(uint64_t *digest, uint64_t value)
{
	*digest = (*digest ^ value) * UINT64_C(1099511628211);
}

static void mix_all(uint64_t *digest, const uint64_t *values, size_t bytes)
{
	for (size_t i = 0; i < bytes / sizeof *values; i++)
		mix(digest, values[i]);
}

static void mix_text(uint64_t *digest, const char *text)
{
	do
		mix(digest, (unsigned char)*text);
	while (*text++ != '\0');
}

static void mix_resource(uint64_t *digest, const struct status_sources *from, uint8_t resource,
                         uint8_t node, struct instant now)
{
	struct resource_heard seen;

	if (!status_resource_report(from, resource, node, now, &seen))
		return;
	const uint64_t values[] = {node, seen.report.state, seen.report.maintenance_s != 0,
	                           seen.report.seconds > 0};

	mix_all(digest, values, sizeof values);
	mix_text(digest, seen.report.detail);
}

static void mix_resources(uint64_t *digest, const struct status_sources *from,
                          const struct role_view *view, struct instant now)
{
	const struct config_role *role = &from->config->roles[view->setup_role];

	for (uint8_t i = 0; i < role->resource_count; i++) {
		const bool is_everywhere = from->config->resources[role->resources[i]].everywhere;

		for (uint8_t n = 0; n < view->candidate_count; n++) {
			const struct candidate_view *node = &view->candidates[n];

			if (is_everywhere || node->member == view->owner ||
			    node->claim != CLAIM_NONE)
				mix_resource(digest, from, role->resources[i], node->member, now);
		}
	}
	if (view->owner == from->config->setup.self)
		mix(digest, runner_missing(from->runner, view->setup_role) != NULL);
}

static void mix_copies(uint64_t *digest, const struct member *member, uint8_t role,
                       struct instant now)
{
	struct copies_view view;

	if (!member_view_copies(member, role, now, &view))
		return;
	const uint64_t values[] = {view.data, view.primary, view.in_sync, view.missing,
	                           view.lacks_copies};

	mix_all(digest, values, sizeof values);
	for (uint8_t i = 0; i < view.count; i++) {
		const struct copy_view *copy = &view.copies[i];
		const uint64_t its[] = {copy->sync, copy->fault, copy->state, copy->has_kept,
		                        copy->is_connected};

		mix_all(digest, its, sizeof its);
	}
}

static void mix_role(uint64_t *digest, const struct status_sources *from,
                     const struct role_view *role, struct instant now)
{
	const uint64_t values[] = {role->id,
	                           role->epoch,
	                           role->wanted,
	                           role->claim,
	                           role->owner,
	                           role->owner_phase,
	                           role->is_phase_unknown,
	                           role->in_maintenance,
	                           role->maintenance_left.ns > 0,
	                           status_planned(from, role, now)};

	mix_all(digest, values, sizeof values);
	for (uint8_t i = 0; i < role->candidate_count; i++) {
		const struct candidate_view *node = &role->candidates[i];
		const uint64_t its[] = {node->condition,   node->claim,     node->phase,
		                        node->failures,    node->reachable, node->may_run,
		                        node->no_takeover, node->penalty,   node->known,
		                        node->mismatch};

		mix_all(digest, its, sizeof its);
	}
	if (role->setup_role >= from->config->setup.role_count)
		return;
	mix_resources(digest, from, role, now);
	mix_copies(digest, from->member, role->setup_role, now);
}

static void mix_peer(uint64_t *digest, const struct peer_view *peer)
{
	const uint64_t values[] = {
	    peer->incarnation,      peer->heard,         peer->fresh,           peer->paused,
	    peer->relearning,       peer->abstaining,    peer->leaving,         peer->stray,
	    peer->disarmed,         peer->voters_differ, peer->config_differs,  peer->disbelieved,
	    peer->crowds,           peer->disk_fails,    peer->witness_refuses, peer->lacks_guard,
	    peer->quarantine.ns > 0};

	mix_all(digest, values, sizeof values);
	for (uint8_t i = 0; i < peer->path_count; i++)
		mix(digest, peer->paths[i].heard);
}

uint64_t status_digest(const struct status_sources *from, struct instant now)
{
	const struct member *member = from->member;
	uint64_t digest = UINT64_C(14695981039346656037);

	mix(&digest, member->voters_id);
	mix(&digest, journal_recent(from->journal)->revision);
	for (uint8_t i = 0; i < member_role_count(member); i++) {
		struct role_view role;

		member_view_role(member, i, now, &role);
		mix_role(&digest, from, &role, now);
	}
	for (uint8_t i = 0; i < from->config->setup.member_count; i++) {
		struct peer_view peer;

		member_view_peer(member, i, now, &peer);
		mix_peer(&digest, &peer);
		mix(&digest, contact_of(member, i, &peer, now));
	}
	return digest;
}
