/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Verifies that the roles that were up before a change of the configuration are up after it.
 */
#pragma once

#include <stdbool.h>

#include "daemon/base/buffer.h"
#include "daemon/main/options.h"
#include "daemon/state/versions.h"

struct verification;

/* Records which roles are up; call it before the first member switches. `before` NULL: the version
 * in use is not known, and `is_changed` applies to every role. `options` is borrowed until
 * verification_close. Blocks for options->timeout at most. NULL: there was a message. */
struct verification *verification_open(const struct options *options, const struct version *before,
                                       const struct version *after, bool is_changed);
void verification_close(struct verification *verification); /* accepts NULL */

/* The new version adds this role, and verification_wait is to wait for it as for a changed one.
 * `problems` is borrowed, and gets a line for each failure of a role. */
void verification_expect(struct verification *verification, const char *role,
                         struct buffer *problems);

/* Whether the member owns a role whose change can be tried on the standbys first: on replicas, or
 * on resources that run everywhere. */
bool verification_goes_last(const struct verification *verification, const char *member);

/* The member has the new version already, as after an interrupted push: what does not run there is
 * not excused as having failed before. */
void verification_note_ahead(struct verification *verification, const char *member);

/* Waits until those that the new version has restarted on this member run again. Blocks for
 * the time-outs of their roles at most. False, after a message: one does not, and its role counts
 * as failed. */
bool verification_wait_member(struct verification *verification, const char *member);

/* Whether one of these roles has failed since. Does not wait; prints role, resource and error. */
bool verification_has_failed(struct verification *verification);

/* Waits until these roles are up, but for those that the new version removes or an operator has
 * stopped. A role whose definition has changed must also stay up for some seconds, and pass its
 * probes and its first status. Blocks for the time-outs of the roles at most. False, after a
 * message: one has failed, or is not up in time. */
bool verification_wait(struct verification *verification);

/* The same after the members have returned to the version of before, with the roles that the new
 * one had removed. Clears the failures that keep a role down. */
bool verification_wait_restored(struct verification *verification);
