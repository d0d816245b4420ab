/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Adds rows to the result. Text is printed row by row, because checks can be slow.
 */
#include "tools/check/report.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "config/digest.h"
#include "config/redact.h"
#include "config/text.h"
#include "daemon/base/json.h"
#include "daemon/readiness/self_check.h"

struct check_name check_name(const char *first, const char *second)
{
	struct check_name name;

	(void)snprintf(name.text, sizeof name.text, "%s %s", first, second);
	return name;
}

/* Prints a row as one line of JSON for the daemon that runs this check; self_check.h describes the
 * format. */
static void print_for_daemon(const char *verdict, const struct config_resource *prevented,
                             const char *subject, const char *text)
{
	char finding[SELF_CHECK_TEXT_BYTES] = "";
	cJSON *row = cJSON_CreateObject();

	text_append(finding, sizeof finding, "%s: %s", subject, text);
	(void)cJSON_AddStringToObject(row, "verdict", verdict);
	(void)cJSON_AddStringToObject(row, "finding", finding);
	if (prevented != NULL)
		json_exact(row, "prevents", digest_program(prevented));
	char *line = cJSON_PrintUnformatted(row);

	(void)puts(line != NULL ? line : "");
	(void)fflush(stdout); /* standard error goes into the same pipe */
	cJSON_free(line);
	cJSON_Delete(row);
}

/* Adds a row to the result, and prints it if the format is line by line. `prevented` is the
 * resource that cannot start because of this row, or NULL. */
__attribute__((format(__printf__, 5, 0))) static void
add_row(struct check *check, const char *verdict, const struct config_resource *prevented,
        const char *subject, const char *format, va_list arguments)
{
	char name[ROW_BYTES], text[CHECK_TEXT_BYTES];
	cJSON *row = cJSON_CreateObject();

	(void)snprintf(name, sizeof name, "%s", subject);
	(void)vsnprintf(text, sizeof text, format, arguments);
	if (check->config != NULL)
		redact_text(check->config, text);
	/* Replace control characters, which file names and the output of programs may contain. */
	plain_make(name);
	plain_make(text);
	(void)cJSON_AddStringToObject(row, "check", check->name);
	(void)cJSON_AddStringToObject(row, "verdict", verdict);
	(void)cJSON_AddStringToObject(row, "subject", name);
	(void)cJSON_AddStringToObject(row, "text", text);
	if (!cJSON_AddItemToArray(check->rows, row))
		cJSON_Delete(row);
	if (check->format == CHECK_TEXT)
		(void)printf("%-8s %s: %s\n", strcmp(verdict, "missing") == 0 ? "MISSING" : verdict,
		             name, text);
	else if (check->format == CHECK_JSON_LINES)
		print_for_daemon(verdict, prevented, name, text);
}

void check_ok(struct check *check, const char *subject, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	add_row(check, "ok", NULL, subject, format, arguments);
	va_end(arguments);
}

void check_warning(struct check *check, const char *subject, const char *format, ...)
{
	va_list arguments;

	check->warnings++;
	va_start(arguments, format);
	add_row(check, "warning", NULL, subject, format, arguments);
	va_end(arguments);
}

void check_missing(struct check *check, const char *subject, const char *format, ...)
{
	va_list arguments;

	check->missing++;
	va_start(arguments, format);
	add_row(check, "missing", check->resource, subject, format, arguments);
	va_end(arguments);
}

void check_unsafe(struct check *check, const char *subject, const char *format, ...)
{
	va_list arguments;

	check->missing++;
	va_start(arguments, format);
	add_row(check, "missing", NULL, subject, format, arguments);
	va_end(arguments);
}

void check_unknown(struct check *check, const char *subject, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	add_row(check, "unknown", NULL, subject, format, arguments);
	va_end(arguments);
}

void check_each_resource(struct check *check,
                         void (*visit)(struct check *check, const struct config_resource *resource,
                                       void *context),
                         void *context)
{
	const struct config *config = check->config;

	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		if (!setup_role_lists(&config->setup.roles[r], config->setup.self))
			continue;
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++)
			visit(check, &config->resources[config->roles[r].resources[i]], context);
	}
}
