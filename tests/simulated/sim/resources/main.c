/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `resources FIRST COUNT` runs the histories of so many seeds, and prints what occurred in them.
 * `resources SEED` tells one history.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "config/config.h"
#include "tests/simulated/sim/resources/trial.h"

/* In so many histories everything must occur that is not an excuse. */
enum { COMPLETE_FROM = 500 };

static const char *const sentences[TALLIES] = {
    [SEEN_START] = "starts",
    [SEEN_STOP] = "stops",
    [SEEN_KILL] = "kills",
    [SEEN_SHARED] = "starts of shared resources",
    [SEEN_FOLLOWER] = "starts in a role that is with another",
    [SEEN_EVERYWHERE] = "starts of resources that run everywhere",
    [SEEN_OPTIONAL] = "starts of optional resources",
    [SEEN_HOOK] = "runs of hooks",
    [SEEN_STRAY] = "stops of strays",
    [SEEN_FAILURE] = "commands that failed",
    [SEEN_HANG] = "commands that hung",
    [SEEN_DEFERRED] = "failures in a maintenance",
    [SEEN_ADOPTION] = "workers that adopted a role",
    [SEEN_RETIRED] = "retired roles",
    [SEEN_LEASE_LOST] = "lost leases",
    [SEEN_GUARD] = "kills by the guard",
    [SEEN_REPLACED] = "workers replaced in replays",
    [COMPARED_REPLACED] = "operations were the same with replaced workers",
    [COMPARED_RENAMED] = "operations were the same under other names",
    [COMPARED_REORDERED] = "operations were the same with the roles in another order",
    [COMPARED_SHARED] = "operations were the same with a sharing role",
    [EXCUSED_SCRIPT] = "second copies beside a late script with accept_overlap",
    [EXCUSED_BY_HAND] = "second copies beside one that was started by hand",
    [EXCUSED_CYCLE] = "stops out of order, where roles or files demand opposite orders",
    [EXCUSED_RETIRED] = "stops out of order between a retired role and a current one",
    [EXCUSED_STUCK] = "restarts did not wait for an optional orphan that could not stop",
    [EXCUSED_SHARED] = "needless restarts of a shared resource by an edit of another role's need",
    [EXCUSED_STRAY] = "strays stayed, because the file does not ask for their stop",
    [EXCUSED_CLEAR] = "histories got `clear`, because they took 15 s to converge",
    [EXCUSED_REPLAY_FAILED] = "replays differed after a new worker had retried a failed role",
    [EXCUSED_REPLAY_RETIRED] = "replays differed after a second worker had adopted a retired role",
    [EXCUSED_REPLAY_CYCLE] = "replays differed after roles had demanded opposite orders",
    [EXCUSED_REPLAY_RESTART] = "replays differed after `restart` had spared the sharing role",
    [EXCUSED_REPLAY_ORPHAN] = "replays differed after an adoption with sharing and orphans",
};

static void print_line(void *context, const char *line)
{
	(void)context;
	puts(line);
}

static bool print_count(const char *group, uint64_t count, const char *what)
{
	printf("%-8s %9" PRIu64 "  %s\n", group, count, what);
	return count > 0;
}

/* Returns whether everything has occurred. */
static bool print_counts(const struct trial *trial)
{
	bool is_complete = true;
	for (unsigned act = 0; act < ACT_KINDS; act++)
		is_complete &= print_count("act", trial->acts[act], act_word(act));
	for (unsigned edit = 0; edit < EDITS; edit++)
		is_complete &= print_count("edit", trial->edits[edit], edit_word(edit));
	for (unsigned t = 0; t < EXCUSED_SCRIPT; t++)
		is_complete &= print_count("seen", trial->tallies[t], sentences[t]);
	for (unsigned t = EXCUSED_SCRIPT; t < TALLIES; t++)
		(void)print_count("excused", trial->tallies[t], sentences[t]);
	return is_complete;
}

static bool run_all(struct trial *trial, uint64_t first, uint64_t count)
{
	uint64_t failed = 0;
	for (uint64_t seed = first; seed < first + count; seed++) {
		const char *violation = trial_run(trial, seed);
		failed += violation != NULL;
		if (violation != NULL)
			printf("seed %" PRIu64 ": %s\n", seed, violation);
	}
	const bool is_complete = count < COMPLETE_FROM || print_counts(trial);
	printf("%" PRIu64 " histories, %" PRIu64 " failed%s\n", count, failed,
	       is_complete ? "" : "; something has never occurred");
	return failed == 0 && is_complete;
}

int main(int argc, char **argv)
{
	if (argc < 2 || argc > 3 || argv[1][0] == '-') {
		fputs("usage: resources SEED | resources FIRST COUNT\n", stderr);
		return 2;
	}
	struct trial *trial = calloc(1, sizeof *trial);
	assert(trial != NULL);
	trial->world = world_open();
	trial->replay = world_open();
	trial->scratch = calloc(1, sizeof *trial->scratch);
	assert(trial->scratch != NULL);
	trial->world->story.threshold = LEVEL_INFO;
	trial->world->story.sink = argc == 2 ? print_line : NULL;
	setvbuf(stdout, NULL, _IOLBF, BUFSIZ);
	const bool is_fine = run_all(trial, strtoull(argv[1], NULL, 10),
	                             argc == 2 ? 1 : strtoull(argv[2], NULL, 10));
	free(trial->scratch);
	world_close(trial->replay);
	world_close(trial->world);
	free(trial);
	return is_fine ? EXIT_SUCCESS : EXIT_FAILURE;
}
