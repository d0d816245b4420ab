/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each member's steps of `config add-role`. A service's saved settings are kept beside the
 * configuration, where only an administrator can write, and never leave the host.
 */
#include "tools/config/role/node.h"

#include <ctype.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "config/text.h"
#include "config/value.h"
#include "daemon/base/json.h"
#include "daemon/io/wait.h"
#include "daemon/main/host.h"
#include "daemon/platform/process.h"
#include "daemon/platform/service_manager.h"
#include "daemon/platform/service_undo.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/config/role/sections.h"
#include "tools/config/role/survey.h"

enum { QUESTION_BYTES = 4096, SAVED_MAX = 64, POLL_MS = 200, PRIVATE = 0600 };
constexpr size_t PROBES_BYTES = CONFIG_RESOURCE_PROBES_MAX * sizeof(struct role_probe_text);

struct step {
	const struct options *options;
	const char *role;
	/* whether undo starts the service; if that is unknown, the saved settings decide */
	struct optional_bool ran;
	char unit[CONFIG_UNIT_BYTES];
	char path[FILE_PATH_BYTES]; /* the file with the saved settings */
	/* The file with the role's probes. A repeated command has to write the same sections, and a
	 * stopped service does not show its ports. */
	char probes_path[FILE_PATH_BYTES];
	char probes[PROBES_BYTES]; /* as the value of --probe */
	size_t count;
	struct service_saved saved[SAVED_MAX];
	struct error error;
};

/* Builds the path of the file with the saved settings. A service name may have any length and any
 * character, so the file is named by a digest, which is the same for all spellings and aliases. */
static enum code name_file(char path[FILE_PATH_BYTES], const char *config, const char *kind,
                           const char *unit, struct error *error)
{
	struct found_service found;

	if (survey_service(unit, &found, &(struct error){0}) != CODE_OK)
		(void)snprintf(found.unit, sizeof found.unit, "%s", unit);
	for (char *letter = found.unit; *letter != '\0'; letter++)
		*letter = (char)tolower((unsigned char)*letter);
	if (snprintf(path, FILE_PATH_BYTES, "%s.%s-%016" PRIx64, config, kind,
	             name_id(found.unit)) >= FILE_PATH_BYTES)
		return error_set(error, CODE_TOO_LARGE,
		                 "cannot back up the service's settings: the path of the "
		                 "configuration file is too long");
	return CODE_OK;
}

bool role_step_has_saved(const char *config, const char *unit)
{
	char path[FILE_PATH_BYTES];

	return name_file(path, config, "undo", unit, &(struct error){0}) == CODE_OK &&
	       file_exists(path);
}

/* --- fix and stop */

static void save(struct step *step, const char *service)
{
	for (size_t i = 0; i < step->count; i++)
		if (strcmp(step->saved[i].name, service) == 0)
			return;
	if (step->error.code != CODE_OK)
		return;
	if (step->count == SAVED_MAX)
		(void)error_set(&step->error, CODE_TOO_LARGE,
		                "the start settings of more than %d services "
		                "would have to be changed",
		                SAVED_MAX);
	else
		(void)services_save(service, &step->saved[step->count++], &step->error);
}

static void save_changed(void *context, const struct service_change *change)
{
	save(context, change->service);
}

static void print_nothing(const char *service, const char *how)
{
	(void)service, (void)how;
}

/* Saves the service's settings and keeps the host from starting it. Settings that an interrupted
 * command has saved are the original ones, so they are kept. */
static enum code fix(struct step *step)
{
	struct error *error = &step->error;

	if (!file_exists(step->path)) {
		if (services_plan(step->unit, save_changed, step, error) == CODE_OK)
			save(step, service_title(step->unit).text);
		if (error->code != CODE_OK ||
		    file_create(step->path, PRIVATE, (const uint8_t *)step->saved,
		                step->count * sizeof *step->saved, error) != CODE_OK)
			return error->code;
	}
	file_remove(step->probes_path);
	TRY(file_create(step->probes_path, PRIVATE, (const uint8_t *)step->probes,
	                strlen(step->probes), error));
	return services_fix(step->unit, print_nothing, error);
}

/* Sets *is_managed if a role of this host's file has the service: another command was faster, or
 * this member has not gone back. Then the service is the daemon's, and must be left alone. */
static void find_manager(const struct step *step, bool *is_managed)
{
	struct options quiet = *step->options;
	struct host *host = NULL;

	quiet.only_errors = true;
	*is_managed = false;
	if (host_open(&host, &quiet) == EXIT_DONE)
		for (unsigned i = 0; i < host->config.resource_count; i++)
			*is_managed |= strcasecmp(host->config.resources[i].unit, step->unit) == 0;
	host_close(host);
}

static enum code stop(struct step *step)
{
	const struct instant end = wait_deadline(step->options->timeout);
	struct service_manager *manager = NULL;
	struct found_service found;
	bool is_managed;
	enum code code = survey_service(step->unit, &found, &step->error);

	find_manager(step, &is_managed);
	if (code != CODE_OK || !found.runs || is_managed)
		return code;
	code = service_manager_open(&manager, step->unit, &step->error);
	if (code == CODE_OK) {
		service_spare(manager);
		code = service_order(manager, ORDER_STOP, &step->error);
	}
	service_manager_close(manager);
	while (code == CODE_OK &&
	       (code = survey_service(step->unit, &found, &step->error)) == CODE_OK && found.runs)
		if (!wait_again(end, POLL_MS))
			return error_set(
			    &step->error, CODE_TIMEOUT,
			    "service %s still runs although it was asked to stop: stop it by hand",
			    service_title(step->unit).text);
	return code;
}

/* --- undo and keep */

/* Returns false while this node still runs or stops a role that the file no longer has. Releasing
 * that role would stop the service again. */
static bool is_released(const struct step *step)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;

	if (client_status(step->options, &status) != EXIT_DONE)
		return true;
	const struct status_role *role = status_role_named(&status->roles, step->role);
	const struct status_role_node *own = view_node(role, status->self);

	return role->configured || !own->is_present || strcmp(own->phase, "down") == 0;
}

/* Succeeds when the daemon of this node neither runs the service nor would start it. */
static enum code disown(struct step *step)
{
	const struct instant end = wait_deadline(step->options->timeout);
	bool is_managed;

	find_manager(step, &is_managed);
	if (is_managed)
		return error_set(&step->error, CODE_EXISTS,
		                 "the configuration of this node still has a role with service %s, "
		                 "so only the daemon may start it",
		                 service_title(step->unit).text);
	while (!is_released(step))
		if (!wait_again(end, POLL_MS))
			return error_set(&step->error, CODE_TIMEOUT,
			                 "timed out: role %s is still being stopped on this node",
			                 step->role);
	return CODE_OK;
}

static enum code keep(struct step *step)
{
	file_remove(step->probes_path);
	file_remove(step->path);
	return CODE_OK;
}

static enum code undo(struct step *step)
{
	size_t length = 0;
	enum code code = file_read(step->path, (uint8_t *)step->saved, sizeof step->saved, &length,
	                           &step->error);

	if (code != CODE_OK)
		return code == CODE_NOT_FOUND ? CODE_OK : code;
	if (disown(step) != CODE_OK)
		return step->error.code;
	for (size_t i = 0; i < length / sizeof *step->saved; i++) {
		struct service_saved *saved = &step->saved[i];

		if (step->ran.is_known && strncasecmp(saved->name, service_title(step->unit).text,
		                                      sizeof saved->name) == 0)
			saved->runs = step->ran.value;
		if (services_restore(saved, &step->error) != CODE_OK)
			code = step->error.code;
	}
	return code == CODE_OK ? keep(step) : code;
}

/* --- who answers */

void role_step_address(cJSON *question, const struct config_member *member)
{
	cJSON *keys = cJSON_AddArrayToObject(question, "keys");
	uint8_t nonce[16];
	char text[KEY_TEXT_BYTES];

	for (uint8_t i = 0; i < member->key_count; i++) {
		key_format(&member->keys[i], text);
		(void)cJSON_AddItemToArray(keys, cJSON_CreateString(text));
	}
	randombytes_buf(nonce, sizeof nonce);
	json_text(question, "nonce", sodium_bin2hex(text, sizeof text, nonce, sizeof nonce), true);
}

/* Returns the bytes that are signed. They are a hash with its own purpose, so that no question can
 * obtain the signature of a statement of the protocol. */
static struct symmetric_key digest_answer(const struct role_question *question, const char *answer)
{
	static const char purpose[] = "failoverd role-step";
	const char *nonce = question->nonce;
	const struct symmetric_key key =
	    auth_hash((const uint8_t[AUTH_KEY_BYTES]){0}, purpose, nonce, strlen(nonce));

	return auth_hash(key.bytes, purpose, answer, strlen(answer));
}

bool role_step_is_signed(const struct role_question *question, const char *answer,
                         const char *signature, const struct config_member *member)
{
	const struct symmetric_key digest = digest_answer(question, answer);
	uint8_t bytes[AUTH_SIGNATURE_BYTES];
	size_t length = 0;

	if (sodium_hex2bin(bytes, sizeof bytes, signature, strcspn(signature, "\r\n"), NULL,
	                   &length, NULL) != 0 ||
	    length != sizeof bytes)
		return false;
	for (uint8_t i = 0; i < member->key_count; i++)
		if (auth_verify(digest.bytes, sizeof digest.bytes, &member->keys[i], bytes))
			return true;
	return false;
}

static void print_signed(const struct role_question *question, const char *answer,
                         const struct host *host)
{
	const struct symmetric_key digest = digest_answer(question, answer);
	uint8_t bytes[AUTH_SIGNATURE_BYTES];
	char text[2 * sizeof bytes + 1];

	auth_sign(digest.bytes, sizeof digest.bytes, host->secret, bytes);
	(void)printf(ANSWER_STEP "%s\n" ANSWER_SIGNATURE "%s\n", answer,
	             sodium_bin2hex(text, sizeof text, bytes, sizeof bytes));
}

/* Prints a message and returns false if the question is meant for another member. The questions of
 * 0.10.0 name no keys. */
static bool is_addressed(const struct role_question *question, const struct host *host)
{
	char key[KEY_TEXT_BYTES], name[UV_MAXHOSTNAMESIZE] = "";

	key_format(&host->public, key);
	if (question->keys.count == 0 || text_list_has(&question->keys, key))
		return true;
	(void)uv_os_gethostname(name, &(size_t){sizeof name});
	(void)fprintf(stderr,
	              "the login has reached the wrong host: %s does not have that member's key; "
	              "correct the login command, or the name that it uses\n",
	              name);
	return false;
}

/* --- the command */

static const struct action {
	const char *name;
	enum code (*run)(struct step *step); /* NULL for the survey */
} actions[] = {{"survey", NULL},   {"fix", fix},   {"stop", stop},
               {"disown", disown}, {"undo", undo}, {"keep", keep}};

static enum code prepare(struct step *step, const struct role_question *question)
{
	const enum code code = new_role_read_unit(question->unit, step->unit, &step->error);

	step->role = question->role;
	step->ran = question->ran;
	for (size_t i = 0; i < question->probes.count; i++)
		text_append_item(step->probes, sizeof step->probes, ",", question->probes.at[i]);
	if (question->probes.count == 0)
		text_append(step->probes, sizeof step->probes, "none");
	TRY(code);
	TRY(name_file(step->path, step->options->config, "undo", step->unit, &step->error));
	return name_file(step->probes_path, step->options->config, "probes", step->unit,
	                 &step->error);
}

static cJSON *survey(const struct options *options, const struct role_question *question)
{
	char path[FILE_PATH_BYTES], saved[PROBES_BYTES] = "";
	struct error error;
	size_t length = 0;
	const bool has_saved =
	    role_step_has_saved(options->config, question->unit) &&
	    name_file(path, options->config, "probes", question->unit, &error) == CODE_OK &&
	    file_read(path, (uint8_t *)saved, sizeof saved - 1, &length, &error) == CODE_OK;

	return survey_member(options, question, has_saved ? saved : nullptr);
}

/* Runs the step and returns its answer. On failure, prints a message and returns NULL. */
static cJSON *run_action(const struct options *options, const struct action *action,
                         const struct role_question *question)
{
	if (action->run == NULL)
		return survey(options, question);
	struct step *step = calloc(1, sizeof *step);
	if (step == NULL) {
		(void)fputs("out of memory while handling the settings of the new role's service\n",
		            stderr);
		return NULL;
	}
	step->options = options;
	const bool is_done = prepare(step, question) == CODE_OK && action->run(step) == CODE_OK;
	if (!is_done)
		(void)fprintf(stderr, "%s\n", step->error.text);
	free(step);
	return is_done ? cJSON_CreateObject() : NULL;
}

static enum exit_code run_role_step(const struct options *options)
{
	const struct action *action = actions, *end = actions + sizeof actions / sizeof *actions;
	uint8_t input[QUESTION_BYTES];
	size_t length = 0;
	struct error error;

	while (action < end && strcmp(action->name, options->operands[0]) != 0)
		action++;
	if (action == end)
		return command_misused(
		    options, "unknown step; expected survey, fix, stop, disown, undo or keep");
	if (file_read_input(input, sizeof input, &length, &error) != CODE_OK)
		return command_fail(options, "%s", error.text);
	(void)platform_outlive_readers(true); /* the step must finish if the login breaks */
	[[gnu::cleanup(cleanup_role_question)]] struct role_question *question =
	    role_question_take(cJSON_ParseWithLength((const char *)input, length));
	if (!question->is_present)
		return command_fail(options, "the request from `config add-role` did not arrive on "
		                             "standard input, or is not JSON");
	struct host *host = NULL;
	cJSON *answer = host_open_key(&host, options) == EXIT_DONE && is_addressed(question, host)
	                    ? run_action(options, action, question)
	                    : NULL;
	char *text = answer != NULL ? cJSON_PrintUnformatted(answer) : NULL;
	const enum exit_code result = text != NULL ? EXIT_DONE : EXIT_REFUSED;

	if (text != NULL)
		print_signed(question, text, host);
	host_close(host);
	cJSON_free(text);
	cJSON_Delete(answer);
	return result;
}

const struct subcommand command_role_step = {
    .name = "internal role-step",
    .operands = "STEP",
    .least = 1,
    .most = 1,
    .options = {HOST_OPTIONS, &option_timeout},
    .run = run_role_step,
    .summary = "take one step of `config add-role` on this member",
};
