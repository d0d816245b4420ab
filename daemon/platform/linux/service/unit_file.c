/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The lookup of systemd.unit(5), for the directories that packages and administrators use.
 */
#include "daemon/platform/linux/service/unit_file.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "config/service.h"
#include "config/text.h"

enum { PATH_BYTES = 2 * SERVICE_ID_BYTES, LINE_BYTES = 4096 };

/* Later directories take precedence. */
static const char *const DIRECTORIES[] = {"/lib/systemd/system", "/usr/lib/systemd/system",
                                          "/usr/local/lib/systemd/system", "/run/systemd/system",
                                          "/etc/systemd/system"};
enum { DIRECTORY_COUNT = sizeof DIRECTORIES / sizeof *DIRECTORIES };
static const char BLANKS[] = " \t\r\n";

struct reading {
	const char *unit, *key;
	void (*found)(void *context, const char *word);
	void *context;
};

static int stem_length(const char *unit)
{
	const char *suffix = strrchr(unit, '.');
	return (int)(suffix == NULL ? strlen(unit) : (size_t)(suffix - unit));
}

/* Returns the length of the name without its instance and its suffix. */
static int prefix_length(const char *unit)
{
	const char *at = strchr(unit, '@');
	return at == NULL ? stem_length(unit) : (int)(at - unit);
}

/* Writes the name of the unit's template, or the unit's own name if it is no instance. */
static void template_of(const char *unit, char out[SERVICE_ID_BYTES])
{
	(void)snprintf(out, SERVICE_ID_BYTES, "%.*s%s%s", prefix_length(unit), unit,
	               strchr(unit, '@') != NULL ? "@" : "", unit + stem_length(unit));
}

/* Reports a word, with the specifiers for the parts of the unit's name replaced. */
static void take_word(const struct reading *reading, const char *word)
{
	const char *unit = reading->unit;
	const int stem = stem_length(unit), prefix = prefix_length(unit);
	char out[SERVICE_ID_BYTES] = "";

	for (const char *at = word; *at != '\0'; at++) {
		const char specifier = at[0] == '%' ? at[1] : '\0';

		if (specifier == 'i' && prefix < stem)
			text_append(out, sizeof out, "%.*s", stem - prefix - 1, unit + prefix + 1);
		else if (specifier == 'p' || specifier == 'N')
			text_append(out, sizeof out, "%.*s", specifier == 'p' ? prefix : stem,
			            unit);
		else
			text_append(out, sizeof out, "%.*s", specifier == '\0' ? 1 : 2, at);
		at += specifier != '\0';
	}
	reading->found(reading->context, out);
}

/* Returns false if there is no such file. */
static bool read_file(const struct reading *reading, const char *path)
{
	char line[LINE_BYTES];
	FILE *file = fopen(path, "re");

	if (file == NULL)
		return false;
	while (fgets(line, sizeof line, file) != NULL) {
		char *rest = line, *name = strsep(&rest, "=");

		name += strspn(name, BLANKS);
		name[strcspn(name, BLANKS)] = '\0';
		if (strcmp(name, reading->key) != 0)
			continue;
		for (const char *word; (word = strsep(&rest, BLANKS)) != NULL;)
			if (word[0] != '\0')
				take_word(reading, word);
	}
	(void)fclose(file);
	return true;
}

static bool read_definition(const struct reading *reading, const char *name)
{
	char path[PATH_BYTES];

	for (size_t i = DIRECTORY_COUNT; i-- > 0;) {
		(void)snprintf(path, sizeof path, "%s/%s", DIRECTORIES[i], name);
		if (read_file(reading, path))
			return true;
	}
	return false;
}

/* Lists the files that match the name of the unit or of its template, followed by `pattern`. The
 * caller frees the list with globfree. */
static glob_t list_beside(const char *unit, const char *pattern)
{
	char template[SERVICE_ID_BYTES], path[PATH_BYTES];
	glob_t found = {0};

	template_of(unit, template);
	for (size_t i = strcmp(template, unit) == 0 ? DIRECTORY_COUNT : 0; i < 2 * DIRECTORY_COUNT;
	     i++) {
		(void)snprintf(path, sizeof path, "%s/%s%s", DIRECTORIES[i % DIRECTORY_COUNT],
		               i < DIRECTORY_COUNT ? template : unit, pattern);
		(void)glob(path,
		           GLOB_NOESCAPE | GLOB_BRACE | (found.gl_pathc > 0 ? GLOB_APPEND : 0),
		           NULL, &found);
	}
	return found;
}

void unit_file_words(const char *unit, const char *key,
                     void (*found)(void *context, const char *word), void *context)
{
	const struct reading reading = {unit, key, found, context};
	char template[SERVICE_ID_BYTES];
	glob_t drop_ins = list_beside(unit, ".d/*.conf");

	template_of(unit, template);
	if (!read_definition(&reading, unit))
		(void)read_definition(&reading, template);
	for (size_t i = 0; i < drop_ins.gl_pathc; i++)
		(void)read_file(&reading, drop_ins.gl_pathv[i]);
	globfree(&drop_ins);
}

static void keep_word(void *value, const char *word)
{
	(void)snprintf(value, SERVICE_ID_BYTES, "%s", word);
}

void unit_file_value(const char *unit, const char *key, char value[SERVICE_ID_BYTES])
{
	value[0] = '\0';
	unit_file_words(unit, key, keep_word, value);
}

void unit_file_wants(const char *unit, void (*found)(void *context, const char *other),
                     void *context)
{
	static const char *const keys[] = {"Wants", "Requires", "BindsTo", "Upholds", "Sockets"};
	glob_t links = list_beside(unit, ".{wants,requires,upholds}/*");

	for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
		unit_file_words(unit, keys[i], found, context);
	for (size_t i = 0; i < links.gl_pathc; i++)
		found(context, strrchr(links.gl_pathv[i], '/') + 1);
	globfree(&links);
}

/* --- triggers */

static void name_default_service(const char *trigger, char unit[SERVICE_ID_BYTES])
{
	(void)snprintf(unit, SERVICE_ID_BYTES, "%.*s.service", stem_length(trigger), trigger);
}

/* systemd puts the instances of a template into a slice that is named after the template. */
static void name_connections(const char *socket, char slice[SERVICE_ID_BYTES])
{
	char template[SERVICE_ID_BYTES];

	(void)snprintf(template, sizeof template, "%.*s@.service", prefix_length(socket), socket);
	unit_file_value(template, "Slice", slice);
	if (slice[0] != '\0' || strchr(socket, '@') != NULL) {
		slice[0] = '\0';
		return;
	}
	text_append(slice, SERVICE_ID_BYTES, "system-");
	for (int i = 0; i < prefix_length(socket); i++)
		text_append(slice, SERVICE_ID_BYTES, strchr("-\\", socket[i]) ? "\\x%02x" : "%c",
		            socket[i]);
	text_append(slice, SERVICE_ID_BYTES, ".slice");
}

void unit_file_triggered(const char *trigger, char unit[SERVICE_ID_BYTES])
{
	const bool is_socket = strcmp(trigger + stem_length(trigger), ".socket") == 0;
	char accepts[SERVICE_ID_BYTES];

	unit_file_value(trigger, "Accept", accepts);
	unit_file_value(trigger, is_socket ? "Service" : "Unit", unit);
	if (is_socket && accepts[0] != '\0' &&
	    (strchr("1yYtT", accepts[0]) != NULL || strcasecmp(accepts, "on") == 0))
		name_connections(trigger, unit);
	else if (unit[0] == '\0')
		name_default_service(trigger, unit);
}

void unit_with_processes(const char *unit, char out[SERVICE_ID_BYTES])
{
	char path[PATH_BYTES];

	if (unit_type_of(unit) != UNIT_TRIGGER) {
		keep_word(out, unit);
		return;
	}
	(void)snprintf(path, sizeof path, UNIT_GENERATED "/" UNIT_TRIGGERS "/%s", unit);
	const ssize_t length = readlink(path, out, SERVICE_ID_BYTES - 1);
	if (length > 0)
		out[length] = '\0';
	else
		name_default_service(unit, out);
}
