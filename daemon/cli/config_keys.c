/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The operator edits the file in its place, so only the daemon's copy says what is in use.
 */
#include "daemon/cli/config_keys.h"

#include <stdio.h>
#include <stdlib.h>

#include "config/load.h"
#include "daemon/cli/client.h"
#include "daemon/known_keys.h"

/* The caller frees it. NULL: it cannot be used. */
static struct config *load(const char *text, size_t length)
{
	struct config *config = malloc(sizeof *config);
	struct findings *findings = calloc(1, sizeof *findings);

	if (config == NULL || findings == NULL ||
	    config_load(text, length, NULL, config, findings) != CODE_OK) {
		free(config);
		config = NULL;
	}
	free(findings);
	return config;
}

static struct config *load_file(const char *path, bool is_of_daemon)
{
	uint8_t *text = malloc(CONFIG_FILE_BYTES);
	struct config *config = NULL;
	size_t length = 0;

	if (text != NULL && (is_of_daemon ? file_read_own : file_read)(
				path, text, CONFIG_FILE_BYTES, &length, NULL) == CODE_OK)
		config = load((const char *)text, length);
	free(text);
	return config;
}

struct config *config_keys_in_use(const struct options *options)
{
	char path[FILE_PATH_BYTES];
	struct client *client = NULL;
	struct config *config = NULL;
	struct error error;
	const enum code code = client_open(&client, options->run_dir, options->timeout, &error);

	client_close(client);
	if (code != CODE_NOT_FOUND &&
	    file_path(path, options->run_dir, "running.ini", NULL) == CODE_OK)
		config = load_file(path, true);
	return config != NULL ? config : load_file(options->config, false);
}

enum code config_keys_check(const struct options *options, const char *text, size_t length,
                            struct error *error)
{
	struct config *in_use = config_keys_in_use(options), *after = load(text, length);
	const enum code code = in_use != NULL && after != NULL
	                           ? known_keys_check(options->state_dir, in_use, after, error)
	                           : CODE_OK;

	free(after);
	free(in_use);
	return code;
}

void config_keys_undo(const struct options *options, const struct config *undone)
{
	struct config *restored = undone != NULL ? load_file(options->config, false) : NULL;
	struct error error;

	if (restored != NULL &&
	    known_keys_forget(options->state_dir, undone, restored, &error) != CODE_OK)
		(void)fprintf(stderr, "failoverd: config: warning: %s\n", error.text);
	free(restored);
}
