/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A promise only grows, only the promised ballot is accepted, and with one change (Lamport: Paxos
 * made simple, 2001, P1a).
 */
#include "proto/voters/acceptor.h"

bool acceptor_answer(struct succession *own, uint64_t ballot, struct change proposal)
{
	if (ballot > own->promised) {
		own->promised = ballot;
		return true;
	}
	if (ballot < own->promised || ballot == own->accepted || proposal.kind == CHANGE_NONE)
		return false;
	own->accepted = ballot;
	own->change = proposal;
	return true;
}
