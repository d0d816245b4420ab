/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One forced generation, declared by any member at any moment with any voters: where that is safe
 * by itself or, with OTHERS_OFF, after the operator has switched the others off.
 */
byte basis; /* the generation that it replaces */
bool is_contested; /* by one of its voters: then it opens only when every member is in it */

#define named voters[FORCED]
#define awaited (is_contested -> ALL : named)

#ifdef OTHERS_OFF
#define may_declare(part) true
#define is_safe_here true
#else

/* Until a majority has been in a generation for a promise, the one before may still have owners. */
#define settlers (all_that_reached(at[v]) & voters[at[v]] & \
	(~waiting | all_that_reached(at[v] + 1)))
#ifdef PREDECESSOR_IGNORED
#define ends_predecessor(part) true
#else
#define ends_predecessor(part) (at[v] == 0 || blocks(part, voters[at[v] - 1]))
#endif
#ifdef ANY_PART_FORCES
#define may_declare(part) true
#else
#define may_declare(part) (blocks(part, voters[at[v]]) && \
	(ends_predecessor(part) || is_majority(heard, voters[at[v]])))
#endif

#ifdef ACCEPTED_IGNORED
#define ends_successor true
#else
#define ends_successor (!has(pending, v) || blocks(named, voters[basis + 1]))
#endif
#ifdef FURTHER_FOLLOWS
#define is_safe_here (at[v] != basis || ends_successor)
#else
#define is_safe_here (at[v] < basis || (at[v] == basis && ends_successor))
#endif
#endif

byte wanted, heard; /* only within the declaration */

inline declare()
{
	printf("%d forces generation %d with the voters %d\n", v, FORCED, wanted);
	named = wanted;
#ifdef OTHERS_OFF
#ifdef ONLY_VOTERS_OFF
	off = voters[at[v]] & ~named;
#else
	off = ALL & ~named;
#endif
	on_switching_off()
#else
	basis = at[v];
	on_hearing((ends_predecessor(named) -> 0 : heard))
#endif
}

inline try_to_force()
{
	named == 0;
	select(wanted : 1 .. ALL);
	d_step {
#ifndef OTHERS_OFF
		heard = settlers;
#endif
		if
		:: has(wanted, v) && may_declare(wanted) -> declare()
		:: else
		fi;
		wanted = 0;
		heard = 0
	}
}

/* The maker, too. Unless it is contested, another member that enters it takes no further step. */
inline follow()
{
	(has(named, v) || is_contested) && at[v] < FORCED;
	is_contested = is_contested || !is_safe_here;
	enter(FORCED)
}

#ifdef OPEN_WITHOUT_ALL
#define are_all_there true
#else
#define are_all_there (all_that_reached(FORCED) == awaited)
#endif
#ifdef OPEN_AT_ONCE
#define has_waited true
#else
#define has_waited ((earlier & (awaited | off)) == 0)
#endif

inline open()
{
	!is_open && at[v] == FORCED && are_all_there && has_waited;
	printf("%d opens the forced generation\n", v);
	is_open = true;
	on_opening();
#ifdef NO_JOIN
	printf("the others start\n");
	off = 0
#endif
}

#define STEPS_OF_FORCE :: atomic { try_to_force() } :: d_step { follow() } :: d_step { open() }
