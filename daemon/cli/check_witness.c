/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the votes of a passive witness some times, as the daemon does, and lets two processes race
 * for a value beside them. Tells if they give no vote. Never writes the votes.
 */
#include <stdio.h>

#include "config/print.h"
#include "daemon/cli/check.h"
#include "daemon/cli/view_values.h"
#include "daemon/witness/trial.h"
#include "daemon/witness/verified.h"

enum { READS = 10, RACES = 3, SLOW_PART = 4, WHAT_BYTES = NAME_BYTES + sizeof "witness " };

/* After a race: what was shown, and what cannot be. */
static const char promises[] = "; of two who write at the same time one succeeds; it must never "
			       "forget a write that it has confirmed";

static enum code try_store(const struct config *config, uint8_t witness, bool races,
                           struct span *longest, struct store_message *newest, struct error *error)
{
	struct trial_times read, written = {0};

	if (trial_read(config, witness, READS, &read, newest, error) != CODE_OK ||
	    (races && trial_race(config, witness, RACES, &written, error) != CODE_OK))
		return error->code;
	*longest = read.longest.ns > written.longest.ns ? read.longest : written.longest;
	return CODE_OK;
}

/* Whether a daemon with this configuration would refuse the votes. */
static bool is_refused(const struct check *check, uint8_t witness,
                       const struct store_message *newest, struct error *text)
{
	struct verified *verified = verified_open(check->options->state_dir, NULL, NULL);
	struct witness_votes votes;
	struct error why;
	bool needs_seal;
	const bool refuses = verified != NULL && newest->mark.number != 0 &&
	                     verified_unseal(verified, check->config, witness, newest, &votes,
	                                     &needs_seal, &why) != CODE_OK;

	verified_close(verified);
	if (refuses)
		(void)error_set(text, CODE_OK, "no vote: %s; " VERIFIED_REMEDY, why.text);
	return refuses;
}

/* Only the daemon knows whether the votes are the newest that there were. */
static bool has_lost_votes(const struct check *check, uint8_t witness, struct error *text)
{
	cJSON *status = check->guard != 0 ? check_ask_status(check) : NULL;
	const char *name = check->config->setup.members[witness].name;
	const bool has_lost = view_is(view_named(view_get(status, "members"), name), "abstaining");

	cJSON_Delete(status);
	if (has_lost)
		(void)error_set(
		    text, CODE_OK,
		    "no vote: it has no votes yet, or has lost them; `failoverd status` "
		    "tells what brings them back");
	return has_lost;
}

static void check_store(struct check *check, uint8_t witness)
{
	const struct config *config = check->config;
	const struct span most = span_divided(config->setup.timing.lease, SLOW_PART);
	const bool races = !check->is_periodic;
	char what[WHAT_BYTES], longest[SPAN_TEXT_BYTES], limit[SPAN_TEXT_BYTES];
	struct span took = {0};
	struct store_message newest;
	struct error text;

	(void)snprintf(what, sizeof what, "witness %s", config->setup.members[witness].name);
	if (try_store(config, witness, races, &took, &newest, &text) != CODE_OK) {
		check_lack(check, what, &text);
		return;
	}
	/* No lack: that would stop the reload which mends it. The daemon that runs this check
	 * reports the same by itself. */
	if (races &&
	    (is_refused(check, witness, &newest, &text) || has_lost_votes(check, witness, &text))) {
		check_warn(check, what, text.text);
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
