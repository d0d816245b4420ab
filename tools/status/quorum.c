/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd quorum` and `failoverd what-if`: the votes, and where each role would be if members
 * failed now. The daemon makes these forecasts with the rules that would decide.
 */
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/text.h"
#include "proto/base/limits.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/outcome.h"
#include "tools/client/paint.h"
#include "tools/client/turns.h"

enum {
	NAME_WIDTH = 16,
	KIND_WIDTH = 7,
	VOTE_WIDTH = 5,
	STATE_WIDTH = 11,
	TEXT_BYTES = 1024,
	PAIRS_SHOWN = 10,
};

/* The state of a forecast, which sends all its requests over one connection. */
struct survey {
	struct client *client;
	struct paint paint;
	struct error error;
	enum code code; /* the code of the first failure */
	cJSON *report;  /* borrowed; if not NULL, it receives the results and nothing is printed */
};

/* Sends a request and returns the answer, or NULL if this or an earlier request has failed. */
static cJSON *ask(struct survey *survey, const struct control_request *request)
{
	cJSON *answer = NULL;

	if (survey->code == CODE_OK)
		survey->code = client_send(survey->client, request, &survey->error);
	if (survey->code == CODE_OK)
		survey->code = client_receive(survey->client, &answer, &survey->error);
	return answer;
}

/* Lists the roles that would move ("web: beta") or go down ("web: down"). Returns whether no role
 * would go down and a quorum would remain. */
static bool describe_failure(struct survey *survey, const char *members, char out[TEXT_BYTES])
{
	const struct control_request request = {.action = "what-if", .members = members};
	cJSON *forecast = ask(survey, &request);
	bool survives =
	    json_double(forecast, "voters_heard") >= json_double(forecast, "votes_needed");
	(void)snprintf(out, TEXT_BYTES, "%s", survives ? "" : "no quorum");
	const cJSON *role;

	cJSON_ArrayForEach(role, json_get(forecast, "roles"))
	{
		const char *owner = json_string(role, "owner", ""),
			   *next = json_string(role, "next", NULL);
		const bool is_uncertain = json_is(role, "uncertain");
		const bool waits = json_double(role, "wait_ms") > 0;
		const char *nowhere = is_uncertain ? "cannot tell" : "down";
		const bool stays = next != NULL && strcmp(owner, next) == 0;
		const bool stalls = json_is(role, "writes_wait");

		survives &= !stalls;
		if (stalls || (stays && json_string(role, "data", NULL) != NULL))
			text_append(out, TEXT_BYTES, "%s%s: %s", out[0] != '\0' ? ", " : "",
			            json_string(role, "name", "?"),
			            stalls ? "no writes" : "loses a copy");
		if (stalls || stays)
			continue;
		if ((next == NULL || waits) && (owner[0] != '\0' || is_uncertain))
			survives = false;
		text_append(out, TEXT_BYTES, "%s%s: %s%s%s", out[0] != '\0' ? ", " : "",
		            json_string(role, "name", "?"), next != NULL ? next : nowhere,
		            waits ? " after a wait" : "",
		            json_is(role, "loses_writes") ? " without the last writes" : "");
	}
	if (out[0] == '\0')
		(void)snprintf(out, TEXT_BYTES, "nothing changes");
	cJSON_Delete(forecast);
	return survives;
}

static const char *vote_word(const cJSON *member)
{
	const bool waits = json_is(member, "abstaining") || json_is(member, "relearning");

	return !json_is(member, "votes") ? "no" : waits && turns_is_up(member) ? "later" : "yes";
}

static void report_member(cJSON *report, const cJSON *member, bool survives, const char *text)
{
	cJSON *json = json_append(cJSON_GetObjectItemCaseSensitive(report, "members"));

	json_text(json, "name", json_string(member, "name", ""), true);
	json_text(json, "kind", json_string(member, "kind", ""), true);
	json_text(json, "vote", vote_word(member), true);
	json_text(json, "state", json_string(member, "state", ""), true);
	json_bool(json, "may_fail", survives);
	(void)cJSON_AddStringToObject(json, "if_it_fails", text);
}

/* Prints the member's row. Returns false if the member's failure would cause an outage. */
static bool print_member(struct survey *survey, const cJSON *member)
{
	const struct paint *paint = &survey->paint;
	const char *name = json_string(member, "name", "?");
	char text[TEXT_BYTES] = "it is not heard now";
	const bool survives = !turns_is_up(member) || describe_failure(survey, name, text);

	if (survey->report != NULL) {
		report_member(survey->report, member, survives, text);
		return survives;
	}
	paint_cell(paint, PAINT_PLAIN, name, NAME_WIDTH);
	paint_cell(paint, PAINT_PLAIN, json_string(member, "kind", "?"), KIND_WIDTH);
	paint_cell(paint, PAINT_PLAIN, vote_word(member), VOTE_WIDTH);
	paint_cell(paint, turns_is_up(member) ? PAINT_GOOD : PAINT_BAD,
	           json_string(member, "state", "?"), STATE_WIDTH);
	paint_rest(paint, survives ? PAINT_PLAIN : PAINT_WARN, text,
	           NAME_WIDTH + KIND_WIDTH + VOTE_WIDTH + STATE_WIDTH + 4);
	return survives;
}

static void report_pair(cJSON *report, const char *first, const char *second)
{
	const char *const pair[] = {first, second};

	if (report != NULL)
		(void)cJSON_AddItemToArray(cJSON_GetObjectItemCaseSensitive(report, "fatal_pairs"),
		                           cJSON_CreateStringArray(pair, 2));
}

/* Reports which pairs of simultaneous member failures would cause an outage. */
static void print_pairs(struct survey *survey, const cJSON *members)
{
	char fatal[TEXT_BYTES] = "", names[2 * NAME_BYTES], text[TEXT_BYTES];
	const cJSON *one, *two;
	int pairs = 0, outages = 0;

	cJSON_ArrayForEach(one, members)
	{
		for (two = one->next; two != NULL && turns_is_up(one); two = two->next) {
			const char *first = json_string(one, "name", "?");
			const char *second = json_string(two, "name", "?");

			if (!turns_is_up(two))
				continue;
			pairs++;
			(void)snprintf(names, sizeof names, "%s,%s", first, second);
			if (describe_failure(survey, names, text))
				continue;
			report_pair(survey->report, first, second);
			if (++outages <= PAIRS_SHOWN)
				text_append(fatal, sizeof fatal, "%s%s and %s",
				            fatal[0] != '\0' ? ", " : "", first, second);
		}
	}
	if (outages > PAIRS_SHOWN)
		text_append(fatal, sizeof fatal, ", and %d more", outages - PAIRS_SHOWN);
	if (survey->code != CODE_OK || pairs == 0 || survey->report != NULL)
		return;
	(void)snprintf(text, sizeof text, "any two failures at once: %s%.900s",
	               outages == 0       ? "no outage"
	               : outages == pairs ? "an outage"
	                                  : "an outage only if the two members are ",
	               outages < pairs ? fatal : "");
	(void)printf("\n");
	paint_sentence(&survey->paint, PAINT_PLAIN, '-', text);
}

static void print_generation(const cJSON *status)
{
	const cJSON *generation = json_get(status, "generation"), *voter;
	const char *before = ": ";
	char name[VIEW_CELL_BYTES];

	view_generation(status, name);
	if (name[0] != '\0') {
		(void)printf("%s", name);
		cJSON_ArrayForEach(voter, json_get(generation, "voters"))
		{
			(void)printf("%s%s", before,
			             cJSON_IsString(voter) ? voter->valuestring : "?");
			before = ", ";
		}
		(void)printf("\n");
	}
	if (json_string(generation, "forced_on", NULL) != NULL)
		(void)printf("quorum was last forced on node %s by %s\n",
		             json_string(generation, "forced_on", ""),
		             json_string(generation, "forced_note", "?"));
	if (json_string(generation, "text", NULL) != NULL)
		(void)printf("%s\n", json_string(generation, "text", ""));
}

static void print_drop_voter_after(const cJSON *generation)
{
	char after[VIEW_CELL_BYTES];

	if (json_double(generation, "drop_voter_after_ms") == 0)
		return;
	view_ms(json_get(generation, "drop_voter_after_ms"), after);
	(void)printf("drop_voter_after: a voter that is silent for %s loses its vote, as long as "
	             "at least %.0f voters remain\n",
	             after, json_double(generation, "min_voters"));
}

static void print_votes(const cJSON *status)
{
	const cJSON *quorum = json_get(status, "quorum");
	const double heard = json_double(quorum, "voters_heard");
	const double needed = json_double(quorum, "votes_needed");

	(void)printf("%.0f of %.0f voters reachable, %.0f needed: ", heard,
	             json_double(quorum, "voters_total"), needed);
	if (heard < needed)
		(void)printf("no quorum\n");
	else if (json_equals(json_get(status, "generation"), "pair", "ready"))
		(void)printf(
		    "if one node is unreachable, the other fences it and continues alone\n");
	else if (heard == needed)
		(void)printf("the loss of one more voter loses quorum\n");
	else
		(void)printf("quorum survives the loss of any %.0f of these voters\n",
		             heard - needed);
	print_generation(status);
	print_drop_voter_after(json_get(status, "generation"));
	(void)printf("\n");
}

static void print_head(const struct paint *paint, const cJSON *status)
{
	if (cJSON_IsObject(json_get(status, "maintenance")))
		(void)printf(
		    "The cluster is in maintenance: no failover until `failoverd maintenance "
		    "--cluster --end`.\n\n");
	paint_cell(paint, PAINT_HEAD, "MEMBER", NAME_WIDTH);
	paint_cell(paint, PAINT_HEAD, "KIND", KIND_WIDTH);
	paint_cell(paint, PAINT_HEAD, "VOTE", VOTE_WIDTH);
	paint_cell(paint, PAINT_HEAD, "STATE", STATE_WIDTH);
	paint_rest(paint, PAINT_HEAD, "IF IT FAILS NOW", 0);
}

static void report_votes(cJSON *report, const cJSON *status)
{
	static const char *const copied[] = {"quorum", "generation", "maintenance"};

	for (size_t i = 0; i < sizeof copied / sizeof *copied; i++)
		(void)cJSON_AddItemToObject(report, copied[i],
		                            cJSON_Duplicate(json_get(status, copied[i]), true));
	(void)cJSON_AddArrayToObject(report, "members");
	(void)cJSON_AddArrayToObject(report, "fatal_pairs");
}

/* Prints the table of single failures, preceded by the votes if `with_votes` is set. */
static enum exit_code print_survey(const struct options *options, bool with_votes)
{
	const struct control_request request = {.action = "status"};
	struct survey survey = {.paint = paint_stdout(),
	                        .report = options->json ? cJSON_CreateObject() : NULL};
	enum exit_code result = EXIT_DONE;
	const cJSON *member;
	cJSON *status;

	survey.code =
	    client_open(&survey.client, options->run_dir, options->timeout, &survey.error);
	status = ask(&survey, &request);
	if (status != NULL && options->json)
		report_votes(survey.report, status);
	if (status != NULL && !options->json && with_votes)
		print_votes(status);
	if (status != NULL && !options->json)
		print_head(&survey.paint, status);
	cJSON_ArrayForEach(member, json_get(status, "members"))
	{
		if (!print_member(&survey, member))
			result = EXIT_DEGRADED;
	}
	print_pairs(&survey, json_get(status, "members"));
	if (!json_is(json_get(status, "quorum"), "seen"))
		result = EXIT_UNHEALTHY;
	cJSON_Delete(status);
	client_close(survey.client);
	if (survey.code != CODE_OK) {
		command_note_failure(options, survey.error.text);
		result = client_failed(options->command->name, &survey.error);
	}
	return options->json ? outcome_print(options, survey.report, result) : result;
}

static enum exit_code run_quorum(const struct options *options)
{
	return print_survey(options, true);
}

/* --- what-if */

static void print_change(const cJSON *role, const char *owner, const char *next)
{
	char wait[SPAN_TEXT_BYTES];

	span_text(span_ms((int64_t)json_double(role, "wait_ms")), wait);
	(void)printf("%s%s%s", owner != NULL ? owner : "", owner != NULL ? " -> " : "", next);
	if (json_double(role, "wait_ms") > 0)
		(void)printf(", but down for %s: %s", wait, json_string(role, "reason", "?"));
	(void)printf("\n");
}

static void print_role(const cJSON *role)
{
	const char *owner = json_string(role, "owner", NULL),
		   *next = json_string(role, "next", NULL);
	const char *reason = json_string(role, "reason", NULL);

	(void)printf("%s: ", json_string(role, "name", "?"));
	if (next == NULL)
		(void)printf("%s%s%s\n", json_is(role, "uncertain") ? "cannot tell" : "down",
		             reason != NULL ? ": " : "", reason != NULL ? reason : "");
	else if (owner != NULL && strcmp(owner, next) == 0)
		(void)printf("stays on %s\n", next);
	else
		print_change(role, owner, next);
	if (json_string(role, "data", NULL) != NULL)
		(void)printf("  %s\n", json_string(role, "data", ""));
}

static enum exit_code judge_forecast(const cJSON *forecast)
{
	const cJSON *role;

	cJSON_ArrayForEach(role, json_get(forecast, "roles"))
	{
		if (json_string(role, "next", NULL) == NULL || json_double(role, "wait_ms") > 0 ||
		    json_is(role, "writes_wait"))
			return EXIT_UNHEALTHY;
	}
	return EXIT_DONE;
}

static void print_forecast(const cJSON *forecast)
{
	const double heard = json_double(forecast, "voters_heard");
	const double needed = json_double(forecast, "votes_needed");
	const cJSON *role;

	(void)printf("%squorum: %.0f voter%s reachable, %.0f needed\n", heard < needed ? "no " : "",
	             heard, heard == 1 ? "" : "s", needed);
	cJSON_ArrayForEach(role, json_get(forecast, "roles")) print_role(role);
}

/* Prints the forecast as JSON and frees the daemon's answer, which may be NULL or a refusal. */
static enum exit_code report_forecast(const struct options *options, cJSON *answer,
                                      enum exit_code result)
{
	static const char *const copied[] = {"voters_heard", "votes_needed", "roles"};
	cJSON *report = cJSON_CreateObject();

	for (size_t i = 0; json_is(answer, "ok") && i < sizeof copied / sizeof *copied; i++)
		(void)cJSON_AddItemToObject(
		    report, copied[i], cJSON_DetachItemFromObjectCaseSensitive(answer, copied[i]));
	if (json_is(answer, "ok"))
		json_bool(report, "survives", result == EXIT_DONE);
	cJSON_Delete(answer);
	return outcome_print(options, report, result);
}

static enum exit_code run_what_if(const struct options *options)
{
	char members[MEMBERS_MAX * NAME_BYTES] = "";
	const struct control_request request = {.action = "what-if", .members = members};
	cJSON *answer = NULL;
	enum exit_code result;

	if (options->operand_count == 0)
		return print_survey(options, false);
	for (int i = 0; i < options->operand_count; i++)
		text_append(members, sizeof members, "%s%s", i > 0 ? "," : "",
		            options->operands[i]);
	result = client_fetch(options, &request, &answer);
	if (result == EXIT_DONE)
		result = json_is(answer, "ok")
		             ? judge_forecast(answer)
		             : command_fail(options, "%s", json_string(answer, "error", "?"));
	if (options->json)
		return report_forecast(options, answer, result);
	if (json_is(answer, "ok"))
		print_forecast(answer);
	cJSON_Delete(answer);
	return result;
}

const struct subcommand command_quorum = {
    .name = "quorum",
    .options = {&option_json, CLIENT_OPTIONS},
    .run = run_quorum,
    .summary = "show the votes, and which failures the cluster would survive",
    .details = "Exit code 0: the cluster survives the failure of any one member; 6: there is a "
	       "quorum, but some member's failure would cause an outage; 3: there is no quorum.",
};

const struct subcommand command_what_if = {
    .name = "what-if",
    .operands = "[MEMBER...]",
    .most = OPERANDS_MAX,
    .options = {&option_json, CLIENT_OPTIONS},
    .run = run_what_if,
    .summary = "show where each role would be if some members failed",
    .details = "Changes nothing. Exit code 0: every wanted role would be up; 3: some would be "
	       "down.\nWithout MEMBER, shows the failure of each member, with the exit codes of "
	       "`failoverd quorum`.",
};
