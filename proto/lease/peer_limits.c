/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Limits what a stolen key can do to the other members.
 *
 * Epochs only grow, and each member follows what it hears of them. So one page with an epoch near
 * the end of all numbers, signed with a stolen key, would leave a role without an
 * owner forever; and epochs that rise with each page would keep every disk busy.
 *
 * Honest members run ahead of each other by little: a takeover takes one epoch, the restart of a
 * host a block of them. What lies within the block that this member has reserved is believed at
 * once. Beyond it a member is followed CREDIT times in a row and then once a second, as each time
 * is a write to the disk; and never by more than EPOCH_LEAP at a time. At that rate it takes a
 * century to reach EPOCH_MAX.
 *
 * A thief can lead one member on while another does not hear it. So a member that is ahead by up to
 * CATCH_UP_LEAPS is not believed yet, but approached, leap by leap at the same rate. The pages show
 * each leap, so that no third member is left behind in turn.
 *
 * No safety rests on what is not believed: an epoch is given once because voters refuse what they
 * granted themselves. A member that is new to a generation has to learn what others granted.
 * So it has the same limits, but does not count a page that it disbelieved as
 * learned: it waits, and forgets nothing. It approaches any epoch, however far; and it goes at once
 * as far as a majority of the voters say.
 */
#include "proto/lease/peer_limits.h"

#include <stddef.h>

#include "proto/base/rate_limit.h"
#include "proto/state/peers.h"

enum {
	CREDIT = 16,
	CREDIT_MS = 1000,
	CATCH_UP_LEAPS = 1024,
	RECORD_CREDIT = 64, /* in pages, and more than a heartbeat has */
	LOG_INTERVAL_MS = 60000,
	INCARNATIONS_LEAP = 100,
	/* How often a single member can make this member begin a new incarnation. This is long
	 * compared with the 20 minutes for which a member may have to abstain each time. */
	LONE_WORD_MS = 24 * 3600 * 1000,
};

static bool pay(struct step *step, struct peer *peer)
{
	return rate_limit_take(&peer->credit_full_at, step->now, span_ms(CREDIT_MS), CREDIT);
}

/* Returns the epoch up to which every reported epoch is believed. */
static uint64_t near_epoch(const struct member *m)
{
	const uint64_t reserved = m->reserved_epoch - EPOCH_BLOCK / 2;
	return m->epoch_followed > reserved ? m->epoch_followed : reserved;
}

static bool majority_reported(const struct member *m, uint64_t epoch)
{
	uint8_t count = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].highest_reported >= epoch &&
		    voters_contain(&m->voters, m->setup->members[p].id))
			count++;
	return count >= quorum_of(m->voters.count);
}

/* Follows the epochs that a majority reports, but only to the lowest of them. Otherwise a lying
 * member would gain a leap for each of its echoes. */
static void follow_majority(struct member *m)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (m->peers[p].highest_reported > near_epoch(m) &&
		    majority_reported(m, m->peers[p].highest_reported))
			m->epoch_followed = m->peers[p].highest_reported;
}

static bool is_plausible(struct step *step, uint8_t sender, uint64_t epoch)
{
	struct member *m = step->m;
	struct peer *peer = &m->peers[sender];
	if (epoch <= near_epoch(m))
		return true;
	if (epoch > peer->highest_reported)
		peer->highest_reported = epoch;
	const bool must_learn = m->relearning || m->membership.stored.is_unsettled;
	if (must_learn)
		follow_majority(m);
	const uint64_t near = near_epoch(m);
	if (epoch <= near)
		return true;
	const bool is_in_reach = must_learn || epoch - near <= CATCH_UP_LEAPS * EPOCH_LEAP;
	if (!is_in_reach || !pay(step, peer))
		return false;
	if (epoch - near > EPOCH_LEAP) {
		m->epoch_followed = m->epoch_approached = near + EPOCH_LEAP;
		return false;
	}
	/* Include the epochs that will be reserved, so the page's other roles cost no more
	 * credit. */
	m->epoch_followed = epoch + EPOCH_BLOCK / 2;
	return true;
}

static void log_decision(struct step *step, struct decision decision)
{
	struct peer *peer = &step->m->peers[decision.peer];
	/* The epochs of a later generation are believed as soon as this member has followed. */
	if (decision.kind == DECISION_DISBELIEVED && !peer_same_voters(step->m, decision.peer))
		return;
	if (instant_before(step->now, peer->disbelieved_until))
		return;
	peer->disbelieved_until = instant_plus(step->now, span_ms(LOG_INTERVAL_MS));
	step_log(step, decision);
}

static uint64_t highest_of(const struct role_report *report)
{
	uint64_t highest = report->top;
	if (report->record.epoch > highest)
		highest = report->record.epoch;
	if (report->claim != CLAIM_NONE && report->claim_epoch > highest)
		highest = report->claim_epoch;
	return highest;
}

static void take_out_claim(struct role_report *report)
{
	report->is_candidate = false;
	report->claim = CLAIM_NONE;
	report->claim_epoch = report->successor = report->penalty = 0;
	report->placed = report->expired = false;
	report->release = (struct span){0};
}

/* A member that lost its disk, or got an old copy back, continues from the incarnation that others
 * remember. A single peer is believed only for a small increase, because it could otherwise lead
 * this member to the last possible incarnation. Two peers are believed for any increase. */
bool peer_limits_incarnation(struct step *step, uint8_t sender, uint32_t incarnation)
{
	struct member *m = step->m;
	uint8_t agree = 0, others = (uint8_t)(m->setup->member_count - 1);
	if (m->peers[sender].remembers < m->incarnation)
		m->peers[sender].remembers_since = step->now;
	m->peers[sender].remembers = incarnation;
	if (incarnation - m->incarnation <= INCARNATIONS_LEAP)
		return true;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		agree =
		    (uint8_t)(agree + (m->peers[p].remembers >= incarnation - INCARNATIONS_LEAP));
	if (agree >= (others < 2 ? others : 2))
		return true;
	log_decision(step, (struct decision){.kind = DECISION_INCARNATION_DISBELIEVED,
	                                     .epoch = incarnation,
	                                     .peer = sender});
	return false;
}

/*
 * Each new incarnation costs an abstention, so a single member's report is accepted only once in a
 * long while. After that, the report does not count against a majority that hears this incarnation
 * and knows of no later one. Without such a majority this member is of no use until the sender
 * hears it again, and a sender that lies could as well withhold its vote.
 */
bool peer_limits_restart(struct step *step, uint8_t sender)
{
	struct member *m = step->m;
	struct peer *peer = &m->peers[sender];
	uint8_t against = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (p == sender)
			continue;
		if (m->peers[p].remembers >= m->incarnation)
			return true;
		if (peer_is_fresh(m, p, step->now) && peer_counts(m, p, step->now))
			against++;
	}
	if (rate_limit_take(&peer->lone_word_at, step->now, span_ms(LONE_WORD_MS), 1) ||
	    against < quorum_of(m->voters.count))
		return true;
	/* Wait a lease before logging, because one member is always the first to report a clone. */
	if (instant_reached(step->now, instant_plus(peer->remembers_since, m->timing.lease)))
		log_decision(step, (struct decision){.kind = DECISION_INCARNATION_DISBELIEVED,
		                                     .epoch = peer->remembers,
		                                     .peer = sender});
	return false;
}

static bool shares_another_file(const struct member *m, uint8_t sender)
{
	const uint64_t file = m->peers[sender].config;
	/* The configuration digest is 0 for members that were not heard. */
	if (file == 0 || file == m->setup->config_digest)
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != sender && p != m->setup->self && m->peers[p].config == file)
			return true;
	return false;
}

/*
 * Returns whether `sender` may own the role. A witness owns nothing, whatever it says.
 *
 * A node that the local file does not list for the role may have read a different file, as happens
 * whenever an edit is rolled out. A second member has then read that file too, before the node is
 * needed: the owner, if there is one, or the next member that the operator reloads. A node that
 * already has the vote may be an owner whose file is the older one.
 */
static bool may_own(const struct member *m, uint8_t sender, uint64_t id)
{
	const uint8_t r = setup_role_of(m->setup, id);
	if (!m->setup->members[sender].is_node)
		return false;
	return r == m->setup->role_count || m->setup->roles[r].forgotten ||
	       member_is_listed(m, r, sender) ||
	       m->roles[r].voter.holder == m->setup->members[sender].id ||
	       shares_another_file(m, sender);
}

/* Returns the role that reserves this resource for other nodes, or 0 if `sender` may claim it. */
static uint64_t kept_for(const struct member *m, uint8_t sender, uint64_t claimed, uint32_t id)
{
	uint64_t found = 0;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		const struct setup_role *role = &m->setup->roles[r];
		if (role->forgotten || !identities_have(&role->identities, id))
			continue;
		if (role->id == claimed || member_is_listed(m, r, sender))
			return 0;
		found = role->id;
	}
	return found;
}

/* A claim keeps other nodes from every role that shares one of its resources (sharing.c), so
 * resources are limited to their role's nodes, whatever name they are claimed under. Returns the
 * role whose resource `sender` claims without being allowed to, or 0. */
static uint64_t intrudes_on(const struct member *m, uint8_t sender,
                            const struct role_report *report)
{
	const uint8_t r = roles_find(m, report->role);
	const bool has_vote =
	    r < m->role_count && m->roles[r].voter.holder == m->setup->members[sender].id;
	for (uint8_t i = 0; i < report->identities.count; i++) {
		const uint32_t id = report->identities.ids[i];
		if (has_vote && identities_have(&m->roles[r].promised, id))
			continue;
		const uint64_t role = kept_for(m, sender, report->role, id);
		if (role != 0)
			return shares_another_file(m, sender) ? 0 : role;
	}
	return 0;
}

static void judge_claim(struct step *step, uint8_t sender, struct role_report *report)
{
	uint64_t role = report->role;
	if (may_own(step->m, sender, role))
		role = report->claim == CLAIM_NONE ? 0 : intrudes_on(step->m, sender, report);
	if (role == 0)
		return;
	if (report->claim != CLAIM_NONE)
		log_decision(step, (struct decision){
				       .kind = DECISION_UNLISTED, .role = role, .peer = sender});
	take_out_claim(report);
}

bool peer_limits_role(struct step *step, uint8_t sender, struct role_report *report)
{
	struct member *m = step->m;
	if (report->is_candidate)
		judge_claim(step, sender, report);
	uint64_t highest = highest_of(report);
	if (is_plausible(step, sender, highest))
		return true;
	log_decision(step, (struct decision){.kind = DECISION_DISBELIEVED,
	                                     .role = report->role,
	                                     .epoch = highest,
	                                     .peer = sender});
	/* Keep only the epochs that this member itself may have used before its host restarted. */
	report->top = m->epoch_jump > m->epoch_approached ? m->epoch_jump : m->epoch_approached;
	report->record = (struct record){0};
	if (report->claim != CLAIM_NONE)
		take_out_claim(report);
	return false;
}

/*
 * Each newer record is a write to the disk. The owner writes one for each takeover and command, and
 * sends it to all members itself; another member is rarely first. Nothing is lost by waiting: every
 * page repeats the record, this member acknowledges only what it has stored, and with an older one
 * it gets no majority.
 */
bool peer_limits_record(struct step *step, uint8_t sender, uint8_t r, const struct record *record)
{
	struct member *m = step->m;
	const struct role *role = &m->roles[r];
	const bool is_of_owner = r < m->setup->role_count && role->voter.granted == record->epoch &&
	                         role->voter.holder == m->setup->members[sender].id;
	if (is_of_owner || step->has_paid_for_records || !record_newer(record, &role->record))
		return true;
	step->has_paid_for_records = rate_limit_take(&m->peers[sender].records_full_at, step->now,
	                                             span_ms(CREDIT_MS), RECORD_CREDIT);
	if (!step->has_paid_for_records)
		log_decision(step, (struct decision){.kind = DECISION_RECORD_DISBELIEVED,
		                                     .role = role->id,
		                                     .peer = sender});
	return step->has_paid_for_records;
}

uint64_t peer_limits_need(struct step *step, uint8_t sender, uint64_t epoch)
{
	if (is_plausible(step, sender, epoch))
		return epoch;
	log_decision(
	    step, (struct decision){.kind = DECISION_DISBELIEVED, .epoch = epoch, .peer = sender});
	return 0;
}
