/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether the unit or agent of one resource is installed on this host, and can be started. Never on
 * the loop: a process asks for a unit, and a thread for the file of an agent. Knows no roles.
 */
#pragma once

#include "daemon/resource/resource.h"

struct basis;

/* `resource` has one, and is borrowed until closed. NULL: out of memory. */
struct basis *basis_open(const struct resource *resource);
/* Of the next search, or while one is under way of its time limit. */
struct instant basis_due(const struct basis *basis);
bool basis_is_sought(const struct basis *basis);
/* At basis_due: begins a search, or kills the one under way. */
void basis_seek(struct basis *basis, struct instant now);
/* Forgets what is missing, and does not search before `due`. */
void basis_reset(struct basis *basis, struct instant due);
/* What is missing, for people; "": nothing is known to be. Borrowed. */
const char *basis_lack(const struct basis *basis);
/* Kills a search that is under way. Accepts NULL. */
void basis_close(struct basis *basis);
