/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recognizes secrets by the names that go with them; a secret itself can look like anything.
 */
#include "config/redact.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

enum { NAME_PART_BYTES = 64 };

/* Parts of names that suggest a secret. */
static const char *const parts[] = {
    "passw", "passphrase", "secret", "token", "apikey", "api_key", "access_key", "community",
};

/* Parts that point to a secret instead: a file that holds it, a program that prints it. */
static const char *const elsewhere[] = {"_file", "-file", "_script", "_path", "-path"};

/* `part` begins with a lower-case letter. */
static bool has_part(const char *name, const char *part)
{
	const char initials[] = {*part, (char)(*part - 'a' + 'A'), '\0'};
	for (; (name = strpbrk(name, initials)) != NULL; name++)
		if (strncasecmp(name, part, strlen(part)) == 0)
			return true;
	return false;
}

static bool ends_in(const char *name, const char *suffix)
{
	const size_t length = strlen(name), end = strlen(suffix);
	return length > end && strcasecmp(name + length - end, suffix) == 0;
}

bool secret_is_meant(const char *name)
{
	for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
		if (has_part(name, parts[i]))
			return true;
	return false;
}

bool secret_is_name(const char *name)
{
	for (size_t i = 0; i < sizeof elsewhere / sizeof *elsewhere; i++)
		if (ends_in(name, elsewhere[i]))
			return false;
	return secret_is_meant(name);
}

/* "scheme://user:password@host" */
static bool is_address_with_password(const char *word)
{
	const char *user = strstr(word, "://");
	if (user == NULL)
		return false;
	user += strlen("://");
	const size_t length = strcspn(user, "/");
	const char *colon = memchr(user, ':', length);
	return colon != NULL && colon[1] != '@' &&
	       memchr(colon, '@', length - (size_t)(colon - user)) != NULL;
}

/* A path only points to a secret, and a number is a limit or a switch. */
static bool is_value(const char *text)
{
	return *text != '\0' && *text != '/' && text[strspn(text, "0123456789")] != '\0';
}

bool secret_is_word(const char *before, const char *word)
{
	char name[NAME_PART_BYTES];
	const char *value = strchr(word, '=');
	if (is_address_with_password(word))
		return true;
	if (value != NULL) {
		(void)snprintf(name, sizeof name, "%.*s", (int)(value - word), word);
		return secret_is_name(name) && is_value(value + 1);
	}
	return before != NULL && *before == '-' && *word != '-' && strchr(before, '=') == NULL &&
	       secret_is_name(before) && is_value(word);
}
