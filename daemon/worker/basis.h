/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether one resource could start on this host: its unit or agent is installed, or its `standby`
 * command succeeds. Never on the loop: a process asks for a unit or runs the command, and a thread
 * looks for the file of an agent.
 */
#pragma once

#include "daemon/resource/resource.h"

struct basis;

/* The roles of this node that cannot start unless config->resources[resource] has its basis. */
uint64_t basis_roles(const struct config *config, uint8_t resource);

/* `resource` has one, and is borrowed until closed. May block to look up its user. NULL: out of
 * memory. */
struct basis *basis_open(const struct resource *resource);
bool basis_is_command(const struct basis *basis);
/* Of the next search, or while one is under way of its time limit. */
struct instant basis_due(const struct basis *basis);
bool basis_is_sought(const struct basis *basis);
/* At basis_due: begins a search, or kills the one under way. */
void basis_seek(struct basis *basis, struct instant now);
/* Likewise if it is due; a search begins only if `may_start`. True: one has begun. */
bool basis_turn(struct basis *basis, struct instant now, bool may_start);
/* Forgets what is missing, and does not search before `due`. */
void basis_reset(struct basis *basis, struct instant due);
/* What is missing, for people; "": nothing is known to be. Borrowed. */
const char *basis_lack(const struct basis *basis);
/* Kills a search that is under way. Accepts NULL. */
void basis_close(struct basis *basis);
