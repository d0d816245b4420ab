/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The answers of `failoverd check`, a line each.
 */
#include "daemon/check/report.h"

#include <stdio.h>

#include "config/plain.h"

enum { LINE_BYTES = 2048 };

/* Names of files and what programs say of themselves may contain anything. */
static void print(const char *verdict, const char *what, const char *text)
{
	char line[LINE_BYTES];
	(void)snprintf(line, sizeof line, "%-8s %s: %s", verdict, what, text);
	plain_make(line);
	(void)printf("%s\n", line);
}

void check_lack(struct check *check, const char *what, const struct error *error)
{
	check->lacks++;
	print("MISSING", what, error->text);
}

void check_warn(struct check *check, const char *what, const char *text)
{
	check->warnings++;
	print("warning", what, text);
}

void check_fine(const char *what, const char *text)
{
	print("ok", what, text);
}

void check_unknown(const char *what, const char *text)
{
	print("unknown", what, text);
}
