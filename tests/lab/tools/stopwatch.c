/* SPDX-License-Identifier: Apache-2.0 */
/*
 * stopwatch RUNS PROGRAM [ARGUMENT...]
 *
 * Runs a program again and again, as a shell does, and prints a line for each run: the nanoseconds
 * from before its start until its end, and its exit code. Ends after RUNS, or with its standard
 * input. A harness in Python would add the time that it waits for its own threads.
 */
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static int64_t now_ns(void)
{
	struct timespec now;
	(void)clock_gettime(CLOCK_BOOTTIME, &now);
	return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

static bool has_input_ended(void)
{
	struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
	return poll(&input, 1, 0) != 0;
}

static bool time_once(char **words, const posix_spawn_file_actions_t *actions)
{
	char *const environment[] = {NULL};
	const int64_t begun = now_ns();
	pid_t child;
	int status;
	if (posix_spawn(&child, words[0], actions, NULL, words, environment) != 0 ||
	    waitpid(child, &status, 0) != child)
		return false;
	return printf("%" PRId64 " %d\n", now_ns() - begun,
	              WIFEXITED(status) ? WEXITSTATUS(status) : -1) > 0;
}

int main(int argc, char **argv)
{
	posix_spawn_file_actions_t actions;
	if (argc < 3) {
		(void)fprintf(stderr, "usage: stopwatch RUNS PROGRAM [ARGUMENT...]\n");
		return 2;
	}
	if (posix_spawn_file_actions_init(&actions) != 0 ||
	    posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0) !=
	        0)
		return 1;
	for (long left = strtol(argv[1], NULL, 10); left > 0 && !has_input_ended(); left--)
		if (!time_once(argv + 2, &actions))
			return 1;
	return 0;
}
