/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A variable is left out of a permit's digest only if it is known to be harmless. If the worker
 * adds, changes or omits any other variable, the result is a permit that was never issued.
 */
#include "daemon/privsep/permit.h"

#include <sodium.h>
#include <string.h>

#include "daemon/resource/kinds/service_action.h"
#include "daemon/resource/kinds/service_dependencies.h"

#define NUMBER "0123456789-"
#define WORD   NUMBER "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_.@+"

/* The variables whose values the worker may choose, each with its allowed characters; NULL allows
 * all. */
static const struct {
	const char *name, *characters;
} reason_variables[] = {
    {"FAILOVERD_CAUSE", WORD},
    {"FAILOVERD_CAUSE_TEXT", NULL},
    {"FAILOVERD_CLUSTER", WORD},
    {"FAILOVERD_DATA_ID", WORD},
    {"FAILOVERD_EPOCH", NUMBER},
    {"FAILOVERD_EVENT", WORD},
    {"FAILOVERD_MAY_REWIND", WORD},
    {"FAILOVERD_MEMBER", WORD},
    {"FAILOVERD_NODE", WORD},
    {"FAILOVERD_PENALTY", NUMBER},
    {"FAILOVERD_POSITION", NUMBER},
    {"FAILOVERD_PREVIOUS_OWNER", WORD},
    {"FAILOVERD_PRIMARY", WORD},
    {"FAILOVERD_REASON", WORD},
    {"FAILOVERD_RESIDENT", WORD},
    {"FAILOVERD_RESOURCE", WORD},
    {"FAILOVERD_ROLE", WORD},
    {"FAILOVERD_SECRET", "0123456789abcdef"},
    {"FAILOVERD_STATE_ID", WORD},
    {"FAILOVERD_TEXT", NULL},
    {"FAILOVERD_TIME", NUMBER},
    {"FAILOVERD_UNFENCING", NUMBER},
    {"FAILOVERD_WAIT_FOR", WORD ","},
    {MANAGED_VARIABLE, WORD},
    {SERVICE_COVERED_VARIABLE, NUMBER},
    {SERVICE_DUE_VARIABLE, NUMBER},
    {SERVICE_GRACE_VARIABLE, NUMBER},
    {SERVICE_KILL_VARIABLE, NUMBER},
    {SERVICE_RESERVE_VARIABLE, NUMBER},
    {SERVICE_SINGLE_VARIABLE, NUMBER},
    {"NOTIFY_SOCKET", NULL},
    {"OCF_CHECK_LEVEL", NUMBER},
    {"OCF_RESKEY_CRM_meta_interval", NUMBER},
    {"OCF_RESKEY_CRM_meta_timeout", NUMBER},
};

/* Returns the value in a "NAME=value" word, or NULL if the word sets another variable. */
static const char *value_of(const char *word, const char *name)
{
	const size_t length = strlen(name);
	return strncmp(word, name, length) == 0 && word[length] == '=' ? word + length + 1 : NULL;
}

static bool is_reason_variable(const char *word)
{
	for (size_t i = 0; i < sizeof reason_variables / sizeof *reason_variables; i++) {
		const char *value = value_of(word, reason_variables[i].name);
		if (value != NULL)
			return reason_variables[i].characters == NULL ||
			       value[strspn(value, reason_variables[i].characters)] == '\0';
	}
	return false;
}

static bool is_default(const char *word, const struct user *user)
{
	const struct {
		const char *name, *value;
	} rows[] = {{"PATH", CHILD_PATH},    {"LC_ALL", "C"},      {"USER", user->name},
	            {"LOGNAME", user->name}, {"HOME", user->home}, {"SHELL", user->shell}};
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		const char *value = value_of(word, rows[i].name);
		if (value != NULL)
			return strcmp(value, rows[i].value) == 0;
	}
	return false;
}

/* Returns whether another word sets the same variable. Repeated variables stay in the digest, so
 * that a default cannot hide a configured value. */
static bool is_repeated(const char *const *words, size_t index)
{
	const size_t length = strcspn(words[index], "=") + 1;
	for (size_t i = 0; words[i] != NULL; i++)
		if (i != index && strncmp(words[i], words[index], length) == 0)
			return true;
	return false;
}

static void add(crypto_generichash_state *hash, const void *bytes, size_t length)
{
	const uint32_t head = (uint32_t)length;
	(void)crypto_generichash_update(hash, (const uint8_t *)&head, sizeof head);
	if (length > 0)
		(void)crypto_generichash_update(hash, bytes, length);
}

struct permit permit_of(const struct child_options *options, const struct user *user)
{
	const char *const *words = options->environment;
	const struct command *secrets = options->secret_files;
	const bool flags[] = {options->listens, options->keeps_rights};
	crypto_generichash_state hash;
	struct permit permit;
	(void)crypto_generichash_init(&hash, NULL, 0, sizeof permit.bytes);
	add(&hash, flags, sizeof flags);
	add(&hash, options->command->words, options->command->length);
	add(&hash, secrets != NULL ? secrets->words : NULL, secrets != NULL ? secrets->length : 0);
	add(&hash, options->directory, strlen(options->directory));
	add(&hash, options->input, options->input_length);
	/* Identify the user by name, because the user's groups may change before the command is
	 * needed. */
	add(&hash, user->name, strlen(user->name));
	add(&hash, user->identity, user->name[0] == '\0' ? sizeof user->identity : 0);
	for (size_t i = 0; words[i] != NULL; i++)
		if ((!is_reason_variable(words[i]) && !is_default(words[i], user)) ||
		    is_repeated(words, i))
			add(&hash, words[i], strlen(words[i]));
	(void)crypto_generichash_final(&hash, permit.bytes, sizeof permit.bytes);
	return permit;
}
