/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fetches the same document from several members, through the daemon of this host.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/main/options.h"
#include "proto/base/clock.h"

struct gather_question {
	const char *action; /* of the command line, for messages */
	const char *document;
	const char *members; /* NULL: all */
	struct span limit;
};

/* As gather does, but the failure is in *error. */
enum code gather_quietly(const char *run_dir, const struct gather_question *question, cJSON **found,
                         struct error *error);

/* Makes this member and those in `members` check their hosts, so that their facts are current;
 * blocks for `limit` at most. A member that is too slow keeps its old facts; so do all if the user
 * lacks the right. Fails only if the daemon here cannot be asked at all. */
enum code gather_refresh(const char *run_dir, const char *members, struct span limit,
                         struct error *error);

/* Asks this member and those in `members`, separated by commas, or all if that is NULL, at once;
 * blocks for `limit` at most. EXIT_DONE: *found, which the caller frees, is {"cluster": NAME,
 * "self": NAME, "members": [...]}, with an object for each in the order of the configuration:
 * "name", "ok", and "document" or "error". Else there was a message on stderr. */
enum exit_code gather(const struct options *options, const struct gather_question *question,
                      cJSON **found);
