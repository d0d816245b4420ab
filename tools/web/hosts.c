/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares a Host header with the known names. Any IP address is accepted, since no name server
 * decides where it leads.
 */
#include "tools/web/hosts.h"

#include <string.h>
#include <strings.h>

#include "config/address.h"

void host_names_init(struct host_names *names, const char *listed)
{
	size_t size = sizeof names->own;

	if (uv_os_gethostname(names->own, &size) != 0)
		names->own[0] = '\0';
	names->listed = listed == NULL ? "" : listed;
}

static bool is_listed(const char *list, const char *name, size_t length)
{
	for (; *list != '\0'; list += strspn(list, ",")) {
		const size_t item = strcspn(list, ",");

		if (item == length && strncasecmp(list, name, length) == 0)
			return true;
		list += item;
	}
	return false;
}

bool host_names_match(const struct host_names *names, const char *header)
{
	struct address address;

	if (header == NULL || address_read_authority(header, &address))
		return true;
	size_t length = strcspn(header, ":");
	if (length > 0 && header[length - 1] == '.')
		length--;
	return is_listed("localhost", header, length) || is_listed(names->own, header, length) ||
	       is_listed(names->listed, header, length);
}
