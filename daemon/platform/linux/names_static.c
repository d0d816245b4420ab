/* SPDX-License-Identifier: Apache-2.0 */
/*
 * For a static program only: users, groups and hosts come from files and the DNS. The modules that
 * /etc/nsswitch.conf names belong to the host's C library and would load it, and a process with two
 * C libraries crashes.
 */
#include <nss.h>
#include <stddef.h>

__attribute__((constructor)) static void keep_to_files(void)
{
	static const struct {
		const char *database, *services;
	} rows[] = {
	    {"passwd", "files"},
	    {"group", "files"},
	    {"initgroups", "files"},
	    {"hosts", "files dns"},
	};
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
		(void)__nss_configure_lookup(rows[i].database, rows[i].services);
}
