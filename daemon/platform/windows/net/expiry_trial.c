/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Measures address lifetimes, since Windows does not document how punctually they expire. Each
 * round treats a spare address as the daemon treats a role's address. The rounds begin at different
 * times after an expiry, so that a coarse timer cannot pass by luck.
 */
#include "daemon/platform/windows/net/fallback.h"

#include "daemon/enforce/address_lifetime.h"
#include "daemon/platform/platform.h"

enum {
	SECONDS = 2,
	/* The earliest acceptable expiry allows for a timer that ticks twice a second. An address
	 * whose renewal had no effect expires earlier. */
	EARLIEST_MS = SECONDS * 1000 - 550,
	LATEST_MS = SECONDS * 1000 + EXPIRY_LATE_MS,
	POLL_MS = 20,
};

static const struct round {
	uint32_t first; /* the lifetime before the renewal */
	DWORD pause_ms;
} ROUNDS[] = {{NETWORK_FOR_EVER, 0}, {1, 150}, {SECONDS, 350}};

static bool is_within(struct instant from, struct instant to, int ms)
{
	return instant_since(to, from).ns <= span_ms(ms).ns;
}

/* This thread may be paused anywhere, so a verdict must hold for the times on both sides of each
 * call. */
static enum code renew_and_watch(struct network *network, const struct network_address *spare,
                                 HANDLE stop, struct error *error)
{
	const struct instant asked = platform_now();
	enum code code = network_extend(network, spare, SECONDS, error);
	const struct instant renewed = platform_now();
	struct instant seen = renewed;
	while (code == CODE_OK && !fallback_is_stopped(stop, POLL_MS)) {
		bool is_present = true;
		const struct instant before = platform_now();
		code = network_present(network, spare, &is_present, error);
		if (code != CODE_OK)
			return code;
		if (is_present && !is_within(renewed, before, LATEST_MS))
			return error_set(error, CODE_UNSUPPORTED,
			                 "the test of address expiry failed: Windows kept a spare "
			                 "address beyond its lifetime");
		if (is_present) {
			seen = before;
			continue;
		}
		if (is_within(asked, platform_now(), EARLIEST_MS))
			return error_set(error, CODE_UNSUPPORTED,
			                 "the test of address expiry failed: Windows removed a "
			                 "spare address before its lifetime ended");
		if (is_within(asked, platform_now(), LATEST_MS) &&
		    !is_within(renewed, seen, EARLIEST_MS))
			return CODE_OK;
		break;
	}
	return code != CODE_OK ? code
	                       : error_set(error, CODE_TIMEOUT,
	                                   "the host was too busy to measure whether addresses "
	                                   "expire; the test will be repeated");
}

enum code expiry_trial(struct network *network, const struct network_address *spare, HANDLE stop,
                       struct error *error)
{
	enum code code = CODE_OK;
	for (size_t i = 0; i < sizeof ROUNDS / sizeof *ROUNDS && code == CODE_OK; i++) {
		code = network_add(network, spare, ROUNDS[i].first, error);
		(void)WaitForSingleObject(stop, ROUNDS[i].pause_ms);
		if (code == CODE_OK)
			code = renew_and_watch(network, spare, stop, error);
	}
	(void)network_remove(network, spare, NULL);
	return code;
}
