/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd audit`: whether a cluster kept its promises, from the recordings of its members.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "daemon/base/version.h"
#include "daemon/cli/commands.h"
#include "daemon/cli/recordings.h"
#include "daemon/recorder/audit.h"

/* Returns whether all of it is sound. */
static bool look_through(struct merge *merge, struct audit *audit, struct error *error)
{
	const struct player *player;

	while ((player = merge_turn(merge, error)) != NULL) {
		if (!audit_look(audit, player, merge_time(merge, player)))
			return false;
		if (player->differs) {
			(void)snprintf(audit->violation, sizeof audit->violation,
			               "%s decided otherwise than failoverd %s does: it ran %s, or "
			               "a changed program",
			               player->setup.members[player->setup.self].name,
			               failoverd_version, player->version);
			return false;
		}
	}
	return error->code == CODE_OK;
}

static void print(const struct audit *audit, unsigned files)
{
	(void)printf("%u recording%s of %u member%s, %" PRId64 " s, %" PRIu64 " start%s of roles, "
	             "%" PRIu64 " command%s: never two owners, epochs grew, no acknowledged "
	             "command was lost\n",
	             files, files == 1 ? "" : "s", audit->member_count,
	             audit->member_count == 1 ? "" : "s",
	             (audit->to_ns - audit->from_ns) / 1000000000, audit->reigns,
	             audit->reigns == 1 ? "" : "s", audit->acknowledged.count,
	             audit->acknowledged.count == 1 ? "" : "s");
}

/* Nobody may take the verdict for one about the whole cluster. A witness without a host records
 * nothing. */
static void tell_missing(const struct audit *audit, const struct setup *setup)
{
	for (uint8_t i = 0; i < setup->member_count; i++) {
		bool is_covered = setup->members[i].is_passive;

		for (unsigned known = 0; known < audit->member_count; known++)
			is_covered |= audit->members[known] == setup->members[i].id;
		if (!is_covered)
			(void)fprintf(stderr,
			              "failoverd: audit: no recording of %s: its decisions are not "
			              "checked\n",
			              setup->members[i].name);
	}
}

enum exit_code command_audit(const struct options *options)
{
	struct audit *audit = calloc(1, sizeof *audit);
	struct merge merge;
	struct error error;
	bool is_sound;

	if (audit == NULL || recordings_open(&merge, options, &error) != CODE_OK) {
		free(audit);
		return recordings_failed("audit", &error);
	}
	is_sound = look_through(&merge, audit, &error);
	if (is_sound) {
		print(audit, merge.count);
		tell_missing(audit, &merge.players[0]->setup);
	} else if (audit->violation[0] != '\0') {
		recordings_tell(audit->to_ns, "VIOLATED", audit->violation);
	}
	recordings_tell_damage("audit", &merge);
	merge_close(&merge);
	free(audit);
	if (error.code != CODE_OK)
		return recordings_failed("audit", &error);
	return is_sound ? EXIT_DONE : EXIT_REFUSED;
}
