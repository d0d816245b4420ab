/* SPDX-License-Identifier: Apache-2.0 */
/*
 * After a reboot a voter abstains for the longest promise that its disk knows of (voter.c). One
 * role with a release of a minute would so keep every role waiting for a minute. The disk therefore
 * has a second bound for each such role of this member's file. It serves only for a bid whose
 * resources the file lists for the role; any other bid raises the first bound. With another list of
 * roles, the longest second bound counts for all of them.
 *
 * Once the usual abstention is over, no forgotten vote can begin or extend a lease, because the
 * first bound covers the lease of every bid. But a former owner may still be stopping the role. So
 * until a role's second bound is over, no seeker gets the vote for it, and no other role gets a
 * vote for one of its resources.
 *
 * An owner gets the vote, because a lease that is valid proves that all earlier owners are down. If
 * it was valid after the usual abstention, no later owner rests on a forgotten vote either. Only
 * that owner can then need the forgotten promise, which becomes an ordinary promise to it: a
 * planned move frees the vote at once.
 */
#include "proto/lease/long_promise.h"

#include "proto/lease/record.h"
#include "proto/lease/release.h"
#include "proto/state/peers.h"

static void raise_bound(struct long_promise *bounds, uint8_t r, struct span span)
{
	bounds->roles |= role_bit(r);
	bounds->of[r] = span_longer(bounds->of[r], span);
}

static void drop_bound(struct long_promise *bounds, uint8_t r)
{
	bounds->roles &= ~role_bit(r);
	bounds->of[r] = (struct span){0};
}

struct span long_promise_span(const struct long_promise *bounds)
{
	struct span longest = {0};
	for (uint8_t r = 0; r < ROLES_MAX && bounds->roles >> r != 0; r++)
		longest = span_longer(longest, bounds->of[r]);
	return longest;
}

struct span long_promise_longest(const struct member *m)
{
	return span_longer(m->longest_promise, long_promise_span(&m->long_promises.newest));
}

/* --- the disk */

static void need(struct step *step, uint8_t r, struct span promise)
{
	struct long_promises *own = &step->m->long_promises;
	raise_bound(&own->needed, r, promise);
	if (promise.ns <= own->newest.of[r].ns)
		return;
	raise_bound(&own->newest, r, promise);
	own->write_seq = step_persist(step);
}

/* The next owner may have a longer lease, and its takeover should not wait for this disk. */
static struct span for_any_node(const struct member *m, uint8_t r, const struct bid *bid)
{
	const struct setup_role *role = &m->setup->roles[r];
	struct span longest = bid->usual_promise;
	for (uint8_t i = 0; i < role->node_count; i++)
		longest = span_longer(longest, timing_promise(m->peers[role->nodes[i]].timing));
	longest = span_shorter(longest, m->longest_promise);
	return promise_capped((struct span){bid->promise.ns + longest.ns - bid->usual_promise.ns});
}

struct span long_promise_request(struct step *step, uint8_t r, const struct bid *bid,
                                 const struct identities *what)
{
	const struct member *m = step->m;
	if (bid->promise.ns <= bid->usual_promise.ns || r >= m->setup->role_count ||
	    !identities_cover(&m->setup->roles[r].identities, what)) {
		record_need_promise(step, bid->promise);
		return m->longest_on_disk;
	}
	record_need_promise(step, bid->usual_promise);
	need(step, r, for_any_node(m, r, bid));
	if (bid->usual_promise.ns > m->longest_on_disk.ns)
		return m->longest_on_disk;
	return span_longer(m->longest_on_disk, m->long_promises.on_disk.of[r]);
}

static struct span for_own_claim(const struct member *m, struct span release)
{
	return release.ns <= m->timing.release.ns
	           ? (struct span){0}
	           : timing_promise(timing_with_release(m->timing, release));
}

static bool is_as_listed(const struct member *m, uint8_t r)
{
	return m->roles[r].claim.state == CLAIM_NONE ||
	       identities_cover(&m->setup->roles[r].identities, &m->roles[r].claim.covers);
}

bool long_promise_is_stored(const struct member *m, uint8_t r, struct span release)
{
	const struct span promise = for_own_claim(m, release);
	return promise.ns <= m->longest_on_disk.ns ||
	       (promise.ns <= m->long_promises.on_disk.of[r].ns && is_as_listed(m, r));
}

static void store_ahead(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct span promise = for_own_claim(m, release_whole(m, r));
	if (is_as_listed(m, r))
		need(step, r, promise);
	else
		record_need_promise(step, promise);
}

void long_promise_persisted(struct member *m, uint64_t write_seq)
{
	if (write_seq >= m->long_promises.write_seq)
		m->long_promises.on_disk = m->long_promises.newest;
}

/* The argument is that of forget_lapsed_promises in record.c. */
static void forget_lapsed(struct step *step)
{
	struct long_promises *own = &step->m->long_promises;
	bool is_shorter = false;
	if (own->newest.roles == 0) {
		own->needed_since = step->now;
		return;
	}
	if (own->forgotten.roles != 0 ||
	    !instant_reached(step->now,
	                     instant_plus(own->needed_since, long_promise_span(&own->newest))))
		return;
	for (uint8_t r = 0; r < ROLES_MAX; r++) {
		is_shorter |= own->needed.of[r].ns < own->newest.of[r].ns;
		own->on_disk.of[r] = span_shorter(own->on_disk.of[r], own->needed.of[r]);
	}
	own->on_disk.roles &= own->needed.roles;
	own->newest = own->needed;
	own->needed = (struct long_promise){0};
	own->needed_since = step->now;
	if (is_shorter)
		own->write_seq = step_persist(step);
}

static struct instant forgotten_until(const struct long_promises *own, uint8_t r)
{
	return instant_plus(own->forgotten_since, own->forgotten.of[r]);
}

void long_promise_update(struct step *step)
{
	struct member *m = step->m;
	struct long_promises *own = &m->long_promises;
	for (uint8_t r = 0; r < ROLES_MAX && own->forgotten.roles >> r != 0; r++)
		if (long_promise_is_forgotten(m, r) &&
		    step_reached(step, forgotten_until(own, r))) {
			drop_bound(&own->forgotten, r);
			step_changed(step);
		}
	for (uint8_t r = 0; r < m->setup->role_count; r++)
		if (release_whole(m, r).ns > m->timing.release.ns && member_is_candidate(m, r))
			store_ahead(step, r);
	forget_lapsed(step);
}

/* --- after a reboot */

static uint64_t find_forgotten(const struct kept *kept)
{
	uint64_t roles = 0;
	for (uint8_t i = 0; i < kept->role_count; i++)
		if (kept->roles[i].abstains != 0)
			roles |= role_bit(i);
	return roles;
}

/* The kept memory has no room for the end of the wait, but the usual abstention ended later than
 * the wait began. */
void long_promise_begin(struct member *m, const struct durable *durable, const struct kept *kept)
{
	struct long_promises *own = &m->long_promises;
	own->needed_since = m->now;
	if (durable == NULL || durable->long_promise.roles == 0)
		return;
	const struct long_promise *stored = &durable->long_promise;
	const uint64_t forgotten =
	    stored->roles & (kept == NULL ? UINT64_MAX : find_forgotten(kept));
	const struct instant since = kept == NULL ? m->now : m->abstain_until;
	if (durable->roles_id != m->roles_id) {
		const struct span span = promise_capped(long_promise_span(stored));
		m->longest_promise = span_longer(m->longest_promise, span);
		if (forgotten != 0)
			m->abstain_until =
			    instant_later(m->abstain_until, instant_plus(since, span));
		return;
	}
	for (uint8_t r = 0; r < ROLES_MAX; r++) {
		if (set_has(stored->roles, r))
			raise_bound(&own->newest, r, promise_capped(stored->of[r]));
		if (set_has(forgotten, r))
			raise_bound(&own->forgotten, r, own->newest.of[r]);
	}
	own->on_disk = own->newest;
	own->forgotten_since = since;
}

bool long_promise_is_forgotten(const struct member *m, uint8_t r)
{
	return set_has(m->long_promises.forgotten.roles, r);
}

bool long_promise_forbids(const struct member *m, uint8_t r, const struct bid *bid,
                          const struct identities *what)
{
	for (uint8_t o = 0; m->long_promises.forgotten.roles != 0 && o < m->setup->role_count; o++)
		if (long_promise_is_forgotten(m, o) &&
		    (o == r ? bid->claim == CLAIM_SEEKING
		            : identities_meet(&m->setup->roles[o].identities, what)))
			return true;
	return false;
}

void long_promise_voted(struct step *step, uint8_t r, const struct bid *bid)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	if (!long_promise_is_forgotten(m, r) || bid->claim != CLAIM_HOLDING ||
	    instant_before(bid->valid_at, m->abstain_until))
		return;
	const struct instant until = forgotten_until(&m->long_promises, r);
	voter_bind(&role->voter, until);
	role->firm_until = instant_later(role->firm_until, until);
	drop_bound(&m->long_promises.forgotten, r);
	step_changed(step);
}
