/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A list of troubles and a list of ownerships. Several causes can be true of one end, as when an
 * operator moves a role off a node that is being shut down.
 */
#include "tests/simulated/sim/causes/truth.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "daemon/journal/cause_entry.h"
#include "proto/base/quorum.h"

enum { TROUBLES_MAX = 512 };

struct trouble {
	enum trouble_kind kind;
	uint8_t host, other;
	int64_t from, until;
};

struct period {
	int64_t from, until;
};

static struct world *world;
static struct trouble troubles[TROUBLES_MAX];
static struct ownership ownerships[OWNERSHIPS_MAX];
static size_t trouble_count, ownership_count;

static struct timing timing(void)
{
	return world->plan.members[0].timing;
}

static uint64_t if_so(bool is_so, enum cause_code code)
{
	return is_so ? UINT64_C(1) << code : 0;
}

void truth_reset(struct world *opened)
{
	world = opened;
	trouble_count = ownership_count = 0;
}

/* --- troubles */

void truth_trouble(enum trouble_kind kind, uint8_t host, uint8_t other, int64_t until)
{
	assert(trouble_count < TROUBLES_MAX);
	troubles[trouble_count++] = (struct trouble){kind, host, other, world->now, until};
}

static bool matches(const struct trouble *trouble, enum trouble_kind kind, uint8_t host,
                    uint8_t other)
{
	return trouble->kind == kind && (host == NO_MEMBER || trouble->host == host) &&
	       (other == NO_MEMBER || trouble->other == other);
}

static void end_at(enum trouble_kind kind, uint8_t host, uint8_t other, int64_t at)
{
	for (size_t i = 0; i < trouble_count; i++)
		if (matches(&troubles[i], kind, host, other) && troubles[i].until > at)
			troubles[i].until = at;
}

void truth_end(enum trouble_kind kind, uint8_t host, uint8_t other)
{
	end_at(kind, host, other, world->now);
}

static bool overlaps(const struct trouble *trouble, struct period period)
{
	return trouble->from <= period.until && trouble->until >= period.from;
}

static bool had(enum trouble_kind kind, uint8_t host, uint8_t other, struct period period)
{
	for (size_t i = 0; i < trouble_count; i++)
		if (matches(&troubles[i], kind, host, other) && overlaps(&troubles[i], period))
			return true;
	return false;
}

static bool was_away(uint8_t host, struct period period)
{
	return had(TROUBLE_ABSENT, host, NO_MEMBER, period) ||
	       had(TROUBLE_FROZEN, host, NO_MEMBER, period);
}

/* --- why an owner may have released a role */

/* Returns the members on which such a command was typed that may still take effect or, for a
 * command that is stored, that was ever typed. */
static uint16_t typed_on(enum request_kind kind, uint8_t subject, int64_t since)
{
	uint16_t hosts = 0;

	for (unsigned i = 0; i < CHECK_REQUESTS_MAX; i++) {
		const struct check_request *request = &world->check.requests[i];

		if (request->handle != 0 && request->kind == kind && request->dead_at >= since &&
		    (kind == REQUEST_PAUSE ? request->target : request->role) == subject)
			hosts |= member_bit(request->host);
	}
	return hosts;
}

static struct ownership *find_last(uint8_t role, uint8_t host)
{
	for (size_t i = ownership_count; i > 0; i--)
		if (ownerships[i - 1].role == role && ownerships[i - 1].host == host)
			return &ownerships[i - 1];
	return nullptr;
}

static uint64_t find_faults(const struct ownership *own)
{
	const struct period held = {own->began, world->now};
	/* A frozen daemon learns of a change of its host only afterwards. */
	const struct period lately = {world->now - timing().lease.ns, world->now};

	return if_so(world->hosts[own->host].leaving, CAUSE_SHUTDOWN) |
	       if_so(had(TROUBLE_BROKEN, own->host, own->role, held), CAUSE_FAILED) |
	       if_so(had(TROUBLE_UNFIT, own->host, own->role, lately), CAUSE_UNFIT) |
	       if_so(world->hosts[own->host].presence[own->role].starts == own->starts_before,
	             CAUSE_NOT_STARTED) |
	       if_so(had(TROUBLE_PENALTY, own->host, NO_MEMBER, lately), CAUSE_PENALTY);
}

static void find_reasons(struct ownership *own)
{
	const struct plan_role *role = &world->plan.roles[own->role];
	const bool is_paused = world->hosts[own->host].member->paused;
	const struct ownership *leader =
	    role->with != 0 ? find_last((uint8_t)__builtin_ctzll(role->with), own->host) : nullptr;
	const struct period ever = {0, world->now};
	bool has_follower = false, has_ailing_follower = false;

	for (uint8_t r = 0; r < world->plan.role_count; r++) {
		if (!bits_have(world->plan.roles[r].with, own->role))
			continue;
		has_follower = true;
		has_ailing_follower |= had(TROUBLE_BROKEN, own->host, r, ever) ||
		                       had(TROUBLE_UNFIT, own->host, r, ever);
	}
	own->movers = typed_on(REQUEST_MOVE, own->role, world->now);
	if (world->check.known[own->role] != KNOWN_STARTED)
		own->stoppers = typed_on(REQUEST_STOP, own->role, 0);
	own->reasons = find_faults(own) | if_so(own->movers != 0, CAUSE_MOVED) |
	               if_so(own->stoppers != 0, CAUSE_STOPPED) |
	               if_so(is_paused && own->movers != 0, CAUSE_DRAINED) |
	               if_so(role->fails_back && role->nodes[0] != own->host, CAUSE_FAILBACK);
	if (leader != nullptr && leader->ended != 0 && leader->released == 0) {
		own->reasons |= leader->is_orderly ? leader->reasons : 0;
		own->movers |= leader->movers;
		own->stoppers |= leader->stoppers;
	} else if (role->with != 0 || has_ailing_follower || (has_follower && own->reasons == 0)) {
		own->reasons |= if_so(true, CAUSE_CONSTRAINT);
	}
}

/* --- why a lease may have expired */

static struct period lapse_of(const struct ownership *own)
{
	const int64_t expiry = own->renewed_at + timing().lease.ns + (timing().lease.ns / 50);

	/* The last votes may have been on their way, or waited in a socket, since the claim. */
	return (struct period){
	    own->renewed_at - timing().heartbeat.ns,
	    own->ended != 0 && own->ended < expiry && !own->is_orderly ? own->ended : expiry};
}

/* Returns whether the owner kept its lease through a cut and then released the role in order, which
 * it needs the passive witness for. */
static bool has_outlived_cut(const struct ownership *own)
{
	const int64_t before = own->renewed_at - timing().lease.ns;

	return own->is_orderly && own->released != 0 &&
	       had(TROUBLE_CUT, own->host, NO_MEMBER, (struct period){before, before});
}

static uint64_t find_losses(const struct ownership *own)
{
	const struct period lapse = lapse_of(own), since = {lapse.from, world->now};
	const uint8_t h = own->host, majority = quorum_of(world->plan.member_count);
	const bool was_slow = had(TROUBLE_SLOW, NO_MEMBER, NO_MEMBER, lapse);
	const bool was_deaf = had(TROUBLE_CUT, NO_MEMBER, h, lapse) || was_slow;
	const bool was_mute = had(TROUBLE_CUT, h, NO_MEMBER, lapse) || was_slow;
	unsigned unheard_by = 0;
	bool lacked_voter = false, had_slow_voter = false;

	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		lacked_voter |= p != h && was_away(p, lapse);
		had_slow_voter |= p != h && had(TROUBLE_FROZEN, p, NO_MEMBER, lapse);
		unheard_by += had(TROUBLE_CUT, h, p, since) ||
		                      (world->setup.members[p].is_passive && !has_outlived_cut(own))
		                  ? 1
		                  : 0;
	}
	const bool was_unheard = unheard_by >= majority || was_away(h, since) ||
	                         had(TROUBLE_SLOW, NO_MEMBER, NO_MEMBER, since);
	const uint64_t expiries =
	    if_so(had(TROUBLE_FROZEN, h, NO_MEMBER, (struct period){lapse.from, own->ended}),
	          CAUSE_FROZEN) |
	    if_so(was_slow || had_slow_voter, CAUSE_TOO_LATE) |
	    if_so(was_deaf || lacked_voter, CAUSE_NO_QUORUM) |
	    if_so(was_deaf && was_unheard, CAUSE_CUT_OFF) |
	    if_so(was_mute || was_deaf || lacked_voter, CAUSE_NO_VOTES) |
	    if_so(was_mute && was_unheard, CAUSE_ONE_WAY);

	return own->exits | if_so(was_unheard, CAUSE_SILENT) |
	       (own->is_orderly || own->ended == 0 ? 0 : expiries);
}

static uint64_t find_truths(const struct ownership *own)
{
	const uint64_t with = world->plan.roles[own->role].with;
	uint64_t truths = own->reasons | find_losses(own);

	/* A follower stops with a leader that has lost its lease. */
	for (size_t i = 0; with != 0 && i < ownership_count; i++) {
		const struct ownership *leader = &ownerships[i];

		if (bits_have(with, leader->role) && leader->host == own->host &&
		    leader->ended != 0 && leader->ended <= own->ended &&
		    (leader->released == 0 || leader->released >= own->ended))
			truths |= find_losses(leader);
	}
	return truths;
}

bool truth_allows(const struct ownership *own, enum cause_code code, const char *asked_on)
{
	const uint8_t asker = setup_member_of(&world->setup, name_id(asked_on));
	const uint16_t drainers = own->movers | typed_on(REQUEST_PAUSE, own->host, 0);
	const uint16_t askers[CAUSE_CODES] = {[CAUSE_MOVED] = own->movers,
	                                      [CAUSE_STOPPED] = own->stoppers,
	                                      [CAUSE_DRAINED] = drainers};

	return code == CAUSE_UNKNOWN || (bits_have(find_truths(own), code) &&
	                                 (asker == NO_MEMBER || set_has(askers[code], asker)));
}

/* --- what happens to the members */

static void learn(struct ownership *own, uint8_t host)
{
	const struct member *m = world->hosts[host].member;

	if (own->known[host].since == 0)
		own->known[host] = (struct knowledge){world->now, {m->incarnation, m->seq}};
}

void truth_begin(uint8_t host)
{
	const struct member *m = world->hosts[host].member;

	/* A daemon without memory abstains for a promise, and any daemon needs a round trip. */
	end_at(TROUBLE_ABSENT, host, NO_MEMBER,
	       world->now + timing().heartbeat.ns +
	           (m->has_kept ? 0 : timing_promise(timing()).ns));
	truth_end(TROUBLE_LEAVING, host, NO_MEMBER);
	for (size_t i = 0; i < ownership_count && !m->has_kept; i++) {
		struct ownership *own = &ownerships[i];

		if (own->host == host && own->exits != 0 && own->ended == 0 && !own->is_unwritten)
			learn(own, host);
	}
}

void truth_exit(uint8_t host, enum last_exit exit)
{
	const int64_t written = world->now - SHELL_WRITE_NS;

	truth_trouble(TROUBLE_ABSENT, host, NO_MEMBER, INT64_MAX);
	truth_end(TROUBLE_FROZEN, host, NO_MEMBER);
	for (size_t i = 0; i < ownership_count; i++) {
		struct ownership *own = &ownerships[i];

		if (exit != EXIT_WAS_ORDERLY && own->known[host].since > written)
			own->known[host].since = 0;
		if (own->host != host || (own->released != 0 && own->ended <= written))
			continue;
		/* An owner that has not written of its role cannot recall it. */
		if (exit != EXIT_WAS_ORDERLY && own->began > written)
			own->is_unwritten = true;
		if (exit != EXIT_WAS_ORDERLY && own->up_at > written)
			own->is_up_unwritten = true;
		own->exits |= if_so(exit == EXIT_WAS_KILL, CAUSE_KILLED) |
		              if_so(exit == EXIT_WAS_POWER_LOSS, CAUSE_POWER_LOST) |
		              if_so(exit == EXIT_WAS_ORDERLY, CAUSE_NOT_RUNNING);
	}
}

static void follow_claim(uint8_t host, uint8_t r)
{
	const struct role *role = &world->hosts[host].member->roles[r];
	const struct claim *claim = &role->claim;
	struct ownership *own = find_last(r, host);

	if (claim->won != 0 && (own == nullptr || own->epoch != claim->won)) {
		assert(ownership_count < OWNERSHIPS_MAX);
		own = &ownerships[ownership_count++];
		*own = (struct ownership){.epoch = claim->won,
		                          .role = r,
		                          .host = host,
		                          .began = world->now,
		                          .starts_before = world->hosts[host].presence[r].starts};
	}
	if (own == nullptr || own->epoch != claim->epoch)
		return;
	if (own->up_at == 0 && role->phase == PHASE_UP)
		own->up_at = world->now;
	if (claim->state != CLAIM_NONE && claim->lease_end.ns > own->lease_end.ns) {
		own->lease_end = claim->lease_end;
		own->renewed_at =
		    world->now -
		    instant_since(world->hosts[host].member->now, claim->confirmed_at).ns;
	}
	if (own->ended == 0 && claim->state != CLAIM_HOLDING) {
		own->ended = world->now;
		own->is_orderly = !claim->forced;
		if (own->is_orderly)
			find_reasons(own);
		learn(own, host);
	}
	if (own->released == 0 && claim->state == CLAIM_NONE)
		own->released = world->now;
}

/* A member could know what the sender of a page had learned within a promise before. */
static void follow_page(uint8_t host, uint8_t sender, struct stamp stamp)
{
	for (size_t i = 0; i < ownership_count; i++) {
		const struct knowledge *known = &ownerships[i].known[sender];

		if (known->since != 0 && stamp_newer(stamp, known->before) &&
		    world->now - known->since < timing().lease.ns)
			learn(&ownerships[i], host);
	}
}

void truth_step(uint8_t host, const struct event *event)
{
	for (uint8_t r = 0; r < world->plan.role_count; r++)
		follow_claim(host, r);
	if (event->kind == EVENT_HEARTBEAT)
		follow_page(host, event->as.heartbeat.sender, event->as.heartbeat.page->stamp);
}

void truth_check_entry(uint8_t host, const struct journal_entry *entry)
{
	const struct recorded record = cause_entry_read(entry);

	if (record.entry == nullptr)
		return;
	const struct ownership *own = truth_find(entry->role, entry->peer, entry->epoch);

	story_tell(world, host, "(records at epoch %" PRId64 ": %s)", entry->epoch, entry->text);
	if (own == nullptr || !truth_allows(own, record.code, entry->asked_on))
		check_violation(world, "false cause: %s records of epoch %" PRId64 ": %s",
		                story_host(world, host), entry->epoch, entry->text);
}

/* --- for the checks at the end */

size_t truth_count(void)
{
	return ownership_count;
}

const struct ownership *truth_at(size_t index)
{
	return &ownerships[index];
}

const struct ownership *truth_find(const char *role, const char *owner, int64_t epoch)
{
	for (size_t i = 0; i < ownership_count; i++) {
		const struct ownership *own = &ownerships[i];

		if (own->epoch == (uint64_t)epoch &&
		    strcmp(story_role(world, own->role), role) == 0 &&
		    strcmp(story_host(world, own->host), owner) == 0)
			return own;
	}
	return nullptr;
}

/* Returns when the work on the role was over: when it was up again or, after a stop that no start
 * has followed, when it was down. If a successor crashes before it has written that the role is up,
 * the outage in the journals includes that crash. */
static int64_t end_of_work(const struct ownership *own)
{
	for (const struct ownership *next = own + 1; next < ownerships + ownership_count; next++)
		if (next->role == own->role && next->up_at != 0 && !next->is_up_unwritten)
			return next->up_at;
	bool is_wanted = !bits_have(own->reasons, CAUSE_STOPPED);

	for (uint8_t r = 0; r < world->plan.role_count; r++)
		is_wanted |= typed_on(REQUEST_START, r, own->ended) != 0;
	return is_wanted || own->released == 0 ? world->now : own->released;
}

bool truth_is_planned(const struct ownership *own)
{
	const struct period work = {own->ended - timing().lease.ns, end_of_work(own)};

	for (unsigned code = 0; code < CAUSE_CODES; code++)
		if (bits_have(own->reasons, (uint8_t)code) && !cause_row(code)->is_planned)
			return false;
	for (size_t i = 0; i < trouble_count; i++)
		if (overlaps(&troubles[i], work))
			return false;
	/* A node that is backing off from a failure may keep the role waiting. */
	return own->reasons != 0 &&
	       !had(TROUBLE_BROKEN, NO_MEMBER, NO_MEMBER, (struct period){0, work.until});
}

bool truth_is_plain_loss(const struct ownership *own)
{
	const int64_t promise = timing_promise(timing()).ns;
	const struct period loss = {own->renewed_at - promise, own->renewed_at + (2 * promise)};

	for (size_t i = 0; i < trouble_count; i++) {
		const struct trouble *trouble = &troubles[i];
		const bool is_own = trouble->host == own->host ||
		                    (trouble->kind == TROUBLE_CUT && trouble->other == own->host);

		if (overlaps(trouble, loss) && (!is_own || trouble->until != INT64_MAX))
			return false;
	}
	return !own->is_orderly && own->up_at != 0 && loss.until < world->now &&
	       (own->ended != 0 || own->exits != 0);
}
