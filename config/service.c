/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses and checks resources of type `service`. A name is a Windows service name, or follows
 * systemd.unit(5), except for the unit types that cannot be resources.
 */
#include "config/service.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "config/option.h"
#include "config/text.h"
#include "config/value.h"

/* The timeout of a watch command. One watch lasts 30 s, plus the grace period if the unit is
 * restarting, and systemd may be slow to answer. The next watch starts at once. */
static const struct span WATCH_TIME = {60 * 1000000000LL};
static const struct span WATCH_INTERVAL = {100 * 1000000LL};
/* The timeout of one status query. */
static const struct span STATUS_TIME = {30 * 1000000000LL};

enum { PARAMETERS_MAX = 12, PARAMETERS_BYTES = 200 };

static const char SERVICE[] = ".service";

static bool ends_in(const char *text, const char *end)
{
	size_t length = strlen(text), rest = strlen(end);
	return length > rest && strcmp(text + length - rest, end) == 0;
}

/* The types that are UNIT_OTHER cannot be resources: what they start would outlive their stop. */
static const struct unit_suffix {
	const char *text;
	enum unit_type type;
} suffixes[] = {
    {SERVICE, UNIT_SERVICE}, {".timer", UNIT_TRIGGER},   {".socket", UNIT_TRIGGER},
    {".path", UNIT_TRIGGER}, {".mount", UNIT_MOUNT},     {".target", UNIT_OTHER},
    {".swap", UNIT_OTHER},   {".device", UNIT_OTHER},    {".slice", UNIT_OTHER},
    {".scope", UNIT_OTHER},  {".automount", UNIT_OTHER},
};

/* Returns NULL if the name has none of systemd's suffixes. */
static const struct unit_suffix *suffix_of(const char *name)
{
	for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++)
		if (ends_in(name, suffixes[i].text))
			return &suffixes[i];
	return NULL;
}

enum unit_type unit_type_of(const char *unit)
{
	const struct unit_suffix *suffix = suffix_of(unit);
	return suffix == NULL ? UNIT_OTHER : suffix->type;
}

/* Returns true for an acceptable Windows service name: one that is not a path, pattern or option on
 * any system, and needs no escapes between quotes. */
static bool is_windows_name(const char *text)
{
	for (const char *at = text; *at != '\0'; at++)
		if (iscntrl((unsigned char)*at) || strchr("/\\\"*?[<>", *at) != NULL)
			return false;
	return text[0] != '\'' && !ends_in(text, ":");
}

static bool is_systemd_name(const char *text)
{
	static const char allowed[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
				      "0123456789:-_.\\@";
	return text[strspn(text, allowed)] == '\0' && strstr(text, UNIT_IIS_SITE) != text &&
	       strstr(text, UNIT_IIS_POOL) != text;
}

static bool is_template(const char *name)
{
	return suffix_of(name) != NULL && strrchr(name, '.')[-1] == '@';
}

enum code unit_parse(const char *text, char unit[CONFIG_UNIT_BYTES], struct error *error)
{
	char found[CONFIG_UNIT_BYTES];
	const size_t length = strlen(text);
	const bool is_of_systemd = is_systemd_name(text);
	const struct unit_suffix *suffix = suffix_of(text);
	if (value_unquoted(text, error) != CODE_OK)
		return CODE_INVALID;
	if (length == 0 || (!is_of_systemd && !is_windows_name(text)) || text[0] == '-' ||
	    text[0] == '@')
		return error_set(error, CODE_INVALID,
		                 "'%s' is not the name of a systemd unit or Windows service, such "
		                 "as nginx.service",
		                 excerpt_of(text).text);
	if (suffix != NULL && suffix->type == UNIT_OTHER)
		return error_set(error, CODE_INVALID,
		                 "the systemd unit '%s' is not a service, timer, socket, path or "
		                 "mount; make each unit that it stands for a resource",
		                 excerpt_of(text).text);
	const int written = snprintf(found, sizeof found, "%s%s", text,
	                             is_of_systemd && suffix == NULL ? SERVICE : "");
	if (written >= (int)sizeof found)
		return error_set(error, CODE_TOO_LARGE,
		                 "'%s' has %zu characters; a unit name has at most %zu",
		                 excerpt_of(text).text, length, sizeof found - sizeof SERVICE);
	if (is_template(found))
		return error_set(error, CODE_INVALID,
		                 "'%s' is a systemd template unit; add the instance name after the "
		                 "@, as in postgresql@15-main",
		                 excerpt_of(text).text);
	if (strcmp(found, "failoverd.service") == 0)
		return error_set(
		    error, CODE_INVALID,
		    "'%s' is failoverd's own service, which cannot be used as a resource",
		    excerpt_of(text).text);
	memcpy(unit, found, strlen(found) + 1);
	return CODE_OK;
}

enum code unit_parse_parameters(const char *text, struct command *words, struct error *doubt,
                                struct error *error)
{
	struct command found;
	const enum code code = value_words(text, &found, doubt, error);
	if (code != CODE_OK)
		return code;
	if (found.length > PARAMETERS_BYTES || found.word_count > PARAMETERS_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "the service's start parameters are too long; at most %d words "
		                 "and %d bytes in total are allowed",
		                 PARAMETERS_MAX, PARAMETERS_BYTES);
	*words = found;
	return CODE_OK;
}

bool unit_of_mount(const char *directory, char unit[CONFIG_UNIT_BYTES])
{
	static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
				    "0123456789:_.";
	static const char suffix[] = ".mount";
	size_t used = 0;
	if (directory[0] != '/')
		return false;
	for (const char *at = directory; *at != '\0'; at++) {
		const bool is_plain = strchr(plain, *at) != NULL && (used > 0 || *at != '.');
		if (used + 4 + sizeof suffix > CONFIG_UNIT_BYTES)
			return false;
		if (*at != '/')
			used += (size_t)snprintf(unit + used, CONFIG_UNIT_BYTES - used,
			                         is_plain ? "%c" : "\\x%02x", (unsigned char)*at);
		else if (used > 0 && at[1] != '/' && at[1] != '\0')
			unit[used++] = '-';
	}
	memcpy(unit + used, suffix, sizeof suffix);
	return used > 0;
}

bool unit_mounted_by(const struct config_resource *resource, char unit[CONFIG_UNIT_BYTES])
{
	const char *directory = option_find(&resource->parameters, "directory", NULL);
	const struct command *start = &resource->start;
	const char *program = strrchr(start->words, '/');
	if (directory != NULL && strcmp(resource->agent, "ocf:heartbeat:Filesystem") == 0)
		return unit_of_mount(directory, unit);
	return start->word_count > 1 && program != NULL && strcmp(program, "/mount") == 0 &&
	       unit_of_mount(command_word(start, start->word_count - 1U), unit);
}

static_assert(CONFIG_UNIT_BYTES + PARAMETERS_BYTES + 48 <= CONFIG_COMMAND_BYTES,
              "the commands below fit");

static void act_on(struct command *command, const char *unit, const char *act)
{
	command_begin_self(command, "unit", act);
	command_add(command, unit);
}

void unit_start_command(struct command *command, const struct config_resource *resource,
                        const char *action)
{
	act_on(command, resource->unit, action);
	if (resource->start_parameters.word_count > 0)
		command_add(command, "--");
	for (uint8_t i = 0; i < resource->start_parameters.word_count; i++)
		command_add(command, command_word(&resource->start_parameters, i));
}

void unit_add_commands(struct config_resource *resource, const struct config_member *self)
{
	(void)self;
	if (resource->unit[0] == '\0')
		return;
	unit_start_command(&resource->start, resource, "start");
	act_on(&resource->stop, resource->unit, "stop");
	act_on(&resource->reload, resource->unit, "reload");
	act_on(&resource->status, resource->unit, "status");
	resource->status_timeout = STATUS_TIME;
	act_on(&resource->watch, resource->unit, "watch");
	const bool has_grace = resource->restart_grace.ns > 0;
	if (has_grace) {
		command_add(&resource->watch, "--timeout");
		command_add(&resource->watch, span_string(resource->restart_grace).text);
	}
	resource->watch_timeout =
	    span_plus(WATCH_TIME, has_grace ? resource->restart_grace : UNIT_GRACE);
	resource->status_interval = WATCH_INTERVAL;
}

/* Windows ignores case by a table that changes with its version. So outside the common alphabets
 * and the scripts without case, any character may be the same as any other. */
uint32_t unit_fold(const char **at)
{
	enum { ANY = 0xfffd };
	static const struct {
		uint32_t first, last, to;
	} ranges[] = {
	    {'A', 'Z', 'a'},          /* ASCII: capitals */
	    {0, 0x7f, 0},             /* the rest of ASCII */
	    {0xc0, 0xde, 0xe0},       /* Latin-1: capitals */
	    {0xdf, 0xfe, 0xdf},       /* Latin-1: lower case */
	    {0x391, 0x3a9, 0x3b1},    /* Greek: capitals */
	    {0x3c2, 0x3c2, 0x3c3},    /* Greek: the final sigma */
	    {0x3b1, 0x3c9, 0x3b1},    /* Greek: lower case */
	    {0x410, 0x42f, 0x430},    /* Cyrillic: capitals */
	    {0x430, 0x44f, 0x430},    /* Cyrillic: lower case */
	    {0x590, 0x109f, 0x590},   /* Hebrew to Myanmar */
	    {0x3000, 0x9fff, 0x3000}, /* Chinese and Japanese */
	    {0xac00, 0xd7ff, 0xac00}, /* Korean */
	};
	const uint8_t *bytes = (const uint8_t *)*at;
	const size_t length = plain_character(bytes, bytes + strlen(*at));
	*at += length == 0 ? 1 : length;
	if (length == 0)
		return ANY;
	uint32_t character = length == 1 ? *bytes : *bytes & 0x7fU >> length;
	for (size_t i = 1; i < length; i++)
		character = character << 6 | (bytes[i] & 0x3fU);
	for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++)
		if (character >= ranges[i].first && character <= ranges[i].last)
			return character - ranges[i].first + ranges[i].to;
	return ANY;
}

bool unit_may_be_same(const char *one, const char *other)
{
	while (*one != '\0' && *other != '\0')
		if (unit_fold(&one) != unit_fold(&other))
			return false;
	const char *rest = *one != '\0' ? one : other;
	return *rest == '\0' || strcmp(rest, SERVICE) == 0;
}

/* Detects two resources with the same unit. Each resource would stop the unit while the other needs
 * it. */
static bool units_are_the_same(const struct subject *on, struct evidence *evidence)
{
	const char *one = on->draft->config->resources[on->a->index].unit;
	const char *other = on->draft->config->resources[on->b->index].unit;
	if (one[0] == '\0' || !unit_may_be_same(one, other))
		return false;
	evidence_add(evidence, 'x', one);
	return true;
}

static bool mount_is_killed(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = &on->draft->config->resources[on->a->index];
	evidence_add(evidence, 'x', resource->unit);
	return resource->kill_suffices == KILL_SUFFICES &&
	       unit_type_of(resource->unit) == UNIT_MOUNT;
}

const struct rule unit_rules[] = {
    {RULE_ERROR, mount_is_killed, .a = IN_RESOURCE, .keys = {{SECTION_RESOURCE, "kill_suffices"}},
     .sentence = "{a} has kill_suffices = yes, but killing processes does not unmount {x}; remove "
                 "kill_suffices"},
    {RULE_ERROR, units_are_the_same, .a = IN_RESOURCE, .b = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "unit"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a} and {b} have the same unit {x}; keep one of them, and list it in each role "
                 "that needs it"},
    {.sentence = NULL},
};
