/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The daemons tell which configuration they use by its digest, and the members send their text.
 */
#include "daemon/cli/config_source.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static enum exit_code fail(const struct error *error)
{
	(void)fprintf(stderr, "failoverd: config: %s\n", error->text);
	return EXIT_REFUSED;
}

bool source_is_in_use(const struct source *source, const struct version *version)
{
	for (unsigned i = 0; i < source->count; i++)
		if (source->targets[i].is_self)
			return target_uses(source->site, &source->targets[i],
			                   version_meaning(version));
	return false;
}

/* Finds the text of what is in use here on the other members. If the daemon here was reloaded
 * since, what the first other one has. */
static bool find(const struct source *source, struct version *found)
{
	struct version *next = calloc(1, sizeof *next);
	bool is_found = false, is_best = false;

	for (unsigned i = 0; next != NULL && i < source->count && !is_best; i++) {
		const struct target *target = &source->targets[i];

		if (target->state == TARGET_LEFT_OUT || target->is_self || !target->is_known ||
		    !target_fetch(source->site, target, next) ||
		    strcmp(next->digest, source->site->version->digest) == 0)
			continue;
		is_best = source_is_in_use(source, next);
		if (is_best || !is_found)
			*found = *next;
		is_found = true;
	}
	free(next);
	return is_found;
}

enum exit_code source_save(const struct source *source)
{
	struct version *before = calloc(1, sizeof *before);
	struct versions versions;
	struct error error;
	enum code code = versions_name(&versions, source->site->options->config, &error);

	if (before == NULL)
		code = error_set(&error, CODE_SYSTEM, "no memory for the configuration");
	if (code == CODE_OK && find(source, before))
		code = version_write(&versions, versions.previous, before, &error);
	free(before);
	return code == CODE_OK ? EXIT_DONE : fail(&error);
}

static bool is_replaced(const struct source *source, const char *path, struct version *version)
{
	return version_read(path, version, NULL) == CODE_OK &&
	       strcmp(version->digest, source->site->version->digest) != 0 &&
	       source_is_in_use(source, version);
}

bool source_replaced(const struct source *source, struct version *version)
{
	struct versions versions;
	struct error error;

	if (versions_name(&versions, source->site->options->config, &error) != CODE_OK)
		return false;
	return is_replaced(source, versions.file, version) ||
	       is_replaced(source, versions.previous, version) || find(source, version);
}

enum exit_code source_choose(const struct source *source, struct version *version)
{
	struct version *other = calloc(1, sizeof *other);
	struct versions versions;
	struct error error;
	enum code code = versions_name(&versions, source->site->options->config, &error);

	if (other == NULL)
		code = error_set(&error, CODE_SYSTEM, "no memory for the configuration");
	/* One that cannot be read is not in use either. */
	const bool is_edited =
	    code == CODE_OK && (version_read(versions.file, other, NULL) != CODE_OK ||
	                        !source_is_in_use(source, other));
	if (is_edited && !source_is_in_use(source, version) && find(source, other) &&
	    source_is_in_use(source, other))
		*version = *other;
	else if (code == CODE_OK && !is_edited &&
	         version_read(versions.previous, other, NULL) == CODE_NOT_FOUND)
		code =
		    error_set(&error, CODE_NOT_FOUND,
		              "%s is missing: no other version was in use here", versions.previous);
	else if (code == CODE_OK && version_meaning(version) == 0)
		code =
		    error_set(&error, CODE_INVALID,
		              "%s cannot be used, and no other member has the configuration that "
		              "is in use here",
		              versions.previous);
	free(other);
	return code == CODE_OK ? EXIT_DONE : fail(&error);
}

bool source_is_usable(const char *path)
{
	struct version *version = calloc(1, sizeof *version);
	const bool is_usable = version != NULL && version_read(path, version, NULL) == CODE_OK &&
	                       version_meaning(version) != 0;

	free(version);
	return is_usable;
}
