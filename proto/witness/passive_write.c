/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The votes that a request writes. See passive.c.
 */
#include "proto/witness/passive.h"

#include <stddef.h>

#include "proto/lease/sharing.h"
#include "proto/state/step.h"
#include "proto/wire/sent.h"

/* A witness that is started anew continues this many versions later. No member missed that many
 * while it was cut off, so each takes the new votes for the newest. */
static const uint64_t VERSION_LEAP = UINT64_C(1) << 32;

/* The place of the role in the votes; NULL: there is none. Those of roles that no file names any
 * more make room. */
static struct witness_vote *place(const struct setup *setup, struct witness_votes *votes,
                                  uint64_t role)
{
	for (uint8_t i = 0; i < votes->count; i++)
		if (votes->votes[i].role == role)
			return &votes->votes[i];
	if (votes->count < ROLES_MAX)
		return &votes->votes[votes->count++];
	for (uint8_t i = 0; i < votes->count; i++)
		if (votes->votes[i].holder == 0 &&
		    setup_role_of(setup, votes->votes[i].role) == setup->role_count)
			return &votes->votes[i];
	return NULL;
}

static uint64_t higher(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static struct span longer(struct span a, struct span b)
{
	return a.ns > b.ns ? a : b;
}

static struct record newer(const struct record *a, const struct record *b)
{
	return record_newer(a, b) ? *a : *b;
}

/* A witness that lost its record, or joins other voters, learns the epochs that were used without
 * it. A former owner that only gives its vote back adds none: the highest that it has seen may be
 * the one for which its successor is about to ask. */
static struct witness_vote free_vote(const struct member *m, uint8_t r,
                                     const struct witness_vote *old)
{
	const struct role *role = &m->roles[r];
	const bool gives_back =
	    old->holder == m->self_id && m->passive.votes.voters == m->voters_id;
	return (struct witness_vote){.role = role->id,
	                             .top = higher(old->top, gives_back ? 0 : role->voter.seen),
	                             .record = newer(&old->record, &role->stored)};
}

static struct witness_vote own_vote(const struct member *m, uint8_t r,
                                    const struct witness_vote *old)
{
	const struct role *role = &m->roles[r];
	const struct sent *page = sent_find(&m->sent, m->seq);
	struct witness_vote vote = {
	    .role = role->id,
	    .holder = m->self_id,
	    .granted = role->claim.epoch,
	    .by = {m->incarnation, m->seq},
	    .lease = page->lease,
	    .release = page->release,
	    .endless = m->setup->roles[r].fences,
	    .top = role->claim.epoch,
	    .record = role->stored,
	    .identities = *sharing_said(m, r),
	};
	if (old->role != role->id)
		return vote;
	vote.top = higher(old->top, vote.top);
	vote.record = newer(&old->record, &vote.record);
	if (old->holder != m->self_id)
		return vote;
	vote.lease = longer(old->lease, vote.lease);
	vote.release = longer(old->release, vote.release);
	vote.endless |= old->endless;
	return vote;
}

static void write_votes(const struct member *m, struct witness_request *out)
{
	const struct passive *passive = &m->passive;
	const bool anew = !passive->is_known;
	out->writes = true;
	out->follows = anew ? passive->older : passive->votes.mark;
	if (!anew)
		out->votes = passive->votes;
	out->votes.voters = m->voters_id;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		if ((passive->writes >> r & 1) == 0)
			continue;
		struct witness_vote *vote = place(m->setup, &out->votes, m->roles[r].id);
		if (vote == NULL)
			continue;
		if (passive_is_missing(m, r))
			*vote = (struct witness_vote){0};
		*vote = m->roles[r].claim.state == CLAIM_NONE ? free_vote(m, r, vote)
		                                              : own_vote(m, r, vote);
	}
	out->votes.mark = (struct witness_mark){
	    .version = anew ? passive->highest + VERSION_LEAP : passive->votes.mark.version + 1,
	    .writer = m->self_id,
	    .by = {m->incarnation, passive->requests},
	};
}

void member_witness_request(const struct member *m, struct witness_request *out)
{
	*out = (struct witness_request){.id = m->passive.requests};
	if (m->passive.writes != 0)
		write_votes(m, out);
}
