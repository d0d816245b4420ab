/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Records of what runs: what is written comes back, what is damaged is never believed.
 */
#include "daemon/resource/run_record.h"

#include <check.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/command.h"
#include "config/value.h"
#include "daemon/io/file.h"
#include "tests/suite.h"

enum { FOUND_MAX = 8 };

struct found {
	unsigned count;
	char names[FOUND_MAX][RECORD_NAME_BYTES];
	struct run_record items[FOUND_MAX];
	bool forgets;
	const char *directory;
};

static enum code collect(void *context, const char *name, const struct run_record *record,
                         struct error *error)
{
	struct found *found = context;
	(void)error;
	ck_assert_uint_lt(found->count, FOUND_MAX);
	snprintf(found->names[found->count], RECORD_NAME_BYTES, "%s", name);
	found->items[found->count++] = *record;
	if (found->forgets)
		file_remove_in(found->directory, name);
	return CODE_OK;
}

static void make_directory(char directory[64])
{
	snprintf(directory, 64, "/tmp/failoverd-left-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(directory));
}

/* Every byte is set, so that every byte must come back. */
static struct run_record sample(void)
{
	struct run_record record;
	memset(&record, 0, sizeof record);
	record.kind = RECORD_SCRIPT;
	snprintf(record.resource, sizeof record.resource, "db.main@1");
	snprintf(record.role, sizeof record.role, "ledger");
	record.epoch = 1234567890123;
	memset(record.boot.bytes, 0xa5, sizeof record.boot.bytes);
	record.child.pid = 4711;
	record.child.started = 98765;
	snprintf(record.child.group, sizeof record.child.group, "/sys/fs/cgroup/a b%%c\nd");
	ck_assert_int_eq(
	    value_network("10.9.0.100/24", &record.address.address, &record.address.prefix, NULL),
	    CODE_OK);
	snprintf(record.address.interface, sizeof record.address.interface, "eth0");
	ck_assert_int_eq(value_command("/bin/sh -c 'exit 0' ''", &record.stop, NULL), CODE_OK);
	struct error doubt;
	ck_assert_int_eq(
	    value_environment("A=1 'B=two words' C=", &record.environment, &doubt, NULL), CODE_OK);
	record.stop_timeout = span_ms(30000);
	snprintf(record.user, sizeof record.user, "postgres");
	snprintf(record.directory, sizeof record.directory, "/var/lib/\xc3\xa4");
	return record;
}

static void write_sample(const char *directory, const char *what, const struct run_record *record)
{
	struct error error;
	enum code code = run_record_write(directory, what, record, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
}

static void read_all(const char *directory, struct found *found)
{
	struct error error;
	found->count = 0;
	found->directory = directory;
	enum code code = run_records_read(directory, collect, found, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
}

START_TEST(what_was_written_comes_back_whole)
{
	char directory[64];
	struct found found = {.count = 0};
	struct run_record written = sample();
	make_directory(directory);
	write_sample(directory, "script", &written);
	read_all(directory, &found);
	ck_assert_uint_eq(found.count, 1);
	ck_assert_str_eq(found.names[0], "left.script.db.main@1");
	ck_assert_mem_eq(&found.items[0], &written, sizeof written);
	run_record_remove(directory, "script", "db.main@1");
	ck_assert_int_eq(rmdir(directory), 0); /* and nothing else was left beside it */
}
END_TEST

START_TEST(what_stands_behind_the_end_of_a_text_is_not_written)
{
	char directory[64];
	struct found found = {.count = 0};
	struct run_record written = sample(), expected = sample();
	make_directory(directory);
	memset(written.child.group + strlen(written.child.group) + 1, 0x5a, 64);
	write_sample(directory, "script", &written);
	read_all(directory, &found);
	ck_assert_mem_eq(&found.items[0], &expected, sizeof expected);
	run_record_remove(directory, "script", "db.main@1");
	rmdir(directory);
}
END_TEST

START_TEST(a_later_record_of_the_same_task_replaces_the_earlier)
{
	char directory[64];
	struct found found = {.count = 0, .forgets = true};
	struct run_record written = sample();
	make_directory(directory);
	write_sample(directory, "start", &written);
	write_sample(directory, "stop", &written);
	written.epoch++;
	write_sample(directory, "start", &written);
	read_all(directory, &found);
	ck_assert_uint_eq(found.count, 2);
	ck_assert_uint_eq(found.items[0].epoch + found.items[1].epoch, 2 * written.epoch - 1);
	read_all(directory, &found);
	ck_assert_uint_eq(found.count, 0);
	ck_assert_int_eq(rmdir(directory), 0);
}
END_TEST

START_TEST(a_directory_that_does_not_exist_has_no_leftovers)
{
	struct found found = {.count = 0};
	read_all("/tmp/failoverd-no-such-directory", &found);
	ck_assert_uint_eq(found.count, 0);
}
END_TEST

START_TEST(a_record_that_cannot_be_written_is_an_error_that_says_what_to_do)
{
	struct error error;
	struct run_record written = sample();
	ck_assert_int_eq(
	    run_record_write("/tmp/failoverd-no-such-directory", "start", &written, &error),
	    CODE_SYSTEM);
	ck_assert_ptr_nonnull(strstr(error.text, "--run-dir"));
}
END_TEST

static size_t read_file(const char *path, char *text, size_t size)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t length = read(fd, text, size);
	ck_assert_int_gt(length, 0);
	close(fd);
	return (size_t)length;
}

static void write_file(const char *path, const char *text, size_t length)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	ck_assert_int_eq(write(fd, text, length), (ssize_t)length);
	close(fd);
}

START_TEST(a_record_cut_short_is_damaged_and_named)
{
	char directory[64], path[128], text[8192];
	struct found found = {.count = 0};
	struct run_record written = sample();
	struct error error;
	make_directory(directory);
	write_sample(directory, "script", &written);
	snprintf(path, sizeof path, "%s/left.script.db.main@1", directory);
	size_t length = read_file(path, text, sizeof text);
	for (size_t cut = 0; cut + 1 < length; cut++) {
		write_file(path, text, cut);
		ck_assert_msg(run_records_read(directory, collect, &found, &error) == CODE_DAMAGED,
		              "cut at %zu", cut);
	}
	ck_assert_ptr_nonnull(strstr(error.text, path));
	ck_assert_ptr_nonnull(strstr(error.text, "resource db.main@1"));
	ck_assert_uint_eq(found.count, 0);
	unlink(path);
	rmdir(directory);
}
END_TEST

static unsigned count_words(const struct command *command)
{
	unsigned count = 0;
	for (size_t i = 0; i < command->length; i++)
		count += command->words[i] == '\0';
	return count;
}

/* No checksum guards these files, which never leave memory; but no byte may make the reader
 * misbehave or hand out a record that breaks its own rules. */
START_TEST(a_record_with_a_changed_byte_is_refused_or_sound)
{
	char directory[64], path[128], text[8192];
	struct run_record written = sample();
	struct error error;
	make_directory(directory);
	write_sample(directory, "script", &written);
	snprintf(path, sizeof path, "%s/left.script.db.main@1", directory);
	size_t length = read_file(path, text, sizeof text);
	static const char changes[] = {'\0', '\n', ' ', '9', 'z', '%', '\xff', '-'};
	for (size_t i = 0; i < length; i++) {
		char before = text[i];
		for (size_t j = 0; j < sizeof changes; j++) {
			struct found found = {.count = 0};
			text[i] = changes[j];
			write_file(path, text, length);
			if (run_records_read(directory, collect, &found, &error) == CODE_OK) {
				ck_assert_uint_lt(found.items[0].kind, RECORD_KINDS);
				ck_assert_uint_le(found.items[0].stop.length, CONFIG_COMMAND_BYTES);
				ck_assert_uint_eq(count_words(&found.items[0].stop),
				                  found.items[0].stop.word_count);
				ck_assert_uint_lt(strnlen(found.items[0].resource, NAME_BYTES),
				                  NAME_BYTES);
			}
		}
		text[i] = before;
	}
	unlink(path);
	rmdir(directory);
}
END_TEST

/* Root reads what another user could write, makes names of files of it, and passes it on. */
START_TEST(a_record_that_cannot_be_used_as_it_is_is_refused)
{
	char text[RECORD_BYTES];
	struct run_record read, records[4] = {sample(), sample(), sample(), sample()};
	snprintf(records[1].resource, sizeof records[1].resource, "../../etc/passwd");
	snprintf(records[2].role, sizeof records[2].role, "a/b");
	records[3].environment.word_count++;
	for (size_t i = 0; i < sizeof records / sizeof records[0]; i++) {
		ck_assert_uint_lt(run_record_encode(&records[i], text), sizeof text);
		ck_assert_int_eq(run_record_decode(text, &read), i == 0);
	}
}
END_TEST

START_TEST(other_files_of_the_directory_are_left_alone)
{
	char directory[64], path[128];
	struct found found = {.count = 0};
	make_directory(directory);
	snprintf(path, sizeof path, "%s/new-left", directory);
	write_file(path, "half a rec", 10);
	read_all(directory, &found);
	ck_assert_uint_eq(found.count, 0);
	unlink(path);
	snprintf(path, sizeof path, "%s/control", directory);
	write_file(path, "x", 1);
	read_all(directory, &found);
	ck_assert_uint_eq(found.count, 0);
	unlink(path);
	rmdir(directory);
}
END_TEST

static enum code collect_and_remove_both(void *context, const char *name,
                                         const struct run_record *record, struct error *error)
{
	const struct found *found = context;
	run_record_remove(found->directory, "script", record->resource);
	run_record_remove(found->directory, "process", record->resource);
	return collect(context, name, record, error);
}

/* As when a status command ends while `reload` reads the records. */
START_TEST(a_record_that_is_removed_during_the_scan_is_left_out)
{
	char directory[64];
	struct found found = {.directory = directory};
	const struct run_record written = sample();
	struct error error;
	make_directory(directory);
	write_sample(directory, "script", &written);
	write_sample(directory, "process", &written);
	const enum code code = run_records_read(directory, collect_and_remove_both, &found, &error);
	ck_assert_msg(code == CODE_OK, "%s", error.text);
	ck_assert_uint_eq(found.count, 1);
	ck_assert_int_eq(rmdir(directory), 0);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    what_was_written_comes_back_whole,
	    what_stands_behind_the_end_of_a_text_is_not_written,
	    a_later_record_of_the_same_task_replaces_the_earlier,
	    a_directory_that_does_not_exist_has_no_leftovers,
	    a_record_that_cannot_be_written_is_an_error_that_says_what_to_do,
	    a_record_cut_short_is_damaged_and_named,
	    a_record_with_a_changed_byte_is_refused_or_sound,
	    a_record_that_cannot_be_used_as_it_is_is_refused,
	    other_files_of_the_directory_are_left_alone,
	    a_record_that_is_removed_during_the_scan_is_left_out,
	};
	return suite_run(&(struct suite){.name = "leftovers", .seconds = 60}, tests);
}
