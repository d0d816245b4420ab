/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/vote_store/directory.c, as far as a directory differs from other stores: what stands
 * there, and what may become of it. The rest is in test_vote_store.c.
 */
#include "daemon/vote_store/vote_store.h"

#include <check.h>
#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/daemon/fixtures/witness_fixture.h"
#include "tests/suite.h"

enum { OLD_S = 700 };

static unsigned count_names(const struct store_bench *bench)
{
	DIR *directory = opendir(bench->fixture.path);
	unsigned count = 0;

	for (struct dirent *entry; (entry = readdir(directory)) != NULL;)
		count += entry->d_name[0] != '.';
	(void)closedir(directory);
	return count;
}

START_TEST(a_value_of_a_backup_is_another_one)
{
	struct store_bench *bench = store_bench_open();

	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_OK);
	ck_assert_int_eq(store_bench_write(bench, "two"), CODE_OK);
	/* Back to the first, and then somebody else was the next. */
	FILE *file = fopen(witness_fixture_file(&bench->fixture, "votes.0000000000000002"), "w");
	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs("other", file), 0);
	ck_assert_int_eq(fclose(file), 0);
	ck_assert_int_eq(store_bench_write(bench, "three"), CODE_OK);
	store_bench_expect(bench, 2, "other");
	store_bench_close(bench);
}
END_TEST

START_TEST(a_directory_that_is_not_mounted_stays_empty)
{
	struct store_bench *bench = store_bench_open();

	ck_assert_int_eq(unlink(witness_fixture_file(&bench->fixture, "failoverd-witness")), 0);
	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_NOT_FOUND);
	ck_assert_ptr_nonnull(strstr(bench->error.text, "it is not mounted"));
	ck_assert_uint_eq(count_names(bench), 0);
	(void)snprintf(bench->store->place.at.path, CONFIG_PATH_BYTES, "/no/such/directory");
	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_NOT_FOUND);
	store_bench_close(bench);
}
END_TEST

/* As on a share that this host may only read. */
START_TEST(a_directory_that_cannot_be_written_says_so)
{
	struct store_bench *bench = store_bench_open();
	int status;

	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_OK);
	ck_assert_int_eq(chmod(bench->fixture.path, 0755), 0);
	const pid_t child = fork();
	if (child == 0) {
		const bool is_root = geteuid() == 0;
		if (is_root && setuid(65534) != 0)
			_exit(1);
		if (!is_root)
			(void)chmod(bench->fixture.path, 0555);
		_exit(store_bench_write(bench, "two") == CODE_DENIED &&
		              store_bench_read(bench) == CODE_OK && bench->value.mark.number == 1
		          ? 0
		          : 1);
	}
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_int_eq(status, 0);
	ck_assert_int_eq(chmod(bench->fixture.path, 0755), 0);
	store_bench_close(bench);
}
END_TEST

/* No file may grow: as on a full disk, writing fails after the name was made. */
START_TEST(what_finds_no_room_gets_no_number)
{
	struct store_bench *bench = store_bench_open();
	struct rlimit limit;

	ck_assert_int_eq(store_bench_write(bench, "one"), CODE_OK);
	(void)signal(SIGXFSZ, SIG_IGN);
	ck_assert_int_eq(getrlimit(RLIMIT_FSIZE, &limit), 0);
	const struct rlimit before = limit;
	limit.rlim_cur = 0;
	ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &limit), 0);
	const enum code code = store_bench_write(bench, "two");
	ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &before), 0);
	ck_assert_int_eq(code, CODE_SYSTEM);
	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	store_bench_expect(bench, 1, "one");
	ck_assert_uint_eq(count_names(bench), 2);
	store_bench_close(bench);
}
END_TEST

static void make_old(const struct store_bench *bench, const char *name)
{
	struct stat facts;
	const char *path = witness_fixture_file(&bench->fixture, name);

	ck_assert_int_eq(stat(path, &facts), 0);
	const struct timespec times[2] = {{.tv_sec = facts.st_mtime - OLD_S},
	                                  {.tv_sec = facts.st_mtime - OLD_S}};
	ck_assert_int_eq(utimensat(AT_FDCWD, path, times, 0), 0);
}

START_TEST(old_values_are_removed_and_the_newest_never)
{
	struct store_bench *bench = store_bench_open();

	for (int i = 0; i < 4; i++)
		ck_assert_int_eq(store_bench_write(bench, "value"), CODE_OK);
	make_old(bench, "votes.0000000000000001");
	make_old(bench, "votes.0000000000000002");
	((struct directory *)bench->store)->swept_at = INSTANT_PAST;
	ck_assert_int_eq(store_bench_write(bench, "five"), CODE_OK);
	ck_assert_uint_eq(count_names(bench), 6);
	bench->store->kind->sweep(bench->store);
	ck_assert_uint_eq(count_names(bench), 4);
	ck_assert_int_ne(
	    access(witness_fixture_file(&bench->fixture, "votes.0000000000000002"), F_OK), 0);
	/* Who finds the first number free all the same has not the newest value. */
	const struct value_mark none = {0};
	bench->value.mark = none;
	ck_assert_int_eq(store_bench_write(bench, "x"), CODE_OK);
	store_bench_expect(bench, 5, "five");
	store_bench_close(bench);
}
END_TEST

START_TEST(what_a_killed_trial_left_is_removed_when_it_is_old)
{
	static const char *const names[] = {"trial-00000001.0000000000000001",
	                                    "trial-00000003.0000000000000001"};
	struct store_bench *bench = store_bench_open();

	for (int i = 0; i < 2; i++)
		(void)close(creat(witness_fixture_file(&bench->fixture, names[i]), 0644));
	make_old(bench, names[0]);
	ck_assert_int_eq(store_bench_write(bench, "value"), CODE_OK);
	((struct directory *)bench->store)->swept_at = INSTANT_PAST;
	bench->store->kind->sweep(bench->store);
	ck_assert_int_ne(access(witness_fixture_file(&bench->fixture, names[0]), F_OK), 0);
	ck_assert_int_eq(access(witness_fixture_file(&bench->fixture, names[1]), F_OK), 0);
	store_bench_close(bench);
}
END_TEST

START_TEST(a_file_that_is_no_value_is_one_without_bytes)
{
	struct store_bench *bench = store_bench_open();
	const char *path = witness_fixture_file(&bench->fixture, "votes.0000000000000009");

	const int file = open(path, O_WRONLY | O_CREAT, 0644);
	ck_assert_int_ge(file, 0);
	ck_assert_int_eq(ftruncate(file, SEALED_BYTES + 1), 0);
	(void)close(file);
	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	store_bench_expect(bench, 9, "");
	ck_assert_int_eq(store_bench_write(bench, "ten"), CODE_OK);
	store_bench_expect(bench, 10, "ten");
	store_bench_close(bench);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_value_of_a_backup_is_another_one,
	    a_directory_that_is_not_mounted_stays_empty,
	    a_directory_that_cannot_be_written_says_so,
	    what_finds_no_room_gets_no_number,
	    old_values_are_removed_and_the_newest_never,
	    what_a_killed_trial_left_is_removed_when_it_is_old,
	    a_file_that_is_no_value_is_one_without_bytes,
	};
	return suite_run(&(struct suite){.name = "directory", .seconds = 30}, tests);
}
