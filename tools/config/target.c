/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Other members are reached through the operator's command, this host directly.
 */
#include "tools/config/target.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/print.h"
#include "config/text.h"
#include "daemon/io/file.h"
#include "daemon/io/wait.h"
#include "tools/client/gather.h"
#include "tools/client/transport.h"
#include "tools/client/turns.h"
#include "tools/config/member.h"
#include "tools/facts_types.h"

enum { ASK_AGAIN_MS = 200, FIXED_WORDS = 6, MORE_WORDS = 7 };

struct talk {
	struct buffer output, problems;
	int code;
};

static void talk_end(struct talk *talk)
{
	buffer_clear(&talk->output);
	buffer_clear(&talk->problems);
}

/* Fills in the words that follow the digest, MORE_WORDS at most. */
static void add_words(const struct target_context *context, const struct target *target,
                      const char *action, const char **more)
{
	const bool is_receive = strcmp(action, "receive") == 0;

	if (strcmp(action, "discard") == 0)
		return;
	if (is_receive && (context->is_private || file_is_private(context->options->config)))
		*more++ = RECEIVE_PRIVATE;
	if (is_receive && context->is_forced)
		*more++ = "--force";
	if (!is_receive && context->is_back)
		*more++ = SWITCH_BACK;
	if (context->replaces != NULL) {
		*more++ = "--replaces";
		*more++ = context->replaces;
	}
	if (!is_receive || context->new_service == NULL)
		return;
	*more++ = "--new-service";
	*more++ = context->new_service;
	if (turns_is_listed(context->unfixed, target->name))
		*more = "--unfixed";
}

/* Runs `failoverd internal ACTION` on the member. `digest` is NULL if the action has no operands.
 * The step may take `limits` times --timeout. */
static void ask(const struct target_context *context, const struct target *target,
                const char *action, const char *digest, int limits, struct talk *talk)
{
	char timeout[SPAN_TEXT_BYTES];
	const bool has_input = strcmp(action, "receive") == 0;
	const char *words[FIXED_WORDS + MORE_WORDS + 1] = {"failoverd", "internal", action,
	                                                   "--timeout", timeout,    digest};
	const struct transport_pipes pipes = {.input = has_input ? context->version->text : NULL,
	                                      .length = has_input ? context->version->length : 0,
	                                      .output = &talk->output,
	                                      .problems = &talk->problems};
	const struct span limit = span_times(context->options->timeout, limits);

	add_words(context, target, action, words + FIXED_WORDS);
	span_text(context->options->timeout, timeout);
	*talk = (struct talk){0};
	talk->code = reach_run(context->reach, target->name, words, &pipes, limit);
}

/* Returns the rest of the output line that starts with `word`, or NULL. */
static const char *find_answer(const struct talk *talk, const char *word)
{
	const char *line = talk->output.text;

	while (line != NULL && strncmp(line, word, strlen(word)) != 0) {
		line = strchr(line, '\n');
		line = line == NULL ? NULL : line + 1;
	}
	return line == NULL ? NULL : line + strlen(word);
}

static bool has_answered(const struct target_context *context, const struct talk *talk,
                         const char *word)
{
	const char *digest = find_answer(talk, word), *expected = context->version->digest;

	return digest != NULL && strncmp(digest, expected, strlen(expected)) == 0;
}

static void print_failure(const struct target_context *context, const struct target *target,
                          const char *what, const struct talk *talk)
{
	if (context->problems != NULL)
		buffer_add(context->problems, "%s: %s: %s\n", target->name, what,
		           talk->problems.text != NULL ? talk->problems.text : "no answer");
	transport_print(stderr, target->name, talk->problems.text, '\0');
	(void)fprintf(stderr, "%s: %s", target->name, what);
	if (talk->code > 0)
		(void)fprintf(stderr, ": exit code %d", talk->code);
	else if (talk->code == 0)
		(void)fputs(
		    ": the remote command succeeded, but failoverd did not answer there; the "
		    "command after -- has to run its further arguments on that member, as ssh does",
		    stderr);
	(void)fputc('\n', stderr);
}

bool target_stage(const struct target_context *context, struct target *target)
{
	struct talk talk;

	ask(context, target, "receive", context->version->digest, 1, &talk);
	if (talk.code == 0 && has_answered(context, &talk, ANSWER_STAGED)) {
		const char *rest = strchr(find_answer(&talk, ANSWER_STAGED), '\n');

		target->state = TARGET_STAGED;
		if (!context->is_quiet) {
			(void)printf("%s: accepts it\n", target->name);
			/* Print the member's changes. Lines about settings, which start with "[",
			 * are the same on all members, and are printed only for this host. */
			transport_print(stdout, target->name, rest == NULL ? "" : rest + 1,
			                target->is_self && context->new_service == NULL ? '\0'
			                                                                : '[');
		}
	} else {
		print_failure(context, target, "not accepted", &talk);
	}
	(void)fflush(stdout);
	talk_end(&talk);
	return target->state == TARGET_STAGED;
}

void target_discard(const struct target_context *context, struct target *target)
{
	struct talk talk;

	if (target->state != TARGET_STAGED)
		return;
	/* Ask the member to remove its staged file, and ignore a failure: the next file that is
	 * sent there replaces it. */
	ask(context, target, "discard", context->replaces != NULL ? context->version->digest : NULL,
	    1, &talk);
	target->state = TARGET_UNCHANGED;
	talk_end(&talk);
}

/* --- switch */

bool target_uses(const struct target_context *context, const struct target *target, uint64_t digest)
{
	const struct gather_question question = {"config", "facts", target->name,
	                                         context->options->timeout};
	char text[DIGEST_TEXT_BYTES];
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *found = nullptr;

	(void)snprintf(text, sizeof text, "%016" PRIx64, digest);
	if (gather(context->options, &question, &found) != EXIT_DONE)
		return false;
	[[gnu::cleanup(cleanup_facts)]] struct facts *facts =
	    facts_read(gathered_member_named(&found->members, target->name)->document);

	return strcmp(facts->config, text) == 0;
}

/* Waits until the member reports the new configuration over the cluster network, which also proves
 * that it and this host hear each other. */
static bool wait_until_used(const struct target_context *context, const struct target *target)
{
	const struct instant end = wait_deadline(context->options->timeout);

	do {
		if (target_uses(context, target, context->config_digest))
			return true;
	} while (wait_again(end, ASK_AGAIN_MS));
	(void)fprintf(stderr,
	              "%s: switched its configuration, but has not confirmed that to the local "
	              "daemon; see `failoverd status %s`\n",
	              target->name, target->name);
	return false;
}

static enum target_answer read_answer(const struct target_context *context, struct target *target,
                                      const struct talk *talk)
{
	const char *why = find_answer(talk, ANSWER_WAITS);

	if (talk->code == 0 && has_answered(context, talk, ANSWER_SWITCHED))
		target->state = TARGET_SWITCHED;
	else if (talk->code == 0 && has_answered(context, talk, ANSWER_INSTALLED))
		target->state = TARGET_INSTALLED;
	else if (why != NULL) {
		(void)snprintf(target->why, sizeof target->why, "%.*s", (int)strcspn(why, "\n"),
		               why);
		plain_make(target->why);
		return TARGET_WAITS;
	} else {
		/* The member still has only staged the file if it refused explicitly. Otherwise its
		 * state is unknown: the connection broke, and the switch may still be running. */
		target->state = talk->code == EXIT_REFUSED || talk->code == EXIT_CONFIG
		                    ? TARGET_STAGED
		                    : TARGET_UNKNOWN;
		print_failure(context, target, "not switched", talk);
		return TARGET_FAILED;
	}
	return TARGET_DONE;
}

enum target_answer target_switch(const struct target_context *context, struct target *target)
{
	struct talk talk;

	/* Allow the switch three times --timeout. The member queries its daemon and waits for the
	 * new daemon, up to --timeout for each, and interrupting it would leave its state
	 * unknown. */
	ask(context, target, "switch", context->version->digest, 3, &talk);
	enum target_answer answer = read_answer(context, target, &talk);
	if (answer == TARGET_DONE && target->state == TARGET_SWITCHED && target->is_known &&
	    !wait_until_used(context, target))
		answer = TARGET_FAILED;
	if (answer == TARGET_DONE && context->is_back && context->replaces != NULL)
		(void)printf("%s: has gone back to the previous configuration\n", target->name);
	else if (answer == TARGET_DONE)
		(void)printf("%s: %s\n", target->name,
		             target->state == TARGET_SWITCHED
		                 ? "uses the new configuration"
		                 : "has the new configuration; no daemon runs there");
	(void)fflush(stdout);
	talk_end(&talk);
	return answer;
}
