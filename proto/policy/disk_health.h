/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When an owner hands its role over because a file system is sick. Roles are indexes in the setup.
 */
#pragma once

#include <stdint.h>

#include "proto/base/disk_state.h"

struct event;
struct heartbeat;
struct member;
struct step;

/* The longest time from the moment at which a file system hangs, fills up or turns read-only to the
 * owner's decision to hand the role over. */
constexpr int DISK_VERDICT_MS = 10'000;
static_assert(DISK_PROBE_MS + DISK_PATIENCE_MS < DISK_VERDICT_MS, "a busy host needs a margin");
static_assert(DISK_FRESH_MS < DISK_PATIENCE_MS, "the other nodes have reported by then");

/* Handles EVENT_DISKS. */
void disk_health_hear_host(struct step *step, const struct event *event);
/* Adds this node's report to a page that has all else, if there is room. */
void disk_health_fill_page(const struct member *m, struct heartbeat *page);
/* Takes the report from the sender's newest page, which was made after `made_after`. */
void disk_health_hear_page(struct member *m, uint8_t sender, const struct heartbeat *page,
                           struct instant made_after);

/* Returns the node to which this owner hands the role now, or NO_MEMBER. */
uint8_t disk_health_target(struct step *step, uint8_t role);
/* Returns whether the resources of a role that this node releases because of a file system are
 * killed, because an orderly stop would wait for that file system. */
bool disk_health_kills(const struct member *m, uint8_t role);
/* Returns whether the killed processes of a role count as stopped before they have exited.
 * `is_private` says that no other node uses any file system that the role names. */
bool disk_health_abandons(const struct member *m, uint8_t role, bool is_private);
/* Returns the role whose sick file system makes `role` move: `role` itself, or a follower. */
uint8_t disk_health_sick_role(const struct member *m, uint8_t role);
