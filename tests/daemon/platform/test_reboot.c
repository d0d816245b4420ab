/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The last words of a host on a real disk. Nothing here reboots anything: that is tested in virtual
 * machines.
 */
#include "daemon/platform/watchdog.h"

#include <check.h>
#include <errno.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/platform/platform.h"
#include "tests/suite.h"

enum { PATH_BYTES = 128 };

static char directory[] = "/tmp/failoverd-reboot-XXXXXX";
static char path[PATH_BYTES];

static void begin(void)
{
	snprintf(directory, sizeof directory, "/tmp/failoverd-reboot-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(directory));
	snprintf(path, sizeof path, "%s/words", directory);
}

static void end(void)
{
	unlink(path);
	ck_assert_int_eq(rmdir(directory), 0);
}

static const char *content(char text[PATH_BYTES])
{
	FILE *file = fopen(path, "r");
	size_t length = file == NULL ? 0 : fread(text, 1, PATH_BYTES - 1, file);
	text[length] = '\0';
	if (file != NULL)
		fclose(file);
	return text;
}

START_TEST(last_words_replace_those_before)
{
	char text[PATH_BYTES];
	struct stat facts;
	ck_assert_int_eq(platform_write_before_reboot(path, "a long reason", span_ms(5000), NULL),
	                 CODE_OK);
	ck_assert_str_eq(content(text), "a long reason");
	ck_assert_int_eq(platform_write_before_reboot(path, "shorter", span_ms(5000), NULL),
	                 CODE_OK);
	ck_assert_str_eq(content(text), "shorter");
	ck_assert_int_eq(stat(path, &facts), 0);
	ck_assert_uint_eq(facts.st_mode & 0777, 0600);
}
END_TEST

START_TEST(last_words_leave_no_process_behind)
{
	ck_assert_int_eq(platform_write_before_reboot(path, "words", span_ms(5000), NULL), CODE_OK);
	ck_assert_int_eq(waitpid(-1, NULL, WNOHANG), -1);
	ck_assert_int_eq(errno, ECHILD);
}
END_TEST

/* Shared with the child that writes: the disk hangs until it is posted. */
static sem_t *disk;

int fsync(int fd)
{
	if (disk != NULL)
		sem_wait(disk);
	return fdatasync(fd);
}

START_TEST(a_disk_that_hangs_is_not_waited_for)
{
	struct error error;
	disk = mmap(NULL, sizeof *disk, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	ck_assert(disk != MAP_FAILED && sem_init(disk, 1, 0) == 0);
	const enum code code = platform_write_before_reboot(path, "words", span_ms(100), &error);
	sem_post(disk);
	disk = NULL;
	ck_assert_int_eq(code, CODE_TIMEOUT);
	ck_assert_ptr_nonnull(strstr(error.text, "the disk does not respond"));
}
END_TEST

START_TEST(no_link_is_followed)
{
	struct error error;
	char elsewhere[PATH_BYTES];
	snprintf(elsewhere, sizeof elsewhere, "%s/elsewhere", directory);
	ck_assert_int_eq(symlink(elsewhere, path), 0);
	ck_assert_int_eq(platform_write_before_reboot(path, "words", span_ms(5000), &error),
	                 CODE_SYSTEM);
	ck_assert_ptr_nonnull(strstr(error.text, path));
	ck_assert_int_eq(access(elsewhere, F_OK), -1);
}
END_TEST

START_TEST(a_place_that_does_not_exist_is_reported)
{
	struct error error;
	ck_assert_int_eq(
	    platform_write_before_reboot("/nowhere/words", "words", span_ms(5000), &error),
	    CODE_SYSTEM);
	ck_assert_str_eq(error.text, "/nowhere/words: No such file or directory");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    last_words_replace_those_before,         last_words_leave_no_process_behind,
	    a_disk_that_hangs_is_not_waited_for,     no_link_is_followed,
	    a_place_that_does_not_exist_is_reported,
	};
	return suite_run(&(struct suite){.name = "reboot", .setup = begin, .teardown = end}, tests);
}
