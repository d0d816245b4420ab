/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of the acceptor of Paxos.
 */
#include "proto/voters/acceptor.h"

/*@
requires \valid(own);
assigns own->promised, own->accepted, own->change;
ensures promise_grows: own->promised == \max(\old(own->promised), ballot);
ensures promise_kept: own->accepted != \old(own->accepted) ==>
	own->accepted == ballot >= \old(own->promised) &&
	own->change == proposal && proposal.kind != CHANGE_NONE;
ensures one_change: own->accepted == \old(own->accepted) ==> own->change == \old(own->change);
ensures ordered: \old(own->accepted <= own->promised) ==>
	\old(own->accepted) <= own->accepted <= own->promised;
ensures accepts: ballot == \old(own->promised) && proposal.kind != CHANGE_NONE ==>
	own->accepted == ballot;
ensures to_be_stored: \result != 0 <==>
	own->promised != \old(own->promised) || own->accepted != \old(own->accepted);
*/
bool acceptor_answer(struct succession *own, uint64_t ballot, struct change proposal);

#include "proto/voters/acceptor.c"
