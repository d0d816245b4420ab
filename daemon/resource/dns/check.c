/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The programs, the key, and the server. Whether that accepts an update is known only after one,
 * and a question changes nothing.
 */
#include "daemon/resource/dns/check.h"

#include <stdio.h>

#include "daemon/resource/check/subject.h"
#include "daemon/resource/dns/acts.h"
#include "daemon/run/account.h"

enum { ROW_BYTES = NAME_BYTES + 16 };

static void check_key(struct subject *on, const char *key, const char *path)
{
	struct error error;
	if (path[0] == '\0')
		return;
	if (platform_may_use(on->user, path, USE_READ, &error) != CODE_OK)
		subject_refuse(on, key, path, USE_READ, &error);
	else
		subject_place(on, key, path);
}

static void check_server(struct check *check, const struct config_resource *config,
                         const struct dns_name *name)
{
	char row[ROW_BYTES], is[DNS_TEXT_BYTES], text[DNS_TEXT_BYTES + CONFIG_HOST_BYTES + 16];
	struct dns_records found;
	struct error error;
	(void)snprintf(row, sizeof row, "%s server", config->name);
	const enum code code = dns_ask(name, &found, &error);
	if (code == CODE_OK) {
		dns_records_text(&found, is);
		(void)snprintf(text, sizeof text, "%s leads to %s", config->record, is);
		check_fine(row, text);
	} else if (code == CODE_INVALID) {
		check_lack(check, row, &error);
	} else {
		check_warn(check, row, error.text); /* the role runs without it */
	}
}

/* With their keys. False: one of the programs is missing. */
static bool check_programs(struct subject *on, const struct config_resource *config)
{
	static const char *const programs[] = {"dig", "nsupdate"};
	bool has_programs = true;
	for (size_t i = 0; i < sizeof programs / sizeof *programs; i++) {
		if (subject_looks_up(on, programs[i]))
			continue;
		subject_miss(on, "program", programs[i],
		             "not installed; it is in the package bind9-dnsutils");
		has_programs = false;
	}
	check_key(on, "tsig_key", config->tsig_key);
	check_key(on, "keytab", config->keytab);
	return has_programs;
}

void dns_check(struct check *check, const struct config_resource *config)
{
	const struct dns_name name = {.record = config->record,
	                              .server = config->server,
	                              .port = config->server_port,
	                              .tsig_key =
	                                  config->tsig_key[0] == '\0' ? NULL : config->tsig_key};
	struct subject on = {.check = check, .resource = config->name};
	struct user user;
	struct error error;

	if (config->user[0] != '\0' && account_find(config->user, &user, &error) != CODE_OK) {
		subject_lacks_user(&on, config->user, &error);
		return;
	}
	on.user = config->user[0] != '\0' ? &user : NULL;
	if (!dns_needs_programs(&name) || check_programs(&on, config))
		check_server(check, config, &name);
}
