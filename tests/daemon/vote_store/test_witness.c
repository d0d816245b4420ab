/* SPDX-License-Identifier: Apache-2.0 */
/*
 * daemon/witness: the votes of a passive witness from the request to the answer, by way of a real
 * store and a real process; and what becomes of a store that does not answer.
 */
#include "daemon/vote_store/passive.h"

#include <check.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemon/vote_store/helper.h"
#include "tests/daemon/fixtures/loop_fixture.h"
#include "tests/daemon/fixtures/witness_fixture.h"
#include "tests/suite.h"

enum { PATIENCE_MS = 20000, LEASE_MS = 4000, SHORT_LEASE_MS = 100, STATE_DIR_BYTES = 32 };

static const char SLOW_START[] = "slow-start";

/* What one node sees of it. */
struct node {
	struct passive_witness *witness;
	char state_dir[STATE_DIR_BYTES];
	uint64_t requests;
	bool is_answered;
	enum witness_answer answer;
	struct witness_votes votes;
};

struct bench {
	struct witness_fixture fixture;
	struct loop_fixture loop;
	struct log *log;
	struct node nodes[SHARE];
};

static void on_answered(void *context, uint64_t id, enum witness_answer answer,
                        const struct witness_votes *votes)
{
	struct node *node = context;

	ck_assert_uint_eq(id, node->requests);
	ck_assert(!node->is_answered);
	node->is_answered = true;
	node->answer = answer;
	ck_assert((votes != NULL) == (answer == WITNESS_VOTES || answer == WITNESS_UNREADABLE));
	if (votes != NULL)
		node->votes = *votes;
}

static void open_node(struct bench *bench, uint8_t index)
{
	char *state_dir = bench->nodes[index].state_dir;

	if (state_dir[0] == '\0') {
		(void)snprintf(state_dir, STATE_DIR_BYTES, "/tmp/failoverd-state-XXXXXX");
		ck_assert_ptr_nonnull(mkdtemp(state_dir));
	}
	const struct passive_witness_settings settings = {
	    .config = &bench->fixture.config,
	    .secret = &bench->fixture.secrets[index],
	    .log = bench->log,
	    .state_dir = state_dir,
	    .loop = &bench->loop.loop,
	    .context = &bench->nodes[index],
	    .answered = on_answered,
	};

	ck_assert_int_eq(passive_witness_open(&bench->nodes[index].witness, &settings, NULL),
	                 CODE_OK);
}

static struct bench *open_bench(int64_t lease_ms)
{
	struct bench *bench = calloc(1, sizeof *bench);

	ck_assert_ptr_nonnull(bench);
	witness_fixture_open(&bench->fixture, lease_ms);
	loop_fixture_open(&bench->loop);
	ck_assert_int_eq(log_open(&bench->log, STDERR_FILENO, LEVEL_ERROR, NULL), CODE_OK);
	open_node(bench, ALPHA);
	open_node(bench, BETA);
	return bench;
}

static void remove_state(const struct node *node)
{
	char path[2 * STATE_DIR_BYTES];

	(void)snprintf(path, sizeof path, "%s/witness-verified", node->state_dir);
	(void)unlink(path);
	(void)snprintf(path, sizeof path, "%s/witness-verified.old", node->state_dir);
	(void)unlink(path);
	ck_assert_int_eq(rmdir(node->state_dir), 0);
}

static void close_bench(struct bench *bench)
{
	passive_witness_close(bench->nodes[ALPHA].witness);
	passive_witness_close(bench->nodes[BETA].witness);
	loop_fixture_close(&bench->loop);
	remove_state(&bench->nodes[ALPHA]);
	remove_state(&bench->nodes[BETA]);
	log_close(bench->log);
	witness_fixture_close(&bench->fixture);
	free(bench);
}

static void begin(struct bench *bench, uint8_t index, struct witness_request *request)
{
	struct node *node = &bench->nodes[index];

	request->id = ++node->requests;
	node->is_answered = false;
	passive_witness_ask(node->witness, request);
}

static enum witness_answer ask(struct bench *bench, uint8_t index, struct witness_request *request)
{
	begin(bench, index, request);
	ck_assert(loop_fixture_run(&bench->loop, &bench->nodes[index].is_answered, PATIENCE_MS));
	return bench->nodes[index].answer;
}

static enum witness_answer read_votes(struct bench *bench, uint8_t index)
{
	struct witness_request request = {.writes = false};

	return ask(bench, index, &request);
}

/* In the place of the votes that it read last. */
static enum witness_answer write_votes(struct bench *bench, uint8_t index, uint64_t version)
{
	struct witness_request request = {.writes = true,
	                                  .follows = bench->nodes[index].votes.mark};

	witness_fixture_votes(&bench->fixture, index, version, &request.votes);
	return ask(bench, index, &request);
}

static enum witness_health health_of(const struct bench *bench, uint8_t index)
{
	struct passive_witness_view view;

	passive_witness_view(bench->nodes[index].witness, &view);
	return view.health;
}

START_TEST(votes_replace_only_those_that_their_writer_has_read)
{
	struct bench *bench = open_bench(LEASE_MS);
	const struct node *alpha = &bench->nodes[ALPHA], *beta = &bench->nodes[BETA];

	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_NONE);
	ck_assert_int_eq(write_votes(bench, ALPHA, 1), WITNESS_VOTES);
	ck_assert_uint_eq(alpha->votes.mark.writer, name_id("alpha"));
	/* Beta believes that there are none. */
	ck_assert_int_eq(write_votes(bench, BETA, 1), WITNESS_VOTES);
	ck_assert(witness_mark_equal(&beta->votes.mark, &alpha->votes.mark));
	ck_assert_int_eq(write_votes(bench, BETA, 1000), WITNESS_VOTES);
	ck_assert_uint_eq(beta->votes.mark.version, 1000);
	ck_assert_int_eq(write_votes(bench, ALPHA, 2), WITNESS_VOTES);
	ck_assert(witness_mark_equal(&beta->votes.mark, &alpha->votes.mark));
	/* As if that answer had come after the member gave up waiting for it. */
	bench->nodes[ALPHA].votes.mark.version = 1;
	ck_assert_int_eq(write_votes(bench, ALPHA, 2), WITNESS_VOTES);
	ck_assert_uint_eq(alpha->votes.mark.version, 1000);
	ck_assert_int_eq(health_of(bench, ALPHA), HEALTH_GOOD);
	close_bench(bench);
}
END_TEST

START_TEST(of_two_that_write_at_once_one_succeeds_and_both_know)
{
	struct bench *bench = open_bench(LEASE_MS);

	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_NONE);
	for (uint64_t version = 1; version < 20; version++) {
		struct witness_request requests[SHARE];

		for (uint8_t i = 0; i < SHARE; i++) {
			requests[i] = (struct witness_request){
			    .writes = true, .follows = bench->nodes[i].votes.mark};
			witness_fixture_votes(&bench->fixture, i, version, &requests[i].votes);
		}
		begin(bench, ALPHA, &requests[ALPHA]);
		begin(bench, BETA, &requests[BETA]);
		for (uint8_t i = 0; i < SHARE; i++)
			ck_assert(loop_fixture_run(&bench->loop, &bench->nodes[i].is_answered,
			                           PATIENCE_MS));
		ck_assert_uint_eq(bench->nodes[ALPHA].votes.mark.version, version);
		ck_assert(witness_mark_equal(&bench->nodes[ALPHA].votes.mark,
		                             &bench->nodes[BETA].votes.mark));
	}
	close_bench(bench);
}
END_TEST

/* Somebody who may write to the share has no key of a node. */
START_TEST(nobody_gives_a_vote_without_the_key_of_a_node)
{
	struct bench *bench = open_bench(LEASE_MS);

	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	ck_assert_int_eq(write_votes(bench, ALPHA, 1), WITNESS_VOTES);
	/* From now on the key of alpha is another one. */
	memset(bench->fixture.config.members[ALPHA].keys, 1, sizeof(struct public_key));
	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_NONE);
	ck_assert_int_eq(write_votes(bench, BETA, 5), WITNESS_VOTES);
	ck_assert_uint_eq(bench->nodes[BETA].votes.mark.version, 5);
	close_bench(bench);
}
END_TEST

/* Beta has read the first votes of alpha, and starts again with another key for alpha. */
static struct bench *open_bench_and_revoke(void)
{
	struct bench *bench = open_bench(LEASE_MS);

	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	ck_assert_int_eq(write_votes(bench, ALPHA, 1), WITNESS_VOTES);
	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_VOTES);
	passive_witness_close(bench->nodes[BETA].witness);
	while (bench->loop.loop.active_reqs.count > 0)
		(void)uv_run(&bench->loop.loop, UV_RUN_ONCE);
	memset(bench->fixture.config.members[ALPHA].keys, 1, sizeof(struct public_key));
	bench->fixture.config.setup.self = BETA;
	open_node(bench, BETA);
	return bench;
}

START_TEST(verified_votes_outlast_their_key_and_are_signed_again_unchanged)
{
	struct bench *bench = open_bench_and_revoke();
	struct witness_votes expected = bench->nodes[ALPHA].votes;

	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_VOTES);
	ck_assert_mem_eq(&bench->nodes[BETA].votes, &expected, sizeof expected);
	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_VOTES);
	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_VOTES);
	expected.mark.writer = name_id("beta");
	ck_assert_mem_eq(&bench->nodes[ALPHA].votes, &expected, sizeof expected);
	close_bench(bench);
}
END_TEST

/* The thief writes between the read of beta and its new signature. */
START_TEST(what_a_revoked_key_signs_later_is_neither_believed_nor_signed_again)
{
	struct bench *bench = open_bench_and_revoke();

	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_VOTES);
	ck_assert_int_eq(write_votes(bench, ALPHA, 2), WITNESS_NONE);
	for (int i = 0; i < 3; i++)
		ck_assert_int_eq(read_votes(bench, BETA), WITNESS_NONE);
	close_bench(bench);
}
END_TEST

/* The file of beta is older than that member. */
START_TEST(what_an_unknown_member_has_signed_is_told_by_its_mark)
{
	struct bench *bench = open_bench(LEASE_MS);
	struct config *config = &bench->fixture.config;
	const uint64_t id = config->setup.members[ALPHA].id;
	const struct node *beta = &bench->nodes[BETA];

	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	for (uint64_t version = 1; version <= 2; version++) {
		const struct witness_mark before = beta->votes.mark;

		ck_assert_int_eq(write_votes(bench, ALPHA, version), WITNESS_VOTES);
		config->setup.members[ALPHA].id = id + 1;
		ck_assert_int_eq(read_votes(bench, BETA), WITNESS_UNREADABLE);
		config->setup.members[ALPHA].id = id;
		ck_assert(!witness_mark_equal(&beta->votes.mark, &before));
	}
	ck_assert_int_eq(write_votes(bench, BETA, 5), WITNESS_VOTES);
	ck_assert_uint_eq(beta->votes.mark.version, 5);
	close_bench(bench);
}
END_TEST

/* Stores the newest bytes once more, under the next number. That takes no key. */
static void copy_newest(const struct bench *bench)
{
	struct vote_store *store = witness_fixture_store(&bench->fixture);
	struct store_value old, copy;

	ck_assert_int_eq(store->kind->read(store, &old, NULL), CODE_OK);
	ck_assert_int_eq(store->kind->write(store, &old.mark, old.bytes, old.length, &copy, NULL),
	                 CODE_OK);
	store->kind->close(store);
}

START_TEST(votes_under_another_number_are_none_until_they_are_replaced)
{
	struct bench *bench = open_bench(LEASE_MS);

	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	ck_assert_int_eq(write_votes(bench, ALPHA, 1), WITNESS_VOTES);
	copy_newest(bench);
	/* Only alpha has verified these bytes before. */
	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_UNREADABLE);
	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_UNREADABLE);
	ck_assert_int_eq(write_votes(bench, ALPHA, 5), WITNESS_VOTES);
	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_VOTES);
	close_bench(bench);
}
END_TEST

/* Beta has read the first of four files, and the two in the middle are deleted. That one gives the
 * vote to alpha, or to beta at an earlier epoch. */
START_TEST(no_vote_is_taken_in_a_gap)
{
	struct bench *bench = open_bench(LEASE_MS);
	const struct witness_fixture *fixture = &bench->fixture;
	const uint8_t first = _i == 0 ? ALPHA : BETA;

	ck_assert_int_eq(read_votes(bench, first), WITNESS_NONE);
	ck_assert_int_eq(write_votes(bench, first, 1), WITNESS_VOTES);
	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_VOTES);
	ck_assert_int_eq(read_votes(bench, BETA), WITNESS_VOTES);
	for (uint64_t version = 2; version <= 4; version++)
		ck_assert_int_eq(write_votes(bench, ALPHA, version), WITNESS_VOTES);
	ck_assert_int_eq(unlink(witness_fixture_file(fixture, "votes.0000000000000002")), 0);
	ck_assert_int_eq(unlink(witness_fixture_file(fixture, "votes.0000000000000003")), 0);
	struct witness_request request = {.writes = true, .follows = bench->nodes[BETA].votes.mark};
	witness_fixture_votes(fixture, BETA, 2, &request.votes);
	request.votes.votes[0].top = request.votes.votes[0].granted += first == BETA;
	ck_assert_int_eq(ask(bench, BETA, &request), WITNESS_VOTES);
	ck_assert_uint_eq(bench->nodes[BETA].votes.mark.version, 4);
	close_bench(bench);
}
END_TEST

START_TEST(a_store_that_is_not_mounted_is_silent_until_it_is)
{
	struct bench *bench = open_bench(LEASE_MS);
	char path[128];

	(void)snprintf(path, sizeof path, "%s",
	               witness_fixture_file(&bench->fixture, "failoverd-witness"));
	ck_assert_int_eq(rename(path, witness_fixture_file(&bench->fixture, "away")), 0);
	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_SILENT);
	ck_assert_int_eq(health_of(bench, ALPHA), HEALTH_UNMOUNTED);
	ck_assert_int_eq(rename(witness_fixture_file(&bench->fixture, "away"), path), 0);
	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	ck_assert_int_eq(health_of(bench, ALPHA), HEALTH_GOOD);
	close_bench(bench);
}
END_TEST

START_TEST(a_server_without_votes_is_empty)
{
	struct bench *bench = open_bench(LEASE_MS);
	struct vote_store *store = witness_fixture_store(&bench->fixture);

	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	store->kind->disown(store);
	store->kind->close(store);
	ck_assert_int_eq(write_votes(bench, ALPHA, 1), WITNESS_SILENT);
	ck_assert_int_eq(health_of(bench, ALPHA), HEALTH_EMPTY);
	close_bench(bench);
}
END_TEST

static void write_password(const char *path, const char *password)
{
	FILE *file = fopen(path, "w");

	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs(password, file), 0);
	ck_assert_int_eq(fclose(file), 0);
}

START_TEST(a_new_password_is_used_at_once)
{
	struct bench *bench = open_bench(LEASE_MS);
	const char *path = bench->fixture.config.members[SHARE].store.password_file;
	char right[128] = "";

	FILE *file = fopen(path, "r");
	ck_assert_ptr_nonnull(file);
	ck_assert_ptr_nonnull(fgets(right, sizeof right, file));
	ck_assert_int_eq(fclose(file), 0);
	write_password(path, "wrong");
	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_SILENT);
	ck_assert_int_eq(health_of(bench, ALPHA), HEALTH_UNREACHABLE);
	write_password(path, right);
	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	close_bench(bench);
}
END_TEST

/* The processes that read the store. */
static void signal_helpers(int number)
{
	char path[64];
	int child;

	(void)snprintf(path, sizeof path, "/proc/self/task/%d/children", (int)getpid());
	FILE *children = fopen(path, "r");
	ck_assert_ptr_nonnull(children);
	while (fscanf(children, "%d", &child) == 1)
		ck_assert_int_eq(kill(child, number), 0);
	(void)fclose(children);
}

START_TEST(a_process_that_hangs_is_given_up_and_replaced)
{
	struct bench *bench = open_bench(SHORT_LEASE_MS);

	while (read_votes(bench, ALPHA) == WITNESS_SILENT)
		; /* a busy machine may take longer than two such leases to start a process */
	for (int i = 0; i < 10; i++) {
		signal_helpers(SIGSTOP);
		ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_SILENT);
		ck_assert_int_eq(health_of(bench, ALPHA), HEALTH_UNREACHABLE);
		while (read_votes(bench, ALPHA) == WITNESS_SILENT)
			;
	}
	close_bench(bench);
}
END_TEST

/* As to load a library, to connect and to authenticate takes, in comparison with a short lease. */
START_TEST(a_process_may_need_more_time_for_its_first_answer)
{
	struct bench *bench = open_bench(SHORT_LEASE_MS);
	FILE *file = fopen(witness_fixture_file(&bench->fixture, SLOW_START), "w");
	int silent = 0;

	ck_assert_ptr_nonnull(file);
	ck_assert_int_eq(fclose(file), 0);
	while (read_votes(bench, ALPHA) == WITNESS_SILENT)
		ck_assert_int_lt(++silent, PATIENCE_MS / SHORT_LEASE_MS);
	ck_assert_int_gt(silent, 0);
	ck_assert_int_eq(health_of(bench, ALPHA), HEALTH_GOOD);
	close_bench(bench);
}
END_TEST

START_TEST(a_process_that_dies_is_no_answer)
{
	struct bench *bench = open_bench(LEASE_MS);

	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	signal_helpers(SIGSTOP);
	struct witness_request request = {.writes = false};
	begin(bench, ALPHA, &request);
	signal_helpers(SIGKILL);
	ck_assert(loop_fixture_run(&bench->loop, &bench->nodes[ALPHA].is_answered, PATIENCE_MS));
	ck_assert_int_eq(bench->nodes[ALPHA].answer, WITNESS_SILENT);
	ck_assert_int_eq(read_votes(bench, ALPHA), WITNESS_NONE);
	close_bench(bench);
}
END_TEST

START_TEST(a_later_request_takes_the_place_of_one_without_an_answer)
{
	struct bench *bench = open_bench(LEASE_MS);
	struct witness_request request = {.writes = false};

	for (int i = 0; i < 5; i++)
		begin(bench, ALPHA, &request);
	ck_assert(loop_fixture_run(&bench->loop, &bench->nodes[ALPHA].is_answered, PATIENCE_MS));
	ck_assert_int_eq(bench->nodes[ALPHA].answer, WITNESS_NONE);
	close_bench(bench);
}
END_TEST

/* Longer than two of the short leases, if the directory says so. */
static void start_slowly(const char *directory)
{
	char path[256];

	(void)snprintf(path, sizeof path, "%s/%s", directory, SLOW_START);
	if (access(path, F_OK) == 0)
		(void)poll(NULL, 0, 5 * SHORT_LEASE_MS);
}

/* The daemon runs itself for this, and so does the test. */
int main(int argc, char **argv)
{
	const bool is_directory = witness_fixture_is_directory();
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    votes_replace_only_those_that_their_writer_has_read,
	    of_two_that_write_at_once_one_succeeds_and_both_know,
	    what_an_unknown_member_has_signed_is_told_by_its_mark,
	    nobody_gives_a_vote_without_the_key_of_a_node,
	    verified_votes_outlast_their_key_and_are_signed_again_unchanged,
	    what_a_revoked_key_signs_later_is_neither_believed_nor_signed_again,
	    votes_under_another_number_are_none_until_they_are_replaced,
	    a_process_that_hangs_is_given_up_and_replaced,
	    a_process_that_dies_is_no_answer,
	    a_later_request_takes_the_place_of_one_without_an_answer,
	};
	/* Once, or not at all where the store is of another kind. */
	const struct suite suite = {
	    .name = "witness",
	    .seconds = 50,
	    .loops = {{a_store_that_is_not_mounted_is_silent_until_it_is, is_directory},
	              {a_process_may_need_more_time_for_its_first_answer, is_directory},
	              {no_vote_is_taken_in_a_gap, is_directory ? 2 : 0},
	              {a_server_without_votes_is_empty, !is_directory},
	              {a_new_password_is_used_at_once, witness_fixture_has_password()}},
	};
	if (argc != 4 || strcmp(argv[2], "witness-store") != 0)
		return suite_run(&suite, tests);
	start_slowly(argv[3]);
	message_serve();
	return EXIT_SUCCESS;
}
