/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The start of a member, and its step: hands the event to the layer that it concerns, then lets
 * every layer act. TRUSTED: the order of these calls is part of the safety argument.
 */
#include "proto/member.h"

#include <assert.h>

#include "proto/explain/silent_paths.h"
#include "proto/fence/fence.h"
#include "proto/fence/power_status.h"
#include "proto/fence/relay.h"
#include "proto/lease/claim.h"
#include "proto/lease/clock_correction.h"
#include "proto/lease/epochs.h"
#include "proto/lease/invariants.h"
#include "proto/lease/lease.h"
#include "proto/lease/record.h"
#include "proto/lease/recovery.h"
#include "proto/lease/release.h"
#include "proto/lease/sharing.h"
#include "proto/lease/snapshot.h"
#include "proto/lease/timing.h"
#include "proto/lease/voting.h"
#include "proto/policy/candidacy.h"
#include "proto/policy/client_path.h"
#include "proto/policy/command.h"
#include "proto/policy/copy_command.h"
#include "proto/policy/disk_health.h"
#include "proto/policy/election.h"
#include "proto/policy/fitness.h"
#include "proto/policy/maintenance.h"
#include "proto/policy/pace.h"
#include "proto/policy/penalty.h"
#include "proto/policy/placement.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/rank.h"
#include "proto/policy/read_only.h"
#include "proto/policy/readiness.h"
#include "proto/policy/request.h"
#include "proto/policy/retry.h"
#include "proto/receive.h"
#include "proto/replica/copy.h"
#include "proto/replica/in_sync.h"
#include "proto/state/disarm.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/voters/force.h"
#include "proto/voters/founding.h"
#include "proto/voters/membership.h"
#include "proto/voters/two_node.h"
#include "proto/witness/passive.h"

static void init_roles(struct member *m, const struct setup *setup, struct instant now)
{
	m->role_count = setup->role_count;
	placement_begin(m);
	for (uint8_t i = 0; i < setup->role_count; i++) {
		struct role *role = &m->roles[i];
		role->id = setup->roles[i].id;
		role->release = setup->roles[i].release;
		penalty_begin(m, i);
		claim_begin(role, now);
		role->claim.policy.seek_after = now;
		role->claim.policy.open_since = role->claim.policy.reserved_since = INSTANT_NEVER;
		role->retry_at = role->lease_retry_at = now;
		role->failed_at = role->returned_at = role->added_until = INSTANT_PAST;
		role->influence = (struct influence){INSTANT_NEVER, INSTANT_PAST, 0};
		role->up_since = INSTANT_NEVER;
		role->better_since = INSTANT_NEVER;
		role->unowned_since = INSTANT_NEVER;
		role->successor_until = now;
		role->fence_target = role->fence_failed_on = NO_MEMBER;
		role->fence_since = INSTANT_NEVER;
		role->unheard_since = INSTANT_NEVER;
		role->fence_retry_at = now;
		role->replication.primary_at = INSTANT_PAST;
	}
}

static void init_peers(struct member *m, uint8_t count)
{
	for (uint8_t p = 0; p < count; p++) {
		m->peers[p].fresh_until = INSTANT_PAST;
		m->peers[p].heard_at = INSTANT_PAST;
		m->peers[p].first_heard_at = INSTANT_NEVER;
		m->peers[p].lag.missed_at = INSTANT_PAST;
		m->peers[p].fencing.off_at = m->peers[p].fencing.reported_until = INSTANT_PAST;
		m->peers[p].fencing.not_before = INSTANT_PAST;
		m->peers[p].fencing.doubted_at = INSTANT_PAST;
		m->peers[p].status.tested_at = m->peers[p].status.missed_at = INSTANT_PAST;
		m->peers[p].credit_full_at = m->peers[p].disbelieved_until = INSTANT_PAST;
		m->peers[p].records_full_at = m->peers[p].lone_word_at = INSTANT_PAST;
		m->peers[p].crowds_until = m->peers[p].remembers_since = INSTANT_PAST;
		m->peers[p].log_full_at = m->peers[p].left_out_until = INSTANT_PAST;
	}
}

void member_init(struct member *m, const struct setup *setup, const struct durable *durable,
                 const struct kept *kept, uint64_t seed, struct instant now)
{
	assert(setup->self < setup->member_count);
	m->setup = setup;
	m->timing = setup->timing;
	m->self_id = setup->members[setup->self].id;
	m->roles_id = roles_digest(setup);
	m->random = seed;
	m->sent.is_short = !setup->members[setup->self].is_node;
	/* Sequence numbers start at a random value, so that an old echo cannot be mistaken for an
	 * echo of this process, even if the incarnation was lost with the disk. */
	m->seq = seed >> 24;
	m->request_counter = (uint32_t)seed;
	m->joined_at = INSTANT_NEVER;
	m->now = m->started_at = m->heartbeat_at = m->next_heartbeat = m->wake = now;
	m->hurries_full_at = INSTANT_PAST;
	m->votes_lacked_at = now;
	m->paths_changed_at = INSTANT_NEVER;
	init_roles(m, setup, now);
	init_peers(m, setup->member_count);
	snapshot_take_durable(m, durable);
	membership_begin(m, durable, kept);
	passive_begin(m, durable != NULL ? durable->witness_version : 0);
	snapshot_begin(m, durable, kept, now);
	if (kept != NULL)
		added_begin(m);
	two_node_begin(m, kept);
}

static void persisted(struct step *step, uint64_t write_seq)
{
	struct member *m = step->m;
	if (write_seq <= m->persisted)
		return;
	assert(write_seq <= m->write_seq);
	bool first = m->persisted == 0;
	record_persisted(step, write_seq);
	if (first) {
		m->joined_at = step->now;
		step_changed(step);
		step_log(step,
		         (struct decision){.kind = DECISION_JOINED,
		                           .epoch = m->incarnation,
		                           .peer = NO_MEMBER,
		                           .detail = m->has_kept,
		                           .span = instant_since(m->abstain_until, step->now)});
		if (m->relearning)
			step_log(step,
			         (struct decision){.kind = DECISION_STATE_LOST, .peer = NO_MEMBER});
	}
	membership_persisted(step);
}

static void leave_update(struct step *step)
{
	struct member *m = step->m;
	if (!m->leaving || m->left)
		return;
	for (uint8_t r = 0; r < m->role_count; r++)
		if (m->roles[r].claim.state != CLAIM_NONE)
			return;
	m->left = true;
	step_changed(step);
	step_left(step);
}

static void heartbeat_update(struct step *step)
{
	struct member *m = step->m;
	if (m->persisted < m->incarnation_write_seq)
		return;
	m->next_heartbeat = instant_earlier(
	    m->next_heartbeat, instant_plus(m->heartbeat_at, pace_in_step(m, step->now)));
	if (!step_reached(step, m->next_heartbeat) && (!m->changed || !pace_may_hurry(step)))
		return;
	m->changed = false;
	m->pages_due = true;
	m->first_page = true;
	m->fenced_page = fence_has_news(m, step->now) || relay_has_news(m, step->now);
	m->membership.page_due = m->membership.speaks;
	m->heartbeat_at = step->now;
	m->next_heartbeat = instant_plus(step->now, pace_in_step(m, step->now));
	m->page_count = m->next_page_role = 0; /* the pace above still used the last page count */
	m->wake = instant_earlier(m->wake, m->next_heartbeat);
	step->out->send = true;
}

/* Policy is asked twice; the lease is renewed and ended whatever it answers. */
static void role_update(struct step *step, uint8_t r)
{
	client_path_update(step, r);
	read_only_update(step, r);
	step->m->roles[r].fence_target = NO_MEMBER;
	if (candidacy_is_unchanged(step, r))
		step->skipped |= UINT64_C(1) << r;
	else
		election_seek(step, r);
	if (step->m->roles[r].claim.state != CLAIM_NONE)
		claim_renew(step, r);
	in_sync_update(step, r);
	if (step->m->roles[r].claim.state == CLAIM_NONE)
		return;
	election_update(step, r);
	if (claim_is_expiring(step, r)) {
		lease_log_over(step, r);
		pace_lease_lost(step, r);
		claim_expire(step, r);
	}
	overdue_update(step, r);
}

static void update(struct step *step)
{
	struct member *m = step->m;
	abstention_update(step);
	clock_pause_update(step);
	peers_update(step);
	membership_count_reached(step);
	quarantine_update(step);
	silent_paths_update(step);
	epochs_update(step);
	pace_update(step);
	recovery_update(step);
	founding_update(step);
	membership_update(step);
	command_update(step);
	disarm_update(step);
	two_node_update(step, m->setup->is_pair && fitness_has_use(m, step->now));
	readiness_update(step);
	for (uint8_t i = 0; i < m->role_count; i++) {
		uint8_t r = i < m->setup->role_count ? m->order[i] : i;
		if (member_is_candidate(m, r))
			role_update(step, r);
		const uint16_t seekers = voting_update(step, r);
		if (seekers != 0)
			voting_grant(step, r, rank_best_of(m, r, seekers, step->now));
	}
	declared_update(step);
	fence_update(step);
	power_status_update(step, rank_next);
	record_reserve(step);
	leave_update(step);
	heartbeat_update(step);
	/* Revisit the skipped roles, whose deadlines lay beyond the heartbeat that is now due. */
	for (uint8_t r = 0; step->out->send && r < m->role_count; r++)
		if ((step->skipped >> r & 1) != 0)
			election_seek(step, r);
	passive_update(step);
}

static void leave(struct step *step)
{
	if (!step->m->leaving)
		step_changed(step);
	step->m->leaving = true;
}

/* Reports unfinished releases before this incarnation exits, so that other members do not mistake
 * its silence for a finished release. */
static void give_up(struct step *step)
{
	for (uint8_t r = 0; r < step->m->role_count; r++)
		overdue_give_up(step, r);
}

/* Waiting for the first result of a fitness check is normal, and is not logged. */
static bool is_lack(enum condition_effect effect)
{
	return effect != ALLOWS && effect != BARS_BRIEFLY;
}

static void fitness(struct step *step, const struct event *event)
{
	const uint8_t r = event->as.fitness.role;
	const enum condition_effect effect = event->as.fitness.effect;
	struct role *role = &step->m->roles[r];
	const bool had_lack = is_lack(role->host_effect), has_lack = is_lack(effect);
	if ((role->host_effect == ALLOWS) != (effect == ALLOWS) || had_lack != has_lack)
		step_changed(step);
	role->host_effect = effect;
	if (had_lack == has_lack)
		return;
	if (had_lack)
		retry_on_arrival(step, r);
	step_log(step, (struct decision){.kind = has_lack ? DECISION_UNFIT : DECISION_FIT,
	                                 .role = role->id,
	                                 .peer = NO_MEMBER,
	                                 .detail = CONDITION_RESOURCE});
}

static void hear_of_host(struct step *step, const struct event *event)
{
	if (event->kind == EVENT_FITNESS) {
		fitness(step, event);
	} else if (event->kind == EVENT_COPY) {
		copy_command_hear(step, event->as.copy.role, event->as.copy.status);
		in_sync_hear(step, event->as.copy.role, event->as.copy.status);
	} else if (event->kind == EVENT_PENALTY) {
		penalty_hear(step, event);
	} else if (event->kind == EVENT_REACH) {
		step->m->roles[event->as.reach.role].better_connected = event->as.reach.better;
	} else if (event->kind == EVENT_SIDE) {
		step->m->pair.side = event->as.side;
	} else if (event->kind == EVENT_DISKS) {
		disk_health_hear_host(step, event);
	} else if (event->kind == EVENT_PERSISTED) {
		persisted(step, event->as.write_seq);
	} else if (event->kind == EVENT_WATCHDOG) {
		step->m->has_watchdog = event->as.has_watchdog;
	} else if (event->kind == EVENT_WRITES) {
		readiness_hear_writes(step, event);
	} else if (event->kind == EVENT_GATES) {
		gated_hear(step->m, event->as.gates);
		step_changed(step);
	} else if (event->kind == EVENT_RELEASE) {
		step->m->roles[event->as.release.role].release = event->as.release.needed;
		step_changed(step);
	} else {
		step->m->stray = event->as.is_stray;
		step_changed(step);
	}
}

static void hear_page(struct step *step, const struct event *event)
{
	struct peer *peer = &step->m->peers[event->as.heartbeat.sender];
	const struct instant was_fresh_until = peer->fresh_until;
	if (stamp_newer(event->as.heartbeat.page->stamp, peer->heard))
		peer->is_translated = event->as.heartbeat.is_translated;
	peers_receive(step, event->as.heartbeat.sender, event->as.heartbeat.path,
	              event->as.heartbeat.page);
	step->is_renewal &= stamp_equal(peer->heard, event->as.heartbeat.page->stamp) &&
	                    instant_reached(peer->fresh_until, was_fresh_until) &&
	                    instant_before(step->now, was_fresh_until);
	quarantine_hear(step, event->as.heartbeat.sender, event->as.heartbeat.page);
}

static void released(struct step *step, uint8_t role, uint64_t epoch)
{
	if (!claim_released(step, role, epoch))
		return;
	copy_released(step->m, role);
	election_released(step, role);
}

static void hear_of_resources(struct step *step, const struct event *event)
{
	const uint8_t role = event->as.resources.role;
	const uint64_t epoch = event->as.resources.epoch;
	if (event->kind == EVENT_STARTED)
		claim_started(step, role, epoch);
	else if (event->kind == EVENT_DROPPED)
		sharing_dropped(step, role, epoch);
	else if (event->kind == EVENT_RELEASED)
		released(step, role, epoch);
	else if (event->kind == EVENT_STOP_FAILED)
		overdue_stop_failed(step, role, epoch);
	else if (event->kind == EVENT_FAILED)
		election_failed(step, role, epoch);
	else if (event->kind == EVENT_WORKS)
		lease_prove(step, role, epoch, event->as.resources.at);
	else if (event->kind == EVENT_RESTARTED)
		restart_ended(step, event->as.restarted.role, event->as.restarted.verdict);
}

static void dispatch(struct step *step, const struct event *event)
{
	switch (event->kind) {
	case EVENT_DEADLINE:
		break;
	case EVENT_HEARTBEAT:
		hear_page(step, event);
		break;
	case EVENT_TWIN:
		peers_twin(step, event->as.twin.sender, event->as.twin.path, event->as.twin.stamp);
		break;
	case EVENT_STARTED:
	case EVENT_DROPPED:
	case EVENT_STOP_FAILED:
	case EVENT_RELEASED:
	case EVENT_FAILED:
	case EVENT_WORKS:
	case EVENT_RESTARTED:
		hear_of_resources(step, event);
		break;
	case EVENT_FITNESS:
	case EVENT_PENALTY:
	case EVENT_COPY:
	case EVENT_STRAY:
	case EVENT_WATCHDOG:
	case EVENT_GATES:
	case EVENT_RELEASE:
	case EVENT_REACH:
	case EVENT_SIDE:
	case EVENT_WRITES:
	case EVENT_DISKS:
	case EVENT_PERSISTED:
		hear_of_host(step, event);
		break;
	case EVENT_REQUEST:
		request_submit(step, event);
		break;
	case EVENT_LEAVE:
		leave(step);
		break;
	case EVENT_GIVE_UP:
		give_up(step);
		break;
	case EVENT_FENCED:
		fence_ended(step, event);
		break;
	case EVENT_STATUS:
		power_status_hear(step, event);
		break;
	case EVENT_WITNESS:
		passive_hear(step, event);
		break;
	case EVENT_DISARM:
		disarm_requested(step, event);
		break;
	case EVENT_MAINTENANCE:
		maintenance_hear(step, event);
		break;
	case EVENT_FORCE:
		force_requested(step, event);
		break;
	}
}

void member_step(struct member *m, const struct event *event, struct effects *out)
{
	assert(event->now.ns >= m->now.ns);
	struct step step = {.m = m, .now = event->now, .out = out};
	out->send = out->persist = out->ask_witness = false;
	out->hints.sought = out->hints.silent = 0;
	out->hints.was_paused = out->hints.has_peer_returned = false;
	out->count = 0;
	step.is_renewal = event->kind == EVENT_HEARTBEAT && event->as.heartbeat.is_renewal &&
	                  instant_before(event->now, m->wake) && m->wake.ns == m->next_heartbeat.ns;
	clock_notice_gap(&step);
	slew_end_leases(&step);
	m->now = event->now;
	m->minute = event->minute;
	m->wake = INSTANT_NEVER;
	uint64_t write_seq = m->write_seq;
	slew_update(&step, event->behind);
	dispatch(&step, event);
	update(&step);
	slew_wake(&step);
	out->persist = m->write_seq != write_seq || (m->persisted == 0 && write_seq == 1);
	out->broken = member_check(m);
}

bool member_only_heard(const struct member *m, enum event_kind kind, const struct effects *out)
{
	return (kind == EVENT_HEARTBEAT || kind == EVENT_TWIN) && out->count == 0 && !out->send &&
	       !out->persist && !out->ask_witness && !m->changed;
}

struct instant member_deadline(const struct member *m)
{
	return m->wake;
}

const struct replay_window *member_heard(const struct member *m)
{
	return m->heard;
}
