/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes the seeds that depend on the layout of datagrams into a directory: `fuzz_seeds
 * tests/fuzz/corpus` after a change of it. The same files come out every time.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/base/bytes.h"
#include "proto/wire/wire.h"
#include "tests/proto/pages.h"
#include "tests/proto/sealed.h"

enum { RANDOM_SEEDS = 4 };

static void save(const char *directory, const char *name, const uint8_t *bytes, size_t length)
{
	char path[512];

	snprintf(path, sizeof path, "%s/%s", directory, name);
	FILE *file = fopen(path, "wb");
	if (file == NULL || fwrite(bytes, 1, length, file) != length || fclose(file) != 0) {
		perror(path);
		exit(EXIT_FAILURE);
	}
}

static void put_record(struct writer *writer, uint8_t first, const uint8_t *bytes, size_t length)
{
	writer_put(writer, first, 1);
	writer_put(writer, length, 2);
	writer_append(writer, bytes, length);
}

/* A heartbeat of this page and a plain one, and its renewal; see fuzz_admission.c for `help`. */
static void put_heartbeats(struct writer *writer, const struct heartbeat *first, uint8_t help)
{
	static struct statement statement;
	const struct keys keys = sealed_keys(1);
	const struct session session = sealed_session(1, 0);
	struct confirmation peer = {.ours_until = INSTANT_NEVER};
	uint8_t message[MESSAGE_BYTES];
	size_t length;

	memset(&statement, 0, sizeof statement);
	for (unsigned beat = 0; beat < 2; beat++, peer.ours = statement.digest) {
		for (unsigned i = 0; i < 2; i++) {
			struct heartbeat page = i == 0 ? *first : page_plain();
			page.sender = first->sender;
			page.stamp = (struct stamp){1, 1 + 2 * beat + i};
			if (statement_add(&statement, &page, &keys.secret, NULL) != CODE_OK)
				abort();
		}
		statement_finish(&statement);
		for (uint8_t i = 0;
		     (length = statement_message(&statement, &peer, i, INSTANT_PAST, message)) > 0;
		     i++) {
			const struct datagram sealed = sealed_message(session.to, message, length);
			put_record(writer, help, help == 0 ? sealed.bytes : message,
			           help == 0 ? sealed.length : length);
		}
	}
}

static void save_page(const char *directory, const char *name, const struct heartbeat *page)
{
	static const char *const helps[] = {"raw", "sealed", "signed"};
	uint8_t input[4 * DATAGRAM_BYTES], body[WIRE_BODY_BYTES];
	struct writer writer = {input, sizeof input, 0};
	char path[128];
	size_t length;

	for (uint8_t help = 0; help < 3; help++, writer.used = 0) {
		put_heartbeats(&writer, page, help);
		snprintf(path, sizeof path, "admission/%s-%s", name, helps[help]);
		save(directory, path, input, writer.used);
	}
	if (wire_encode(page, body, &length, NULL) != CODE_OK)
		abort();
	const size_t stated = wire_statement_bytes(body, length);
	/* From each of two members, and then renewed; each with the next seq. */
	for (uint8_t bits = 0; bits < 3; bits++, body[stated + 1]++)
		put_record(&writer, bits, body, length);
	snprintf(path, sizeof path, "door/%s", name);
	save(directory, path, input, writer.used);
	writer_patch(&(struct writer){body, length, 0}, 6, length - stated, 2);
	snprintf(path, sizeof path, "wire/%s", name);
	save(directory, path, body, length);
}

int main(int argc, char **argv)
{
	struct random random = {1};
	char name[32];

	if (argc != 2) {
		fprintf(stderr, "usage: fuzz_seeds DIRECTORY\n");
		return 2;
	}
	struct heartbeat page = page_plain();
	page.sender = 11;
	save_page(argv[1], "plain", &page);
	page.roles[page.role_count++] = role_largest(1);
	save_page(argv[1], "role", &page);
	page.roles[0].identities.count = 1;
	page.roles[0].record.in_sync = (struct in_sync_set){1, 2, 3, 4, 5, {11, 12}};
	page.roles[0].copy =
	    (struct copy_report){.state = COPY_PRIMARY, .data = 2, .replicas = {{12, 6, 7, 8}}};
	save_page(argv[1], "copies", &page);
	page = page_crowded();
	page.sender = 11;
	save_page(argv[1], "crowded", &page);
	page = page_fenced();
	page.sender = 11;
	save_page(argv[1], "fenced", &page);
	page = page_resources();
	page.sender = 11;
	save_page(argv[1], "resources", &page);
	page = page_matches();
	page.sender = 11;
	save_page(argv[1], "matches", &page);
	page = page_plain();
	page.sender = 11;
	for (; page.role_count < PAGE_ROLES_MAX; page.role_count++)
		page.roles[page.role_count].role = 1u + page.role_count;
	save_page(argv[1], "idle-roles", &page);
	for (int i = 0; i < RANDOM_SEEDS; i++) {
		page = page_random(&random);
		page.sender = 11;
		snprintf(name, sizeof name, "random-%d", i);
		save_page(argv[1], name, &page);
	}
	return 0;
}
