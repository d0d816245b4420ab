/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A mask keeps copies of the secrets, because a program may outlive what it was started with.
 */
#include "daemon/child/mask.h"

#include <sodium.h>
#include <string.h>

#include "config/command.h"
#include "config/redact.h"
#include "daemon/platform/blocking.h"
#include "daemon/platform/child.h"
#include "daemon/platform/files.h"

/* Stores a secret in the form that it has in a line of output. */
static void keep(void *context, const char *secret, size_t length)
{
	struct buffer *secrets = context;
	const size_t begin = secrets->length;
	buffer_add_bytes(secrets, secret, length);
	buffer_add_bytes(secrets, "", 1);
	if (secrets->has_failed)
		return;
	plain_make(secrets->text + begin);
	secrets->length = begin + strlen(secrets->text + begin) + 1;
}

void mask_open(struct mask *mask, const struct given *given)
{
	const struct secret_finder finder = {keep, &mask->secrets};
	memset(mask, 0, sizeof *mask);
	if (given->resource != NULL)
		secrets_in_resource(given->resource, finder);
	if (given->probes_of != NULL)
		secrets_in_probes(given->probes_of, finder);
	if (given->command != NULL)
		secrets_in_command(given->command, finder);
	for (const char *const *at = given->environment; at != NULL && *at != NULL; at++)
		secrets_in_value(*at, strcspn(*at, "="), assignment_value(*at), finder);
	if (given->options != NULL)
		secrets_in_options(given->options, finder);
	/* Our own helpers get no secret files. */
	if (given->command != NULL && strcmp(given->command->words, COMMAND_SELF) == 0)
		return;
	if (given->secret_files != NULL)
		mask->unread = *given->secret_files;
	else if (given->resource != NULL)
		mask->unread = given->resource->secret_files;
}

void mask_read_files(struct mask *mask)
{
	char secret[CHILD_SECRET_BYTES];
	struct command failed = {0};
	size_t length;
	if (mask->unread.word_count == 0)
		return;
	blocking_begin("a secret file to be read");
	for (uint8_t i = 0; i < mask->unread.word_count; i++) {
		const char *word = command_word(&mask->unread, i);
		if (platform_secret_read(assignment_value(word), secret, sizeof secret, &length,
		                         &(struct error){0}) != CODE_OK) {
			command_add(&failed, word);
			continue;
		}
		keep(&mask->secrets, secret, length);
		/* A program may print only the password of a URL or a connection string. */
		secrets_in_text(secret, (struct secret_finder){keep, &mask->secrets});
	}
	blocking_end();
	sodium_memzero(secret, sizeof secret);
	mask->unread = failed;
}

void mask_apply(struct mask *mask, char *line)
{
	const struct buffer *secrets = &mask->secrets;
	struct redaction redaction;
	if (line[0] == '\0')
		return;
	mask_read_files(mask);
	if (mask->unread.word_count > 0 || secrets->has_failed) {
		line[0] = '\0';
		return;
	}
	const struct secret_finder finder = redaction_begin(&redaction, line);
	for (size_t at = 0; at < secrets->length; at += strlen(secrets->text + at) + 1)
		finder.found(finder.context, secrets->text + at, strlen(secrets->text + at));
	redaction_end(&redaction);
}

void mask_close(struct mask *mask)
{
	if (mask->secrets.text != NULL)
		sodium_memzero(mask->secrets.text, mask->secrets.length);
	buffer_clear(&mask->secrets);
}

void redact_output(const struct given *given, char *line)
{
	struct mask mask;
	if (line[0] == '\0')
		return;
	mask_open(&mask, given);
	mask_apply(&mask, line);
	mask_close(&mask);
}
