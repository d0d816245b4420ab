/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document is made of: read, never changed, and borrowed for one document.
 */
#pragma once

#include <cjson/cJSON.h>

#include "config/config.h"
#include "daemon/enforce/guard_link.h"
#include "daemon/enforce/self_fencing.h"
#include "daemon/fence/fencer.h"
#include "daemon/fence/unfencer.h"
#include "daemon/io/log.h"
#include "daemon/io/net.h"
#include "daemon/observe/hosts.h"
#include "daemon/observe/journal/journal.h"
#include "daemon/observe/match/matcher.h"
#include "daemon/observe/notify/notifier.h"
#include "daemon/observe/resource_news.h"
#include "daemon/observe/self_check.h"
#include "daemon/resource/reannounce.h"
#include "daemon/resource/runner.h"
#include "daemon/standby/address_use.h"
#include "daemon/standby/strays.h"
#include "daemon/state/host_role.h"
#include "daemon/state/rehearsals.h"
#include "daemon/state/store.h"
#include "daemon/witness/passive.h"
#include "proto/base/clock.h"
#include "proto/member.h"
#include "proto/wire/admission.h"

struct status_sources {
	const struct config *config;
	const struct member *member;
	const struct admission *admission;
	const struct host_role *roles; /* by index of the configuration */
	const struct log *log;
	const struct journal *journal;
	const struct net *net;
	const struct store *store;
	const struct runner *runner;
	const struct strays *strays;
	const struct address_use *address_use; /* may be NULL */
	const struct resource_news *resource_news;
	const struct matcher *matcher; /* may be NULL where nothing is compared */
	const struct hosts *hosts;
	const struct fencer *fencer;
	struct unfencer *const *unfencer;
	const struct passive_witness *witness; /* NULL: there is no passive one */
	const struct notifier *notifier;       /* may be NULL */
	const struct self_check *self_check;
	const struct rehearsals *rehearsals;
	const struct reannounce *reannounce;
	const struct self_fencing *self_fencing;
	const struct guard_link *guard_link;
	const char *state_dir;
	struct instant started;
	/* Only what the overview of `failoverd status` shows; a node that is ready for a role is
	 * just its name. In a large cluster the rest takes longer to write and to read than to
	 * find out. */
	bool is_overview;
};

/* --- status:
 * Everything a member knows, as JSON of schema 1, which failoverd-status(5) documents. Reads, never
 * changes.
 */

struct status_sources;

enum { STATUS_SCHEMA = 1 };

/* The caller frees it; NULL without memory. */
cJSON *status_json(const struct status_sources *from, struct instant now);

/* What a request names as its "document" to get status_sources.is_overview. */
#define STATUS_OVERVIEW "overview"
