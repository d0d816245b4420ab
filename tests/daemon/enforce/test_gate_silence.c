/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How soon a host falls silent after a lease end with nothing running that could make it, that
 * renewals keep it talking however busy the interface is, that replacing the program leaves no gap,
 * and that junk does not confuse the gate.
 */
#include <check.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/platform/gate.h"
#include "daemon/platform/platform.h"
#include "tests/daemon/fixtures/gate_fixture.h"
#include "tests/suite.h"

enum {
	RUNS = 20,
	LEASE_MS = 50,
	RENEW_MS = 5,
	BOUND_MS = 5,
	AFTER_MS = 40,
	BUSY_MS = 1500,
	JUNK_FRAMES = 20000,
	ADDRESSES = 2,
};

static const char *const guarded[ADDRESSES] = {"10.9.0.100", "fd00:9::100"};

/* Waits on the clock, without missing what arrives meanwhile. */
static void wait_until(struct instant then)
{
	for (;;) {
		int64_t left = instant_since(then, platform_now()).ns;
		struct timespec span = {.tv_sec = left / 1000000000, .tv_nsec = left % 1000000000};
		if (left <= 0)
			return;
		(void)ppoll(NULL, 0, &span, NULL);
	}
}

/* A process that owns the gate and renews the lease until something happens to it. */
static pid_t start_owner(const struct gate_fixture *lab, struct span lease)
{
	int ready[2];
	char byte = 0;
	ck_assert_int_eq(pipe(ready), 0);
	pid_t pid = fork();
	if (pid == 0) {
		struct gate *gate = gate_fixture_open(lab);
		gate_lease_end(gate, GATELAB_SLOT, instant_plus(platform_now(), lease));
		gate_fixture_guard(gate);
		(void)!write(ready[1], "", 1);
		for (struct instant now = platform_now();;) {
			now = instant_plus(now, span_ms(RENEW_MS));
			gate_lease_end(gate, GATELAB_SLOT, instant_plus(platform_now(), lease));
			wait_until(now);
		}
	}
	close(ready[1]);
	ck_assert_int_eq(read(ready[0], &byte, 1), 1);
	close(ready[0]);
	return pid;
}

static void reap(pid_t pid)
{
	ck_assert_int_eq(kill(pid, SIGKILL), 0);
	ck_assert_int_eq(waitpid(pid, NULL, 0), pid);
}

struct ear {
	const struct gate_fixture *lab;
	struct instant last[ADDRESSES][QUESTIONS]; /* when each was answered */
	unsigned own_answers;
};

static void ask(const struct ear *ear, const char *text)
{
	const struct network_address address = gate_fixture_address(text);
	for (unsigned q = 0; q < QUESTIONS; q++) {
		const struct frame frame =
		    frame_question((enum question)q, ear->lab->left, &address.address);
		gate_fixture_send(ear->lab, &frame);
	}
}

static void hear_one(struct ear *ear, const uint8_t *bytes, size_t length, struct instant when)
{
	const struct network_address own = gate_fixture_address("10.9.0.1");
	for (unsigned a = 0; a < ADDRESSES; a++) {
		const struct network_address address = gate_fixture_address(guarded[a]);
		for (unsigned q = 0; q < QUESTIONS; q++)
			if (frame_is_answer(bytes, length, (enum question)q, &address.address))
				ear->last[a][q] = instant_later(ear->last[a][q], when);
	}
	ear->own_answers += frame_is_answer(bytes, length, ASK_TCP, &own.address);
}

/* Asks everything again and again until `end`; how often. */
static unsigned interrogate(struct ear *ear, struct instant end)
{
	uint8_t bytes[FRAME_BYTES];
	struct instant when;
	size_t length = 0;
	unsigned rounds = 0;
	for (; instant_before(platform_now(), end); rounds++) {
		for (unsigned a = 0; a < ADDRESSES; a++)
			ask(ear, guarded[a]);
		ask(ear, "10.9.0.1");
		while ((length = gate_fixture_next(ear->lab, bytes, sizeof bytes, &when)) > 0)
			hear_one(ear, bytes, length, when);
	}
	return rounds;
}

/* One life and death; when the last answer of any kind came, after the lease end. */
static struct span die_and_listen(const struct gate_fixture *lab, int number)
{
	struct ear ear = {.lab = lab};
	pid_t owner = start_owner(lab, span_ms(LEASE_MS));
	(void)interrogate(&ear, instant_plus(platform_now(), span_ms(RENEW_MS * 4)));
	ck_assert_int_eq(kill(owner, number), 0);
	struct instant end = gate_fixture_lease_end(lab);
	(void)interrogate(&ear, end);
	ear.own_answers = 0;
	unsigned rounds = interrogate(&ear, instant_plus(end, span_ms(AFTER_MS)));
	reap(owner);
	struct instant last = ear.last[0][0];
	for (unsigned a = 0; a < ADDRESSES; a++) {
		for (unsigned q = 0; q < QUESTIONS; q++) {
			ck_assert_msg(ear.last[a][q].ns > 0, "%s never answered", guarded[a]);
			last = instant_later(last, ear.last[a][q]);
		}
	}
	/* The rest of the host goes on. */
	ck_assert_uint_ge(ear.own_answers, rounds);
	return instant_since(last, end);
}

static int by_size(const void *a, const void *b)
{
	const struct span *left = a, *right = b;
	return (left->ns > right->ns) - (left->ns < right->ns);
}

/* Faults 2 and 3: nothing runs any more, or all stands still. */
START_TEST(a_host_whose_owner_died_or_hangs_is_silent_at_the_lease_end)
{
	static const int numbers[] = {SIGKILL, SIGSTOP};
	struct gate_fixture lab;
	struct span last[RUNS];
	gate_fixture_enter(&lab, _i % GATELAB_WAYS == 1);
	for (unsigned i = 0; i < RUNS; i++)
		last[i] = die_and_listen(&lab, numbers[_i / GATELAB_WAYS]);
	qsort(last, RUNS, sizeof last[0], by_size);
	printf("last answer after the lease end, %s, %s, %d runs: median %.3f ms, worst %.3f ms\n",
	       _i / GATELAB_WAYS == 0 ? "killed" : "stopped",
	       _i % GATELAB_WAYS == 0 ? "link" : "filter", RUNS, (double)last[RUNS / 2].ns / 1e6,
	       (double)last[RUNS - 1].ns / 1e6);
	ck_assert_int_lt(last[RUNS - 1].ns, span_ms(BOUND_MS).ns);
	/* Nor earlier; a single run may have been asked too seldom to tell. */
	ck_assert_int_gt(last[RUNS - 1].ns, -span_ms(BOUND_MS).ns);
	gate_fixture_remove(&lab);
}
END_TEST

/* Sends to the virtual address as fast as it can until it is killed. */
static pid_t start_flood(const struct gate_fixture *lab)
{
	pid_t pid = fork();
	if (pid == 0) {
		const struct frame frame = frame_datagram(lab->left, "10.9.0.2", guarded[0]);
		for (;;)
			gate_fixture_send(lab, &frame);
	}
	return pid;
}

START_TEST(renewals_keep_it_open_however_much_arrives)
{
	struct gate_fixture lab;
	struct ear ear = {.lab = &lab};
	gate_fixture_enter(&lab, _i == 1);
	pid_t owner = start_owner(&lab, span_ms(LEASE_MS * 10));
	pid_t flood = start_flood(&lab);
	unsigned rounds = interrogate(&ear, instant_plus(platform_now(), span_ms(BUSY_MS)));
	reap(flood);
	reap(owner);
	struct gate *gate = gate_fixture_open(&lab);
	ck_assert_uint_gt(rounds, 0);
	ck_assert_uint_eq(gate_dropped(gate, GATELAB_SLOT), 0);
	gate_close(gate);
	gate_fixture_remove(&lab);
}
END_TEST

/* Opens the gate again and again, as one version after the other would. */
static pid_t start_upgrades(const struct gate_fixture *lab)
{
	pid_t pid = fork();
	if (pid == 0) {
		for (;;) {
			struct gate *gate = gate_fixture_open(lab);
			gate_fixture_guard(gate);
			gate_close(gate);
		}
	}
	return pid;
}

START_TEST(a_closed_gate_stays_closed_while_its_program_is_replaced)
{
	struct gate_fixture lab;
	gate_fixture_enter(&lab, _i == 1);
	struct gate *gate = gate_fixture_open(&lab);
	gate_fixture_guard(gate);
	gate_fixture_close_now(gate);
	gate_close(gate);
	struct ear ear = {.lab = &lab};
	unsigned rounds = 0;
	for (unsigned life = 1; life <= RUNS; life++) {
		pid_t upgrades = start_upgrades(&lab);
		/* Each is killed at another point of its work. */
		const struct span span = span_us(RENEW_MS * 997 * life);
		rounds += interrogate(&ear, instant_plus(platform_now(), span));
		reap(upgrades);
	}
	ck_assert_uint_ge(ear.own_answers, rounds / 2);
	for (unsigned a = 0; a < ADDRESSES; a++)
		for (unsigned q = 0; q < QUESTIONS; q++)
			ck_assert_int_eq(ear.last[a][q].ns, 0);
	gate_fixture_remove(&lab);
}
END_TEST

static uint32_t draw(uint64_t *state)
{
	*state = *state * 6364136223846793005 + 1442695040888963407;
	return (uint32_t)(*state >> 33);
}

/* One of the honest frames, of every layer that the gate reads. */
static struct frame honest(const struct gate_fixture *lab, unsigned number)
{
	const struct network_address address = gate_fixture_address(guarded[number % ADDRESSES]);
	struct frame frame =
	    frame_question((enum question)(number / 2 % QUESTIONS), lab->left, &address.address);
	for (unsigned i = 0; i < number / 6 % 3 && number % ADDRESSES == 1; i++)
		frame_extend(&frame, 60);
	for (unsigned i = 0; i < number / 18 % 4; i++)
		frame_tag(&frame, i % 2 == 0 ? 0x8100 : 0x88a8, (uint16_t)number);
	return frame;
}

static void send_cut(const struct gate_fixture *lab)
{
	for (unsigned i = 0; i < 72; i++) {
		struct frame frame = honest(lab, i);
		while (--frame.length >= 14)
			gate_fixture_send(lab, &frame);
	}
}

static void send_damaged(const struct gate_fixture *lab, uint64_t seed)
{
	uint64_t state = seed;
	for (unsigned i = 0; i < JUNK_FRAMES; i++) {
		struct frame frame = honest(lab, draw(&state));
		for (unsigned n = draw(&state) % 8; n > 0; n--)
			frame.bytes[12 + draw(&state) % (frame.length - 12)] =
			    (uint8_t)draw(&state);
		if (draw(&state) % 4 == 0)
			frame.length = 14 + draw(&state) % (frame.length - 13);
		gate_fixture_send(lab, &frame);
	}
}

static void swallow(const struct gate_fixture *lab)
{
	uint8_t bytes[FRAME_BYTES];
	struct instant when;
	while (gate_fixture_next(lab, bytes, sizeof bytes, &when) > 0)
		continue;
}

START_TEST(junk_does_no_harm)
{
	struct gate_fixture lab;
	const char *given = getenv("FAILOVERD_TEST_SEED");
	const uint64_t seed = given != NULL ? strtoull(given, NULL, 10) : 1;
	printf("junk: FAILOVERD_TEST_SEED=%llu\n", (unsigned long long)seed);
	(void)fflush(stdout);
	gate_fixture_enter(&lab, _i == 1);
	struct gate *gate = gate_fixture_open(&lab);
	gate_fixture_guard(gate);
	for (int closed = 0; closed < 2; closed++) {
		if (closed == 1)
			gate_fixture_close_now(gate);
		send_cut(&lab);
		send_damaged(&lab, seed);
		swallow(&lab);
		for (unsigned a = 0; a < ADDRESSES; a++)
			ck_assert(closed == 0 ? gate_fixture_answers_all(&lab, guarded[a])
			                      : gate_fixture_answers_none(&lab, guarded[a]));
		ck_assert(gate_fixture_answers_all(&lab, "10.9.0.1"));
		ck_assert(gate_fixture_answers_all(&lab, "fd00:9::1"));
		ck_assert((gate_dropped(gate, GATELAB_SLOT) == 0) == (closed == 0));
	}
	gate_close(gate);
	gate_fixture_remove(&lab);
}
END_TEST

int main(void)
{
	const struct suite suite = {
	    .name = "silence",
	    .seconds = 60,
	    .is_possible = gate_fixture_is_possible,
	    .loops = {{a_host_whose_owner_died_or_hangs_is_silent_at_the_lease_end,
	               2 * GATELAB_WAYS},
	              {renewals_keep_it_open_however_much_arrives, GATELAB_WAYS},
	              {a_closed_gate_stays_closed_while_its_program_is_replaced, GATELAB_WAYS},
	              {junk_does_no_harm, GATELAB_WAYS}},
	};
	const int status = suite_run(&suite, NULL);
	gate_fixture_sweep();
	return status;
}
