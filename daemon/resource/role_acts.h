/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Carrying out what the group of a role asks for, and what role.c needs of that. Private to these
 * two files.
 */
#pragma once

#include "daemon/resource/consequence.h"
#include "daemon/resource/role_state.h"

const char *role_name(const struct local_role *role);
struct log *role_log(const struct local_role *role);
/* Whether failures of its resources have no consequences now. */
bool role_is_maintained(const struct local_role *role, uint8_t scope);
/* Whether a maintenance ignores a failure of this slot. */
void role_set_spared(struct local_role *role, uint8_t slot, bool is_spared);
/* What this trouble with the resource in `slot` would lead to now. */
enum consequence role_consequence(const struct local_role *role, uint8_t slot,
                                  enum trouble trouble);
/* When the resources last proved that they work, of those whose stale probes would end the lease.
 * INSTANT_NEVER: there are none. */
struct instant role_proven_at(const struct local_role *role);

/* Does all that the group asks for. Resources may answer from inside, which adds to the list. */
void role_carry_out(struct local_role *role);
/* Calls the hook `stopped`. */
void role_note_stopped(const struct local_role *role);
/* See struct resource_listener. */
void role_hear_stop_failed(struct resource *resource);
/* The same for an outgoing resource; see struct outgoing_events. */
void role_hear_outgoing(struct local_role *role, const struct resource *outgoing, bool is_fatal);
/* For the next time at which the group, or a maintenance, wants to be woken. */
void role_set_alarm(struct local_role *role);
/* Slots, as bits, that have outgoing dependents in any role. */
uint16_t role_pinned(const struct local_role *role);
/* Holds up its start and its restarts, or lets them continue at the next call of the group. */
void role_hold(struct local_role *role);
/* Whether it is not critical and cannot start now: it is unfit, or its earlier version may still
 * run. */
bool role_omits(const struct local_role *role, uint8_t slot);
/* Its hook, if it has one, which holds up starts and releases. */
enum code role_open_hook(struct local_role *role, struct error *error);
/* Whether role_tell has something to tell. */
bool role_has_news(const struct local_role *role);
