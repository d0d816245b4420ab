/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Connects the judgement of goals (proto/progress/progress.h) to the daemon: collects its inputs,
 * and puts its result into JSON and words.
 */
#pragma once

#include <cjson/cJSON.h>

#include "proto/progress/progress.h"

struct bulletin;
struct status_sources;

/* This node's activities, indexed like the roles of the setup. It begins as all zero. */
struct activities {
	struct own_activity roles[ROLES_MAX];
	struct instant log_at[ROLES_MAX]; /* when a slow start is logged next; 0 without a start */
};

/* Returns the resource that a role waits for on its owner, with the time so far and what the
 * resource says. Both texts are "" if no resource is known to be slow. */
struct activity_cause progress_awaited(const struct status_sources *from, uint8_t role,
                                       uint8_t owner, struct instant now);
/* Updates this node's activities from its resources, and logs the progress of slow starts. */
void progress_observe(struct activities *activities, const struct status_sources *from,
                      struct instant now);
/* Posts this node's activities for the heartbeat that is being made. */
void progress_post(struct activities *activities, const struct status_sources *from,
                   struct bulletin *bulletin, struct instant now);
struct goal_progress progress_judge(const struct status_sources *from, struct goal *goal,
                                    struct instant now);
/* Adds the object "progress". `name` is that of the goal's role, which the setup may lack. */
void progress_add(cJSON *to, const struct status_sources *from, const char *name,
                  const struct goal *goal, const struct goal_progress *progress);
