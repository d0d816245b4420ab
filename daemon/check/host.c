/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the daemon may do beyond what every user may. While it runs its own rights count, not those
 * of the asker: the unit of systemd has others than a shell of root.
 */
#include <string.h>

#include "config/text.h"
#include "config/type.h"
#include "daemon/check/checks.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/run_as.h"

enum { COST_BYTES = 512 };

/* What the resources and the settings of this host ask for. */
struct wishes {
	bool has_any;
	bool has_address;
	bool has_user;
};

static void wish(struct check *check, const struct config_resource *resource, void *context)
{
	struct wishes *wishes = context;

	(void)check;
	wishes->has_any = true;
	wishes->has_address |= type_is_address(resource);
	wishes->has_user |= resource->user[0] != '\0';
}

enum need { NEED_NONE, NEED_WISHED, NEED_DEMANDED };

static enum need need_of(const struct config *config, const struct wishes *wishes, enum right right)
{
	switch (right) {
	case RIGHT_ADDRESSES:
		return wishes->has_address ? NEED_DEMANDED : NEED_NONE;
	case RIGHT_GATE:
		if (!wishes->has_address || config->gate == USE_OFF)
			return NEED_NONE;
		return config->gate == USE_REQUIRED ? NEED_DEMANDED : NEED_WISHED;
	case RIGHT_URGENCY:
		/* A witness has nothing to release in time. */
		return wishes->has_any ? NEED_WISHED : NEED_NONE;
	case RIGHT_USERS:
		return wishes->has_user ? NEED_DEMANDED : NEED_NONE;
	case RIGHT_REBOOT:
		return config->escalate == ESCALATE_REBOOT ? NEED_DEMANDED : NEED_NONE;
	case RIGHTS:
		break;
	}
	return NEED_NONE;
}

static void check_right(struct check *check, enum right right, enum need need)
{
	static const struct {
		const char *name;
		const char *fine;
		const char *cost;
	} rows[RIGHTS] = {
	    [RIGHT_ADDRESSES] = {"addresses", "can be added, removed and announced",
	                         "this node cannot have virtual addresses"},
	    [RIGHT_GATE] = {"packet gate", "can be loaded into the kernel",
	                    "no address is silenced when the daemon hangs or dies"},
	    [RIGHT_URGENCY] = {"real-time",
	                       "the guard can have real-time priority and locked memory",
	                       "a busy host, or one short of memory, delays the guard"},
	    [RIGHT_USERS] = {"users", "programs can be run as their users",
	                     "resources with a `user` cannot start"},
	    [RIGHT_REBOOT] = {"reboot", "this host can be rebooted",
	                      "escalate = reboot has no effect"},
	};
	struct error error;

	if (platform_check_right(check->guard, right, &error) == CODE_OK) {
		check_fine(rows[right].name, rows[right].fine);
		return;
	}
	if (error.code == CODE_SYSTEM) {
		check_unknown(rows[right].name, error.text);
		return;
	}
	(void)error_wrap(&error, "%s", rows[right].cost);
	if (need == NEED_DEMANDED)
		check_lack(check, rows[right].name, &error);
	else
		check_warn(check, rows[right].name, error.text);
}

/* Who is in the group of the control socket may type commands. A unit has more groups than its
 * user, so only where this process has those of the daemon they are asked for. */
void check_operators(struct check *check)
{
	const char *name = check->config->group;
	struct error error;
	if (name[0] == '\0')
		return;
	const enum code code = platform_check_group(name, &error);
	if (code == CODE_OK || (code == CODE_DENIED && check->stands_in && check->guard == 0)) {
		check_fine("group", name);
		return;
	}
	if (code == CODE_DENIED)
		(void)error_set(
		    &error, code,
		    "the daemon is not in group %s and cannot give it its control socket: "
		    "SupplementaryGroups=%s in a drop-in of the unit",
		    name, name);
	check_lack(check, "group", &error);
}

void check_rights(struct check *check)
{
	struct wishes wishes = {0};

	check_each_resource(check, wish, &wishes);
	for (enum right right = 0; right < RIGHTS; right++) {
		enum need need = need_of(check->config, &wishes, right);

		if (need != NEED_NONE)
			check_right(check, right, need);
	}
}

/*
 * The whole check once more as the unit runs the daemon: what the unit may not see or do is
 * missing, whatever root may.
 */

enum { ARGUMENTS_MAX = 10 };

bool check_in_unit(struct check *check, enum exit_code *result)
{
	const struct options *options = check->options;
	const char *words[ARGUMENTS_MAX] = {"check",         "--config",         options->config,
	                                    "--state-dir",   options->state_dir, "--run-dir",
	                                    options->run_dir};
	struct sandbox_call call = {.words = words,
	                            .state = options->state_dir,
	                            .run = options->run_dir,
	                            .file = options->config,
	                            .stands_in = check->guard != 0};
	int code = -1;
	if (check->is_periodic || sandbox_is_here())
		return false;
	/* The files of the unit have to describe the daemon that runs. */
	if (check->guard != 0 && (!sandbox_has(check->guard) || sandbox_is_outdated()))
		return false;
	/* The unit hands over its own. */
	if (options->key != options->handed_key &&
	    strcmp(options->key, platform_places()->key) != 0) {
		words[7] = "--key";
		words[8] = options->key;
	}
	/* Its own configuration it has to read by itself; another one is only tried. */
	if (strcmp(options->config, platform_places()->config) == 0)
		call.file = NULL;
	const enum code done = sandbox_run(&call, &code, &check->unit);
	if (done == CODE_OK)
		*result = code >= 0 ? (enum exit_code)code : EXIT_REFUSED;
	return done == CODE_OK;
}

void check_restart(struct check *check)
{
	const char *const words[] = {"version", NULL};
	const struct sandbox_call call = {.words = words,
	                                  .state = check->options->state_dir,
	                                  .run = check->options->run_dir,
	                                  .is_quiet = true};
	struct error error;
	int code = -1;
	if (sandbox_run(&call, &code, &error) == CODE_SYSTEM) {
		(void)error_wrap(&error, "do not restart the daemon");
		check_lack(check, "unit", &error);
		return;
	}
	check_warn(check, "unit",
	           "changed since the daemon was started, which keeps the old sandbox and "
	           "capabilities: systemctl restart failoverd, which hands its roles over");
}
