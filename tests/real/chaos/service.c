/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resources of the random tests. Each records its own start, stop signal and end, together with
 * every copy of any resource that exists at that moment, so oracle.py needs nothing from a daemon.
 *
 *     service VERB PLACE TAG START_MS STOP_MS [SIGNAL]
 *
 * `run` is a process, which expects SIGNAL (a number) as its stop signal. `start`, `stop` and
 * `status` are a script whose work outlives its commands, as a mount does. `ready` is the probe of
 * a process. `hook` is the hook of a role. `note` records TAG, for the tester.
 *
 * A copy is a file PLACE/copies/RESOURCE,NODE,TAG,PID. That of a script has the PID 0 and exists
 * until it is removed; that of a process counts while the process holds its lock. TAG stands for
 * the parameters of a real service: a `stop` with another TAG stops nothing.
 *
 * A line of PLACE/events is "SECONDS EVENT COPY DETAIL COPY...". Copies change and lines are
 * written under one lock, so the order of the lines is the order of the events.
 *
 * A file PLACE/doomed-RESOURCE makes as many starts fail as it has bytes, each with a note.
 */
#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { PATH_BYTES = 256, STEP_MS = 50, NOT_RUNNING = 3 };

struct service {
	const char *node, *tag;
	long start_ms, stop_ms;
	int signal;
	char copy[PATH_BYTES], ready[PATH_BYTES];
	FILE *events; /* while the lock is held */
};

static void require(bool is_true, const char *what)
{
	if (!is_true) {
		perror(what);
		exit(2);
	}
}

static const char *variable(const char *name)
{
	const char *value = getenv(name);
	return value != NULL && value[0] != '\0' ? value : "-";
}

static void lock(struct service *service)
{
	service->events = fopen("../events", "ae");
	require(service->events != NULL && flock(fileno(service->events), LOCK_EX) == 0, "events");
}

static bool is_held(const char *path)
{
	const int file = open(path, O_RDONLY | O_CLOEXEC);
	const bool is_locked = file >= 0 && flock(file, LOCK_SH | LOCK_NB) != 0;
	if (file >= 0)
		close(file);
	return is_locked;
}

/* Forgets the copy of a process that was killed. */
static bool exists(const char *copy)
{
	const char *pid = strrchr(copy, ',');
	if (pid == NULL || strcmp(pid, ",0") == 0)
		return pid != NULL;
	if (is_held(copy))
		return true;
	unlink(copy);
	return false;
}

static void record_and_unlock(struct service *service, const char *event, const char *detail)
{
	struct timespec now;
	const struct dirent *entry;
	DIR *copies = opendir(".");

	require(copies != NULL && clock_gettime(CLOCK_BOOTTIME, &now) == 0, "copies");
	/* The line break first: a writer that is killed spoils no line but its own. */
	fprintf(service->events, "\n%lld.%06ld %s %s %s", (long long)now.tv_sec, now.tv_nsec / 1000,
	        event, service->copy, detail);
	while ((entry = readdir(copies)) != NULL)
		if (exists(entry->d_name))
			fprintf(service->events, " %s", entry->d_name);
	fputs(" .", service->events);
	closedir(copies);
	require(fclose(service->events) == 0, "events");
}

static void record(struct service *service, const char *event, const char *detail)
{
	lock(service);
	record_and_unlock(service, event, detail);
}

static int create(const char *path)
{
	const int file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	require(file >= 0, path);
	return file;
}

static struct timespec span_of(long ms)
{
	return (struct timespec){ms / 1000, ms % 1000 * 1000000};
}

/* A stop that outlasts a lost lease is a documented way to two copies, so the tester cuts stops
 * short on a node that it harms. */
static void take_time_to_stop(const struct service *service)
{
	const struct timespec step = span_of(STEP_MS);
	char hurry[PATH_BYTES];

	snprintf(hurry, sizeof hurry, "../hurry-%s", service->node);
	for (long ms = 0; ms < service->stop_ms && access(hurry, F_OK) != 0; ms += STEP_MS)
		nanosleep(&step, NULL);
}

static int end(struct service *service)
{
	take_time_to_stop(service);
	lock(service);
	unlink(service->copy);
	record_and_unlock(service, "end", "-");
	return 0;
}

static bool fails_to_start(struct service *service)
{
	char path[PATH_BYTES];
	struct stat doomed;

	snprintf(path, sizeof path, "../doomed-%s", variable("FAILOVERD_RESOURCE"));
	if (stat(path, &doomed) != 0 || doomed.st_size == 0)
		return false;
	require(truncate(path, doomed.st_size - 1) == 0, path);
	record(service, "note", "start-failed");
	return true;
}

static int run(struct service *service)
{
	const struct timespec delay = span_of(service->start_ms);
	sigset_t all;

	if (fails_to_start(service))
		return 1;
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, NULL);
	lock(service);
	require(flock(create(service->copy), LOCK_EX) == 0, service->copy);
	record_and_unlock(service, "start", variable("FAILOVERD_ROLE"));
	int signal = sigtimedwait(&all, NULL, &delay);
	if (signal < 0) {
		record(service, "up", "-");
		require(flock(create(service->ready), LOCK_EX) == 0, service->ready);
	}
	while (signal < 0)
		signal = sigwaitinfo(&all, NULL);
	unlink(service->ready);
	record(service, "stop", signal == service->signal ? "-" : "wrong-signal");
	return end(service);
}

static int ready(struct service *service)
{
	return is_held(service->ready) ? 0 : 1;
}

static int start(struct service *service)
{
	const struct timespec delay = span_of(service->start_ms);

	if (fails_to_start(service))
		return 1;
	lock(service);
	close(create(service->copy));
	record_and_unlock(service, "start", variable("FAILOVERD_ROLE"));
	nanosleep(&delay, NULL);
	record(service, "up", "-");
	return 0;
}

static int status(struct service *service)
{
	return access(service->copy, F_OK) == 0 ? 0 : NOT_RUNNING;
}

static int stop(struct service *service)
{
	if (status(service) != 0)
		return 0;
	record(service, "stop", "-");
	return end(service);
}

static int hook(struct service *service)
{
	const char *event = variable("FAILOVERD_EVENT");
	if (strcmp(event, "before-start") == 0 || strcmp(event, "after-stop") == 0)
		record(service, event, variable("FAILOVERD_ROLE"));
	return 0;
}

static int note(struct service *service)
{
	record(service, "note", service->tag);
	return 0;
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		int (*act)(struct service *service);
	} actions[] = {{"run", run},       {"ready", ready}, {"start", start}, {"stop", stop},
	               {"status", status}, {"hook", hook},   {"note", note}};

	for (size_t i = 0; argc >= 6 && i < sizeof actions / sizeof actions[0]; i++) {
		if (strcmp(argv[1], actions[i].name) != 0)
			continue;
		const char *resource = variable("FAILOVERD_RESOURCE");
		struct service service = {.node = variable("FAILOVERD_NODE"),
		                          .tag = argv[3],
		                          .start_ms = strtol(argv[4], NULL, 10),
		                          .stop_ms = strtol(argv[5], NULL, 10),
		                          .signal = argc > 6 ? (int)strtol(argv[6], NULL, 10) : 0};

		snprintf(service.copy, PATH_BYTES, "%s,%s,%s,%d", resource, service.node,
		         actions[i].act == note ? "-" : service.tag,
		         actions[i].act == run ? (int)getpid() : 0);
		snprintf(service.ready, PATH_BYTES, "../ready-%s-%s", resource, service.node);
		require(chdir(argv[2]) == 0 && chdir("copies") == 0, argv[2]);
		return actions[i].act(&service);
	}
	fputs("usage: service VERB PLACE TAG START_MS STOP_MS [SIGNAL]\n", stderr);
	return 2;
}
