/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sentences for all verdicts, as tables of templates in which the words in braces are replaced.
 */
#include "daemon/control/verdict_text.h"

#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "proto/base/count.h"
#include "proto/explain/template.h"
#include "proto/policy/request.h"

struct words {
	const char *role, *name, *other, *target, *asked, *why, *copies;
	char limit[SPAN_TEXT_BYTES], duration[SPAN_TEXT_BYTES];
};

static const char *const accepted[REQUEST_KINDS] = {
    [REQUEST_MOVE] = "{role} moves to {target}",
    [REQUEST_STOP] = "{role} is stopped until it is started again",
    [REQUEST_START] = "{role} is started",
    [REQUEST_PAUSE] = "{target} is paused: it acquires no roles until it is resumed",
    [REQUEST_RESUME] = "{target} is resumed: it can acquire roles again",
    [REQUEST_CLEAR] = "the failures of {role} on {target} are cleared: it can be retried there",
    [REQUEST_RESTART] = "{name} was restarted on {target}, and is up",
    [REQUEST_RELOAD] = "{name} was reloaded on {target}",
    [REQUEST_SEED] = "the data on {target} is now the initial data of {role}, from which the other "
		     "nodes replicate",
    [REQUEST_RESEED] = "{role} continues from the copy of its data on {target}",
    [REQUEST_RELOAD_COPY] = "the replicated service of {role} on {target} was reloaded",
    [REQUEST_RESTART_COPY] = "the replicated service of {role} on {target} was restarted",
    [REQUEST_REBUILD_COPY] = "the replica of {role} on {target} was rebuilt",
    [REQUEST_RESEED_BLANK] = "{role} continues from the copy of its data on {target}",
};

static const char *const already[REQUEST_KINDS] = {
    [REQUEST_MOVE] = "{role} is already on {target}",
    [REQUEST_STOP] = "{role} is already stopped",
    [REQUEST_START] = "{role} is already started",
    [REQUEST_PAUSE] = "{target} is already paused",
    [REQUEST_RESUME] = "{target} is not paused",
    [REQUEST_CLEAR] = "{role} has no failures on {target}",
    [REQUEST_SEED] = "{role} is already seeded: its replicated data has a first copy",
    [REQUEST_RESEED] = "the replicated data on {target} is in sync: nothing is lost",
    [REQUEST_RESEED_BLANK] = "the replicated data on {target} is in sync: nothing is lost",
};

static const char role_timeout[] =
    "no answer for {role} within {limit}: no owner or no majority is reachable, or the owner "
    "is still busy with an earlier command; see `failoverd status`. "
    "The command may still have been carried out";
static const char node_timeout[] =
    "{target} did not answer within {limit}; is it running and reachable, and can it write its "
    "state?";

static const char restart_timeout[] = "no result for {name} within {limit}; the command may still "
				      "be under way: see `failoverd status {role}`";

static const char *const timed_out[REQUEST_KINDS] = {
    [REQUEST_MOVE] = role_timeout,        [REQUEST_STOP] = role_timeout,
    [REQUEST_START] = role_timeout,       [REQUEST_PAUSE] = node_timeout,
    [REQUEST_RESUME] = node_timeout,      [REQUEST_CLEAR] = node_timeout,
    [REQUEST_RESTART] = restart_timeout,  [REQUEST_RELOAD] = restart_timeout,
    [REQUEST_MAINTAIN] = restart_timeout,
};

/* The refusals that are the same for every command. Verdicts without an entry are in the tables
 * above. */
static const char *const refused[VERDICTS] = {
    [VERDICT_UNLISTED] = "{target} is not among the nodes of {role}",
    [VERDICT_PAUSED] =
	"{target} is paused; `failoverd resume {target}` first, or choose another node",
    [VERDICT_UNREACHABLE] = "{target} is unreachable from the owner of {role}; nothing was stopped",
    [VERDICT_UNFIT] = "{target} cannot acquire {role}: {why}",
    [VERDICT_MISMATCH] = "{target} has a different definition of {role}; deploy the same "
			 "configuration to both nodes and reload the daemon that has the older one",
    [VERDICT_NO_TARGET] =
	"no other node can acquire {role} now; `failoverd status {role}` shows why",
    [VERDICT_BUSY] = "another command of this kind is in progress; retry when it is done",
    [VERDICT_SUPERSEDED] =
	"this command was superseded: another command was carried out or the owner changed in the "
	"meantime; check `failoverd status` and retry if needed",
    [VERDICT_STOPPED] = "{role} is stopped; `failoverd start {role}` first",
    [VERDICT_NO_OWNER] =
	"no owner of {role} is known here, so it cannot be moved; `failoverd status` shows why",
    [VERDICT_TABLE_FULL] = "too many commands are in progress; retry in a moment",
    [VERDICT_HELD] =
	"{target} keeps {role} without a majority of the voters, which is needed to store this "
	"change; bring the voters back, or shut down the daemon of {target} to stop {role}",
    [VERDICT_FAILED] = "{name} did not come up again on {target}: {why}",
    [VERDICT_NOT_UP] = "{name} is not up on {target}; see `failoverd status {role}`",
    [VERDICT_UNSUPPORTED] = "{name} does not support this command on {target}",
    [VERDICT_DATA_UNSEEN] = "nothing was changed: {target} may have data of {role}, but it is "
			    "unreachable, has a different configuration, or its copy is broken. "
			    "Fix that, or give up its data with --accept-data-loss",
    [VERDICT_DATA_EXISTS] =
	"nothing was changed: {target} has data of {role} from an earlier `failoverd seed`; "
	"`failoverd status` says how to continue from that data",
    [VERDICT_PRIMARY] = "{target} has the primary of {role}, and this command is only for "
			"replicas; move the role first",
    [VERDICT_MAINTENANCE] =
	"{role} is in maintenance, so its replicas are left alone; end the maintenance first",
};

/* The sentences that replace the general ones for restart and reload. */
static const char *const not_restarted[VERDICTS] = {
    [VERDICT_ALREADY] = "nothing was done for {name}",
    [VERDICT_BUSY] = "another restart or reload in {role} is in progress; retry when it is done",
    [VERDICT_SUPERSEDED] = "{role} left its owner, or the daemon there was lost or replaced, "
			   "before the result was known; see `failoverd status {role}`",
    [VERDICT_NO_OWNER] = "no owner of {role} is known here; `failoverd status` shows why",
    [VERDICT_UNSUPPORTED] =
	"nothing was restarted: other roles on {target} use all resources of {role}; `failoverd "
	"restart {why}` restarts that resource for all of those roles",
};
static const char *const not_reloaded[VERDICTS] = {
    [VERDICT_FAILED] = "the reload failed on {target}: {why}",
    [VERDICT_UNSUPPORTED] = "{name} has no way to reload on {target}: see --reload in "
			    "failoverd(8), or restart it without that option",
};

static const char *const not_seeded[VERDICTS] = {
    [VERDICT_FAILED] = "the replication driver on {target} cannot make that node's data the "
		       "initial data of {role}",
    [VERDICT_MISMATCH] = "{role} has no replicated data in the configuration of {target}",
    [VERDICT_SUPERSEDED] = "nothing was changed: {role} has gained an owner or a current copy in "
			   "the meantime; see `failoverd status {role}`",
    [VERDICT_TIMEOUT] = "no result from {target} within {limit}; its replication driver may still "
			"be working on the command: see `failoverd status {role}`",
};

static const char *const refused_for_copy[VERDICTS] = {
    [VERDICT_ALREADY] = "nothing was done to the replicated data of {role} on {target}",
    [VERDICT_UNREACHABLE] =
	"{target} is unreachable; nothing was done to its copy of the data of {role}",
    [VERDICT_MISMATCH] =
	"according to the configuration on {target}, that node keeps no replicated data of {role}",
    [VERDICT_BUSY] =
	"another command for the replicated data on {target} is in progress; retry when it is done",
    [VERDICT_SUPERSEDED] =
	"the result of the command on {target} is not known, because the primary has changed or a "
	"daemon was lost or replaced; see `failoverd status {role}`",
    [VERDICT_NO_OWNER] =
	"{target} is not in contact with a primary of {role}, so its replica is left unchanged",
    [VERDICT_TIMEOUT] = restart_timeout,
    [VERDICT_FAILED] =
	"the replication driver of {role} failed to carry out the command on {target}",
    [VERDICT_NOT_UP] = "the service that holds the replicated data on {target} is not running; see "
		       "`failoverd status {role}`",
    [VERDICT_UNSUPPORTED] =
	"the replication driver on {target} does not support reloading; `failoverd restart {role} "
	"--all-copies` restarts the primary and the replicas instead",
};

static bool is_transient(const struct answer *answer)
{
	return answer->verdict == VERDICT_UNFIT &&
	       condition_row(answer->detail)->effect == BARS_BRIEFLY;
}

bool verdict_passes(const struct answer *answer)
{
	return answer->verdict == VERDICT_TABLE_FULL || is_transient(answer);
}

/* Returns NULL if the copies of replicated data do not explain the answer. */
static const char *template_of_copies(const struct answer *answer, const struct answer_about *about)
{
	const enum verdict verdict = answer->verdict;

	if (about->kind == REQUEST_RESTART_COPY && verdict == VERDICT_ACCEPTED &&
	    answer->detail != 0)
		return "the replica of {role} on {target} was restarted, but has kept the old "
		       "value of a setting that the primary must change first";
	if (verdict == VERDICT_UNSUPPORTED && answer->detail == REFUSAL_WITNESS)
		return "nothing was changed: {target} does not take this command from a witness, "
		       "because it can discard data or start a second copy; run it on a node";
	if (verdict == VERDICT_DATA_EXISTS && answer->detail == REFUSAL_USER_DATA)
		return "nothing was changed: {target} may have user data, which this seed would "
		       "replace. Seed that node, or give up its data: `failoverd seed {role} "
		       "{asked} --accept-data-loss`";
	if (verdict == VERDICT_DATA_EXISTS && answer->detail == REFUSAL_BLANK)
		return "nothing was changed: {target} has only a new installation, as after a "
		       "failed "
		       "upgrade or restore. Complete that, or begin {role} without any data: "
		       "`failoverd move {role} {target} --accept-data-loss --force`";
	if (request_is_for_copy(about->kind))
		return refused_for_copy[verdict];
	if (about->outage != NULL && verdict == VERDICT_NO_OWNER)
		return about->is_seeded ? "{role} {copies}; --accept-data-loss continues from the "
		                          "data on a node that you name"
		                        : "{role} {copies}";
	if (about->behind == NULL || about->behind[0] == '\0')
		return NULL;
	if (verdict == VERDICT_NO_TARGET)
		return "no other node can acquire {role} now: {copies}";
	if (verdict == VERDICT_UNFIT && answer->detail == CONDITION_STALE)
		return "{role} stays where it is: the replica on {target} is {copies}";
	if (verdict == VERDICT_TIMEOUT && about->target != NO_MEMBER)
		return "{role} has not moved within {limit}: the replica on {target} is {copies}";
	return NULL;
}

/* Returns the template for a maintenance command, or NULL if the one for a restart applies. The
 * answer's detail says how much of the role was in maintenance before. */
static const char *template_of_maintenance(const struct answer *answer,
                                           const struct answer_about *about)
{
	if (answer->verdict == VERDICT_MISMATCH)
		return "{target} has a different configuration, which may lack {name}; run this "
		       "command on that node";
	if (answer->verdict != VERDICT_ACCEPTED)
		return NULL;
	if (about->duration.ns > 0)
		return "in maintenance: failures of {name} are ignored for {duration}";
	if (answer->detail == MAINTAINED_NOTHING)
		return "{name} is not in maintenance";
	if (about->resource == NULL && answer->detail == MAINTAINED_RESOURCES)
		return "{name} is not itself in maintenance; `failoverd status {role}` shows which "
		       "of its resources are";
	if (about->resource != NULL && answer->detail == MAINTAINED_ROLE)
		return "resource {name} is not itself in maintenance now; `failoverd status "
		       "{role}` shows whether its role {role} still is";
	return about->resource == NULL ? "the maintenance of {name} ends now"
	                               : "{name} is not in maintenance now";
}

static const char *template_of(enum verdict verdict, const struct answer_about *about)
{
	const enum request_kind kind = about->kind;
	const bool follows = about->constraint.kind == CONSTRAINT_WITH;

	if (verdict == VERDICT_NO_OWNER && about->lacks_quorum)
		return "no quorum here, so nothing can be done for {role}: start or reconnect the "
		       "other voters; if they are lost, see `failoverd help force-quorum`";
	if (kind == REQUEST_RELOAD && not_reloaded[verdict] != NULL)
		return not_reloaded[verdict];
	if (request_is_for_resources(kind) && not_restarted[verdict] != NULL)
		return not_restarted[verdict];
	if (request_is_seed(kind) && not_seeded[verdict] != NULL)
		return not_seeded[verdict];
	if (kind == REQUEST_CLEAR && about->resource != NULL &&
	    (verdict == VERDICT_ACCEPTED || verdict == VERDICT_ALREADY))
		return "the failures of {role} on {target} are cleared: {name} is being retried";
	if ((kind == REQUEST_PAUSE || kind == REQUEST_RESUME) && verdict == VERDICT_UNFIT)
		return "{target} cannot write its state to disk; nothing was changed";
	if (follows && (verdict == VERDICT_UNFIT || verdict == VERDICT_NO_TARGET))
		return "{role} must run with {other} and cannot move alone: `failoverd move "
		       "{other}` moves both";
	if (verdict == VERDICT_ALREADY && kind == REQUEST_START && about->is_unowned)
		return "{role} is already started, but has no owner; `failoverd status {role}` "
		       "shows why";
	if (verdict == VERDICT_ACCEPTED)
		return accepted[kind];
	if (verdict == VERDICT_ALREADY)
		return already[kind];
	if (verdict == VERDICT_TIMEOUT)
		return timed_out[kind];
	return refused[verdict];
}

static void expand(const char *template, const struct words *words, char out[ANSWER_TEXT_BYTES])
{
	const struct template_part parts[] = {
	    {"{role}", words->role},
	    {"{other}", words->other},
	    {"{target}", words->target},
	    {"{why}", words->why},
	    {"{limit}", words->limit},
	    {"{name}", words->name},
	    {"{copies}", words->copies != nullptr ? words->copies : ""},
	    {"{duration}", words->duration},
	    {"{asked}", words->asked},
	};

	template_expand(template, parts, COUNT_OF(parts), out, ANSWER_TEXT_BYTES);
}

void verdict_text(const struct setup *setup, const struct answer_about *about,
                  const struct answer *answer, char out[ANSWER_TEXT_BYTES])
{
	bool of_node = about->kind == REQUEST_PAUSE || about->kind == REQUEST_RESUME;
	uint8_t target = answer->target != 0 ? setup_member_of(setup, answer->target) : NO_MEMBER;
	uint8_t why = answer->detail < CONDITION_EFFECTS ? answer->detail : CONDITION_NONE;
	char constraint[CONSTRAINT_TEXT_BYTES];
	struct words words = {
	    .role = of_node ? "" : setup->roles[about->role].name,
	    .other = setup->roles[about->constraint.role].name,
	    .why = condition_refusal(why),
	    .copies = about->outage != NULL ? about->outage : about->behind,
	};
	const char *template = about->kind == REQUEST_MAINTAIN
	                           ? template_of_maintenance(answer, about)
	                           : template_of_copies(answer, about);

	if (about->removed[0] != '\0')
		words.role = about->removed;
	constraint_text(setup, about->constraint, constraint);
	if (why == CONDITION_CONSTRAINT && constraint[0] != '\0')
		words.why = constraint;
	if ((why == CONDITION_RESOURCE || why == CONDITION_FOLLOW || why == CONDITION_DIFFERS) &&
	    about->lack != NULL)
		words.why = about->lack;
	if (answer->verdict == VERDICT_FAILED)
		words.why = about->cause != NULL && about->cause[0] != '\0'
		                ? about->cause
		                : "see the log on that node";
	if (answer->verdict == VERDICT_UNSUPPORTED)
		words.why = about->first != NULL ? about->first : "RESOURCE";
	words.name = about->resource != NULL ? about->resource : words.role;
	if (target == NO_MEMBER)
		target = about->target;
	words.target = target == NO_MEMBER ? "another node" : setup->members[target].name;
	words.asked = about->target == NO_MEMBER ? "NODE" : setup->members[about->target].name;
	span_text(about->limit, words.limit);
	span_text(about->duration, words.duration);
	expand(template != NULL ? template : template_of(answer->verdict, about), &words, out);
}
