/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the votes of a passive witness some times, as the daemon does, and lets two processes race
 * for a value beside them. Never writes the votes.
 */
#include <stdio.h>
#include <stdlib.h>

#include "config/print.h"
#include "daemon/cli/check.h"
#include "daemon/witness/trial.h"
#include "daemon/worker/self_check.h"

enum { READS = 10, RACES = 3, SLOW_PART = 4, WHAT_BYTES = NAME_BYTES + sizeof "witness " };

/* After a race: what was shown, and what cannot be. */
static const char promises[] = "; of two who write at the same time one succeeds; it must never "
			       "forget a write that it has confirmed";

static enum code try_store(const struct config *config, uint8_t witness, bool races,
                           struct span *longest, struct error *error)
{
	struct trial_times read, written = {0};

	if (trial_read(config, witness, READS, &read, error) != CODE_OK ||
	    (races && trial_race(config, witness, RACES, &written, error) != CODE_OK))
		return error->code;
	*longest = read.longest.ns > written.longest.ns ? read.longest : written.longest;
	return CODE_OK;
}

static void check_store(struct check *check, uint8_t witness)
{
	const struct config *config = check->config;
	const struct span most = span_divided(config->setup.timing.lease, SLOW_PART);
	const bool races = getenv(SELF_CHECK_READS_ONLY) == NULL;
	char what[WHAT_BYTES], longest[SPAN_TEXT_BYTES], limit[SPAN_TEXT_BYTES];
	struct span took = {0};
	struct error text;

	(void)snprintf(what, sizeof what, "witness %s", config->setup.members[witness].name);
	if (try_store(config, witness, races, &took, &text) != CODE_OK) {
		check_lack(check, what, &text);
		return;
	}
	span_text(span_ms(took.ns / 1000000 + 1), longest);
	span_text(most, limit);
	(void)error_set(&text, CODE_OK, "answers within %s%s", longest, races ? promises : "");
	if (took.ns <= most.ns) {
		check_fine(what, text.text);
		return;
	}
	(void)error_set(&text, CODE_OK,
	                "answers take up to %s, more than a quarter of the lease, %s: its vote may "
	                "come too late%s",
	                longest, limit, races ? promises : "");
	check_warn(check, what, text.text);
}

void check_witness(struct check *check)
{
	const uint8_t witness = setup_passive(&check->config->setup);

	if (witness != NO_MEMBER)
		check_store(check, witness);
}
