/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every type of resource has a whole kind: all that the daemon does with any resource, and a way to
 * end each thing that it can leave behind.
 */
#include "daemon/resource/kinds/table.h"

#include <check.h>
#include <string.h>

#include "daemon/resource/kinds/script.h"
#include "tests/suite.h"

START_TEST(every_type_can_do_all_that_is_asked_of_a_resource)
{
	const struct resource_ops *ops = resource_kind((enum resource_type)_i);
	ck_assert_ptr_nonnull(ops);
	ck_assert(ops->open != NULL && ops->close != NULL && ops->adopt != NULL);
	ck_assert(ops->start != NULL && ops->stop != NULL && ops->kill != NULL);
}
END_TEST

START_TEST(every_type_can_end_what_it_leaves_behind)
{
	const struct resource_part *part = resource_kind((enum resource_type)_i)->parts;
	ck_assert_ptr_nonnull(part);
	ck_assert((part->what == NULL) == (_i == RESOURCE_FOLLOW || _i == RESOURCE_PROBE));
	for (; part->what != NULL; part++)
		ck_assert_msg(part->end != NULL || part->kind == LEDGER_SCRIPT, "%s", part->what);
}
END_TEST

static bool is_unique(const struct resource_part *wanted)
{
	for (enum resource_type i = 0; i < RESOURCE_TYPES; i++)
		for (const struct resource_part *part = resource_kind(i)->parts; part->what != NULL;
		     part++)
			if (part != wanted && strcmp(part->what, wanted->what) == 0)
				return false;
	return true;
}

/* A record is found by it when nobody knows any more what type its resource had. Kinds may share a
 * part. */
START_TEST(no_two_parts_have_the_same_name)
{
	const struct resource_part *part = resource_kind((enum resource_type)_i)->parts;
	for (; part->what != NULL; part++)
		ck_assert_msg(is_unique(part), "%s", part->what);
}
END_TEST

START_TEST(a_script_has_a_dialect_that_can_be_read)
{
	const struct resource_ops *ops = resource_kind((enum resource_type)_i);
	ck_assert((ops->dialect != NULL) == (ops->parts == script_parts));
	ck_assert(ops->dialect == NULL || ops->dialect->verdict != NULL);
}
END_TEST

int main(void)
{
	const struct suite suite = {
	    .name = "kinds",
	    .loops = {{every_type_can_do_all_that_is_asked_of_a_resource, RESOURCE_TYPES},
	              {every_type_can_end_what_it_leaves_behind, RESOURCE_TYPES},
	              {no_two_parts_have_the_same_name, RESOURCE_TYPES},
	              {a_script_has_a_dialect_that_can_be_read, RESOURCE_TYPES}},
	};
	return suite_run(&suite, NULL);
}
