/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Programs that rely on a set-ID bit or on file capabilities, neither of which has an effect in the
 * sandbox of the unit: sudo, ping, and the helpers through which mail is submitted.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/platform/programs.h"
#include "daemon/resource/check/subject.h"

/* A script is read for hints, and each costs a search of the disk. */
enum { COMMANDS_MAX = 256 };

/* Each word of `list` has a blank on either side. */
static bool is_among(const char *list, const char *word)
{
	const size_t length = strlen(word);

	for (const char *at = list; length > 0 && (at = strstr(at + 1, word)) != NULL;)
		if (at[-1] == ' ' && at[length] == ' ')
			return true;
	return false;
}

/* False: mail is submitted without a privilege. */
static bool find_mail_helper(const struct subject *on, char path[CONFIG_PATH_BYTES])
{
	static const char *const helpers[] = {"postdrop", "nullmailer-queue", "sendmail"};

	if (platform_may_use(on->user, "/var/spool/postfix/maildrop", USE_WRITE, NULL) == CODE_OK)
		return false;
	for (size_t i = 0; i < sizeof helpers / sizeof *helpers; i++)
		if (platform_find_program(NULL, helpers[i], path) &&
		    platform_privilege_of(path) != PRIVILEGE_NONE)
			return true;
	return false;
}

/* False: the program sends no mail. */
static bool check_mail(struct subject *on, const char *path)
{
	const char *slash = strrchr(path, '/');
	char helper[CONFIG_PATH_BYTES];
	struct error error;

	if (slash == NULL || !is_among(" sendmail mail mailx mutt s-nail ", slash + 1))
		return false;
	if (!find_mail_helper(on, helper))
		return true;
	(void)error_set(&error, CODE_DENIED,
	                "%s cannot submit mail in the sandbox of the unit, where the set-ID bit of "
	                "%s has no effect; use notify-mail, see failoverd-notify(7)",
	                path, helper);
	check_warn(on->check, on->resource, error.text);
	return true;
}

void check_privilege(struct subject *on, const char *path, enum privilege privilege)
{
	static const char *const texts[] = {
	    [PRIVILEGE_USER] = "cannot become another user in the sandbox of the unit, where "
			       "set-user-ID bits have no effect; use the key 'user' instead",
	    [PRIVILEGE_GROUP] = "cannot take another group in the sandbox of the unit, where "
				"set-group-ID bits have no effect; add its user to that group",
	    [PRIVILEGE_CAPABILITIES] = "does not get its file capabilities in the sandbox of the "
				       "unit; if it needs them, set user or probe_user to root",
	};
	struct error error;

	if (!platform_root_is_limited(on->check->guard) || !subject_is_new(on, "privilege", path) ||
	    check_mail(on, path) || privilege == PRIVILEGE_NONE || subject_is_root(on))
		return;
	on->has_privileged = true;
	(void)error_set(&error, CODE_DENIED, "%s %s", path, texts[privilege]);
	check_warn(on->check, on->resource, error.text);
}

static void check_name(struct subject *on, const char *name)
{
	char path[CONFIG_PATH_BYTES];

	if (name[0] == '/')
		check_privilege(on, name, platform_privilege_of(name));
	else if (platform_find_program(NULL, name, path))
		check_privilege(on, path, platform_privilege_of(path));
}

/* A keyword, a wrapper with its options and numbers, or an assignment: the command is still to
 * come. */
static bool is_prefix(const char *word)
{
	return is_among(" ! { if then elif else while until do exec env nice timeout ", word) ||
	       strchr("-0123456789", word[0]) != NULL || strchr(word, '=') != NULL;
}

/* The length of the word at `text`, with its quoted parts. */
static size_t word_length(const char *text)
{
	size_t length = 0;

	while (strchr(" \t\n;|&()`", text[length]) == NULL) {
		const char first = text[length++];
		const char *close =
		    first == '"' || first == '\'' ? strchr(text + length, first) : NULL;

		if (close != NULL)
			length = (size_t)(close - text) + 1;
		else if (first == '\\' && text[length] != '\0')
			length++;
	}
	return length;
}

void check_shell_text(struct subject *on, const char *text)
{
	bool is_command = true;
	unsigned count = 0;

	if (!platform_root_is_limited(on->check->guard))
		return;
	while (*text != '\0' && count < COMMANDS_MAX) {
		const size_t length = *text == '#' ? strcspn(text, "\n") : word_length(text);
		char word[CONFIG_PATH_BYTES];

		if (length == 0) {
			is_command |= *text != ' ' && *text != '\t';
			text++;
			continue;
		}
		(void)snprintf(word, sizeof word, "%.*s", (int)length, text);
		text += length;
		if (!is_command || word[0] == '#' || is_prefix(word))
			continue;
		is_command = false;
		count++;
		/* "ping)" is a pattern of `case`. */
		if (*text != ')')
			check_name(on, word);
	}
}
