/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses and checks [match] sections. A match names its role and not the other way round, so the
 * match is not part of the role's digest: members whose files differ only in matches still move the
 * role between them.
 */
#include "config/match.h"

#include <ctype.h>
#include <string.h>

#include "config/suggest.h"
#include "config/value.h"

enum { KEY_PATHS_MAX = CONFIG_COMMAND_BYTES - 64 /* the rest of the command */ };

enum code take_match_role(const struct field *field, void *at, const char *text,
                          struct error *error)
{
	const struct setup *setup = &field->config->setup;
	struct guess guess = guess_of(text);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		guess_offer(&guess, setup->roles[r].name);
		if (strcmp(setup->roles[r].name, text) != 0)
			continue;
		*(uint8_t *)at = r;
		return CODE_OK;
	}
	return guess_refuse_section(&guess, "role", error);
}

bool format_match_role(const void *at, const struct config *config, struct text *out)
{
	text_add(out, config->setup.roles[*(const uint8_t *)at].name);
	return true;
}

/* Returns the text after `prefix`, or NULL if the text does not begin with it. Ignores case and
 * accepts either slash, as PowerShell does. */
static const char *after(const char *text, const char *prefix)
{
	for (; *prefix != '\0'; text++, prefix++)
		if ((*text == '\\' ? '/' : tolower((unsigned char)*text)) != *prefix)
			return NULL;
	return text;
}

/* Parses a registry path. Accepts the HKLM hive as reg.exe, PowerShell and the address bar of
 * regedit spell it, and stores the spelling of reg.exe. The other hives belong to a user, or are
 * views of HKLM. */
enum code parse_registry(const char *text, char *at, struct error *error)
{
	static const char *const spellings[] = {"hklm/", "hklm:/", "hkey_local_machine/",
	                                        "computer/hkey_local_machine/"};
	static const char hive[] = "HKLM\\";
	const char *key = NULL;
	for (size_t i = 0; key == NULL && i < sizeof spellings / sizeof *spellings; i++)
		key = after(text, spellings[i]);
	if (key == NULL || strchr(key, '\\') == NULL)
		return error_set(error, CODE_INVALID,
		                 "'%s' is not a registry value or key; expected HKLM\\KEY\\NAME",
		                 excerpt_of(text).text);
	if (strlen(hive) + strlen(key) >= CONFIG_PATH_BYTES)
		return error_set(
		    error, CODE_TOO_LARGE,
		    "the registry path '%s' is too long; at most %d characters are allowed",
		    excerpt_of(text).text, CONFIG_PATH_BYTES - 1);
	memcpy(at, hive, strlen(hive));
	memcpy(at + strlen(hive), key, strlen(key) + 1);
	return CODE_OK;
}

enum code parse_windows_service(const char *text, char *at, struct error *error)
{
	if (*text == '\0' || strpbrk(text, "/\\") != NULL || strlen(text) >= CONFIG_PATH_BYTES)
		return error_set(error, CODE_INVALID,
		                 "'%s' is not the name of a Windows service, such as Spooler",
		                 excerpt_of(text).text);
	memcpy(at, text, strlen(text) + 1);
	return CODE_OK;
}

const char *match_in_store(const char *certificate)
{
	return after(certificate, "cert:/localmachine/");
}

enum code parse_certificate(const char *text, char *at, struct error *error)
{
	if (after(text, "cert:") == NULL)
		return value_path(text, at, error);
	const char *store = match_in_store(text);
	const char *end = store == NULL ? NULL : strpbrk(store, "/\\");
	if (end == NULL || end == store || end[1] == '\0' || strlen(text) >= CONFIG_PATH_BYTES)
		return error_set(
		    error, CODE_INVALID,
		    "'%s' is not a path in the Windows machine certificate store; expected "
		    "Cert:\\LocalMachine\\STORE\\NAME, where NAME is a thumbprint or a common name",
		    excerpt_of(text).text);
	memcpy(at, text, strlen(text) + 1);
	return CODE_OK;
}

bool match_is_of_windows(const struct config_match *match)
{
	return match->registry[0] != '\0' || match->service_account[0] != '\0' ||
	       match->file_version[0] != '\0' || match_in_store(match->certificate) != NULL;
}

static const struct config_match *match_of(const struct subject *on)
{
	return &on->draft->config->matches[on->a->index];
}

static unsigned list_subjects(const struct config_match *match, struct evidence *evidence)
{
	const struct {
		bool is_set;
		const char *key;
	} rows[] = {
	    {match->file[0] != '\0', "file"},
	    {match->glob[0] != '\0', "glob"},
	    {match->command.word_count > 0, "command"},
	    {match->version[0] != '\0', "version"},
	    {match->file_version[0] != '\0', "file_version"},
	    {match->certificate[0] != '\0', "certificate"},
	    {match->registry[0] != '\0', "registry"},
	    {match->service_account[0] != '\0', "service_account"},
	};
	unsigned count = 0;
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
		if (!rows[i].is_set)
			continue;
		count++;
		evidence_add(evidence, 'x', rows[i].key);
	}
	return count;
}

static bool match_has_no_subject(const struct subject *on, struct evidence *evidence)
{
	return list_subjects(match_of(on), evidence) == 0;
}

static bool match_has_many_subjects(const struct subject *on, struct evidence *evidence)
{
	return list_subjects(match_of(on), evidence) > 1;
}

static bool match_lacks_certificate(const struct subject *on, struct evidence *evidence)
{
	const struct config_match *match = match_of(on);
	evidence_add(evidence, 'x', match->compare != 0 ? "compare" : "private_key");
	return match->certificate[0] == '\0' &&
	       (match->compare != 0 || match->private_key[0] != '\0');
}

static bool match_paths_are_long(const struct subject *on, struct evidence *evidence)
{
	const struct config_match *match = match_of(on);
	evidence_number(evidence, 'x', KEY_PATHS_MAX);
	return match->private_key[0] != '\0' &&
	       strlen(match->private_key) + strlen(match->certificate) > KEY_PATHS_MAX;
}

static bool stored_certificate_has_key(const struct subject *on, struct evidence *evidence)
{
	const struct config_match *match = match_of(on);
	(void)evidence;
	return match->private_key[0] != '\0' && match_in_store(match->certificate) != NULL;
}

static bool glob_is_in_directory(const struct subject *on, struct evidence *evidence)
{
	const char *glob = match_of(on)->glob;
	const size_t sign = strcspn(glob, "*?");
	(void)evidence;
	return strpbrk(glob + sign, "/\\") != NULL;
}

/* The keys of which a match has exactly one. */
#define MATCH_SUBJECTS                                                                             \
	{                                                                                          \
	    {SECTION_MATCH, "file"},         {SECTION_MATCH, "glob"},                              \
	    {SECTION_MATCH, "command"},      {SECTION_MATCH, "version"},                           \
	    {SECTION_MATCH, "file_version"}, {SECTION_MATCH, "certificate"},                       \
	    {SECTION_MATCH, "registry"},     {SECTION_MATCH, "service_account"},                   \
	}

const struct rule match_rules[] = {
    {RULE_ERROR, match_has_no_subject, .a = IN_MATCH, .keys = MATCH_SUBJECTS,
     .sentence = "{a} does not say what to compare between the nodes; set one of the keys file, "
                 "glob, command, version, file_version, certificate, registry and service_account"},
    {RULE_ERROR, match_has_many_subjects, .a = IN_MATCH, .keys = MATCH_SUBJECTS,
     .sentence = "{a} sets the keys {x}, but a [match] section can compare only one thing; use a "
                 "separate section for each"},
    {RULE_ERROR, match_lacks_certificate, .a = IN_MATCH,
     .keys = {{SECTION_MATCH, "compare"},
              {SECTION_MATCH, "private_key"},
              {SECTION_MATCH, "certificate"}},
     .sentence = "{a} sets the key '{x}', which is valid only together with the key 'certificate'"},
    {RULE_ERROR, match_paths_are_long, .a = IN_MATCH,
     .keys = {{SECTION_MATCH, "private_key"}, {SECTION_MATCH, "certificate"}},
     .sentence = "{a}: the paths in 'certificate' and 'private_key' are too long; at most {x} "
                 "characters are allowed together"},
    {RULE_ERROR, stored_certificate_has_key, .a = IN_MATCH,
     .keys = {{SECTION_MATCH, "private_key"}, {SECTION_MATCH, "certificate"}},
     .sentence = "{a} sets private_key, which works only with a certificate in a file, not in a "
                 "Windows store; remove private_key"},
    {RULE_ERROR, glob_is_in_directory, .a = IN_MATCH, .keys = {{SECTION_MATCH, "glob"}},
     .sentence = "the glob of {a} has * or ? in a directory; wildcards are allowed only in the "
                 "last part of the path"},
    {.sentence = NULL},
};
