/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One command of an operator while the voters change. It is acknowledged when a majority of its
 * generation has stored it there. It is lost if a majority of a later generation could vote there
 * without it: they would elect a seeker that does not know it. Nobody hands it on unless a rule
 * says so. Knows nothing of leases.
 */
byte given_in;            /* its generation */
byte stored;              /* who said there that it has it */
byte knows;
byte unaware[FORCED + 1]; /* who has been a voter of a later generation without it */
bool is_missed, command_lost;

inline choose_generations()
{
	select(g : 0 .. CHANGES);
	given_in = g;
	printf("the command is given in generation %d\n", g)
}

inline check_command()
{
	command_lost = is_missed && is_majority(stored, voters[given_in]);
	assert(!command_lost)
}

inline store()
{
	at[v] == given_in && counts(v) && !has(stored, v);
	printf("%d stores the command\n", v);
	add(stored, v);
	add(knows, v);
	check_command()
}

inline note_unaware(g, who)
{
	unaware[g] = unaware[g] | (who & voters[g] & ~knows);
	is_missed = is_missed || is_majority(unaware[g], voters[g]);
	check_command()
}

inline on_entering()
{
	if
	:: at[v] > given_in && at[v] < FORCED -> note_unaware(at[v], ONE(v))
	:: else
	fi
}

/* To settle, it has learned from a majority: the least informed that there was. */
inline on_accepting()
{
	if
#ifndef ACCEPT_WITHOUT_RECORDS
	:: at[v] > given_in && !is_majority(unaware[at[v]], voters[at[v]]) -> add(knows, v)
#endif
	:: else
	fi
}

#define on_hearing(others) knows = knows | ((knows & (others)) != 0 -> ONE(v) : 0)

/* Who opens it has heard all its voters, and who believes that has heard one that opened it. */
inline on_opening()
{
#ifndef OPEN_WITHOUT_RECORDS
	knows = knows | ((knows & all_that_reached(FORCED)) != 0 -> voters[FORCED] : 0);
#endif
	note_unaware(FORCED, ALL)
}

#define STEPS_OF_VOTER :: d_step { store() }
