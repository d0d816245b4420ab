/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A service that tells when it runs: appends "SECONDS PROCESS" to a file every two milliseconds, by
 * the lease clock, which all machines of a lab share. Ends when it is killed. Given the daemon's
 * record of its resource, it adds the epoch in which it was started to each line.
 */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PERIOD_NS = 2000000, LINE_BYTES = 64 };

/* " EPOCH", or "" if the record has none. */
static void read_epoch(const char *path, char epoch[LINE_BYTES])
{
	char line[LINE_BYTES];
	FILE *record = fopen(path, "r");
	while (record != NULL && epoch[0] == '\0' && fgets(line, sizeof line, record) != NULL)
		if (strncmp(line, "epoch ", 6) == 0)
			(void)snprintf(epoch, LINE_BYTES, " %.*s", (int)strcspn(line + 6, "\n"),
			               line + 6);
	if (record != NULL)
		(void)fclose(record);
}

int main(int argc, char **argv)
{
	char line[2 * LINE_BYTES], epoch[LINE_BYTES] = "";
	struct timespec now;
	int file = argc == 2 || argc == 3 ? open(argv[1], O_WRONLY | O_APPEND | O_CREAT, 0644) : -1;
	if (file < 0) {
		(void)fprintf(stderr, "usage: beacon FILE [RECORD]\n");
		return 2;
	}
	if (argc == 3)
		read_epoch(argv[2], epoch);
	for (;;) {
		(void)clock_gettime(CLOCK_BOOTTIME, &now);
		int length = snprintf(line, sizeof line, "%lld.%06ld %d%s\n", (long long)now.tv_sec,
		                      now.tv_nsec / 1000, (int)getpid(), epoch);
		if (write(file, line, (size_t)length) != length)
			return 1;
		(void)nanosleep(&(struct timespec){.tv_nsec = PERIOD_NS}, NULL);
	}
}
