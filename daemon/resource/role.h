/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resources of one role on this node: carries the acts of the group to them and their reports
 * back, with one timer, and remembers what the hooks are still to be told. Knows no other role.
 */
#pragma once

#include "daemon/resource/role_state.h"

/* Whether this node may own it. */
bool role_is_listed(const struct setup *setup, uint8_t role);

/* *role is all zero before. On failure what was opened is closed again. */
enum code role_open(struct local_role *role, struct role_site *site, uint8_t index,
                    struct error *error);
void role_close(struct local_role *role);

void role_start(struct local_role *role, uint64_t epoch);
enum code role_adopt(struct local_role *role, uint64_t epoch, struct error *error);
void role_release(struct local_role *role, uint64_t epoch, bool forced, struct span limit);
enum code role_restart(struct local_role *role, uint8_t scope, struct error *error);
unsigned role_retry(struct local_role *role, uint8_t scope);
/* After a change of what its group waits for. */
void role_wake(struct local_role *role);
/* What it may have waited for is down: an outgoing resource, or a retired role. */
void role_resume(struct local_role *role);
unsigned role_announce(struct local_role *role);
/* Replaces the one before; one whose end has passed ends it now. */
void role_maintain(struct local_role *role, uint8_t scope, const struct maintenance *maintenance);
void role_hear(struct local_role *role, const struct network_change *change);
/* Calls the hooks with what there is to tell. */
void role_tell(struct local_role *role);
