/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Verifies that the roles that were up before a change of the configuration are up after it.
 */
#pragma once

#include "daemon/base/buffer.h"
#include "daemon/main/options.h"
#include "daemon/state/versions.h"

struct verification;

/* Records which roles are up; call it before the first member switches. If `before` is NULL, the
 * version in use is unknown and `is_changed` applies to every role. `options` is borrowed until
 * verification_close. Blocks for at most options->timeout. On failure, prints a message and returns
 * NULL. */
struct verification *verification_open(const struct options *options, const struct version *before,
                                       const struct version *after, bool is_changed);
void verification_close(struct verification *verification); /* accepts NULL */

/* Declares that the new version adds `role`, so that verification_wait waits for it as for a
 * changed role. `problems` is borrowed, and gets a line for each failure of a role. */
void verification_expect(struct verification *verification, const char *role,
                         struct buffer *problems);

/* Whether the member owns a role whose change can be tried on the standbys first: on replicas, or
 * on resources that run everywhere. */
bool verification_goes_last(const struct verification *verification, const char *member);

/* Notes that the member already has the new version, as after an interrupted push. What does not
 * run there is then not excused as having failed before. */
void verification_note_ahead(struct verification *verification, const char *member);

/* Waits until the replicas and resources that the new version has restarted on this member run
 * again. Blocks for at most their roles' timeouts. If one does not run, prints a message, counts
 * its role as failed and returns false. */
bool verification_wait_member(struct verification *verification, const char *member);

/* Returns whether a watched role has failed since verification_open, and prints the role, resource
 * and error. Does not wait. */
bool verification_has_failed(struct verification *verification);

/* Waits until the watched roles are up, except those that the new version removes or an operator
 * has stopped. A role whose definition has changed must also stay up for a few seconds, and pass
 * its probes and its first status check. Blocks for at most the roles' timeouts. Prints a message
 * and returns false if a role fails or is not up in time. */
bool verification_wait(struct verification *verification);

/* Waits until the roles are up again after the members have returned to the previous version,
 * including the roles that the new version had removed. Clears the failures that keep a role
 * down. */
bool verification_wait_restored(struct verification *verification);
