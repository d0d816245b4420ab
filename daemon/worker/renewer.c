/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The work that the renewer's thread does for a blocked event loop, and the queue of the resulting
 * effects. renewer.h explains why this is safe.
 */
#include "daemon/worker/renewer.h"

#include <assert.h>
#include <string.h>

#include "daemon/io/log.h"
#include "daemon/journal/recorder/recorder.h"
#include "daemon/platform/blocking.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"

enum {
	/* The renewer begins after a quarter of a lease. A lease has at least four heartbeats, so
	 * about half of the lease is left by then. */
	GRACES_PER_LEASE = 4,
	TURNS_PER_HEARTBEAT = 4,
	/* The renewer stops when the queue has this length. The effects of its last step, and of
	 * one step by the event loop, still fit. */
	QUEUE_FULL = EFFECTS_MAX,
	QUEUE_MAX = QUEUE_FULL + 2 * EFFECTS_MAX,
	/* Room for the requests of two steps: a maintenance stops the renewer, so only its last
	 * step and one step by the event loop can queue such requests. */
	REQUEST_COPIES = 2 * MEMBERS_MAX * REQUESTS_MAX,
};

struct renewer {
	struct renewer_settings settings;
	struct blocking_monitor *monitor; /* owned */
	uint64_t turns;
	bool has_run; /* the renewer has run since the event loop last emptied the queue */
	bool send, persist, ask_witness; /* these flags are combined over all queued steps */
	bool was_paused, has_peer_returned;
	size_t count;
	struct effect queue[QUEUE_MAX];
	/* a ring buffer of copies, to which queued effects point */
	struct request requests[REQUEST_COPIES];
	size_t next_request;
	/* The renewer's own scratch space, because the blocked event loop may be in the middle of
	 * using its copies. */
	struct effects effects;
	struct heartbeat page;
};

bool renewer_may_delay(const struct effect *items, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (items[i].kind == EFFECT_FENCE || items[i].kind == EFFECT_FENCE_CANCEL ||
		    items[i].kind == EFFECT_MAINTAIN)
			return false;
	return true;
}

/* Returns a copy of the effect that stays valid: the member lends a maintenance request only until
 * its next step. */
static struct effect lasting_copy(struct renewer *renewer, struct effect effect)
{
	if (effect.kind == EFFECT_MAINTAIN) {
		struct request *copy = &renewer->requests[renewer->next_request++ % REQUEST_COPIES];

		*copy = *effect.as.maintain;
		effect.as.maintain = copy;
	}
	return effect;
}

bool renewer_append(struct renewer *renewer, const struct effects *effects)
{
	if (renewer == NULL || !renewer->has_run)
		return false;
	assert(renewer->count + effects->count <= QUEUE_MAX);
	for (size_t i = 0; i < effects->count; i++)
		renewer->queue[renewer->count + i] = lasting_copy(renewer, effects->items[i]);
	renewer->count += effects->count;
	renewer->send |= effects->send;
	renewer->persist |= effects->persist;
	renewer->ask_witness |= effects->ask_witness;
	renewer->was_paused |= effects->hints.was_paused;
	renewer->has_peer_returned |= effects->hints.has_peer_returned;
	return true;
}

bool renewer_take(struct renewer *renewer, struct effects *effects)
{
	if (!renewer->has_run)
		return false;
	effects->count = (uint16_t)(renewer->count < EFFECTS_MAX ? renewer->count : EFFECTS_MAX);
	memcpy(effects->items, renewer->queue, effects->count * sizeof *effects->items);
	renewer->count -= effects->count;
	memmove(renewer->queue, renewer->queue + effects->count,
	        renewer->count * sizeof *renewer->queue);
	effects->send = renewer->send;
	effects->persist = renewer->persist;
	effects->ask_witness = renewer->ask_witness;
	effects->hints.was_paused |= renewer->was_paused;
	effects->hints.has_peer_returned |= renewer->has_peer_returned;
	renewer->send = renewer->persist = renewer->ask_witness = false;
	renewer->was_paused = renewer->has_peer_returned = false;
	renewer->has_run = renewer->count > 0;
	return true;
}

/* --- in the second thread */

static bool may_continue(const struct renewer *renewer)
{
	return renewer->count < QUEUE_FULL && renewer_may_delay(renewer->queue, renewer->count);
}

static void step(struct renewer *renewer, struct event event)
{
	renewer->settings.step(renewer->settings.context, event, &renewer->effects);
	(void)renewer_append(renewer, &renewer->effects);
}

/* Passes received heartbeats to the member. Queries and reports are dropped, because their senders
 * repeat them. */
static void received(void *context, struct arrival arrival, const uint8_t *bytes, size_t length)
{
	struct renewer *renewer = context;
	const struct renewer_settings *settings = &renewer->settings;
	struct event event = {.kind = EVENT_HEARTBEAT};
	struct message message;
	struct error error;

	if (admission_open(settings->admission, bytes, length, arrival, &message) != REFUSAL_NONE)
		return;
	settings->admission->cluster_id = member_cluster_id(settings->member);
	event.as.heartbeat.page = &renewer->page;
	event.as.heartbeat.sender = message.arrival.source;
	event.as.heartbeat.path = message.arrival.path;
	event.as.heartbeat.is_translated = message.is_translated;
	while (admission_has_page(&message) && may_continue(renewer)) {
		if (admission_next_page(settings->admission, &message,
		                        member_heard(settings->member), &renewer->page,
		                        &error) != REFUSAL_NONE)
			continue;
		event.as.heartbeat.is_renewal = message.bytes[0] == MESSAGE_RENEWAL;
		recorder_hear(settings->recorder, message.body.bytes, message.body.length);
		step(renewer, event);
	}
}

static void take_turn(void *context, const char *what)
{
	struct renewer *renewer = context;
	const struct renewer_settings *settings = &renewer->settings;

	if (!settings->may_step(settings->context) || !may_continue(renewer))
		return;
	if (!renewer->has_run)
		log_write(settings->log, LEVEL_INFO,
		          "the main event loop is blocked waiting for %s: a second thread renews "
		          "the leases meanwhile",
		          what);
	renewer->has_run = true;
	renewer->turns++;
	net_read_now(settings->net, &(struct net_hooks){.context = renewer, .received = received});
	if (may_continue(renewer) &&
	    instant_reached(platform_now(), member_deadline(settings->member)))
		step(renewer, (struct event){.kind = EVENT_DEADLINE});
	if (may_continue(renewer) && renewer->send) {
		renewer->send = false;
		settings->send(settings->context, &renewer->page);
	}
}

/* --- in the loop */

struct instant renewer_schedule(struct renewer *renewer, struct instant deadline)
{
	if (renewer == NULL)
		return deadline;
	blocking_monitor_expect(renewer->monitor, deadline);
	return renewer->has_run ? platform_now() : deadline;
}

uint64_t renewer_turns(const struct renewer *renewer)
{
	return renewer == NULL ? 0 : renewer->turns;
}

enum code renewer_open(struct renewer **renewer, const struct renewer_settings *settings,
                       struct error *error)
{
	const struct timing timing = settings->member->setup->timing;
	struct renewer *made = platform_pages_take(sizeof *made);
	const struct blocking_settings monitor = {
	    .grace = span_divided(timing.lease, GRACES_PER_LEASE),
	    .interval = span_divided(timing.heartbeat, TURNS_PER_HEARTBEAT),
	    .work = take_turn,
	    .context = made,
	};

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	const enum code code = blocking_monitor_open(&made->monitor, &monitor, error);
	if (code == CODE_OK)
		*renewer = made;
	else
		renewer_close(made);
	return code;
}

void renewer_close(struct renewer *renewer)
{
	if (renewer == NULL)
		return;
	blocking_monitor_close(renewer->monitor);
	platform_pages_return(renewer, sizeof *renewer);
}
