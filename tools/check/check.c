/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of all checks of a host, in the order in which they run.
 */
#include "tools/check/check.h"

#include <stdio.h>
#include <stdlib.h>

#include "daemon/readiness/self_check.h"
#include "tools/check/checks.h"
#include "tools/check/disks.h"

enum when { ALWAYS, WITHOUT_DAEMON, WITH_DAEMON };

/* After the "user" check, this process acts as the daemon's user. A running daemon's own mounts
 * show which self-fencing layers it has. Without a daemon, the layers are checked earlier, as root,
 * who sees more than that user could from outside the unit. */
static const struct {
	const char *name;
	void (*run)(struct check *check);
	enum when when;
} checks[] = {
    {"daemon", check_daemon, ALWAYS},
    {"daemon", check_boot, ALWAYS},
    {"clock", check_clock, ALWAYS},
    {"privileges", check_rights, ALWAYS},
    {"self-fencing", check_layers, WITHOUT_DAEMON},
    {"user", check_user, ALWAYS},
    {"files", check_own_files, ALWAYS},
    {"files", check_hard_links, ALWAYS},
    {"self-fencing", check_layers, WITH_DAEMON},
    {"processes", check_groups, ALWAYS},
    {"operators", check_operators, ALWAYS},
    {"digests", check_digest_key, ALWAYS},
    {"files", check_unfinished_role, ALWAYS},
    {"directories", check_directories, ALWAYS},
    {"state", check_state, ALWAYS},
    {"state", check_virtual_machine, ALWAYS},
    {"port", check_port, ALWAYS},
    {"networks", check_paths, ALWAYS},
    {"witness", check_witness, ALWAYS},
    {"lease", check_short_lease, ALWAYS},
    {"lease", check_escalation, ALWAYS},
    {"resources", check_resources, ALWAYS},
    {"resources", check_exposure, ALWAYS},
    {"cloud", check_cloud, ALWAYS},
    {"names", check_names, ALWAYS},
    {"notify", check_notify, ALWAYS},
    {"matches", check_matches, ALWAYS},
    {"status", check_status, WITH_DAEMON},
    {"status", check_disk_faults, WITH_DAEMON},
    {"fencing", check_fences, ALWAYS},
    {"unfencing", check_unfencing, ALWAYS},
    {"daemon", check_as_daemon, WITH_DAEMON},
};

bool check_begin(struct check *check, int *code)
{
	check->is_periodic = getenv(SELF_CHECK_READS_ONLY) != NULL;
	if (check->is_periodic && check->format == CHECK_JSON)
		check->format = CHECK_JSON_LINES;
	check_find_daemon(check);
	return check_in_unit(check, code);
}

static const char *plural(unsigned count)
{
	return count == 1 ? "" : "s";
}

cJSON *check_host(struct check *check, const struct config *config, unsigned warnings)
{
	const struct setup *setup = &config->setup;
	const char *self = setup->members[setup->self].name;
	cJSON *result = cJSON_CreateObject();

	(void)cJSON_AddStringToObject(result, "cluster", config->cluster);
	(void)cJSON_AddStringToObject(result, "self", self);
	check->rows = cJSON_AddArrayToObject(result, "rows");
	check->config = config;
	check->warnings = warnings;
	if (check->format == CHECK_TEXT)
		(void)printf("%s is %s of cluster %s (%u member%s, %u role%s)\n\n",
		             check->options->config, self, config->cluster, setup->member_count,
		             plural(setup->member_count), setup->role_count,
		             plural(setup->role_count));
	for (size_t i = 0; i < sizeof checks / sizeof *checks; i++) {
		check->name = checks[i].name;
		if (checks[i].when != (check->guard != 0 ? WITHOUT_DAEMON : WITH_DAEMON))
			checks[i].run(check);
	}
	(void)cJSON_AddNumberToObject(result, "missing", check->missing);
	(void)cJSON_AddNumberToObject(result, "warnings", check->warnings);
	check_takeover(check, result);
	if (check->format == CHECK_TEXT)
		(void)printf("\n%u missing, %u warning%s\n", check->missing, check->warnings,
		             plural(check->warnings));
	return result;
}
