/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An unsorted array, swept when the earliest deadline may be due. Nearly every step postpones a
 * deadline, which is one store here and a dozen cache misses in a heap of timers.
 */
#include "daemon/witness/agenda.h"

#include <stdlib.h>

#include "daemon/platform/platform.h"

enum { ROOM_FIRST = 64, NS_PER_MS = 1000000 };

static void on_timer(uv_timer_t *timer);
static void on_rest(uv_idle_t *rest);

static void arm(struct agenda *agenda, struct instant due)
{
	if (!instant_before(due, agenda->armed))
		return;
	const int64_t left = instant_since(due, platform_now()).ns;

	agenda->armed = due;
	/* Wait at least 1 ms, so that a deadline that stays in the past does not make the loop
	 * spin. */
	(void)uv_timer_start(&agenda->timer, on_timer,
	                     left <= NS_PER_MS ? 1 : (uint64_t)((left + NS_PER_MS - 1) / NS_PER_MS),
	                     0);
}

/* Fires the due items, continuing where the last sweep stopped, so that no item starves. */
static void sweep(struct agenda *agenda)
{
	const struct instant now = platform_now();
	struct instant earliest = INSTANT_NEVER;
	size_t at = agenda->next;
	unsigned rings = 0;

	agenda->armed = INSTANT_PAST;
	for (size_t i = 0; i < agenda->count && rings < AGENDA_RINGS_A_TURN; i++, at++) {
		at = at < agenda->count ? at : 0;
		struct agenda_row *row = &agenda->rows[at];

		if (instant_reached(now, row->due)) {
			row->due = INSTANT_NEVER;
			agenda->ring(row->item->context);
			rings++;
		}
		earliest = instant_earlier(earliest, row->due);
	}
	agenda->next = at;
	if (rings == AGENDA_RINGS_A_TURN) {
		(void)uv_idle_start(&agenda->rest, on_rest);
		return;
	}
	(void)uv_idle_stop(&agenda->rest);
	agenda->armed = INSTANT_NEVER;
	arm(agenda, earliest);
}

/* The timer only starts the idle handle. Sweeps begin in that one phase of the loop, or there could
 * be two in a turn. */
static void on_timer(uv_timer_t *timer)
{
	struct agenda *agenda = timer->data;

	(void)uv_idle_start(&agenda->rest, on_rest);
}

static void on_rest(uv_idle_t *rest)
{
	sweep(rest->data);
}

void agenda_open(struct agenda *agenda, uv_loop_t *loop, void (*ring)(void *context))
{
	*agenda = (struct agenda){.ring = ring, .armed = INSTANT_NEVER};
	(void)uv_timer_init(loop, &agenda->timer);
	(void)uv_idle_init(loop, &agenda->rest);
	agenda->timer.data = agenda->rest.data = agenda;
}

enum code agenda_add(struct agenda *agenda, struct agenda_item *item, struct error *error)
{
	if (agenda->count == agenda->room) {
		const size_t room = agenda->room == 0 ? ROOM_FIRST : 2 * agenda->room;
		struct agenda_row *rows = realloc(agenda->rows, room * sizeof *rows);

		if (rows == NULL)
			return error_set(error, CODE_SYSTEM, "out of memory");
		agenda->rows = rows;
		agenda->room = room;
	}
	item->place = agenda->count++;
	agenda->rows[item->place] = (struct agenda_row){INSTANT_NEVER, item};
	return CODE_OK;
}

void agenda_set(struct agenda *agenda, const struct agenda_item *item, struct instant due)
{
	agenda->rows[item->place].due = due;
	arm(agenda, due);
}

void agenda_remove(struct agenda *agenda, const struct agenda_item *item)
{
	const size_t place = item->place;

	agenda->rows[place] = agenda->rows[--agenda->count];
	agenda->rows[place].item->place = place;
}

void agenda_close(struct agenda *agenda)
{
	uv_close((uv_handle_t *)&agenda->timer, NULL);
	uv_close((uv_handle_t *)&agenda->rest, NULL);
	free(agenda->rows);
	agenda->rows = NULL;
	agenda->count = agenda->room = 0;
}
