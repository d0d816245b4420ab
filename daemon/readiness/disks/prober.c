/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Both ends of the connection to a prober. A request is a line "SLOT SYNCS PATH". An answer is a
 * line with the slot and the numbers of the sample.
 */
#include "daemon/readiness/disks/prober.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "daemon/base/timer.h"
#include "proto/base/backoff.h"

constexpr size_t LINE_BYTES = CONFIG_PATH_BYTES + 32;
static const char READY[] = "ready";

/* --- in the helper process */

struct slot {
	unsigned number;
	uv_mutex_t *output;
	uv_thread_t thread;
	uv_sem_t asked;
	bool syncs;
	char path[CONFIG_PATH_BYTES];
};

static void run_slot(void *context)
{
	struct slot *slot = context;

	for (;;) {
		uv_sem_wait(&slot->asked);
		const struct disk_sample sample = platform_disk_probe(slot->path, slot->syncs);

		uv_mutex_lock(slot->output);
		(void)printf("%u %u %d %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64
		             " %" PRIu64 "\n",
		             slot->number, sample.traits, -sample.error, sample.file_system,
		             sample.block_device, sample.bytes.free, sample.bytes.total,
		             sample.inodes.free, sample.inodes.total);
		(void)fflush(stdout);
		uv_mutex_unlock(slot->output);
	}
}

static struct slot *make_slot(unsigned number, uv_mutex_t *output)
{
	const uv_thread_options_t options = {UV_THREAD_HAS_STACK_SIZE, (size_t)256 * 1'024};
	struct slot *slot = calloc(1, sizeof *slot);

	if (slot == nullptr)
		_Exit(EXIT_FAILURE);
	slot->number = number;
	slot->output = output;
	if (uv_sem_init(&slot->asked, 0) != 0 ||
	    uv_thread_create_ex(&slot->thread, &options, run_slot, slot) != 0)
		_Exit(EXIT_FAILURE);
	return slot;
}

void prober_serve(void)
{
	struct slot *slots[PROBER_SLOTS] = {};
	char line[LINE_BYTES];
	uv_mutex_t output;

	if (uv_mutex_init(&output) != 0 || puts(READY) < 0 || fflush(stdout) != 0)
		_Exit(EXIT_FAILURE);
	while (fgets(line, sizeof line, stdin) != nullptr) {
		char *at = line;
		const unsigned long number = strtoul(at, &at, 10);
		const bool syncs = strtoul(at, &at, 10) != 0;

		if (number >= PROBER_SLOTS || *at++ != ' ')
			_Exit(EXIT_FAILURE);
		if (slots[number] == nullptr)
			slots[number] = make_slot((unsigned)number, &output);
		slots[number]->syncs = syncs;
		(void)snprintf(slots[number]->path, CONFIG_PATH_BYTES, "%.*s",
		               (int)strcspn(at, "\r\n"), at);
		uv_sem_post(&slots[number]->asked);
	}
	_Exit(EXIT_SUCCESS);
}

static void print_path(void *, enum disk_use use, const char *path)
{
	if (strpbrk(path, "\r\n") == nullptr)
		(void)printf("%u %s\n", (unsigned)use, path);
}

enum code prober_print_service(const char *name, struct error *error)
{
	return platform_service_paths(name, print_path, nullptr, error);
}

/* --- in the worker */

constexpr int RESTART_FIRST_MS = 1'000;
constexpr int RESTART_LIMIT_MS = 60'000;

struct prober {
	uv_loop_t *loop;
	const struct account *account;
	struct prober_events events;
	struct child *child; /* owned; nullptr if there is no process */
	bool is_ready;
	struct instant restart_at;
	struct span pause; /* before the next restart */
	char problem[ERROR_TEXT_BYTES];
	size_t length;
	char line[LINE_BYTES];
};

struct child_options prober_options(struct command *command, const char *service)
{
	static const char *const environment[] = {"LC_ALL=C", nullptr};

	command_begin_self(command, "disks", service != nullptr ? "list" : "probe");
	if (service != nullptr)
		command_add(command, service);
	return (struct child_options){.command = command,
	                              .environment = environment,
	                              .directory = "",
	                              .name = "disks",
	                              .listens = service == nullptr};
}

static void take_answer(struct prober *prober)
{
	constexpr unsigned NUMBERS = 9;
	uint64_t numbers[NUMBERS];
	char *at = prober->line;

	for (unsigned i = 0; i < NUMBERS; i++) {
		const char *begin = at;

		numbers[i] = strtoull(begin, &at, 10);
		if (at == begin)
			return;
	}
	const struct disk_sample sample = {.traits = (uint16_t)numbers[1],
	                                   .error = -(int)(uint16_t)numbers[2],
	                                   .file_system = numbers[3],
	                                   .block_device = numbers[4],
	                                   .bytes = {numbers[5], numbers[6]},
	                                   .inodes = {numbers[7], numbers[8]}};

	prober->pause = span_ms(RESTART_FIRST_MS);
	if (numbers[0] < PROBER_SLOTS)
		prober->events.answered(prober->events.context, (unsigned)numbers[0], &sample);
}

static void on_output(void *context, const char *bytes, size_t length)
{
	struct prober *prober = context;

	for (size_t i = 0; i < length; i++) {
		if (bytes[i] != '\n') {
			if (bytes[i] != '\r' && prober->length + 1 < sizeof prober->line)
				prober->line[prober->length++] = bytes[i];
			continue;
		}
		prober->line[prober->length] = '\0';
		prober->length = 0;
		if (prober->is_ready) {
			take_answer(prober);
		} else if (strcmp(prober->line, READY) == 0) {
			prober->is_ready = true;
			prober->events.ready(prober->events.context);
		}
	}
}

static void on_began(void *context, const char *problem)
{
	struct prober *prober = context;

	(void)snprintf(prober->problem, sizeof prober->problem, "%s",
	               problem != nullptr ? problem : "");
}

static void fail(struct prober *prober, const char *why)
{
	prober->restart_at = instant_plus(platform_now(), prober->pause);
	prober->pause = backoff(prober->pause, span_ms(RESTART_LIMIT_MS), 1);
	prober->events.ended(prober->events.context, why);
}

static void drop_process(struct prober *prober)
{
	if (prober->child != nullptr)
		(void)platform_child_kill(prober->child);
	platform_child_close(prober->child);
	prober->child = nullptr;
	prober->is_ready = false;
	prober->length = 0;
}

static void on_ended(void *context, struct child_end)
{
	struct prober *prober = context;

	drop_process(prober);
	fail(prober, prober->problem[0] != '\0' ? prober->problem : "its process has ended");
}

bool prober_prepare(struct prober *prober)
{
	const struct child_events events = {
	    .context = prober, .began = on_began, .output = on_output, .ended = on_ended};
	struct error error = prober->account->error;
	struct command command;

	if (prober->child != nullptr || instant_before(platform_now(), prober->restart_at))
		return prober->is_ready;
	struct child_options options = prober_options(&command, nullptr);

	options.user = account_user(prober->account);
	if (error.code == CODE_OK && platform_child_start(&prober->child, prober->loop, &options,
	                                                  &events, &error) == CODE_OK) {
		platform_child_go(prober->child);
		return false;
	}
	prober->child = nullptr;
	fail(prober, error.text);
	return false;
}

void prober_ask(struct prober *prober, unsigned slot, const char *path, bool syncs)
{
	char line[LINE_BYTES];
	const int length = snprintf(line, sizeof line, "%u %d %s\n", slot, syncs ? 1 : 0, path);

	if (!platform_child_write(prober->child, line, (size_t)length))
		(void)platform_child_kill(prober->child);
}

const struct child_id *prober_process(const struct prober *prober)
{
	return prober->child != nullptr ? platform_child_id(prober->child) : nullptr;
}

bool prober_resume(struct prober *prober)
{
	if (prober->child == nullptr || !platform_process_is_stopped(prober_process(prober)->pid))
		return false;
	(void)platform_child_signal(prober->child, "CONT");
	return true;
}

struct prober *prober_open(uv_loop_t *loop, const struct account *account,
                           const struct prober_events *events)
{
	struct prober *prober = calloc(1, sizeof *prober);

	if (prober != nullptr)
		*prober = (struct prober){.loop = loop,
		                          .account = account,
		                          .events = *events,
		                          .restart_at = INSTANT_PAST,
		                          .pause = span_ms(RESTART_FIRST_MS)};
	return prober;
}

void prober_close(struct prober *prober)
{
	if (prober != nullptr)
		drop_process(prober);
	free(prober);
}
