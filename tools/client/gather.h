/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fetches the same document from several members, through the daemon of this host.
 */
#pragma once

#include "daemon/main/options.h"
#include "proto/base/clock.h"
#include "tools/gathered_types.h"

struct gather_question {
	const char *action; /* the command's name, for messages */
	const char *document;
	const char *members; /* the members to ask; NULL means all */
	struct span limit;
};

/* Fetches a document from the members in parallel, like gather(), but returns a failure in *error
 * instead of printing it. */
enum code gather_quietly(const char *run_dir, const struct gather_question *question,
                         struct gathered **found, struct error *error);

struct control_request;

/* As gather_quietly, for a request with the verb "ask" that has more than a question. */
enum code gather_request(const char *run_dir, const struct control_request *ask,
                         struct gathered **found, struct error *error);

/* Makes this member and the listed `members` check their hosts, so that their facts are current.
 * Blocks for at most `limit`. A member that is too slow keeps its old facts, and all members do if
 * the user lacks permission. Fails only if the local daemon cannot be asked at all. */
enum code gather_refresh(const char *run_dir, const char *members, struct span limit,
                         struct error *error);

/* Fetches a document in parallel from this member and from the question's `members` (separated by
 * commas; NULL means all). Blocks for at most the question's `limit`. Each member has either a
 * document or an error. On failure, prints a message on stderr. Sets *found on failure too; free it
 * with cleanup_gathered. */
enum exit_code gather(const struct options *options, const struct gather_question *question,
                      struct gathered **found);
