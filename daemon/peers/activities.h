/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The activities of all nodes (proto/progress/activity.h): this node's own, and those that the
 * heartbeats have brought.
 */
#pragma once

#include "proto/progress/activity.h"

struct activity_heard {
	struct activity activity;
	struct stamp stamp;
	struct instant at;
};

/* It begins as all zero. Roles are indexed as in the setup. */
struct activities {
	struct instant observe_at;  /* when this node's resources are next observed */
	struct instant brisk_until; /* reports are repeated often until then */
	uint8_t next;               /* the role that is reported next */
	struct {
		struct own_activity own;
		struct activity sent;
		struct instant sent_at;
		struct activity_heard heard[MEMBERS_MAX];
	} roles[ROLES_MAX];
};

/* Adds the reports that are due to the page, as far as there is room. */
void activities_fill_page(struct activities *activities, const struct member *m,
                          struct heartbeat *page, struct instant now);
/* Takes the reports from an admitted page, before the member gets that page. */
void activities_hear(struct activities *activities, const struct member *m,
                     const struct heartbeat *page, uint8_t sender, struct instant now);
/* Returns the activity of the node's present worker, which may be unknown. */
struct activity activities_find(const struct activities *activities, const struct member *m,
                                uint8_t role, uint8_t node, struct instant now);
