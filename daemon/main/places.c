/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An absolute path stays exactly as it was typed.
 */
#include "daemon/main/places.h"

#include "config/value.h"
#include "daemon/platform/installation.h"

static enum code make_absolute(const char **path, char absolute[FILE_PATH_BYTES],
                               struct error *error)
{
	if (value_is_absolute(*path))
		return CODE_OK;
	TRY(platform_absolute_path(*path, absolute, error));
	*path = absolute;
	return CODE_OK;
}

enum code places_make_absolute(struct options *options, struct absolute_places *places,
                               struct error *error)
{
	TRY(make_absolute(&options->config, places->config, error));
	TRY(make_absolute(&options->key, places->key, error));
	TRY(make_absolute(&options->state_dir, places->state_dir, error));
	return make_absolute(&options->run_dir, places->run_dir, error);
}
