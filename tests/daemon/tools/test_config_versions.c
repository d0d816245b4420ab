/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The versions of a configuration: whatever ends a command, each name stands for a whole file, and
 * the next command finds a way on and a way back.
 */
#include "daemon/state/versions.h"

#include <check.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/suite.h"

static const struct span AT_ONCE = {0};

struct place {
	char directory[64], file[96];
	struct versions versions;
};

static void put(const char *path, const char *text)
{
	FILE *file = fopen(path, "w");
	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs(text, file), 0);
	ck_assert_int_eq(fclose(file), 0);
}

/* `text` NULL: there is no such file. */
static void expect(const char *path, const char *text)
{
	static struct version version;
	struct error error;
	const enum code code = version_read(path, &version, &error);
	if (text == NULL) {
		ck_assert_int_eq(code, CODE_NOT_FOUND);
		return;
	}
	ck_assert_msg(code == CODE_OK, "%s", error.text);
	ck_assert_uint_eq(version.length, strlen(text));
	ck_assert_mem_eq(version.text, text, version.length);
}

static void begin(struct place *place)
{
	struct error error;
	snprintf(place->directory, sizeof place->directory, "/tmp/failoverd-versions-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(place->directory));
	snprintf(place->file, sizeof place->file, "%s/failoverd.ini", place->directory);
	put(place->file, "old");
	ck_assert_int_eq(versions_name(&place->versions, place->file, &error), CODE_OK);
	put(place->versions.staged, "new");
	put(place->versions.previous, "older");
}

static void open_versions(struct place *place)
{
	struct error error;
	ck_assert_msg(versions_open(&place->versions, place->file, AT_ONCE, &error) == CODE_OK,
	              "%s", error.text);
}

static void end(const struct place *place)
{
	static const char *const endings[] = {"", ".staged", ".previous", ".lock"};
	char path[FILE_PATH_BYTES];
	for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
		snprintf(path, sizeof path, "%s%s", place->file, endings[i]);
		(void)unlink(path);
	}
	ck_assert_msg(rmdir(place->directory) == 0, "nothing else is left in %s", place->directory);
}

START_TEST(a_switch_that_counts_keeps_what_was_in_use)
{
	struct place place;
	struct error error;
	begin(&place);
	open_versions(&place);
	ck_assert_int_eq(versions_switch(&place.versions, &error), CODE_OK);
	ck_assert_int_eq(versions_settle(&place.versions, true, &error), CODE_OK);
	expect(place.file, "new");
	expect(place.versions.previous, "old");
	end(&place);
}
END_TEST

START_TEST(a_switch_that_does_not_count_changes_nothing)
{
	struct place place;
	struct error error;
	begin(&place);
	open_versions(&place);
	ck_assert_int_eq(versions_switch(&place.versions, &error), CODE_OK);
	ck_assert_int_eq(versions_settle(&place.versions, false, &error), CODE_OK);
	expect(place.file, "old");
	expect(place.versions.previous, "older");
	end(&place);
}
END_TEST

START_TEST(a_command_killed_before_the_new_file_is_in_use_has_changed_nothing)
{
	struct place place;
	begin(&place);
	ck_assert_int_eq(link(place.file, place.versions.leaving), 0);
	open_versions(&place);
	expect(place.file, "old");
	expect(place.versions.staged, "new");
	expect(place.versions.previous, "older");
	end(&place);
}
END_TEST

START_TEST(a_command_killed_after_that_leaves_a_way_back)
{
	struct place place;
	struct error error;
	begin(&place);
	ck_assert_int_eq(versions_switch(&place.versions, &error), CODE_OK);
	open_versions(&place);
	expect(place.file, "new");
	expect(place.versions.previous, "old");
	end(&place);
}
END_TEST

START_TEST(the_first_configuration_of_a_host_replaces_none)
{
	struct place place;
	struct error error;
	begin(&place);
	ck_assert_int_eq(unlink(place.file), 0);
	open_versions(&place);
	ck_assert_int_eq(versions_switch(&place.versions, &error), CODE_OK);
	ck_assert_int_eq(versions_settle(&place.versions, true, &error), CODE_OK);
	expect(place.file, "new");
	end(&place);
}
END_TEST

/* Fault 72: the disk is full. A limit on the size of files does the same: the write fails in the
 * middle. */
START_TEST(a_full_disk_leaves_the_version_of_before)
{
	static struct version version;
	const struct rlimit little = {100, RLIM_INFINITY};
	const struct rlimit all = {RLIM_INFINITY, RLIM_INFINITY};
	struct place place;
	struct error error;
	begin(&place);
	version.length = 1000;
	memset(version.text, 'x', version.length);
	(void)signal(SIGXFSZ, SIG_IGN);
	ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &little), 0);
	ck_assert_int_ne(version_write(&place.versions, place.versions.staged, &version, &error),
	                 CODE_OK);
	ck_assert_int_eq(setrlimit(RLIMIT_FSIZE, &all), 0);
	ck_assert_ptr_nonnull(strstr(error.text, "failoverd.ini.staged"));
	expect(place.versions.staged, "new");
	end(&place);
}
END_TEST

START_TEST(a_version_has_the_rights_of_the_file_in_use)
{
	static struct version version = {.length = 1, .text = "x"};
	struct place place;
	struct error error;
	struct stat facts;
	begin(&place);
	ck_assert_int_eq(chmod(place.file, 0640), 0);
	ck_assert_int_eq(version_write(&place.versions, place.versions.staged, &version, &error),
	                 CODE_OK);
	ck_assert_int_eq(stat(place.versions.staged, &facts), 0);
	ck_assert_uint_eq(facts.st_mode & 0777, 0640);
	end(&place);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_switch_that_counts_keeps_what_was_in_use,
	    a_switch_that_does_not_count_changes_nothing,
	    a_command_killed_before_the_new_file_is_in_use_has_changed_nothing,
	    a_command_killed_after_that_leaves_a_way_back,
	    the_first_configuration_of_a_host_replaces_none,
	    a_full_disk_leaves_the_version_of_before,
	    a_version_has_the_rights_of_the_file_in_use,
	};
	return suite_run(&(struct suite){.name = "config versions"}, tests);
}
