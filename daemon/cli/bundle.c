/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd bundle`: one archive with what helps to understand an incident, for those who were not
 * there. No secrets: keys are not in it, and configurations have those of fence agents taken out.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/load.h"
#include "config/openly.h"
#include "daemon/cli/client.h"
#include "daemon/cli/commands.h"
#include "daemon/cli/gather.h"
#include "daemon/cli/tar.h"
#include "daemon/cli/view_values.h"
#include "daemon/journal/read.h"
#include "daemon/platform/files.h"
#include "daemon/recorder/chunk.h"
#include "daemon/recorder/recorder.h"
#include "daemon/version.h"

enum { NAME_BYTES_MAX = 100, CONFIG_BYTES_MAX = 256 * 1024, GATHER_MS = 10000 };

/* What the members are asked for, and what it is called in the archive. */
static const char *const documents[] = {"status", "facts", "config", "journal"};

struct bundle {
	const struct options *options;
	struct tar tar;
	char directory[NAME_BYTES_MAX / 2];
	enum code code;
	struct error error;
};

static void add(struct bundle *bundle, const char *part, const char *name, const void *bytes,
                size_t length)
{
	char path[NAME_BYTES_MAX];

	(void)snprintf(path, sizeof path, "%s/%s/%s", bundle->directory, part, name);
	if (bundle->code == CODE_OK)
		bundle->code = tar_add(&bundle->tar, path, bytes, length, &bundle->error);
}

/* --- what the members answer */

static void add_member(struct bundle *bundle, const char *document, const cJSON *member)
{
	char *text = cJSON_Print(view_get(member, "document"));
	char name[32];

	(void)snprintf(name, sizeof name, "%s.%s", document, text == NULL ? "error" : "json");
	if (text != NULL)
		add(bundle, view_text(member, "name", "?"), name, text, strlen(text));
	else
		add(bundle, view_text(member, "name", "?"), name, view_text(member, "error", "?"),
		    strlen(view_text(member, "error", "?")));
	cJSON_free(text);
}

/* False: no daemon answers here. */
static bool add_members(struct bundle *bundle)
{
	for (size_t i = 0; i < sizeof documents / sizeof documents[0]; i++) {
		const struct gather_question question = {"bundle", documents[i], NULL,
		                                         span_ms(GATHER_MS)};
		const cJSON *member;
		cJSON *found;

		if (gather(bundle->options, &question, &found) != EXIT_DONE)
			return false;
		cJSON_ArrayForEach(member, view_get(found, "members"))
		    add_member(bundle, documents[i], member);
		cJSON_Delete(found);
	}
	return true;
}

/* --- what stands here */

/* Otherwise a reader of the archive would assume that there was no such file. */
static void leave_out(const struct error *error)
{
	(void)fprintf(stderr, "failoverd: bundle: left out: %s\n", error->text);
}

/* A missing file is no error: not every host has all of them. */
static void add_file(struct bundle *bundle, const char *name)
{
	uint8_t *bytes = malloc(RECORDING_FILE_BYTES);
	char path[FILE_PATH_BYTES];
	struct error error;
	size_t length;
	enum code code = bytes == NULL ? error_set(&error, CODE_SYSTEM, "%s: out of memory", name)
	                               : file_path(path, bundle->options->state_dir, name, &error);

	if (code == CODE_OK)
		code = file_read_own(path, bytes, RECORDING_FILE_BYTES, &length, &error);
	if (code == CODE_OK)
		add(bundle, "here", name, bytes, length);
	else if (code != CODE_NOT_FOUND)
		leave_out(&error);
	free(bytes);
}

struct lines {
	char text[CONFIG_BYTES_MAX];
	size_t length;
};

static void take_line(void *context, const char *line)
{
	struct lines *lines = context;
	const int length =
	    snprintf(lines->text + lines->length, sizeof lines->text - lines->length, "%s\n", line);

	if (length > 0 && (size_t)length < sizeof lines->text - lines->length)
		lines->length += (size_t)length;
}

/* Leaves out a configuration with mistakes: a secret in it may not be recognized. */
static enum code load_config(const char *path, struct lines *lines, struct config *config,
                             struct findings *findings, struct error *error)
{
	size_t length;
	enum code code =
	    file_read(path, (uint8_t *)lines->text, sizeof lines->text, &length, error);

	if (code == CODE_OK && config_load(lines->text, length, NULL, config, findings) != CODE_OK)
		code = error_set(error, CODE_INVALID,
		                 "%s: it has mistakes, so secrets in it cannot be recognised; "
		                 "`failoverd check` lists them",
		                 path);
	return code;
}

static void add_config(struct bundle *bundle)
{
	struct config *config = calloc(1, sizeof *config);
	struct findings *findings = calloc(1, sizeof *findings);
	struct lines *lines = calloc(1, sizeof *lines);
	struct error error;
	enum code code =
	    config == NULL || findings == NULL || lines == NULL
		? error_set(&error, CODE_SYSTEM, "%s: out of memory", bundle->options->config)
		: load_config(bundle->options->config, lines, config, findings, &error);

	if (code == CODE_OK) {
		config_list_openly(config, take_line, lines);
		add(bundle, "here", "failoverd.ini", lines->text, lines->length);
	} else {
		leave_out(&error);
	}
	free(lines);
	free(findings);
	free(config);
}

static void add_host(struct bundle *bundle)
{
	uv_utsname_t system = {0};
	char text[2048];
	double load[3];

	(void)uv_os_uname(&system);
	uv_loadavg(load);
	(void)snprintf(text, sizeof text,
	               "failoverd %s\n%s %s %s, %s\nprocessors %u\nmemory %.0f MiB, %.0f free\n"
	               "load %.2f %.2f %.2f\n",
	               failoverd_version, system.sysname, system.release, system.machine,
	               system.version, uv_available_parallelism(),
	               (double)uv_get_total_memory() / 1048576,
	               (double)uv_get_free_memory() / 1048576, load[0], load[1], load[2]);
	add(bundle, "here", "host.txt", text, strlen(text));
}

static void add_here(struct bundle *bundle)
{
	const char *const files[] = {JOURNAL_FILE, RECORDING};

	add_host(bundle);
	add_config(bundle);
	for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
		char old[32];

		(void)snprintf(old, sizeof old, "%s.old", files[i]);
		add_file(bundle, old);
		add_file(bundle, files[i]);
	}
}

/* The archive unpacks into a directory that has its name. */
static void name_directory(struct bundle *bundle, const char *path)
{
	const char *name = path;

	for (const char *at = path; *at != '\0'; at++)
		if (strchr(PLATFORM_SEPARATORS, *at) != NULL)
			name = at + 1;
	/* Without one, the names in the archive would begin at the root. */
	name += strspn(name, ".");
	if (name[0] == '\0')
		name = "bundle";
	(void)snprintf(bundle->directory, sizeof bundle->directory, "%.*s", (int)strcspn(name, "."),
	               name);
}

enum exit_code command_bundle(const struct options *options)
{
	struct bundle bundle = {.options = options};
	struct error error;
	enum code closed;
	bool is_complete;

	bundle.code = tar_open(&bundle.tar, options->operands[0], &bundle.error);
	if (bundle.code != CODE_OK) {
		(void)fprintf(stderr, "failoverd: bundle: %s\n", bundle.error.text);
		return EXIT_REFUSED;
	}
	name_directory(&bundle, options->operands[0]);
	is_complete = add_members(&bundle);
	add_here(&bundle);
	closed = tar_close(&bundle.tar, &error);
	if (bundle.code != CODE_OK || closed != CODE_OK) {
		(void)fprintf(stderr, "failoverd: bundle: %s\n",
		              bundle.code != CODE_OK ? bundle.error.text : error.text);
		return EXIT_REFUSED;
	}
	(void)printf("%s: %s\n", options->operands[0],
	             is_complete ? "what all members answered, and the recordings of this host"
	                         : "only what stands on this host");
	(void)printf("For `failoverd audit`, add the recordings of the others.\n");
	return EXIT_DONE;
}
