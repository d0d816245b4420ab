/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd internal reserve-units`, the systemd generator. It runs while systemd answers no
 * request, so it asks neither the daemon nor a name service.
 *
 * An edit that no reload has accepted must change nothing, so the daemon's records select between
 * the file and its applied copy. Before the daemon's first start in a boot, both count.
 */
#include "tools/client/reserve_units.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "config/load.h"
#include "config/local.h"
#include "daemon/enforce/ledger.h"
#include "daemon/platform/service_reserve.h"
#include "daemon/state/applied.h"
#include "daemon/state/keys.h"
#include "daemon/state/versions.h"

struct search {
	struct reserving reserving;
	struct public_key self;
	struct config configs[2];
	struct findings findings;
	struct version version;
};

static bool find_self(struct public_key *self)
{
	struct secret_key secret;
	struct error error;
	const bool is_read = sodium_init() >= 0 &&
	                     key_read(platform_places()->key, &secret, self, &error) == CODE_OK;

	sodium_memzero(&secret, sizeof secret);
	return is_read;
}

/* An unusable file is skipped, since the daemon reports it. */
static void add_file(struct search *search, const char *path)
{
	struct reserving *reserving = &search->reserving;
	struct config *config = &search->configs[reserving->count];

	if (version_read(path, &search->version, NULL) != CODE_OK ||
	    config_load(search->version.text, search->version.length, &search->self, config,
	                &search->findings) != CODE_OK)
		return;
	if (reserving->count > 0 && config->local_digest == search->configs[0].local_digest)
		return;
	local_apply(config);
	reserving->configs[reserving->count++] = config;
}

static void keep_those_in_use(struct reserving *reserving)
{
	const struct platform_places *places = platform_places();
	struct reserving in_use = {0};

	if (!shared_memory_exists(places->run_dir))
		return;
	/* A new worker records the second before it removes the first. */
	const uint64_t accepted = accepted_read(places->run_dir).digest;
	const uint64_t applied = applied_digest(places->state_dir);

	for (size_t i = 0; i < reserving->count; i++)
		if (reserving->configs[i]->local_digest == applied ||
		    reserving->configs[i]->local_digest == accepted)
			in_use.configs[in_use.count++] = reserving->configs[i];
	if (in_use.count > 0)
		*reserving = in_use;
}

/* Returns the configurations, which the caller frees, or NULL if this host's key is unknown. */
static struct search *find_configs(void)
{
	struct search *search = calloc(1, sizeof *search);
	struct versions versions;

	if (search == NULL || !find_self(&search->self)) {
		free(search);
		return NULL;
	}
	if (versions_name(&versions, platform_places()->config, NULL) == CODE_OK) {
		add_file(search, versions.file);
		add_file(search, versions.applied);
	}
	keep_those_in_use(&search->reserving);
	return search;
}

bool reserve_units_applies(const char *run_dir)
{
	return strcmp(run_dir, platform_places()->run_dir) == 0 &&
	       file_exists(platform_places()->key);
}

bool reserve_units_is_current(const char *run_dir)
{
	struct search *search = reserve_units_applies(run_dir) ? find_configs() : NULL;
	const bool is_current = search == NULL || reservations_are_current(&search->reserving);

	free(search);
	return is_current;
}

void reserve_units_update(const char *run_dir)
{
	if (!reserve_units_is_current(run_dir))
		(void)reservations_renew();
}

static enum exit_code run_reserve_units(const struct options *options)
{
	struct search *search = find_configs();
	struct error error;
	const enum code code =
	    search == NULL ? CODE_OK
			   : reservations_write(&search->reserving, options->operands[0], &error);

	free(search);
	return code == CODE_OK ? EXIT_DONE : command_fail(options, "%s", error.text);
}

const struct subcommand command_reserve_units = {
    .name = "internal reserve-units",
    .operands = "DIRECTORY",
    .least = 1,
    .most = 1,
    .run = run_reserve_units,
    .summary = "keep systemd from starting the units of roles on a standby",
    .details = "Writes a drop-in for each such unit into DIRECTORY. systemd runs this command as a "
	       "generator.",
};
