/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The log of a service: never much longer than its limit, and nothing of it lost for no reason.
 */
#include "daemon/platform/windows/host_log.h"

#include <check.h>
#include <io.h>
#include <stdio.h>
#include <string.h>
#include <windows.h>

#include "daemon/platform/files.h"
#include "daemon/platform/host_log.h"
#include "tests/suite.h"

enum { LINE_BYTES = 16384, LONG_BYTES = 4 << 20, LINES = LONG_BYTES / LINE_BYTES, KEPT = 3 };

static char place[MAX_PATH];
static int fd;

static const char *path_of(const char *name)
{
	static char path[MAX_PATH + 32];
	(void)snprintf(path, sizeof path, "%s\\failoverd\\%s", place, name);
	return path;
}

static const char *old_name(int age)
{
	static char name[32];
	(void)snprintf(name, sizeof name, "failoverd.%d.log", age);
	return name;
}

static long length_of(const char *name)
{
	WIN32_FILE_ATTRIBUTE_DATA facts;
	return GetFileAttributesExA(path_of(name), GetFileExInfoStandard, &facts)
	           ? (long)facts.nFileSizeLow
	           : -1;
}

static void open_log(void)
{
	(void)CreateDirectoryA(path_of(""), NULL);
	fd = log_file_open();
	ck_assert_int_ge(fd, 0);
}

static void close_log(void)
{
	ck_assert_int_eq(_close(fd), 0);
	(void)DeleteFileA(path_of("failoverd.log"));
	for (int age = 1; age <= KEPT; age++)
		if (!DeleteFileA(path_of(old_name(age))))
			(void)RemoveDirectoryA(path_of(old_name(age)));
}

/* As the writer of the log does. */
static void write_lines(int count, char letter)
{
	char line[LINE_BYTES];
	memset(line, letter, sizeof line);
	line[sizeof line - 1] = '\n';
	for (int i = 0; i < count; i++) {
		ck_assert_int_eq(_write(fd, line, sizeof line), sizeof line);
		host_log_trim(fd);
	}
}

static char letter_of(const char *name)
{
	FILE *file = fopen(path_of(name), "rb");
	ck_assert_ptr_nonnull(file);
	const int letter = fgetc(file);
	(void)fclose(file);
	return (char)letter;
}

START_TEST(a_long_one_is_set_aside_and_the_oldest_goes)
{
	write_lines(LINES - 1, 'a');
	ck_assert_int_eq(length_of(old_name(1)), -1);
	write_lines(1, 'a');
	ck_assert_int_eq(length_of("failoverd.log"), 0);
	ck_assert_int_eq(length_of(old_name(1)), LONG_BYTES);
	for (char letter = 'b'; letter <= 'e'; letter++)
		write_lines(LINES, letter);
	write_lines(1, 'f');
	ck_assert_int_eq(length_of("failoverd.log"), LINE_BYTES);
	for (int age = 1; age <= KEPT; age++)
		ck_assert_int_eq(letter_of(old_name(age)), 'f' - age);
	ck_assert_int_eq(length_of(old_name(KEPT + 1)), -1);
}
END_TEST

START_TEST(another_process_goes_on_writing)
{
	const int other = log_file_open();
	write_lines(LINES, 'a');
	ck_assert_int_eq(_write(other, "guard\n", 6), 6);
	ck_assert_int_eq(length_of("failoverd.log"), 6);
	ck_assert_int_eq(_close(other), 0);
}
END_TEST

START_TEST(a_copy_that_is_refused_does_not_make_it_endless)
{
	/* Nobody can write to a directory, nor put a file into its place. */
	for (int age = 1; age <= KEPT; age++)
		ck_assert(CreateDirectoryA(path_of(old_name(age)), NULL));
	write_lines(2 * LINES - 1, 'a');
	ck_assert_int_eq(length_of("failoverd.log"), 2 * LONG_BYTES - LINE_BYTES);
	write_lines(1, 'a');
	ck_assert_int_eq(length_of("failoverd.log"), 0);
}
END_TEST

START_TEST(a_file_of_others_is_left_alone)
{
	const int own = fd;
	FILE *other = fopen(path_of("mine.txt"), "wb");
	ck_assert_ptr_nonnull(other);
	fd = _fileno(other);
	write_lines(LINES + 1, 'a');
	ck_assert_int_eq(length_of("mine.txt"), LONG_BYTES + LINE_BYTES);
	(void)fclose(other);
	(void)DeleteFileA(path_of("mine.txt"));
	fd = own;
}
END_TEST

/* Before the place is looked up for the first time: in a registry of the test's own. */
static void move_data(void)
{
	static const char key[] = "Software\\failoverd-test";
	HKEY own;
	(void)RegCreateKeyA(HKEY_CURRENT_USER, key, &own);
	(void)RegSetKeyValueA(own, "SOFTWARE\\Microsoft\\Windows NT\\CurrentVersion\\ProfileList",
	                      "ProgramData", REG_SZ, place, (DWORD)strlen(place) + 1);
	(void)RegOverridePredefKey(HKEY_LOCAL_MACHINE, own);
	(void)platform_places();
	(void)RegOverridePredefKey(HKEY_LOCAL_MACHINE, NULL);
	(void)RegCloseKey(own);
	(void)RegDeleteTreeA(HKEY_CURRENT_USER, key);
}

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_long_one_is_set_aside_and_the_oldest_goes,
	    another_process_goes_on_writing,
	    a_copy_that_is_refused_does_not_make_it_endless,
	    a_file_of_others_is_left_alone,
	};
	const struct suite suite = {
	    .name = "log of a service", .setup = open_log, .teardown = close_log};
	(void)GetTempPathA(sizeof place, place);
	(void)snprintf(place + strlen(place), sizeof place - strlen(place), "log-%lu",
	               GetCurrentProcessId());
	(void)CreateDirectoryA(place, NULL);
	move_data();
	const int status = suite_run(&suite, tests);
	(void)RemoveDirectoryA(path_of(""));
	(void)RemoveDirectoryA(place);
	return status;
}
