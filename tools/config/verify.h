/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Verifies that the roles run after a change of the configuration. The functions that wait give up
 * when no role has started or stopped for some time. They print what has failed.
 */
#pragma once

#include "daemon/base/buffer.h"
#include "daemon/main/options.h"
#include "daemon/state/versions.h"

struct verification;

enum verification_scope {
	VERIFY_CLUSTER, /* All members switch. */
	/* Only this member switches, so a role may be down until the others do. */
	VERIFY_MEMBER,
};

/* Records which roles are up; call it before the first member switches. If `before` is nullptr, the
 * version in use is unknown and `is_changed` applies to every role. `options` is borrowed until
 * verification_close. Blocks for at most options->timeout. On failure, prints a message and returns
 * nullptr. */
struct verification *verification_open(const struct options *options, enum verification_scope scope,
                                       const struct version *before, const struct version *after,
                                       bool is_changed);
void verification_close(struct verification *verification); /* accepts nullptr */

static inline void cleanup_verification(struct verification **verification)
{
	verification_close(*verification);
}

/* Declares that the new version adds `role`, and that the change has failed unless the role comes
 * up. `problems` is borrowed, and gets a line for each failure of a role. */
void verification_expect(struct verification *verification, const char *role,
                         struct buffer *problems);

/* Whether the member owns a role whose change can be tried on the standbys first: on replicas, or
 * on resources that run everywhere. */
bool verification_goes_last(const struct verification *verification, const char *member);

/* Notes that the member already has the new version, as after an interrupted push. What does not
 * run there is then not excused as having failed before. */
void verification_note_ahead(struct verification *verification, const char *member);

/* Waits until the replicas and resources that the new version has restarted on this standby run
 * again. If one does not run, counts its role as failed and returns false. */
bool verification_wait_member(struct verification *verification, const char *member);

/* Returns whether a role that was up has failed since verification_open. Does not wait. */
bool verification_has_failed(struct verification *verification);

/* Waits until the roles that were up are up again, except those that the new version removes or an
 * operator has stopped. A role whose definition has changed must also stay up for a few seconds,
 * and pass its probes and its first status check. Then waits briefly for new roles, and for changed
 * roles that were down. Returns false if the change has to be undone: a role that was up is not, or
 * a new role has failed. */
bool verification_wait(struct verification *verification);
/* Returns the first failure that was printed, or "". The text is borrowed from `verification`. */
const char *verification_failure(const struct verification *verification);

/* Waits until the roles are up again after the return to the previous version, including the roles
 * that the new version had removed, and until the roles that it had added are down. Clears the
 * failures that the new version has caused. */
bool verification_wait_restored(struct verification *verification);
