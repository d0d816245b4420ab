/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One member that receives a configuration, as seen from the operator's host.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>

#include "daemon/cli/rollout/reach.h"
#include "daemon/main/options.h"
#include "daemon/state/versions.h"

enum target_state {
	TARGET_UNCHANGED,
	TARGET_STAGED,
	TARGET_SWITCHED,
	TARGET_INSTALLED, /* no daemon runs there */
	TARGET_UNKNOWN,   /* the switch was begun, and there was no answer */
	TARGET_LEFT_OUT,
};

struct target {
	char name[NAME_BYTES];
	bool is_self;
	bool is_known; /* to the daemon of this host, which can ask it */
	bool differs;  /* it was up with another configuration than this host */
	enum target_state state;
	char why[ERROR_TEXT_BYTES]; /* another member has to be first */
};

/* What all of them have in common. Borrowed. */
struct target_site {
	const struct options *options;
	struct reach *reach;
	const struct version *version;
	uint64_t config_digest; /* of what it means, as daemons compare it */
	bool is_back;           /* the members return to it */
	bool is_private;        /* it is private, even if the file of this host is not */
	bool is_forced;         /* it may list retired keys */
	/* The digest of the only other file that a member may have; NULL: any file is replaced. */
	const char *replaces;
	const char *new_service; /* a resource whose warnings the members print; may be NULL */
	const char *unfixed;     /* members on which the host still starts that service, or NULL */
	bool is_quiet;           /* what changes on the members has been printed before */
	struct buffer *problems; /* gets a copy of each refusal of a member; may be NULL */
};

/* Has the member check the file and stage it; prints what it would change there, or why the member
 * refused. */
bool target_stage(const struct target_site *site, struct target *target);
/* Removes what it has staged. */
void target_discard(const struct target_site *site, struct target *target);

enum target_answer { TARGET_DONE, TARGET_WAITS, TARGET_FAILED };
/* Has the member switch to the staged file, and waits until its daemon says that it uses it.
 * TARGET_WAITS: nothing has changed, and another member has to be first. */
enum target_answer target_switch(const struct target_site *site, struct target *target);

/* Whether the daemon of the member uses the configuration with this digest (config/digest.h), by
 * what it answers to the daemon here. */
bool target_uses(const struct target_site *site, const struct target *target, uint64_t digest);
