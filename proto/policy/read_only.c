/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps a role, usually a read-only address, with a current replica of another role, its source.
 *
 * Each node judges its own copy, and reports a constraint (placement.c) unless that copy is the
 * primary or is current. The owner of the source has a penalty (penalty.c), so the scheduler takes
 * it last, and failback.c hands the role back to a replica with its usual back-off.
 *
 * The dependency goes one way: no decision about the source looks at this role.
 */
#include "proto/policy/read_only.h"

#include <stddef.h>

#include "proto/replica/copy.h"

enum { DELAY_MAX_MS = 5000 };

enum currency {
	CURRENCY_STALE,
	CURRENCY_DOUBTFUL, /* the role may stay for read_only_delay, but may not start */
	CURRENCY_ENOUGH,   /* a current copy stays current, but a stale copy stays stale */
	CURRENCY_CURRENT,
};

uint8_t read_only_source(const struct setup *setup, uint8_t r)
{
	const uint64_t source = setup->roles[r].with_replica;
	return source == 0 ? ROLES_MAX : (uint8_t)__builtin_ctzll(source);
}

struct span read_only_delay(const struct setup *setup, uint8_t r)
{
	const uint8_t source = read_only_source(setup, r);
	const struct span most = span_ms(DELAY_MAX_MS);
	if (source == ROLES_MAX)
		return (struct span){0};
	return setup->roles[source].max_lag.ns < most.ns ? setup->roles[source].max_lag : most;
}

/* Tracks how far the local replica lags in applying what it has received. A synchronous replica has
 * on disk all that it has received, so a lower `durable` shows what it has yet to apply. That lag
 * is measured with a mark, as in progress.c. The newest bytes may be half a record, which cannot be
 * applied, so a mark is overdue only when more has arrived. */
static void track_replay(struct read_only *own, const struct copy_status *status,
                         struct span max_lag)
{
	if (status->state != COPY_REPLICA) {
		own->replay = REPLAY_UNKNOWN;
		own->mark = 0;
		return;
	}
	if (status->is_async || status->durable == 0 || status->durable >= status->position) {
		own->replay = REPLAY_TIMELY;
		own->mark = 0;
		return;
	}
	if (own->mark != 0) {
		const struct span age = instant_since(status->asked_at, own->marked_at);
		if (status->durable < own->mark) {
			if (age.ns > max_lag.ns && status->position > own->mark)
				own->replay = REPLAY_LATE;
			return;
		}
		if (age.ns <= max_lag.ns / 2)
			own->replay = REPLAY_TIMELY;
	}
	own->mark = status->position;
	own->marked_at = status->asked_at;
}

/* Judges whether the local replica is current. A primary counts the lag from its own first status,
 * so after the primary's reload only the floor shows that a replica is far behind. */
static enum currency judge_replica(const struct member *m, uint8_t source, enum replay_lag replay)
{
	const struct role *data = &m->roles[source];
	const uint8_t primary = copy_primary(m, source, m->now);
	const bool is_in_set = copy_is_current(m, source);
	if (primary == NO_MEMBER)
		return is_in_set ? CURRENCY_CURRENT : CURRENCY_DOUBTFUL;
	const struct replica_report *seen = copy_seen_by(m, source, primary);
	if (seen == NULL || seen->behind == REPLICA_DISCONNECTED)
		return CURRENCY_DOUBTFUL;
	const struct span lag = span_ms(seen->lag_ms), max_lag = m->setup->roles[source].max_lag;
	if (lag.ns > max_lag.ns || replay == REPLAY_LATE)
		return CURRENCY_STALE;
	const bool is_close = lag.ns <= max_lag.ns / 2 &&
	                      data->replication.status.position >= data->record.in_sync.floor;
	return (is_in_set || is_close) && replay == REPLAY_TIMELY ? CURRENCY_CURRENT
	                                                          : CURRENCY_ENOUGH;
}

static enum currency judge_copy(const struct member *m, uint8_t source, enum replay_lag replay)
{
	const struct role *data = &m->roles[source];
	const enum copy_state state = data->replication.status.state;
	if (!copy_is_here(m, source) || copy_set_members(m, source) == 0)
		return CURRENCY_STALE;
	if (state == COPY_UNKNOWN) /* the driver has not reported yet, as after a reload */
		return CURRENCY_ENOUGH;
	if (state == COPY_PRIMARY && data->phase != PHASE_DOWN && copy_is_current(m, source))
		return CURRENCY_CURRENT;
	if (state != COPY_REPLICA || copy_needs_rebuild(m, source) ||
	    data->replication.ticket != 0 || copy_is_rolled_back(m, source) ||
	    copy_is_withdrawing(m, source))
		return CURRENCY_STALE;
	return judge_replica(m, source, replay);
}

/* Resets the role's back-off when the local copy becomes or ceases to be the primary. The back-off
 * is meant for replicas that do not last. */
static void note_primary(struct role *role, bool is_primary)
{
	if (role->read_only.is_primary != is_primary) {
		role->ranking.left_at = INSTANT_PAST;
		role->ranking.returns = 0;
	}
	role->read_only.is_primary = is_primary;
}

void read_only_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	if (m->setup->roles[r].with_replica == 0)
		return;
	const uint8_t source = read_only_source(m->setup, r);
	struct read_only *own = &m->roles[r].read_only;
	note_primary(&m->roles[r], m->roles[source].claim.state == CLAIM_HOLDING);
	track_replay(own, &m->roles[source].replication.status, m->setup->roles[source].max_lag);
	const enum currency currency = judge_copy(m, source, own->replay);
	const bool owns = m->roles[r].claim.state == CLAIM_HOLDING;
	const bool was_current = own->is_current;
	if (currency == CURRENCY_DOUBTFUL) {
		own->is_current = was_current && owns && !step_reached(step, own->stays_until);
	} else {
		own->is_current = currency == CURRENCY_CURRENT ||
		                  (currency == CURRENCY_ENOUGH && (owns || was_current));
		own->stays_until = instant_plus(step->now, read_only_delay(m->setup, r));
	}
	if (own->is_current != was_current)
		step_changed(step);
}

bool read_only_is_barred(const struct member *m, uint8_t r)
{
	return m->setup->roles[r].with_replica != 0 && !m->roles[r].read_only.is_current;
}

uint16_t read_only_penalty(const struct member *m, uint8_t r, uint8_t node)
{
	const uint8_t source = read_only_source(m->setup, r);
	if (source == ROLES_MAX)
		return 0;
	const struct role_report *report = copy_report_of(m, source, node, m->now);
	const bool owns = node == m->setup->self ? m->roles[source].claim.state == CLAIM_HOLDING
	                                         : report != NULL && report->claim == CLAIM_HOLDING;
	return owns ? PENALTY_OF_PRIMARY : 0;
}
