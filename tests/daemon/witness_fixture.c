/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A configuration without a text.
 */
#include "tests/daemon/witness_fixture.h"

#include <check.h>
#include <dirent.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/witness/vote_store.h"

enum { TRIES = 10, PATIENCE_MS = 5000 };

static void set_member(struct witness_fixture *fixture, uint8_t index, const char *name)
{
	struct setup_member *member = &fixture->config.setup.members[index];
	struct config_member *config = &fixture->config.members[index];

	(void)snprintf(member->name, sizeof member->name, "%s", name);
	member->id = name_id(name);
	member->votes = true;
	member->is_node = index != SHARE;
	member->is_passive = index == SHARE;
	if (index == SHARE)
		return;
	config->key_count = 1;
	(void)crypto_sign_keypair(config->keys[0].bytes, fixture->secrets[index].bytes);
}

static const char *setting(const char *name)
{
	const char *value = getenv(name);

	return value == NULL ? "" : value;
}

bool witness_fixture_is_directory(void)
{
	return *setting("WITNESS_TYPE") == '\0';
}

bool witness_fixture_has_password(void)
{
	return *setting("WITNESS_PASSWORD_FILE") != '\0';
}

static void set_store(struct witness_fixture *fixture)
{
	struct config_member *share = &fixture->config.members[SHARE];
	struct config_store *store = &share->store;
	const char *urls = setting("WITNESS_URL");

	(void)snprintf(store->path, sizeof store->path, "%s", fixture->path);
	share->type = WITNESS_DIRECTORY;
	if (witness_fixture_is_directory())
		return;
	share->type = strcmp(setting("WITNESS_TYPE"), "etcd") == 0 ? WITNESS_ETCD : WITNESS_S3;
	for (; *urls != '\0' && store->url_count < CONFIG_URLS_MAX; urls += strspn(urls, " ")) {
		const int length = (int)strcspn(urls, " ");

		(void)snprintf(store->urls[store->url_count++], CONFIG_URL_BYTES, "%.*s", length,
		               urls);
		urls += length;
	}
	(void)snprintf(store->login, sizeof store->login, "%s", setting("WITNESS_LOGIN"));
	(void)snprintf(store->password_file, sizeof store->password_file, "%s",
	               setting("WITNESS_PASSWORD_FILE"));
	(void)snprintf(store->ca, sizeof store->ca, "%s", setting("WITNESS_CA"));
	(void)snprintf(store->certificate, sizeof store->certificate, "%s",
	               setting("WITNESS_CERTIFICATE"));
}

/* What another test left there is removed; a server may have to be asked more than once. */
static void make_store(struct witness_fixture *fixture)
{
	struct config_member *share = &fixture->config.members[SHARE];
	struct vote_store *store = witness_fixture_store(fixture);
	struct error error = {.code = CODE_SYSTEM};
	bool is_new = false;

	for (int i = 0; i < TRIES && !is_new; i++) {
		if (!witness_fixture_is_directory())
			store->kind->disown(store);
		(void)store->kind->identify(store, &is_new, &error);
	}
	ck_assert_msg(is_new, "%s", error.text);
	share->store = store->place.at;
	store->kind->close(store);
}

void witness_fixture_open(struct witness_fixture *fixture, int64_t lease_ms)
{
	struct config *config = &fixture->config;

	memset(fixture, 0, sizeof *fixture);
	ck_assert_int_ge(sodium_init(), 0);
	(void)snprintf(fixture->path, sizeof fixture->path, "/tmp/test-witness-XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(fixture->path));
	ck_assert_int_eq(chmod(fixture->path, 0777), 0);
	(void)snprintf(config->cluster, sizeof config->cluster, "ledger");
	config->setup.cluster_id = name_id(config->cluster);
	config->setup.timing.lease = span_ms(lease_ms);
	config->setup.member_count = WITNESS_MEMBERS;
	set_member(fixture, ALPHA, "alpha");
	set_member(fixture, BETA, "beta");
	set_member(fixture, SHARE, "share");
	set_store(fixture);
	make_store(fixture);
}

struct vote_store *witness_fixture_store(const struct witness_fixture *fixture)
{
	const struct config_member *share = &fixture->config.members[SHARE];
	struct store_place place = {
	    .type = share->type, .at = share->store, .patience = span_ms(PATIENCE_MS)};
	struct vote_store *store = NULL;

	memcpy(place.cluster, fixture->config.cluster, sizeof place.cluster);
	struct error error = {.text = ""};
	ck_assert_msg(vote_store_open(&store, &place, &error) == CODE_OK, "%s", error.text);
	return store;
}

void witness_fixture_close(struct witness_fixture *fixture)
{
	DIR *directory = opendir(fixture->path);

	ck_assert_ptr_nonnull(directory);
	for (struct dirent *entry; (entry = readdir(directory)) != NULL;)
		(void)unlinkat(dirfd(directory), entry->d_name, 0);
	(void)closedir(directory);
	ck_assert_int_eq(rmdir(fixture->path), 0);
}

void witness_fixture_votes(const struct witness_fixture *fixture, uint8_t writer, uint64_t version,
                           struct witness_votes *votes)
{
	const uint64_t id = fixture->config.setup.members[writer].id;

	*votes = (struct witness_votes){
	    .mark = {.version = version, .writer = id, .by = {1, version}},
	    .count = 1,
	    .votes = {{.role = 7, .holder = id, .granted = 3, .by = {1, version}, .top = 3}},
	};
}

const char *witness_fixture_file(const struct witness_fixture *fixture, const char *name)
{
	static char path[128];

	(void)snprintf(path, sizeof path, "%s/%s", fixture->path, name);
	return path;
}

struct store_bench *store_bench_open(void)
{
	struct store_bench *bench = calloc(1, sizeof *bench);

	ck_assert_ptr_nonnull(bench);
	witness_fixture_open(&bench->fixture, 1000);
	bench->store = witness_fixture_store(&bench->fixture);
	return bench;
}

void store_bench_close(struct store_bench *bench)
{
	bench->store->kind->close(bench->store);
	witness_fixture_close(&bench->fixture);
	free(bench);
}

enum code store_bench_write(struct store_bench *bench, const char *text)
{
	const struct value_mark follows = bench->value.mark;

	return bench->store->kind->write(bench->store, &follows, (const uint8_t *)text,
	                                 strlen(text), &bench->value, &bench->error);
}

enum code store_bench_read(struct store_bench *bench)
{
	return bench->store->kind->read(bench->store, &bench->value, &bench->error);
}

void store_bench_expect(const struct store_bench *bench, uint64_t number, const char *text)
{
	ck_assert_uint_eq(bench->value.mark.number, number);
	ck_assert_uint_eq(bench->value.length, strlen(text));
	ck_assert_mem_eq(bench->value.bytes, text, strlen(text));
}
