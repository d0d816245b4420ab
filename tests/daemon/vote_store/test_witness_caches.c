/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A directory behind a stand-in for an SMB client whose caches never expire: a listing,
 * a stat and an open that cannot create do not find the files that came after the first value.
 */
#include "daemon/vote_store/vote_store.h"

#include <check.h>
#include <unistd.h>
#include <uv.h>

#include "tests/daemon/fixtures/witness_fixture.h"
#include "tests/suite.h"

static bool is_cached;

static bool is_hidden(const char *name)
{
	return is_cached && strncmp(name, "votes.", 6) == 0 &&
	       strcmp(name, "votes.0000000000000001") != 0;
}

typeof(uv_fs_stat) __real_uv_fs_stat, __wrap_uv_fs_stat;
typeof(uv_fs_open) __real_uv_fs_open, __wrap_uv_fs_open;
typeof(uv_fs_scandir_next) __real_uv_fs_scandir_next, __wrap_uv_fs_scandir_next;

int __wrap_uv_fs_stat(uv_loop_t *loop, uv_fs_t *request, const char *name, uv_fs_cb done)
{
	return __real_uv_fs_stat(loop, request, is_hidden(name) ? "absent" : name, done);
}

int __wrap_uv_fs_open(uv_loop_t *loop, uv_fs_t *request, const char *name, int flags, int mode,
                      uv_fs_cb done)
{
	const bool misses = is_hidden(name) && (flags & UV_FS_O_CREAT) == 0;
	return __real_uv_fs_open(loop, request, misses ? "absent" : name, flags, mode, done);
}

int __wrap_uv_fs_scandir_next(uv_fs_t *request, uv_dirent_t *entry)
{
	int result;
	do
		result = __real_uv_fs_scandir_next(request, entry);
	while (result == 0 && is_hidden(entry->name));
	return result;
}

/* This node has read the first value; then another host has written up to number `last`. */
static struct store_bench *open_behind(unsigned last)
{
	struct store_bench *bench = store_bench_open();
	struct config_store *at = &bench->fixture.config.members[SHARE].store;

	is_cached = false;
	(void)snprintf(at->path, sizeof at->path, "/%s", bench->fixture.path);
	bench->store->place.at = *at;
	ck_assert_int_eq(store_bench_write(bench, "first"), CODE_OK);
	struct vote_store *own = bench->store;
	const struct store_value first = bench->value;
	bench->store = witness_fixture_store(&bench->fixture);
	for (unsigned number = 2; number <= last; number++)
		ck_assert_int_eq(store_bench_write(bench, "theirs"), CODE_OK);
	bench->store->kind->close(bench->store);
	bench->store = own;
	bench->value = first;
	is_cached = true;
	return bench;
}

static void take(struct store_bench *bench)
{
	bench->store->kind->rescan(bench->store);
	ck_assert_int_eq(store_bench_write(bench, "ours"), CODE_OK);
}

START_TEST(what_another_host_wrote_is_read_at_once)
{
	struct store_bench *bench = open_behind(4);

	ck_assert_int_eq(store_bench_read(bench), CODE_OK);
	store_bench_expect(bench, 4, "theirs");
	take(bench);
	store_bench_expect(bench, 5, "ours");
	store_bench_close(bench);
}
END_TEST

START_TEST(an_old_listing_gives_no_vote_in_a_gap)
{
	struct store_bench *bench = open_behind(4);
	const char *gap = witness_fixture_file(&bench->fixture, "votes.0000000000000002");

	ck_assert_int_eq(unlink(gap), 0);
	take(bench);
	ck_assert_int_ne(access(gap, F_OK), 0);
	store_bench_expect(bench, 4, "theirs");
	store_bench_close(bench);
}
END_TEST

START_TEST(a_deleted_value_is_not_replaced_by_the_one_before)
{
	struct store_bench *bench = open_behind(2);

	ck_assert_int_eq(unlink(witness_fixture_file(&bench->fixture, "votes.0000000000000002")),
	                 0);
	take(bench);
	store_bench_expect(bench, 2, "");
	store_bench_close(bench);
}
END_TEST

/* The other host died after its claim, before or while it named the value. */
START_TEST(a_failed_claim_proves_the_next_value)
{
	static const char *const left[] = {"", "0000000000000001 0000000000000001\n",
	                                   "0000000000000012 0000000000000001\n"};

	for (size_t i = 0; i < sizeof left / sizeof *left; i++) {
		struct store_bench *bench = open_behind(2);
		FILE *file = fopen(witness_fixture_file(&bench->fixture, "votes.newest"), "w");

		ck_assert_ptr_nonnull(file);
		ck_assert_int_ge(fputs(left[i], file), 0);
		ck_assert_int_eq(fclose(file), 0);
		take(bench);
		store_bench_expect(bench, 2, "theirs");
		store_bench_close(bench);
	}
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_another_host_wrote_is_read_at_once,
	    an_old_listing_gives_no_vote_in_a_gap,
	    a_deleted_value_is_not_replaced_by_the_one_before,
	    a_failed_claim_proves_the_next_value,
	};
	return suite_run(&(struct suite){.name = "caches", .seconds = 30}, tests);
}
