/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/state/store.c: what is written comes back, and what was damaged, copied or lost is never
 * taken for it.
 */
#include "daemon/state/store.h"

#include <check.h>
#include <signal.h>
#include <sodium.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/io/file.h"
#include "daemon/state/slot_file.h"
#include "tests/daemon/fixtures/durable.h"
#include "tests/suite.h"

static const struct state_owner owner = {0x1111, 0x2222};

struct bench {
	char directory[32];
	uv_loop_t loop;
	struct store *store;
	uint64_t written;
	unsigned writes, troubles, recoveries;
};

static void on_written(void *context, uint64_t write_seq)
{
	struct bench *bench = context;

	ck_assert_uint_gt(write_seq, bench->written);
	bench->written = write_seq;
	bench->writes++;
}

static void on_trouble(void *context, const struct error *error)
{
	struct bench *bench = context;

	if (error != NULL)
		bench->troubles++;
	else
		bench->recoveries++;
}

static void open_bench(struct bench *bench)
{
	const struct store_hooks hooks = {bench, on_written, on_trouble};

	memset(bench, 0, sizeof *bench);
	(void)snprintf(bench->directory, sizeof bench->directory, "/tmp/test-store-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(bench->directory));
	ck_assert_int_eq(uv_loop_init(&bench->loop), 0);
	ck_assert_int_eq(
	    store_open(&bench->store, &bench->loop, bench->directory, &owner, &hooks, NULL),
	    CODE_OK);
}

static void do_nothing(void *context)
{
	(void)context;
}

static void path_of(const struct bench *bench, const char *name, char out[64])
{
	(void)snprintf(out, 64, "%s/%s", bench->directory, name);
}

/* Runs a shell command in the state directory, with $B as a place for a backup. */
static void shell(const struct bench *bench, const char *command)
{
	char line[512], sh[] = "sh", option[] = "-c";
	char *const argv[] = {sh, option, line, NULL};
	pid_t pid;
	int status = -1;

	(void)snprintf(line, sizeof line, "set -e; cd %s; B=$PWD-backup; %s", bench->directory,
	               command);
	ck_assert_int_eq(posix_spawnp(&pid, sh, NULL, NULL, argv, environ), 0);
	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	ck_assert_msg(status == 0, "%s", command);
}

static void close_bench(struct bench *bench)
{
	store_close(bench->store, do_nothing, NULL);
	ck_assert_int_eq(uv_run(&bench->loop, UV_RUN_DEFAULT), 0);
	ck_assert_int_eq(uv_loop_close(&bench->loop), 0);
	shell(bench, "rm -rf $B; rm -f state state.damaged serial.*");
	ck_assert_int_eq(rmdir(bench->directory), 0);
}

/* Writes two states, of incarnations 1 and 2. */
static void write_two(struct bench *bench)
{
	struct durable first = durable_sample(1), second = durable_sample(2);

	ck_assert_int_eq(store_write_now(bench->store, &first, NULL), CODE_OK);
	ck_assert_int_eq(store_write_now(bench->store, &second, NULL), CODE_OK);
}

static enum code load(struct bench *bench, struct durable *durable, enum store_origin *origin)
{
	struct error text, error;

	return store_load(bench->directory, &owner, durable, origin, &text, &error);
}

static void flip_byte(const struct bench *bench, const char *name, long at)
{
	char path[64];
	FILE *file;
	int byte;

	path_of(bench, name, path);
	file = fopen(path, "r+b");
	ck_assert_ptr_nonnull(file);
	ck_assert_int_eq(fseek(file, at, SEEK_SET), 0);
	byte = fgetc(file);
	ck_assert_int_eq(fseek(file, at, SEEK_SET), 0);
	ck_assert_int_eq(fputc(byte ^ 1, file), byte ^ 1);
	ck_assert_int_eq(fclose(file), 0);
}

START_TEST(a_directory_without_state_is_a_first_start)
{
	struct bench bench;
	struct durable durable;
	enum store_origin origin = STORE_LOST;

	open_bench(&bench);
	ck_assert_int_eq(load(&bench, &durable, &origin), CODE_OK);
	ck_assert_int_eq(origin, STORE_NONE);
	close_bench(&bench);
}
END_TEST

static void write_state(struct bench *bench, uint32_t incarnation)
{
	const struct durable durable = durable_sample(incarnation);

	ck_assert_int_eq(store_write_now(bench->store, &durable, NULL), CODE_OK);
}

static struct durable expect_origin(struct bench *bench, enum store_origin expected)
{
	struct durable durable = {0};
	enum store_origin origin = STORE_NONE;

	ck_assert_int_eq(load(bench, &durable, &origin), CODE_OK);
	ck_assert_int_eq(origin, expected);
	return durable;
}

static void expect_state(struct bench *bench, uint32_t incarnation)
{
	const struct durable found = expect_origin(bench, STORE_FOUND);
	const struct durable expected = durable_sample(incarnation);

	durable_assert_same(&found, &expected);
}

static void expect_lower_bound(struct bench *bench, uint32_t incarnation)
{
	const struct durable durable = expect_origin(bench, STORE_SALVAGED);
	const struct durable old = durable_sample(incarnation);

	ck_assert_uint_eq(durable.state_id, STATE_ID_UNKNOWN);
	ck_assert_uint_eq(durable.succession.cluster_id, old.succession.cluster_id);
	ck_assert_uint_gt(durable.incarnation, old.incarnation);
	ck_assert_uint_ge(durable.reserved_epoch, old.reserved_epoch + EPOCH_BLOCK);
	ck_assert_int_eq(durable.roles[0].record.wanted, WANTED_STOPPED);
}

/* Fault 24: a slot is damaged after its write was acknowledged. */
START_TEST(damage_to_either_slot_loses_nothing)
{
	struct bench bench;

	open_bench(&bench);
	write_two(&bench);
	for (uint32_t i = 3; i < 7; i++) {
		write_state(&bench, i);
		flip_byte(&bench, "state", (long)(i % SLOT_COUNT) * SLOT_BYTES + 90);
		expect_state(&bench, i);
	}
	close_bench(&bench);
}
END_TEST

/* A limit on the size of files cuts a write short at that offset, as a power cut would. */
static void tear_write(struct bench *bench, uint32_t incarnation, rlim_t offset)
{
	const struct durable durable = durable_sample(incarnation);
	struct rlimit before;

	(void)signal(SIGXFSZ, SIG_IGN);
	(void)getrlimit(RLIMIT_FSIZE, &before);
	(void)setrlimit(RLIMIT_FSIZE, &(struct rlimit){offset, before.rlim_max});
	const enum code code = store_write_now(bench->store, &durable, NULL);

	(void)setrlimit(RLIMIT_FSIZE, &before);
	ck_assert_int_ne(code, CODE_OK);
}

START_TEST(torn_writes_in_a_row_leave_a_whole_state)
{
	struct bench bench;

	open_bench(&bench);
	write_two(&bench);
	tear_write(&bench, 3, 90);
	expect_state(&bench, 2);
	tear_write(&bench, 4, SLOT_BYTES + 90);
	expect_state(&bench, 4);
	tear_write(&bench, 5, 90);
	expect_state(&bench, 4);
	close_bench(&bench);
}
END_TEST

/* Fault 24: all state is damaged. */
START_TEST(two_damaged_copies_are_lost_state)
{
	struct bench bench;

	open_bench(&bench);
	write_two(&bench);
	flip_byte(&bench, "state", 90);
	flip_byte(&bench, "state", SLOT_BYTES + 90);
	(void)expect_origin(&bench, STORE_LOST);
	store_set_aside(bench.directory);
	shell(&bench, "test -f state.damaged; test ! -e state");
	(void)expect_origin(&bench, STORE_LOST);
	close_bench(&bench);
}
END_TEST

/* Writes state and state.old as version 1 did. */
static void write_two_without_slots(const struct bench *bench)
{
	uint8_t bytes[STATE_FILE_BYTES];
	char path[64];

	path_of(bench, "state", path);
	for (uint32_t i = 1; i <= 2; i++) {
		const struct durable durable = durable_sample(i);
		const size_t length = state_file_encode(&owner, &durable, bytes);

		ck_assert_int_eq(file_replace(path, bytes, length, NULL), CODE_OK);
	}
}

START_TEST(a_file_without_slots_is_believed_until_it_is_converted)
{
	struct bench bench;

	open_bench(&bench);
	write_two_without_slots(&bench);
	tear_write(&bench, 3, STATE_FILE_HEAD_BYTES);
	expect_state(&bench, 2);
	shell(&bench, "ln -f state state.old"); /* as after a crash of version 1 */
	tear_write(&bench, 3, STATE_FILE_HEAD_BYTES);
	expect_state(&bench, 2);
	shell(&bench, "cp state $B");
	write_state(&bench, 3);
	expect_state(&bench, 3);
	shell(&bench, "test ! -e state.old; cp $B state");
	expect_lower_bound(&bench, 2);
	close_bench(&bench);
}
END_TEST

/* Fault 24: the newest state of version 1 is damaged or missing. */
START_TEST(a_damaged_newest_copy_leaves_only_a_lower_bound)
{
	struct bench bench;

	open_bench(&bench);
	write_two_without_slots(&bench);
	flip_byte(&bench, "state", 40);
	expect_lower_bound(&bench, 1);
	shell(&bench, "rm state");
	expect_lower_bound(&bench, 1);
	write_state(&bench, 3);
	expect_state(&bench, 3);
	close_bench(&bench);
}
END_TEST

START_TEST(a_restored_state_is_only_a_lower_bound)
{
	static const char *const restores[] = {
	    "rm *; mv $B/* .",
	    "rm *; mv $B/state .",
	    "tar -C $B -c . | tar -x",
	    "cp $B/state state",
	    "cp -a $B/. .",
	    "cp -a $B/. .; rm serial.2", /* as rsync --inplace --delete */
	};

	for (size_t i = 0; i < sizeof restores / sizeof *restores; i++) {
		struct bench bench;

		open_bench(&bench);
		write_state(&bench, 1);
		shell(&bench, "cp -a . $B");
		write_state(&bench, 2);
		shell(&bench, restores[i]);
		expect_lower_bound(&bench, 1);
		write_state(&bench, 3);
		expect_state(&bench, 3);
		shell(&bench, "test $(ls | wc -l) = 2");
		close_bench(&bench);
	}
}
END_TEST

START_TEST(what_leaves_the_state_current_is_not_taken_for_a_restore)
{
	static const char *const commands[] = {
	    "chown -R $(id -u) .; chmod -R g+r .",
	    "touch -d 2001-01-01 . *",
	    "touch -d 2037-01-01 . *",
	    "cp -al . $B; rm -r $B",
	    "mv $PWD $B; mkdir $PWD; mv $B/* $PWD",
	    "mv serial.* serial.1", /* a power cut has undone its renames */
	    "rm serial.*",
	    "touch serial.99.bak serial.-1",
	};
	struct bench bench;

	open_bench(&bench);
	write_two(&bench);
	for (uint32_t i = 0; i < sizeof commands / sizeof *commands; i++) {
		shell(&bench, commands[i]);
		expect_state(&bench, 2 + i);
		write_state(&bench, 3 + i);
	}
	close_bench(&bench);
}
END_TEST

START_TEST(the_state_of_another_member_or_cluster_is_refused)
{
	const struct state_owner others[] = {{0x1111, 0x3333}, {0x4444, 0x2222}};
	struct bench bench;
	struct durable durable;
	enum store_origin origin = STORE_NONE;
	struct error text, error;

	open_bench(&bench);
	write_two(&bench);
	for (size_t i = 0; i < 2; i++)
		ck_assert_int_eq(
		    store_load(bench.directory, &others[i], &durable, &origin, &text, &error),
		    CODE_INVALID);
	close_bench(&bench);
}
END_TEST

/* After a downgrade. If it passed for damaged, it would be replaced. */
START_TEST(the_state_of_a_later_version_is_refused_even_if_it_is_longer)
{
	uint8_t bytes[2 * STATE_FILE_BYTES] = "failover\1\0";
	const size_t end = sizeof bytes - STATE_FILE_SUM_BYTES;
	struct bench bench;
	struct durable durable;
	enum store_origin origin = STORE_NONE;
	char path[64];

	open_bench(&bench);
	path_of(&bench, "state", path);
	(void)crypto_generichash(bytes + end, STATE_FILE_SUM_BYTES, bytes, end, NULL, 0);
	ck_assert_int_eq(file_replace(path, bytes, sizeof bytes, NULL), CODE_OK);
	ck_assert_int_eq(load(&bench, &durable, &origin), CODE_UNSUPPORTED);
	close_bench(&bench);
}
END_TEST

START_TEST(many_writes_at_once_become_few_and_the_last_one_wins)
{
	enum { ASKED = 200 };
	struct bench bench;
	struct durable durable, loaded;
	enum store_origin origin = STORE_NONE;

	open_bench(&bench);
	for (uint32_t i = 1; i <= ASKED; i++) {
		durable = durable_sample(i);
		store_write(bench.store, &durable, i);
	}
	while (bench.written < ASKED)
		(void)uv_run(&bench.loop, UV_RUN_ONCE);
	ck_assert_uint_eq(bench.writes, 2);
	ck_assert_int_eq(load(&bench, &loaded, &origin), CODE_OK);
	ck_assert_uint_eq(loaded.incarnation, ASKED);
	close_bench(&bench);
}
END_TEST

/* Fault 25: the disk refuses writes. */
START_TEST(a_failed_write_is_reported_once_and_tried_again_until_it_succeeds)
{
	struct bench bench;
	struct durable durable = durable_sample(1);
	char away[40];
	uint64_t began;

	open_bench(&bench);
	(void)snprintf(away, sizeof away, "%s-away", bench.directory);
	ck_assert_int_eq(rename(bench.directory, away), 0);
	store_write(bench.store, &durable, 1);
	/* Long enough for another try or two, which fail as well. */
	for (began = uv_now(&bench.loop); uv_now(&bench.loop) < began + 2500;)
		(void)uv_run(&bench.loop, UV_RUN_ONCE);
	ck_assert_uint_eq(bench.troubles, 1);
	ck_assert_ptr_nonnull(store_trouble(bench.store));
	/* A failure is no answer: the worker must not be replaced now. */
	for (began = uv_now(&bench.loop); uv_now(&bench.loop) < began + 1500;) {
		(void)uv_run(&bench.loop, UV_RUN_ONCE);
		ck_assert(!store_probe(bench.store, span_ms(60000)));
	}
	ck_assert_int_eq(rename(away, bench.directory), 0);
	while (bench.written < 1)
		(void)uv_run(&bench.loop, UV_RUN_ONCE);
	ck_assert_uint_eq(bench.troubles, 1);
	ck_assert_uint_eq(bench.recoveries, 1);
	ck_assert_uint_eq(bench.writes, 1);
	ck_assert_ptr_null(store_trouble(bench.store));
	ck_assert_int_gt(store_times(bench.store).last.ns, 0);
	close_bench(&bench);
}
END_TEST

START_TEST(while_a_write_waits_to_be_tried_again_newer_state_takes_its_place)
{
	struct bench bench;
	struct durable durable = durable_sample(1), loaded;
	enum store_origin origin = STORE_NONE;
	char away[40];

	open_bench(&bench);
	(void)snprintf(away, sizeof away, "%s-away", bench.directory);
	ck_assert_int_eq(rename(bench.directory, away), 0);
	store_write(bench.store, &durable, 1);
	while (bench.troubles == 0)
		(void)uv_run(&bench.loop, UV_RUN_ONCE);
	durable = durable_sample(2);
	store_write(bench.store, &durable, 2);
	ck_assert_int_eq(rename(away, bench.directory), 0);
	while (bench.written < 2)
		(void)uv_run(&bench.loop, UV_RUN_ONCE);
	ck_assert_uint_eq(bench.writes, 1);
	ck_assert_int_eq(load(&bench, &loaded, &origin), CODE_OK);
	ck_assert_uint_eq(loaded.incarnation, 2);
	close_bench(&bench);
}
END_TEST

START_TEST(closing_finishes_the_write_that_is_under_way)
{
	struct bench bench;
	struct durable durable = durable_sample(1);

	open_bench(&bench);
	store_write(bench.store, &durable, 1);
	close_bench(&bench);
}
END_TEST

START_TEST(a_file_that_is_deleted_under_the_daemon_is_written_again)
{
	struct bench bench;
	struct durable durable;
	enum store_origin origin = STORE_NONE;
	char path[64];

	open_bench(&bench);
	write_two(&bench);
	store_watch(bench.store);
	path_of(&bench, "state", path);
	ck_assert_int_eq(remove(path), 0);
	while (origin != STORE_FOUND) {
		(void)uv_run(&bench.loop, UV_RUN_ONCE);
		ck_assert_int_eq(load(&bench, &durable, &origin), CODE_OK);
	}
	ck_assert_uint_eq(durable.incarnation, 2);
	ck_assert_uint_eq(bench.writes + bench.troubles, 0);
	close_bench(&bench);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_directory_without_state_is_a_first_start,
	    damage_to_either_slot_loses_nothing,
	    torn_writes_in_a_row_leave_a_whole_state,
	    two_damaged_copies_are_lost_state,
	    a_file_without_slots_is_believed_until_it_is_converted,
	    a_damaged_newest_copy_leaves_only_a_lower_bound,
	    a_restored_state_is_only_a_lower_bound,
	    what_leaves_the_state_current_is_not_taken_for_a_restore,
	    the_state_of_another_member_or_cluster_is_refused,
	    the_state_of_a_later_version_is_refused_even_if_it_is_longer,
	    many_writes_at_once_become_few_and_the_last_one_wins,
	    a_failed_write_is_reported_once_and_tried_again_until_it_succeeds,
	    while_a_write_waits_to_be_tried_again_newer_state_takes_its_place,
	    closing_finishes_the_write_that_is_under_way,
	    a_file_that_is_deleted_under_the_daemon_is_written_again,
	};
	return suite_run(&(struct suite){.name = "store", .seconds = 20}, tests);
}
