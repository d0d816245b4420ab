/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The property of `failoverd why`, over random histories in which one member is silent at the end:
 *
 *   - no member ever stores a false cause, and no account of an outage names one;
 *   - the account names the true cause if a member that is heard could know it;
 *   - planned work that nothing has disturbed is not called unplanned.
 *
 * The accounts are made by the code of the command: once from the journals of all members that are
 * heard, and once from the journal of each alone.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/simulated/sim/causes/history.h"
#include "tests/simulated/sim/causes/truth.h"
#include "tools/history/account.h"

struct tally {
	uint64_t histories, accounts, knowable, relayed, planned;
	uint64_t named[CAUSE_CODES];
};

/* One reading of the journals of the members in `read`. */
struct reading {
	struct world *world;
	struct tally *tally;
	uint16_t heard, read;
	bool is_found[OWNERSHIPS_MAX];
};

static struct journal_entry merged[SHELL_MEMBERS_MAX * SHELL_ENTRIES_MAX];

/* Returns whether a member that is heard has known the cause for long enough to pass it on. */
static bool is_knowable(const struct reading *reading, const struct ownership *own)
{
	const struct world *world = reading->world;

	for (uint8_t h = 0; h < world->plan.member_count; h++)
		if (set_has(reading->heard, h) && own->known[h].since != 0 &&
		    own->known[h].since + world->plan.members[h].timing.lease.ns < world->now)
			return true;
	return false;
}

static bool is_only_observed(enum cause_code code)
{
	return code == CAUSE_UNKNOWN || code == CAUSE_SILENT;
}

static const char *find_fault(const struct reading *reading, const struct ownership *own,
                              const struct account *account)
{
	if (own == nullptr || !truth_allows(own, account->code, account->asked_on))
		return "false cause";
	if (is_knowable(reading, own) && is_only_observed(account->code))
		return "the cause could be known";
	if (truth_is_plain_loss(own) && account->code == CAUSE_UNKNOWN)
		return "the loss of the owner could be known";
	if (truth_is_planned(own) && !account->is_planned && account->code != CAUSE_UNKNOWN)
		return "planned work is called unplanned";
	return nullptr;
}

/* Tells the journals that an account was made from, for --verbose. */
static void tell_entries(struct world *world, const struct incident *incident)
{
	for (size_t i = 0; i < incident->count; i++) {
		const struct journal_entry *entry = &incident->entries[i];

		if (entry->role[0] == '\0' || strcmp(entry->role, incident->role) == 0)
			story_tell(world, setup_member_of(&world->setup, name_id(entry->member)),
			           "(entry %zu: %s %" PRId64 " %s %s)", i, entry->event,
			           entry->epoch, entry->peer, entry->reason);
	}
}

static void check_outage(void *context, const struct incident *found)
{
	struct reading *reading = context;
	struct incident incident = *found;
	struct account account;

	if (incident.from[0] == '\0')
		return;
	outage_measure(&incident);
	account_make(&incident, &account);
	const struct ownership *own = truth_find(incident.role, incident.from, incident.epoch);
	const char *fault = find_fault(reading, own, &account);

	if (fault != nullptr) {
		tell_entries(reading->world, &incident);
		check_violation(reading->world,
		                "%s: the journals of the members 0x%x say of %s at epoch %" PRId64
		                ": %s",
		                fault, reading->read, incident.role, incident.epoch, account.text);
		return;
	}
	reading->is_found[own - truth_at(0)] = true;
	reading->tally->accounts++;
	reading->tally->named[account.code]++;
	reading->tally->knowable += is_knowable(reading, own) ? 1 : 0;
	reading->tally->planned += truth_is_planned(own) ? 1 : 0;
	reading->tally->relayed +=
	    is_knowable(reading, own) && !set_has(reading->heard, own->host) ? 1 : 0;
}

static size_t merge_journals(uint16_t members)
{
	size_t next[SHELL_MEMBERS_MAX] = {}, count = 0;

	for (;;) {
		const struct journal_entry *first = nullptr;
		uint8_t from = 0;

		for (uint8_t h = 0; h < SHELL_MEMBERS_MAX; h++) {
			const struct shell_journal *journal = shell_journal(h);

			if (set_has(members, h) && next[h] < journal->count &&
			    (first == nullptr ||
			     journal->entries[next[h]].time_ms < first->time_ms)) {
				first = &journal->entries[next[h]];
				from = h;
			}
		}
		if (first == nullptr)
			return count;
		merged[count++] = *first;
		next[from]++;
	}
}

static void read_journals(struct reading *reading, const struct journal_entry *entries,
                          size_t count)
{
	for (uint8_t r = 0; r < reading->world->plan.role_count; r++)
		outage_each(entries, count, story_role(reading->world, r), check_outage, reading);
}

/* An outage must not be left out for lack of its owner's journal. */
static void check_none_missing(const struct reading *reading)
{
	for (size_t i = 0; i < truth_count(); i++) {
		const struct ownership *own = truth_at(i);

		if (own->is_orderly && own->up_at != 0 && own->released != 0 &&
		    truth_is_planned(own) && is_knowable(reading, own) && !reading->is_found[i])
			check_violation(reading->world,
			                "no account of the outage of %s at epoch %" PRIu64,
			                story_role(reading->world, own->role), own->epoch);
	}
}

/* The status shows the last of the records that a member holds. */
static void check_status(const struct reading *reading, uint8_t host)
{
	for (size_t i = 0; i < truth_count(); i++) {
		const struct ownership *own = truth_at(i);
		const struct cause *last = causes_last(shell_causes(host), own->role);

		if (is_knowable(reading, own) && !bits_have(own->reasons, CAUSE_NOT_STARTED) &&
		    (last == nullptr || last->epoch < own->epoch ||
		     (last->epoch == own->epoch && is_only_observed(last->code))))
			check_violation(
			    reading->world,
			    "the cause could be known: the status of %s lacks epoch %" PRIu64,
			    story_host(reading->world, host), own->epoch);
	}
}

static void check_history(struct world *world, uint8_t silent, struct tally *tally)
{
	struct reading all = {.world = world, .tally = tally};

	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct host *host = &world->hosts[h];

		if (h != silent && host->state == HOST_RUNNING &&
		    instant_since(host->member->now, host->member->started_at).ns >
		        host->setup.timing.lease.ns)
			all.heard |= member_bit(h);
	}
	all.read = all.heard;
	read_journals(&all, merged, merge_journals(all.read));
	check_none_missing(&all);
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		struct reading own = {world, tally, all.heard, member_bit(h), {}};

		if (!set_has(all.heard, h))
			continue;
		read_journals(&own, shell_journal(h)->entries, shell_journal(h)->count);
		check_status(&all, h);
	}
}

static void print_line(void *, const char *line)
{
	(void)puts(line);
}

/* Returns false if a part of the property has never been put to the test. */
static bool report(const struct tally *tally, unsigned violations)
{
	(void)printf("causes: %" PRIu64 " histories, %" PRIu64 " accounts, %u violations\n"
	             "causes: %" PRIu64 " accounts had to name the cause, %" PRIu64
	             " of them without the owner; %" PRIu64 " were of planned work\ncauses:",
	             tally->histories, tally->accounts, violations, tally->knowable, tally->relayed,
	             tally->planned);
	for (unsigned code = 0; code < CAUSE_CODES; code++)
		if (tally->named[code] > 0)
			(void)printf(" %s %" PRIu64, cause_row(code)->word, tally->named[code]);
	(void)puts("");
	return tally->histories < 100 || (tally->relayed > 0 && tally->planned > 0);
}

int main(int argc, char **argv)
{
	enum { VIOLATIONS_MAX = 20 };
	uint64_t first = 1, seeds = 500;
	struct world *world = world_open();
	struct tally tally = {};
	unsigned violations = 0;

	for (int i = 1; i < argc; i++) {
		if (strcmp(argv[i], "--verbose") == 0) {
			world->story.sink = print_line;
		} else if (strcmp(argv[i], "--first") == 0 && i + 1 < argc) {
			first = strtoull(argv[++i], nullptr, 10);
		} else if (strcmp(argv[i], "--seeds") == 0 && i + 1 < argc) {
			seeds = strtoull(argv[++i], nullptr, 10);
		} else {
			(void)fputs(
			    "usage: test_causes [--first SEED] [--seeds COUNT] [--verbose]\n",
			    stderr);
			return 2;
		}
	}
	world->story.threshold = LEVEL_INFO;
	for (; tally.histories < seeds && violations < VIOLATIONS_MAX; tally.histories++) {
		const uint8_t silent = history_run(world, first + tally.histories);

		if (!world->check.violated)
			check_history(world, silent, &tally);
		if (!world->check.violated)
			continue;
		violations++;
		(void)printf("test_causes --first %" PRIu64 " --seeds 1 --verbose: %s\n",
		             first + tally.histories, world->check.violation);
	}
	world_close(world);
	return report(&tally, violations) && violations == 0 ? 0 : 1;
}
