/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Counts repairs by the second and judges them in windows of about a second. Answers address
 * conflicts with exponential back-off, which resets after a quiet period.
 */
#include "daemon/resource/address/interference.h"

#include <stdio.h>
#include <string.h>

#include "proto/base/backoff.h"

static const int64_t SECOND_NS = 1000000000LL;
static const struct span PAUSE_FIRST = {1000000000LL};
static const struct span PAUSE_LIMIT = {60 * 1000000000LL};
static const struct span QUIET = {5 * 60 * 1000000000LL};

static void begin_window(struct repairs *repairs, struct instant now)
{
	repairs->window = now;
	repairs->in_window = 0;
	repairs->away = (struct span){0};
}

/* Returns whether the address was missing for most of the window despite many repairs. The window
 * must have lasted at least a second. */
static bool is_useless(const struct repairs *repairs, struct instant now)
{
	return repairs->in_window >= REPAIRS_MANY &&
	       2 * repairs->away.ns > instant_since(now, repairs->window).ns;
}

bool repairs_begin(struct repairs *repairs, const char *by, struct instant now)
{
	bool fails = false;
	if (repairs->is_open)
		return false;
	if (instant_since(now, repairs->window).ns >= SECOND_NS) {
		fails = is_useless(repairs, now);
		begin_window(repairs, now);
	}
	repairs->is_open = true;
	repairs->misses = 0;
	repairs->gone_at = now;
	(void)snprintf(repairs->by, sizeof repairs->by, "%s", by);
	return fails;
}

struct instant repairs_due(const struct repairs *repairs)
{
	if (repairs->in_window < REPAIRS_AT_ONCE)
		return INSTANT_PAST;
	return instant_plus(repairs->back_at, span_ms(REPAIRS_PAUSE_MS));
}

bool repairs_miss(struct repairs *repairs)
{
	return repairs->is_open && ++repairs->misses < REPAIRS_TRIES;
}

/* Advances the per-second counters to `second`, and zeroes those of the skipped seconds. */
static void turn_to(struct repairs *repairs, int64_t second)
{
	if (second - repairs->second >= REPAIRS_MINUTE_S)
		memset(repairs->counts, 0, sizeof repairs->counts);
	else
		for (int64_t s = repairs->second + 1; s <= second; s++)
			repairs->counts[s % REPAIRS_MINUTE_S] = 0;
	repairs->second = second;
}

bool repairs_end(struct repairs *repairs, struct instant now)
{
	if (!repairs->is_open)
		return false;
	turn_to(repairs, now.ns / SECOND_NS);
	if (repairs->counts[repairs->second % REPAIRS_MINUTE_S] < UINT16_MAX)
		repairs->counts[repairs->second % REPAIRS_MINUTE_S]++;
	/* After a long quiet period a repair is logged at once, like the first repair. */
	if (repairs->total > 0 && instant_since(now, repairs->back_at).ns >= QUIET.ns)
		repairs->pause = (struct span){0};
	repairs->is_open = false;
	repairs->back_at = now;
	repairs->total++;
	repairs->in_window++;
	repairs->away = span_plus(repairs->away, instant_since(now, repairs->gone_at));
	return instant_reached(now, repairs_log_at(repairs));
}

void repairs_give_up(struct repairs *repairs)
{
	repairs->is_open = false;
}

struct instant repairs_log_at(const struct repairs *repairs)
{
	if (repairs->total == repairs->logged)
		return INSTANT_NEVER;
	return repairs->pause.ns == 0 ? INSTANT_PAST : repairs->log_at;
}

bool repairs_mark_logged(struct repairs *repairs, struct instant now)
{
	const bool is_first = repairs->pause.ns == 0;
	repairs->logged = repairs->total;
	repairs->pause = is_first ? PAUSE_FIRST : backoff(repairs->pause, PAUSE_LIMIT, 1);
	repairs->log_at = instant_plus(now, repairs->pause);
	return is_first;
}

unsigned repairs_last_minute(const struct repairs *repairs, struct instant now)
{
	struct repairs turned = *repairs;
	unsigned count = 0;
	turn_to(&turned, now.ns / SECOND_NS);
	for (unsigned i = 0; i < REPAIRS_MINUTE_S; i++)
		count += turned.counts[i];
	return count;
}

void repairs_text(const struct repairs *repairs, struct instant now, char text[REPAIRS_TEXT_BYTES])
{
	const unsigned count = repairs_last_minute(repairs, now);
	text[0] = '\0';
	if (count > 0)
		(void)snprintf(text, REPAIRS_TEXT_BYTES, "removed %u time%s in the last minute%s%s",
		               count, count == 1 ? "" : "s",
		               repairs->by[0] != '\0' ? "; last by " : "", repairs->by);
}

/* --- address conflicts */

/* An address conflict is persistent after PERSISTS_MS, since a former owner may answer for a moment
 * after a takeover. Claims at most SERIES_GAP_MS apart form one series, which covers a host that
 * announces the address once a minute. */
enum { PERSISTS_MS = 5000, SERIES_GAP_MS = 90 * 1000 };

static void extend_series(struct address_conflict *conflict, struct instant now)
{
	const struct span gap = instant_since(now, conflict->heard_at);
	const bool continues = conflict->signs > 0 && gap.ns <= span_ms(SERIES_GAP_MS).ns;

	conflict->gaps[1] = continues ? conflict->gaps[0] : (struct span){0};
	conflict->gaps[0] = continues ? gap : (struct span){0};
	if (!continues)
		conflict->began_at = now;
}

bool address_conflict_persists(const struct address_conflict *conflict, struct instant now)
{
	const struct span *gaps = conflict->gaps, least = span_ms(PERSISTS_MS);
	const struct span period = gaps[0].ns < gaps[1].ns ? gaps[0] : gaps[1];

	return gaps[1].ns > 0 &&
	       instant_since(conflict->heard_at, conflict->began_at).ns >= least.ns &&
	       instant_since(now, conflict->heard_at).ns < span_plus(period, least).ns;
}

bool address_conflict_count(struct address_conflict *conflict, const uint8_t mac[MAC_ADDRESS_BYTES],
                            struct instant now)
{
	const bool is_new =
	    conflict->signs == 0 || instant_since(now, conflict->heard_at).ns >= QUIET.ns;
	extend_series(conflict, now);
	conflict->signs++;
	conflict->heard_at = now;
	memcpy(conflict->mac, mac, MAC_ADDRESS_BYTES);
	if (instant_before(now, conflict->answer_at))
		return false;
	conflict->pause = is_new ? PAUSE_FIRST : backoff(conflict->pause, PAUSE_LIMIT, 1);
	conflict->answer_at = instant_plus(now, conflict->pause);
	return true;
}

void mac_format(const uint8_t mac[MAC_ADDRESS_BYTES], char text[MAC_TEXT_BYTES])
{
	const uint8_t *s = mac;
	(void)snprintf(text, MAC_TEXT_BYTES, "%02x:%02x:%02x:%02x:%02x:%02x", s[0], s[1], s[2],
	               s[3], s[4], s[5]);
}
