/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this member says: fills the pages of a heartbeat from its state. Every page dates the votes
 * that will answer it, so each has its own sequence number.
 */
#include <assert.h>
#include <string.h>

#include "proto/fence/fence.h"
#include "proto/fence/relay.h"
#include "proto/lease/long_promise.h"
#include "proto/lease/release.h"
#include "proto/lease/retract.h"
#include "proto/lease/sharing.h"
#include "proto/lease/timing.h"
#include "proto/lease/voter.h"
#include "proto/policy/disk_health.h"
#include "proto/policy/drain.h"
#include "proto/policy/fitness.h"
#include "proto/policy/maintenance.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/readiness.h"
#include "proto/replica/in_sync.h"
#include "proto/state/disarm.h"
#include "proto/state/listed.h"
#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/path.h"
#include "proto/wire/sent.h"
#include "proto/wire/wire.h"

/* The room that a page of brief reports leaves for news of resources, matches and the host. */
enum { NEWS_BYTES = 128 };

static uint32_t age_us(struct instant now, struct instant then)
{
	int64_t us = instant_since(now, then).ns / 1000;
	return us < 0 ? 0 : us > UINT32_MAX - 1 ? UINT32_MAX - 1 : (uint32_t)us;
}

static uint8_t path_count(const struct member *m, uint8_t peer)
{
	uint8_t ours = m->setup->members[m->setup->self].path_count;
	uint8_t theirs = m->setup->members[peer].path_count;
	uint8_t both = ours < theirs ? ours : theirs;
	return both < PATHS_MAX ? both : PATHS_MAX;
}

static void fill_path(const struct peer *peer, const struct path *path, struct instant now,
                      struct path_echo *out)
{
	*out = (struct path_echo){.age_us = UINT32_MAX, .loss_percent = 100};
	if (!path->heard || path->newest.incarnation != peer->heard.incarnation)
		return;
	uint64_t behind = peer->heard.seq - path->newest.seq;
	out->seq_behind = behind < UINT32_MAX ? (uint32_t)behind : UINT32_MAX;
	out->age_us = age_us(now, path->heard_at);
	out->loss_percent = path_loss(path, peer->heard);
}

/* A page with a generation section has no room for path statistics in its echoes. */
static void fill_echoes(const struct member *m, struct instant now, struct heartbeat *page)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		if (p == m->setup->self || peer->heard.incarnation == 0)
			continue;
		struct echo *echo = &page->echoes[page->echo_count++];
		*echo = (struct echo){
		    .member = m->setup->members[p].id,
		    .stamp = peer->heard,
		    .age_us = age_us(now, peer->heard_at),
		    .path_count = m->membership.page_due ? 0 : path_count(m, p),
		};
		for (uint8_t i = 0; i < echo->path_count; i++)
			fill_path(peer, &peer->paths[i], now, &echo->paths[i]);
	}
}

static void fill_requests(const struct member *m, struct heartbeat *page)
{
	page->has_requests = true;
	for (uint8_t i = 0; i < m->request_count; i++)
		if (!m->requests[i].is_held_back)
			page->requests[page->request_count++] = m->requests[i].request;
	for (uint8_t i = 0; i < m->owed_count; i++)
		page->answers[page->answer_count++] = m->owed[i].answer;
}

/* A page has room for all requests, but in a large cluster not for all their notes. */
static void drop_notes(struct heartbeat *page)
{
	for (struct request *r = page->requests; r < page->requests + page->request_count; r++)
		if (r->note[0] != '\0' && wire_bytes(page) + WIRE_SECTION_BYTES > WIRE_BODY_BYTES)
			memset(r->note, 0, sizeof r->note);
}

/* Returns whether the report still names the successor: until a later owner is known, and for at
 * least a promise, so that all members learn of the hand-over. It does not do so forever, because
 * such a report is not brief, and a drained node would need several pages. */
static bool names_successor(const struct member *m, const struct role *role, struct instant now)
{
	return role->claim.state == CLAIM_NONE &&
	       (role->noted_owner_epoch <= role->claim.epoch ||
	        instant_before(now, instant_plus(role->claim.since, timing_promise(m->timing))));
}

static void fill_candidate(const struct member *m, uint8_t r, struct instant now,
                           struct role_report *report)
{
	const struct role *role = &m->roles[r];
	report->is_candidate = true;
	report->claim = role->claim.state;
	report->claim_epoch = role->claim.epoch;
	if (role->claim.state != CLAIM_NONE)
		report->identities = *sharing_declared(m, r);
	report->effect = fitness_effect(m, r, now);
	report->no_takeover = readiness_of_role(m, r, now);
	report->phase = role->phase;
	report->failures = role->failures;
	report->penalty = role->penalty;
	report->definition = m->setup->roles[r].definition;
	report->fences = m->setup->roles[r].fences;
	report->may_run = role->claim.may_run;
	report->expired = retract_is_offered(m, r, now);
	report->release = release_declared(m, r, now);
	report->successor = names_successor(m, role, now) ? role->claim.successor : 0;
	report->placed = role->claim.policy.placed;
	maintenance_fill_report(&role->claim, now, report);
	in_sync_fill_report(m, r, now, &report->copy);
}

static bool fill_role(const struct member *m, uint8_t r, struct instant now,
                      struct role_report *report)
{
	const struct role *role = &m->roles[r];
	*report =
	    (struct role_report){.role = role->id, .top = role->voter.seen, .record = role->stored};
	if (!voter_is_free(&role->voter, now) && role->vote_write_seq == 0) {
		report->holder = role->voter.holder;
		report->granted = role->voter.granted;
		report->by = role->voter.by;
		report->endless = role->voter.endless;
	}
	report->abstains = long_promise_is_forgotten(m, r);
	if (member_is_candidate(m, r))
		fill_candidate(m, r, now, report);
	return report->is_candidate || report->top != 0 || report->record.epoch != 0 ||
	       report->abstains;
}

/* The other members ignore the claims of a witness, so a witness reports an orphan as a stray. */
static bool has_stray(const struct member *m)
{
	bool has = m->stray;
	for (uint8_t r = 0; !m->setup->members[m->setup->self].is_node && r < m->role_count; r++)
		has = has || m->roles[r].claim.may_run;
	return has;
}

static void fill_sender(const struct member *m, struct instant now, struct heartbeat *page)
{
	page->minor = WIRE_MINOR;
	page->cluster = m->setup->name_hash;
	page->cluster_id = m->membership.stored.cluster_id;
	page->sender = m->self_id;
	page->stamp = (struct stamp){m->incarnation, m->seq};
	page->timing = declared_timing(m, now);
	page->longest_promise = long_promise_longest(m);
	page->voters = m->voters_id;
	page->has_generation = m->membership.speaks;
	page->config = m->setup->config_digest;
	page->paused = m->paused;
	page->pause_counter = m->pause_counter;
	page->relearning = m->relearning;
	page->state_id = m->state_id;
	page->abstaining = m->abstaining;
	page->leaving = m->left;
	page->stray = has_stray(m);
	page->unsure_epoch = m->epoch_jump;
	page->readiness = m->peers[m->setup->self].readiness;
	page->has_clock = true;
	page->clock = now;
}

/* Puts the digest of this member's role list on the first page, to inform the other members, and on
 * pages whose brief reports refer to the list. The digest is omitted if the page is too full for
 * brief reports. */
static void fill_list(const struct member *m, bool is_common, struct heartbeat *page)
{
	if (!m->first_page && !is_common)
		return;
	page->roles_id = m->roles_id;
	if (wire_bytes(page) + NEWS_BYTES > WIRE_BODY_BYTES)
		page->roles_id = 0;
}

/* Drops the path statistics, which the first page has already carried, to make room for roles with
 * many resources in a large cluster. Returns the bytes saved. */
static size_t drop_paths(struct heartbeat *page)
{
	size_t saved = 0;
	for (struct echo *echo = page->echoes; echo < page->echoes + page->echo_count; echo++) {
		saved += (size_t)echo->path_count * WIRE_PATH_BYTES;
		echo->path_count = 0;
		memset(echo->paths, 0, sizeof echo->paths);
	}
	return saved;
}

/* Drops the in-sync set from a report, and returns the bytes saved. Only an edit can leave a role
 * with a set and too many resources to fit on a page with it. A member that learns this record
 * finds no set, and promotes nothing. */
static size_t drop_copies(struct role_report *report)
{
	const size_t before = wire_role_bytes(report);
	report->record.in_sync = (struct in_sync_set){.version = report->record.in_sync.version};
	report->copy = (struct copy_report){0};
	return before - wire_role_bytes(report);
}

/* Drops what a later page can do without until `report` fits, and returns the new length. */
static size_t make_room(struct heartbeat *page, struct role_report *report, size_t length,
                        size_t room)
{
	if (page->role_count < 2)
		length -= drop_paths(page);
	if (length > room && page->role_count == 0)
		length -= drop_copies(report);
	if (length > room && page->role_count == 0 && page->roles_id != 0) {
		page->roles_id = 0;
		length -= WIRE_LIST_BYTES;
	}
	return length;
}

/* Fills the page with the roles that come next, as many as fit. */
static void fill_roles(struct member *m, struct instant now, struct heartbeat *page)
{
	const bool is_common = listed_by_all(m, now);
	uint8_t long_ones = 0;
	size_t releases_head = WIRE_RELEASES_HEAD_BYTES;
	fill_list(m, is_common, page);
	/* The length includes the header of the identities section, which no role's size counts. */
	size_t length = wire_bytes(page) + WIRE_SECTION_BYTES;
	/* The limits in limits.h and wire.c ensure that a page without roles always fits. */
	assert(length <= WIRE_BODY_BYTES);
	while (m->next_page_role < m->role_count && long_ones < PAGE_LONG_ROLES_MAX) {
		struct role_report *report = &page->roles[page->role_count];
		if (!fill_role(m, m->next_page_role, now, report)) {
			m->next_page_role++;
			continue;
		}
		if (is_common && listed_is_true(m, m->next_page_role, report))
			report->number = (uint8_t)(m->next_page_role + 1);
		const size_t brief = wire_brief_bytes(page, report);
		length += brief > 0 ? brief : wire_role_bytes(report);
		if (wire_release_bytes(report) > 0) {
			length += releases_head + wire_release_bytes(report);
			releases_head = 0;
		}
		const size_t room = WIRE_BODY_BYTES - (brief > 0 ? NEWS_BYTES : 0u);
		if (length > room && !m->first_page)
			length = make_room(page, report, length, room);
		if (length > room)
			break;
		long_ones = (uint8_t)(long_ones + (brief == 0));
		if (report->claim != CLAIM_NONE)
			release_sent(m, m->next_page_role, report->release);
		page->role_count++;
		m->next_page_role++;
	}
	assert(page->role_count > 0 || m->next_page_role == m->role_count || m->first_page);
}

bool member_next_page(struct member *m, struct instant now, struct heartbeat *page)
{
	if (!m->pages_due || two_node_is_mute(m))
		return false;
	assert(m->persisted >= m->incarnation_write_seq);
	m->seq++;
	m->page_count++;
	heartbeat_clear(page);
	fill_sender(m, now, page);
	fill_echoes(m, now, page);
	if (m->membership.page_due) {
		membership_fill_report(m, &page->generation);
		m->membership.page_due = false;
	} else if (m->fenced_page) {
		/* Power-off and release reports are sent before the claims that depend on them. */
		fence_fill_page(m, now, page);
		relay_fill_page(m, now, page);
		m->fenced_page = false;
	} else {
		if (m->first_page) {
			fill_requests(m, page);
			disarm_fill_page(m, now, page);
			drop_notes(page);
			drain_fill_page(m, page);
			quarantine_fill_page(m, now, page);
		}
		fill_roles(m, now, page);
		disk_health_fill_page(m, page);
		m->first_page = false;
		m->pages_due = m->next_page_role < m->role_count;
	}
	sent_add(&m->sent, (struct sent){.seq = m->seq,
	                                 .at = now,
	                                 .lease = page->timing.lease,
	                                 .release = page->timing.release});
	return true;
}
