/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd internal reserve-ports`: finds the UDP ports of this host in its configurations, and
 * reserves them for the daemon's user. failoverd-port.service runs it early in the boot.
 */
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "daemon/main/host.h"
#include "daemon/platform/port_reservation.h"
#include "daemon/witness/config_dir.h"

struct search {
	struct host *host; /* owned */
	bool has_key;
	bool is_used[UINT16_MAX + 1];
	char text[CONFIG_FILE_BYTES];
};

/* Records the ports that one configuration file gives this host. An unusable file is skipped, since
 * the daemon reports it. If only the daemon gets the key, as a credential, any member may be this
 * host. */
static void search_file(struct search *search, const char *path)
{
	struct host *host = search->host;
	const struct setup *setup = &host->config.setup;
	struct error error;
	size_t length = 0;

	if (file_read(path, (uint8_t *)search->text, sizeof search->text, &length, &error) !=
	        CODE_OK ||
	    config_load(search->text, length, search->has_key ? &host->public : NULL, &host->config,
	                &host->findings) != CODE_OK)
		return;
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (search->has_key ? i == setup->self : !setup->members[i].is_passive)
			search->is_used[host->config.members[i].port] = true;
}

static void search_directory(struct search *search, const char *directory)
{
	char path[FILE_PATH_BYTES];
	uv_fs_t request;
	uv_dirent_t entry;
	const int count = uv_fs_scandir(NULL, &request, directory, 0, NULL);

	while (count > 0 && uv_fs_scandir_next(&request, &entry) == 0) {
		const char *ending = strrchr(entry.name, '.');

		if (ending != NULL && strcmp(ending, CONFIG_DIR_ENDING) == 0 &&
		    file_path(path, directory, entry.name, NULL) == CODE_OK)
			search_file(search, path);
	}
	uv_fs_req_cleanup(&request);
}

static enum exit_code reserve_all(struct search *search, const struct options *options)
{
	enum exit_code result = EXIT_DONE;
	struct error error;

	search_file(search, options->config);
	if (options->operand_count > 0)
		search_directory(search, options->operands[0]);
	for (unsigned port = 1; port <= UINT16_MAX; port++)
		if (search->is_used[port] &&
		    platform_reserve_port((uint16_t)port, &error) != CODE_OK)
			result = command_fail(options, "%s", error.text);
	return result;
}

static enum exit_code run_reserve_ports(const struct options *options)
{
	struct search *search = calloc(1, sizeof *search);

	if (search == NULL)
		return command_fail(options, "out of memory");
	search->has_key = host_open_key(&search->host, options) == EXIT_DONE;
	const enum exit_code result =
	    search->host != NULL ? reserve_all(search, options) : EXIT_REFUSED;
	host_close(search->host);
	free(search);
	return result;
}

const struct subcommand command_reserve_ports = {
    .name = "internal reserve-ports",
    .operands = "[DIRECTORY]",
    .most = 1,
    .options = {FILE_OPTIONS},
    .run = run_reserve_ports,
    .summary = "keep other users from binding the daemon's UDP ports",
    .details = "For failoverd-port.service. DIRECTORY holds the configuration files of a witness "
	       "that serves many clusters.",
};
