/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds a configuration of dnsmasq that would advertise the prefix of a role's address with the
 * lifetime of that address. The lifetime ends with the lease, so the clients would lose their
 * addresses within seconds while the role looks healthy.
 * See tests/real/assumptions/dnsmasq-constructor-advertises-address-lifetime.sh.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/vip.h"
#include "daemon/enforce/address_lifetime.h"
#include "daemon/io/file.h"
#include "daemon/resource/address/vip.h"
#include "tools/check/checks.h"
#include "tools/check/report.h"

enum { FILE_BYTES = 1 << 20 };

static const char MAIN_FILE[] = "/etc/dnsmasq.conf", DIRECTORY[] = "/etc/dnsmasq.d";
static const char KEYWORD[] = "constructor:";

/* Returns whether a line of dnsmasq's configuration has "constructor:" with the name of this
 * interface. The name may end with a wildcard. */
static bool line_constructs(char *line, const char *interface)
{
	line[strcspn(line, "#")] = '\0';
	const char *name = strstr(line, KEYWORD);
	if (name == NULL)
		return false;
	name += strlen(KEYWORD);
	const size_t length = strcspn(name, ",* \t\r");
	return strncmp(name, interface, length) == 0 &&
	       (name[length] == '*' || interface[length] == '\0');
}

static void check_file(struct check *check, const struct config_resource *resource,
                       const char *path)
{
	char *text = calloc(1, FILE_BYTES + 1), *next;
	size_t length;
	if (text != NULL && file_read(path, (uint8_t *)text, FILE_BYTES, &length, NULL) == CODE_OK)
		for (char *line = text; *line != '\0'; line = next) {
			next = line + strcspn(line, "\n");
			if (*next != '\0')
				*next++ = '\0';
			if (line_constructs(line, resource->interface))
				check_warning(check, check_name(resource->name, "dnsmasq").text,
				              "with 'constructor:' in the dnsmasq file %s, clients "
				              "get addresses that expire within seconds; name the "
				              "prefix in dhcp-range instead",
				              path);
		}
	free(text);
}

void check_dnsmasq(struct check *check, struct network *network,
                   const struct config_resource *resource)
{
	char path[FILE_PATH_BYTES];
	uv_fs_t listing;
	uv_dirent_t entry;
	struct config_resource unnamed = *resource;

	/* Clear the interface name, so that the lookup below finds the interface on which the host
	 * has its own address in the network, if any. */
	unnamed.interface[0] = '\0';
	if (resource->address.family != ADDRESS_IPV6 || resource->prefix == 128 ||
	    address_is_link_local(&resource->address) ||
	    !address_lifetime_is_possible(check->config->setup.timing) ||
	    network_index(network, vip_address(&unnamed).interface) != 0)
		return;
	check_file(check, resource, MAIN_FILE);
	if (uv_fs_scandir(NULL, &listing, DIRECTORY, 0, NULL) >= 0)
		while (uv_fs_scandir_next(&listing, &entry) == 0)
			if (file_path(path, DIRECTORY, entry.name, NULL) == CODE_OK)
				check_file(check, resource, path);
	uv_fs_req_cleanup(&listing);
}
