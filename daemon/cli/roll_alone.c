/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A daemon makes the document that tells of its lock once a second at most, so the first one may be
 * older than the lock of this roll: only the next one counts. Two that begin together find each
 * other; the one on the member that the configuration lists first waits, and the other one ends.
 */
#include "daemon/cli/roll_alone.h"

#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/gather.h"
#include "daemon/cli/turns.h"
#include "daemon/cli/view_values.h"

enum {
	ANSWER_MS = 1400,
	/* A document that is asked for all the time is made anew only every five seconds. */
	ASK_AGAIN_MS = 1100,
	/* A roll that begins gives up before a roll that already works on members. */
	BEGINNER_PATIENCE_MS = ROLL_PATIENCE_MS / 2,
	NS_PER_MS = 1000000,
};

enum finding { ALONE, UNKNOWN, RIVAL, RIVAL_BEFORE_US };

struct search {
	const char *absent, *without;
	/* When the first document of each member was made, as it says; 0: there was none. */
	double first_ms[MEMBERS_MAX];
	char name[NAME_BYTES]; /* whom the finding is about */
};

/* A witness of many clusters never answers: the operator has to leave it out. */
static bool may_be_silent(const struct search *search, const char *name)
{
	return strcmp(name, search->absent) == 0 || turns_is_listed(search->without, name);
}

static enum finding judge(struct search *search, const cJSON *member, unsigned place)
{
	const cJSON *document = view_get(member, "document");
	const double made_ms = view_number(document, "uptime_ms") + 1;

	if (document == NULL)
		return may_be_silent(search, view_text(member, "name", "?")) ? ALONE : UNKNOWN;
	if (search->first_ms[place] == 0)
		search->first_ms[place] = made_ms;
	if (search->first_ms[place] == made_ms)
		return UNKNOWN;
	return view_is(document, "rolls") ? RIVAL : ALONE;
}

static enum finding look(struct search *search, const cJSON *found)
{
	const char *self = view_text(found, "self", "");
	enum finding worst = found == NULL ? UNKNOWN : ALONE;
	bool is_before_us = true;
	unsigned place = 0;
	const cJSON *member;

	(void)snprintf(search->name, sizeof search->name, "%s", "the daemon here");
	cJSON_ArrayForEach(member, view_get(found, "members"))
	{
		const char *name = view_text(member, "name", "?");
		enum finding finding = ALONE;

		if (strcmp(name, self) == 0)
			is_before_us = false;
		else if (place < MEMBERS_MAX)
			finding = judge(search, member, place);
		if (finding == RIVAL && is_before_us)
			finding = RIVAL_BEFORE_US;
		if (finding > worst) {
			worst = finding;
			(void)snprintf(search->name, sizeof search->name, "%s", name);
		}
		place++;
	}
	return worst;
}

bool roll_is_alone(const struct options *options, const char *absent, bool has_begun)
{
	const struct gather_question question = {"roll", "facts", NULL, span_ms(ANSWER_MS)};
	const int patience_ms = has_begun ? ROLL_PATIENCE_MS : BEGINNER_PATIENCE_MS;
	const uint64_t end = uv_hrtime() + (uint64_t)patience_ms * NS_PER_MS;
	struct search search = {.absent = absent, .without = options->without};
	enum finding finding;

	for (;;) {
		cJSON *found = NULL;
		struct error error;

		(void)gather_quietly(options->run_dir, &question, &found, &error);
		finding = look(&search, found);
		cJSON_Delete(found);
		if (finding == ALONE)
			return true;
		if (uv_hrtime() >= end || (finding == RIVAL_BEFORE_US && !has_begun))
			break;
		uv_sleep(ASK_AGAIN_MS);
	}
	(void)fprintf(stderr,
	              finding == UNKNOWN
	                  ? "failoverd: roll: %s does not answer, and another roll may run there\n"
	                  : "failoverd: roll: another roll runs on %s; type this again when that "
	                    "has ended\n",
	              search.name);
	return false;
}
