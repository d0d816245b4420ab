/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two claims to one role while the voters change. A claim is up from the moment at which a majority
 * has voted for it until too many of those votes have run out; lease.pml shows that real resources
 * are up for no longer. Each claim counts in one generation, whatever its member enters later:
 * a lease stays until its end, and an owner's renewal in the next is a claim of that one.
 */
byte counts_in[2]; /* the generation of each claim */
byte votes[2];     /* that it counts and that have not run out */
byte bound;        /* who knows of a promise that has not run out */
bool two_owners;

#define is_up(x) is_majority(votes[x], voters[counts_in[x]])

#ifdef EPOCHS
/* Both claims begin as seekers. Without EPOCHS both may be owners, whose epoch nobody checks. */
byte epoch[2], top[MEMBERS], last, owned;
#ifdef NO_PREFIX
#define prefix(g) 0
#else
#define prefix(g) (10 * (g))
#endif
#define is_new_enough(x) (has(owned, x) || epoch[x] > top[v])

inline choose_epoch(x)
{
#ifdef SEEKER_GOES_ON
	select(g : 0 .. counts_in[x]);
#else
	g = counts_in[x];
#endif
	select(n : 1 .. 2);
	epoch[x] = prefix(g) + n;
	printf("claim %d has epoch %d\n", x, epoch[x])
}

inline check_epoch(x)
{
	top[v] = (epoch[x] > top[v] -> epoch[x] : top[v]);
	if
	:: is_up(x) && !has(owned, x) ->
		assert(epoch[x] > last);
		last = epoch[x];
		add(owned, x)
	:: else
	fi
}
#else
#define is_new_enough(x) true
#define choose_epoch(x) skip
#define check_epoch(x) skip
#endif

inline choose_generations()
{
	select(g : 0 .. CHANGES);
	counts_in[0] = g;
#ifdef FORCE
	g = FORCED;
#else
	select(g : counts_in[0] .. CHANGES);
#endif
	counts_in[1] = g;
	printf("the claims count in generations %d and %d\n", counts_in[0], counts_in[1]);
	choose_epoch(0);
	choose_epoch(1)
}

#ifdef ANY_GENERATION
#define is_counted(x) (counts_in[x] <= newest && has(voters[counts_in[x]], v))
#elif defined(EPOCHS)
#define is_counted(x) (counts_in[x] == at[v] && counts(v))
#else
/* An owner also counts a voter that has not yet come from the generation before. It may be such a
 * member itself, as a claim is tied to none. */
#define is_behind(x) (counts_in[x] == at[v] + 1 && counts_in[x] <= newest && \
	counts_in[x] < FORCED && has(voters[counts_in[x]] & ~off, v))
#define is_counted(x) ((counts_in[x] == at[v] && counts(v)) || is_behind(x))
#endif

inline vote(x)
{
	!has(bound, v) && is_counted(x) && is_new_enough(x);
	printf("%d votes for claim %d\n", v, x);
	add(bound, v);
	add(votes[x], v);
	two_owners = is_up(0) && is_up(1);
	assert(!two_owners);
	check_epoch(x)
}

/* The wait ends with it, which is as early as it can. */
inline run_out()
{
	has(votes[0] | votes[1], v);
	printf("the vote of %d runs out\n", v);
	drop(votes[0], v);
	drop(votes[1], v);
	drop(bound, v);
	drop(earlier, v);
	drop(waiting, v)
}

inline on_entering()
{
#ifdef ENTERING_FORGETS
	drop(bound, v);
#endif
	earlier = earlier | ((votes[0] | votes[1]) & ONE(v))
}

#define on_accepting() skip
#define on_hearing(others) skip
#define on_opening() skip
#define on_switching_off() earlier = earlier | (votes[0] & off)
#define STEPS_OF_VOTER :: d_step { vote(0) } :: d_step { vote(1) } :: d_step { run_out() }
