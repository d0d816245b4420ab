/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd import-wsfc`: from a file of Windows PowerShell to a configuration on standard output.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/cli/commands.h"
#include "daemon/import/wsfc/import.h"
#include "daemon/import/wsfc/read.h"
#include "daemon/io/file.h"

struct work {
	struct wsfc wsfc;
	struct import import;
	uint8_t bytes[WSFC_FILE_BYTES];
};

static void print(void *context, const char *text, size_t length)
{
	(void)context;
	(void)fwrite(text, 1, length, stdout);
}

static enum code import_file(struct work *work, const char *path, struct error *error)
{
	size_t length;
	enum code code = strcmp(path, "-") == 0
	                     ? file_read_input(work->bytes, sizeof work->bytes, &length, error)
	                     : file_read(path, work->bytes, sizeof work->bytes, &length, error);
	if (code != CODE_OK)
		return code;
	code = wsfc_read(work->bytes, length, &work->wsfc, error);
	if (code == CODE_OK)
		code = import_wsfc(&work->import, &work->wsfc, error);
	return code == CODE_OK ? code : error_wrap(error, "%s", path);
}

enum exit_code command_import_wsfc(const struct options *options)
{
	struct work *work = calloc(1, sizeof *work);
	struct error error;
	if (work == NULL) {
		(void)fputs("failoverd: import-wsfc: no memory\n", stderr);
		return EXIT_REFUSED;
	}
	const enum code code = import_file(work, options->operands[0], &error);
	if (code == CODE_OK)
		sheet_write(&work->import.sheet, &(struct sink){.write = print});
	else
		(void)fprintf(stderr, "failoverd: import-wsfc: %s\n", error.text);
	wsfc_free(&work->wsfc);
	free(work);
	return code == CODE_OK ? EXIT_DONE : EXIT_REFUSED;
}
