/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A chain of generations, and how members move along it, each at its own pace. That a generation
 * has one successor is taken from successor.pml. What must survive the changes is in claims.pml
 * or, with COMMAND, in command.pml; FORCE adds a forced generation (force.pml).
 *
 * There is no clock. A vote may run out at any moment, and a wait for the longest promise may end
 * at any moment at which the votes given before it have run out.
 */
#include "sets.pml"

#define FORCED (CHANGES + 1)

byte voters[FORCED + 1]; /* of each generation */
byte newest;             /* the last one that was decided */
byte at[MEMBERS];        /* the generation that each member is in */
byte accepts;            /* who ever accepted the successor of the newest */
byte pending;            /* who accepted the successor of the generation that it is in */
byte waiting;            /* who entered or restarted less than a promise ago */
byte earlier;            /* whose vote from before it entered has not run out */
byte off;                /* who is switched off, or waits for the forced generation */
bool is_open;            /* the forced generation */

#define v (_pid - 1)
#define reached(m, g) (m < MEMBERS && at[m % MEMBERS] >= g -> ONE(m) : 0)
#define all_that_reached(g) (reached(0, g) | reached(1, g) | reached(2, g) | reached(3, g) | \
	reached(4, g))

#ifdef VOTES_BEFORE_OPEN
#define counts(m) (has(voters[at[m]] & ~off, m))
#else
#define counts(m) (has(voters[at[m]] & ~off, m) && (at[m] < FORCED || is_open))
#endif

#ifdef COMMAND
#include "command.pml"
#else
#include "claims.pml"
#endif

/* Elsewhere nothing depends on the wait, and it would only make more states. */
#ifdef FORCE
#define wait_matters (at[v] > 0 && at[v] < FORCED && has(voters[at[v]], v))
#else
#define wait_matters (at[v] > 0 && at[v] < CHANGES && has(voters[at[v]], v))
#endif

inline enter(g)
{
	printf("%d enters generation %d\n", v, g);
	at[v] = g;
	drop(pending, v);
	drop(waiting, v);
	on_entering();
#ifndef NO_WAIT
	waiting = waiting | (wait_matters -> earlier & ONE(v) : 0)
#endif
}

/* From any member that is there, or by counting accepts. */
inline hear_of(g)
{
	at[v] < g && g <= newest && !has(off, v);
	enter(g)
}

/* handover.c: it has learned from a majority that is in its generation, and has waited. */
#define is_settled (is_majority(all_that_reached(at[v]), voters[at[v]]) && !has(waiting, v))

inline accept_successor()
{
	at[v] == newest && newest < CHANGES && counts(v) && is_settled && !has(accepts, v);
	printf("%d accepts generation %d\n", v, newest + 1);
	on_accepting();
	add(accepts, v);
#ifdef FORCE
	add(pending, v);
#endif
	if
	:: is_majority(accepts, voters[newest]) -> newest++; accepts = 0
	:: else
	fi
}

#ifdef FORCE
#include "force.pml"
#endif

/* With all rules a restart only makes a member wait longer, which it may do anyway. */
proctype member()
{
end:	do
	:: d_step { hear_of(1) }
	:: d_step { hear_of(2) }
#if CHANGES > 2
	:: d_step { hear_of(3) }
#endif
	:: d_step { accept_successor() }
#ifdef RESTART_ENDS_WAIT
	:: d_step { has(waiting, v); printf("%d restarts\n", v); drop(waiting, v) }
#endif
	STEPS_OF_VOTER
#ifdef FORCE
	STEPS_OF_FORCE
#endif
	od
}

inline change_one_voter(g)
{
	select(n : 0 .. MEMBERS - 1);
	voters[g] = voters[g] ^ ONE(n)
}

/* Members are alike, so the first voters are the lowest, and the first change removes the lowest
 * or adds the next. */
#define is_worth_searching(g) (voters[g] != 0 && (g > 1 || n == 0 || n == size(voters[0])))

init
{
	byte g, n;
	atomic {
		select(n : 1 .. MEMBERS);
		voters[0] = ONE(n) - 1;
		printf("generation 0 has the voters %d (a bit for each)\n", voters[0]);
		for (g : 1 .. CHANGES) {
			voters[g] = voters[g - 1];
#ifdef TWO_AT_ONCE
			change_one_voter(g);
#endif
			change_one_voter(g);
end:			is_worth_searching(g);
			printf("generation %d will have the voters %d\n", g, voters[g])
		}
		choose_generations();
		for (n : 1 .. MEMBERS) {
			run member()
		}
	}
}
