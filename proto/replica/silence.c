/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why a primary that cannot be killed need not hold its role. A process that waits for a hung disk
 * outlasts SIGKILL, and the driver's verbs may hang on the same disk, so no status ever shows that
 * the primary is gone. But the next primary has a disk of its own. All that it needs is that the
 * old one acknowledges nothing that it lacks. Either of two facts proves that:
 *
 *   S1  Every process of the server has exited, or has a fatal signal pending. Such a process never
 *       returns from the kernel to its own code. A system call in progress may still finish. If it
 *       writes to the local disk, the copy is like one that has crashed a moment later. If it sends
 *       an acknowledgement, the server had decided on that before it was killed. This is the only
 *       proof for an asynchronous driver, and for a primary that waits for nobody.
 *   S2  The primary is synchronous, and waits for every other copy that may be promoted, of which
 *       there is at least one. Only a member of the last committed set or of the newest set is
 *       promoted (R1 of in_sync.c), and that copy confirms nothing from then on. No `wait-for` runs
 *       after the decision to demote, and an earlier one named the whole committed set (R3). So
 *       this holds even for processes that the kill has missed. A primary that is alone in its set
 *       has no such proof, because an operator may give the role to a copy outside the set.
 *
 * Both need the driver's statement that the primary consists of processes only, so that killing
 * them is as good as `demote`. DRBD does not make it, because its primary is a state of the kernel.
 * The rule speaks for the replicated resource alone, and so not for the programs that write to a
 * replicated directory. A role is released only when its other resources are down too
 * (rules.c), so one with a mount or a shared disk still needs its stop to succeed, or fencing.
 *
 * The rule shortens no lease and no promise. When a lease expires, the other nodes take over
 * without asking, and rely on S2 or on the kill as they do for any primary. The rule then only ends
 * the local release, and with it the escalation. The guard needs no part in it, because it replaces
 * a worker that does not act.
 *
 * The copy is reported as unresponsive from then on, so it is not promoted, and the next owner
 * drops it from the set. When its processes have exited, it returns like a copy that has crashed.
 */
#include "proto/replica/silence.h"

#include "proto/replica/copy.h"

static bool waits_for_all_successors(const struct member *m, uint8_t r)
{
	const struct replication *own = &m->roles[r].replication;
	const uint16_t successors =
	    (own->lead.committed | copy_set_members(m, r)) & (uint16_t)~member_bit(m->setup->self);
	return successors != 0 && (successors & ~own->awaited) == 0;
}

bool silence_is_proven(const struct member *m, uint8_t r, struct server_facts server)
{
	return server.is_only_processes &&
	       (server.is_killed || (copy_is_here(m, r) && waits_for_all_successors(m, r)));
}
