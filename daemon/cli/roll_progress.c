/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One JSON object. The directory belongs to the user of the daemon, who could change the file: so
 * nothing in it is run, and the worst it can do is to have members left out.
 */
#include "daemon/cli/roll_progress.h"

#include <cjson/cJSON.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/client.h"
#include "daemon/cli/view_values.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/self.h"

enum {
	FORMAT = 1,
	/* More than sixteen names take. */
	FILE_BYTES = 4096,
	/* Who types the same command days later wants it on all members again. */
	FRESH_S = 24 * 3600,
};

static const char *const steps[ROLL_STEPS] = {
    [ROLL_DRAIN] = "drain", [ROLL_COMMAND] = "command", [ROLL_SETTLE] = "settle"};

static int64_t seconds_now(void)
{
	uv_timeval64_t now = {0};

	(void)uv_gettimeofday(&now);
	return now.tv_sec;
}

static void digest_plan(const struct options *options, char members[MEMBERS_MAX][NAME_BYTES],
                        unsigned count, char out[ROLL_DIGEST_BYTES])
{
	uint8_t digest[(ROLL_DIGEST_BYTES - 1) / 2];
	crypto_generichash_state state;

	(void)crypto_generichash_init(&state, NULL, 0, sizeof digest);
	for (int i = 0; i < options->operand_count; i++)
		(void)crypto_generichash_update(&state, (const uint8_t *)options->operands[i],
		                                strlen(options->operands[i]) + 1);
	/* No word of a command is empty and then a name. */
	(void)crypto_generichash_update(&state, (const uint8_t *)"", 1);
	for (unsigned i = 0; i < count; i++)
		(void)crypto_generichash_update(&state, (const uint8_t *)members[i],
		                                strlen(members[i]) + 1);
	(void)crypto_generichash_final(&state, digest, sizeof digest);
	(void)sodium_bin2hex(out, ROLL_DIGEST_BYTES, digest, sizeof digest);
}

static void name_boot(char out[ROLL_DIGEST_BYTES])
{
	struct boot boot;

	out[0] = '\0';
	if (platform_boot(&boot, NULL) == CODE_OK)
		(void)sodium_bin2hex(out, ROLL_DIGEST_BYTES, boot.bytes, sizeof boot.bytes);
}

/* False: it is damaged, or of another version. */
static bool take(struct roll_progress *progress, const cJSON *json)
{
	const char *word = view_text(json, "step", "");
	unsigned step = 0;
	const cJSON *name;

	if (view_number(json, "format") != FORMAT)
		return false;
	while (step < ROLL_STEPS && strcmp(steps[step], word) != 0)
		step++;
	if (step == ROLL_STEPS)
		return false;
	progress->step = (enum roll_step)step;
	(void)snprintf(progress->turn, sizeof progress->turn, "%s", view_text(json, "turn", ""));
	cJSON_ArrayForEach(name, view_get(json, "done"))
	{
		if (!cJSON_IsString(name) || progress->done_count == MEMBERS_MAX)
			return false;
		(void)snprintf(progress->done[progress->done_count++], NAME_BYTES, "%s",
		               name->valuestring);
	}
	return true;
}

/* NULL: it can be continued. */
static const char *why_not(const struct roll_progress *progress, const cJSON *json, bool is_whole)
{
	const double age_s = (double)seconds_now() - view_number(json, "at");

	if (!is_whole)
		return "it is damaged, or of another version";
	if (strcmp(view_text(json, "plan", ""), progress->plan) != 0)
		return "it had another command or other members";
	/* A host without a clock of its own begins in the past. */
	return age_s < FRESH_S ? NULL : "it is more than 24 hours old";
}

static void forget(struct roll_progress *progress, const char *why)
{
	(void)fprintf(stderr,
	              "failoverd: roll: starting over instead of continuing the roll in %s: %s\n",
	              progress->path, why);
	if (progress->turn[0] != '\0')
		(void)fprintf(stderr, "failoverd: roll: %s may still be paused since then\n",
		              progress->turn);
	progress->done_count = 0;
	progress->turn[0] = '\0';
	progress->step = ROLL_DRAIN;
}

enum code roll_progress_read(struct roll_progress *progress, const struct options *options,
                             char members[MEMBERS_MAX][NAME_BYTES], unsigned count,
                             struct error *error)
{
	char text[FILE_BYTES + 1];
	size_t length = 0;
	enum code code;

	*progress = (struct roll_progress){0};
	if (sodium_init() < 0)
		return error_set(error, CODE_SYSTEM, "libsodium does not start on this host");
	digest_plan(options, members, count, progress->plan);
	name_boot(progress->boot);
	code = file_path(progress->path, options->state_dir, "roll", error);
	if (code == CODE_OK)
		code = file_read_own(progress->path, (uint8_t *)text, FILE_BYTES, &length, error);
	if (code == CODE_NOT_FOUND)
		return CODE_OK;
	if (code != CODE_OK && code != CODE_TOO_LARGE)
		return code;
	text[length] = '\0';
	cJSON *json = client_parse(text);
	const char *why = why_not(progress, json, take(progress, json));

	progress->has_rebooted =
	    progress->boot[0] != '\0' && strcmp(view_text(json, "boot", ""), progress->boot) != 0;
	cJSON_Delete(json);
	if (why != NULL)
		forget(progress, why);
	return CODE_OK;
}

bool roll_progress_is_done(const struct roll_progress *progress, const char *member)
{
	for (unsigned i = 0; i < progress->done_count; i++)
		if (strcmp(progress->done[i], member) == 0)
			return true;
	return false;
}

static enum code write_progress(const struct roll_progress *progress, struct error *error)
{
	cJSON *json = cJSON_CreateObject();
	cJSON *done = cJSON_AddArrayToObject(json, "done");

	(void)cJSON_AddNumberToObject(json, "format", FORMAT);
	(void)cJSON_AddStringToObject(json, "plan", progress->plan);
	(void)cJSON_AddStringToObject(json, "boot", progress->boot);
	(void)cJSON_AddNumberToObject(json, "at", (double)seconds_now());
	(void)cJSON_AddStringToObject(json, "turn", progress->turn);
	(void)cJSON_AddStringToObject(json, "step", steps[progress->step]);
	for (unsigned i = 0; i < progress->done_count; i++)
		(void)cJSON_AddItemToArray(done, cJSON_CreateString(progress->done[i]));
	char *text = cJSON_PrintUnformatted(json);

	cJSON_Delete(json);
	if (text == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	const enum code code =
	    file_replace(progress->path, (const uint8_t *)text, strlen(text), error);

	cJSON_free(text);
	return code;
}

enum code roll_progress_begin(struct roll_progress *progress, const char *member,
                              enum roll_step step, struct error *error)
{
	(void)snprintf(progress->turn, sizeof progress->turn, "%s", member);
	progress->step = step;
	return write_progress(progress, error);
}

enum code roll_progress_finish(struct roll_progress *progress, struct error *error)
{
	if (progress->done_count < MEMBERS_MAX)
		(void)snprintf(progress->done[progress->done_count++], NAME_BYTES, "%s",
		               progress->turn);
	progress->turn[0] = '\0';
	progress->step = ROLL_DRAIN;
	return write_progress(progress, error);
}

enum code roll_progress_abandon(struct roll_progress *progress, struct error *error)
{
	progress->turn[0] = '\0';
	if (progress->done_count > 0)
		return write_progress(progress, error);
	roll_progress_end(progress);
	return CODE_OK;
}

void roll_progress_end(const struct roll_progress *progress)
{
	static const char *const suffixes[] = {"", ".old"};

	for (unsigned i = 0; i < sizeof suffixes / sizeof suffixes[0]; i++) {
		char path[FILE_PATH_BYTES + 4];

		(void)snprintf(path, sizeof path, "%s%s", progress->path, suffixes[i]);
		file_remove(path);
	}
}
