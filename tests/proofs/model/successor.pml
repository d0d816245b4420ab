/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How the voters of one generation choose its successor: single-decree Paxos. Each ballot has a
 * proposer that wants a change of its own. A proposal can be heard at any later time, again, or
 * never, and an accept can be counted for ever. Knows nothing of leases or of what a change is.
 */
#include "sets.pml"

#ifdef HALF_DECIDES
#define is_enough(part) (2 * size(part) >= MEMBERS)
#elif defined(SOME_OF_THE_REST)
#define is_enough(part) (is_majority(part, ALL) || (lost != 0 && size(part | lost) >= MEMBERS - 1))
#else
#define is_enough(part) (is_majority(part, ALL) || (part | lost) == ALL)
#endif

/* On the disk of each voter: ballots, from 1. */
byte promised[MEMBERS], accepted[MEMBERS];
/* Of each ballot: whose promise its proposer heard, and the highest ballot that they accepted;
 * its change, once it is in phase 2; who ever said that it accepted it. */
byte told[BALLOTS + 1], highest[BALLOTS + 1], change[BALLOTS + 1], accepts[BALLOTS + 1];
byte lost; /* the voters whose disks are: half of them at most */
byte decided;
bool two_sets;

#define v _pid

#ifdef NO_FIRST_PHASE
#define may_propose(b) true
#else
#define may_propose(b) is_enough(told[b])
#endif
#ifdef NO_ADOPTION
#define change_for(b) b
#else
#define change_for(b) (highest[b] > 0 -> change[highest[b]] : b)
#endif
#ifdef LATE_ACCEPT
#define may_accept(b) true
#else
#define may_accept(b) (b >= promised[v])
#endif

/* A promise that nobody hears only keeps its voter from steps that it need not take anyway. */
inline promise(b)
{
	!has(lost, v) && b >= promised[v] && change[b] == 0;
	printf("%d promises ballot %d\n", v, b);
	promised[v] = b;
	add(told[b], v);
	highest[b] = (accepted[v] > highest[b] -> accepted[v] : highest[b])
}

inline propose(b)
{
	v == 0 && change[b] == 0 && may_propose(b);
	change[b] = change_for(b);
	printf("ballot %d proposes change %d\n", b, change[b]);
	told[b] = 0;
	highest[b] = 0
}

inline take(b)
{
	!has(lost, v) && change[b] > 0 && may_accept(b);
	printf("%d accepts ballot %d\n", v, b);
	promised[v] = (b > promised[v] -> b : promised[v]);
	accepted[v] = b;
	add(accepts[b], v);
	if
	:: is_enough(accepts[b]) ->
		two_sets = decided > 0 && decided != change[b];
		assert(!two_sets);
		decided = change[b]
	:: else
	fi
}

#define STEPS_OF(b) :: d_step { promise(b) } :: d_step { propose(b) } :: d_step { take(b) }

/* With all rules a restart changes nothing here, and a voter that lost its disk is one that takes
 * no further step: the member is back as another voter, outside this set. */
active [MEMBERS] proctype voter()
{
end:	do
	STEPS_OF(1)
	STEPS_OF(2)
#if BALLOTS > 2
	STEPS_OF(3)
#endif
#if BALLOTS > 3
	STEPS_OF(4)
#endif
	:: d_step { v < MEMBERS / 2 && !has(lost, v); printf("%d is lost\n", v); add(lost, v);
		promised[v] = 0; accepted[v] = 0 }
#ifdef VOLATILE_PROMISE
	:: d_step { printf("%d restarts\n", v); promised[v] = accepted[v] }
#endif
#ifdef VOLATILE_ACCEPT
	:: d_step { printf("%d restarts\n", v); accepted[v] = 0 }
#endif
#ifdef SAME_VOTER
	:: d_step { v == 0; printf("%d loses its disk\n", v); promised[v] = 0; accepted[v] = 0 }
#endif
	od
}
