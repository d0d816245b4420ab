/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What pages say of the hosts of members: versions that were left behind, and clocks that are off.
 */
#include "daemon/readiness/hosts.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/version.h"
#include "daemon/platform/platform.h"
#include "tests/proto/pages.h"
#include "tests/suite.h"

static const struct config *config_new(void)
{
	static const char *const names[] = {"alpha", "beta", "w1"};
	struct config *config = calloc(1, sizeof *config);
	ck_assert_ptr_nonnull(config);
	config->setup.member_count = 3;
	config->setup.timing.heartbeat = span_ms(1);
	for (uint8_t i = 0; i < 3; i++)
		(void)snprintf(config->setup.members[i].name, NAME_BYTES, "%s", names[i]);
	return config;
}

static void refuse_nothing(void *context, uint8_t role, enum condition_code code, const char *why)
{
	(void)context;
	(void)role;
	(void)code;
	ck_assert_ptr_null(why);
}

struct scene {
	struct log *log;
	struct member member; /* reaches nobody, unless a test says so */
	struct bulletin bulletin;
	struct hosts hosts;
};

static struct scene *scene_new(void)
{
	struct scene *scene = calloc(1, sizeof *scene);
	struct error error;
	ck_assert_ptr_nonnull(scene);
	ck_assert_int_eq(log_open(&scene->log, 2, LEVEL_WARNING, &error), CODE_OK);
	const struct hosts_settings settings = {.config = config_new(),
	                                        .member = &scene->member,
	                                        .bulletin = &scene->bulletin,
	                                        .log = scene->log,
	                                        .fitness = refuse_nothing};
	scene->member.setup = &settings.config->setup;
	hosts_open(&scene->hosts, &settings);
	return scene;
}

static void scene_free(struct scene *scene)
{
	log_close(scene->log);
	bulletin_close(&scene->bulletin);
	free((void *)scene->hosts.settings.config);
	free(scene);
}

/* The member says so, with a clock that is as much ahead. */
static void hear(struct scene *scene, uint8_t member, const char *version, int64_t ahead_s)
{
	struct heartbeat page = page_plain();
	hosts_post(&scene->bulletin, platform_now());
	bulletin_fill_page(&scene->bulletin, &page, platform_now());
	ck_assert_str_eq(page.host.version, failoverd_version);
	page.host.wall_ms = (uint64_t)((int64_t)page.host.wall_ms + ahead_s * 1000);
	(void)snprintf(page.host.version, sizeof page.host.version, "%s", version);
	(void)bulletin_hear(&scene->bulletin, &page, member, platform_now());
}

static void compare(struct scene *scene)
{
	hosts_turn(&scene->hosts, scene->hosts.compare_at);
}

START_TEST(a_member_with_an_older_version_is_named_with_the_latest)
{
	struct scene *scene = scene_new();
	char sentence[HOSTS_SENTENCE_BYTES];
	const struct instant now = platform_now();
	hear(scene, 1, failoverd_version, 0);
	for (uint8_t i = 0; i < 3; i++)
		ck_assert(!hosts_version_sentence(&scene->hosts, i, now, sentence));
	hear(scene, 1, "900.1", 0);
	hear(scene, 2, "900.10", 0);
	ck_assert(hosts_version_sentence(&scene->hosts, 1, now, sentence));
	ck_assert_str_eq(sentence,
	                 "beta still runs failoverd 900.1, while w1 runs 900.10: upgrade beta");
	ck_assert(hosts_version_sentence(&scene->hosts, 0, now, sentence));
	ck_assert(!hosts_version_sentence(&scene->hosts, 2, now, sentence));
	/* What a member said long ago is no news. */
	ck_assert(
	    !hosts_version_sentence(&scene->hosts, 1, instant_plus(now, span_ms(20000)), sentence));
	scene_free(scene);
}
END_TEST

START_TEST(a_member_that_is_too_old_or_too_new_is_named_once_it_was_seen_several_times)
{
	struct scene *scene = scene_new();
	char sentence[HOSTS_SENTENCE_BYTES];
	hear(scene, 1, failoverd_version, 0);
	hear(scene, 2, "900.1", 0);
	ck_assert(!hosts_apart_sentence(&scene->hosts, 2, sentence));
	while (!hosts_apart_sentence(&scene->hosts, 2, sentence))
		compare(scene);
	ck_assert_str_eq(sentence, "w1 runs failoverd 900.1, too new for most members: it owns a "
	                           "role only where no other node can; upgrade the others");
	ck_assert(!hosts_apart_sentence(&scene->hosts, 0, sentence));
	hear(scene, 1, "900.2", 0);
	while (!hosts_apart_sentence(&scene->hosts, 0, sentence))
		compare(scene);
	ck_assert_ptr_nonnull(strstr(sentence, "too old for most members"));
	ck_assert_ptr_nonnull(strstr(sentence, "upgrade alpha"));
	ck_assert(!hosts_apart_sentence(&scene->hosts, 2, sentence));
	scene_free(scene);
}
END_TEST

START_TEST(a_clock_that_is_off_is_named_once_it_was_seen_several_times)
{
	struct scene *scene = scene_new();
	char sentence[HOSTS_SENTENCE_BYTES];
	hear(scene, 1, "1", -90);
	hear(scene, 2, "1", 0);
	ck_assert(!hosts_clock_sentence(&scene->hosts, 1, sentence));
	while (!hosts_clock_sentence(&scene->hosts, 1, sentence))
		compare(scene);
	ck_assert_ptr_eq(strstr(sentence, "the clock of beta is "), sentence);
	ck_assert_ptr_nonnull(strstr(sentence, "s behind the others"));
	ck_assert(!hosts_clock_sentence(&scene->hosts, 0, sentence));
	ck_assert(!hosts_clock_sentence(&scene->hosts, 2, sentence));
	hear(scene, 1, "1", 4);
	compare(scene);
	ck_assert(!hosts_clock_sentence(&scene->hosts, 1, sentence));
	scene_free(scene);
}
END_TEST

START_TEST(a_clock_that_is_far_off_is_named_at_once_where_all_members_are_reachable)
{
	struct scene *scene = scene_new();
	char sentence[HOSTS_SENTENCE_BYTES];
	for (uint8_t i = 1; i < 3; i++)
		scene->member.peers[i].fresh_until = INSTANT_NEVER;
	hear(scene, 1, "1", -90);
	hear(scene, 2, "1", 0);
	while (scene->hosts.clocks == 0)
		compare(scene);
	ck_assert(hosts_clock_sentence(&scene->hosts, 1, sentence));
	ck_assert(!hosts_clock_sentence(&scene->hosts, 0, sentence));
	scene_free(scene);
}
END_TEST

START_TEST(a_wrong_clock_does_not_become_right_by_the_loss_of_its_member)
{
	struct scene *scene = scene_new();
	const struct host_heard *beta = &scene->hosts.heard[1];
	hear(scene, 1, "1", -90);
	hear(scene, 2, "1", 0);
	while (!beta->is_logged)
		compare(scene);
	bulletin_close(&scene->bulletin);
	compare(scene);
	ck_assert(beta->is_logged);
	hear(scene, 1, "1", 0);
	compare(scene);
	ck_assert(!beta->is_logged);
	scene_free(scene);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_member_with_an_older_version_is_named_with_the_latest,
	    a_member_that_is_too_old_or_too_new_is_named_once_it_was_seen_several_times,
	    a_clock_that_is_off_is_named_once_it_was_seen_several_times,
	    a_clock_that_is_far_off_is_named_at_once_where_all_members_are_reachable,
	    a_wrong_clock_does_not_become_right_by_the_loss_of_its_member,
	};
	return suite_run(&(struct suite){.name = "hosts"}, tests);
}
