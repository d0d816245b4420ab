/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sample and its comparison, field by field: padding is nobody's business.
 */
#include "tests/daemon/durable.h"

#include <check.h>
#include <string.h>

struct durable durable_sample(uint32_t incarnation)
{
	struct durable durable;

	memset(&durable, 0, sizeof durable);
	durable.incarnation = incarnation;
	durable.reserved_epoch = 3000;
	durable.longest_promise = span_ms(2551);
	durable.paused = true;
	durable.pause_counter = 7;
	durable.voters.count = 3;
	durable.voters.ids[0] = 5;
	durable.voters.ids[1] = 7;
	durable.voters.ids[2] = UINT64_MAX;
	durable.witness_version = UINT64_C(1) << 33;
	durable.role_count = 2;
	durable.roles[0].role = 41;
	durable.roles[0].record = (struct record){2001, 3, WANTED_STOPPED};
	durable.roles[1].role = 42;
	durable.roles[1].failures = 9;
	return durable;
}

struct durable durable_changed_sample(uint32_t incarnation)
{
	struct durable durable = durable_sample(incarnation);

	durable.succession = (struct succession){.id = {2, 0xabcdef01, 3},
	                                         .forcing = {.maker = 5,
	                                                     .others_are_off = true,
	                                                     .basis = {1, 8, 4},
	                                                     .note = "root: fire"},
	                                         .is_unsettled = true,
	                                         .is_joining = true,
	                                         .promised = UINT64_MAX,
	                                         .accepted = 9,
	                                         .change = {CHANGE_REMOVE, 7}};
	return durable;
}

static void assert_same_succession(const struct succession *a, const struct succession *b)
{
	ck_assert_mem_eq(&a->id, &b->id, sizeof a->id);
	ck_assert_uint_eq(a->forcing.maker, b->forcing.maker);
	ck_assert_int_eq(a->forcing.others_are_off, b->forcing.others_are_off);
	ck_assert_mem_eq(&a->forcing.basis, &b->forcing.basis, sizeof a->forcing.basis);
	ck_assert_str_eq(a->forcing.note, b->forcing.note);
	ck_assert_int_eq(a->is_unsettled, b->is_unsettled);
	ck_assert_int_eq(a->is_joining, b->is_joining);
	ck_assert_uint_eq(a->promised, b->promised);
	ck_assert_uint_eq(a->accepted, b->accepted);
	ck_assert(change_equal(a->change, b->change));
}

void durable_assert_same(const struct durable *a, const struct durable *b)
{
	assert_same_succession(&a->succession, &b->succession);
	ck_assert_uint_eq(a->incarnation, b->incarnation);
	ck_assert_uint_eq(a->reserved_epoch, b->reserved_epoch);
	ck_assert_int_eq(a->longest_promise.ns, b->longest_promise.ns);
	ck_assert_int_eq(a->paused, b->paused);
	ck_assert_uint_eq(a->pause_counter, b->pause_counter);
	ck_assert_int_eq(a->relearning, b->relearning);
	ck_assert_uint_eq(voters_digest(&a->voters), voters_digest(&b->voters));
	ck_assert_uint_eq(a->witness_version, b->witness_version);
	ck_assert_uint_eq(a->role_count, b->role_count);
	for (uint8_t i = 0; i < a->role_count; i++) {
		ck_assert_uint_eq(a->roles[i].role, b->roles[i].role);
		ck_assert_uint_eq(a->roles[i].record.epoch, b->roles[i].record.epoch);
		ck_assert_uint_eq(a->roles[i].record.counter, b->roles[i].record.counter);
		ck_assert_int_eq(a->roles[i].record.wanted, b->roles[i].record.wanted);
		ck_assert_uint_eq(a->roles[i].failures, b->roles[i].failures);
	}
}
