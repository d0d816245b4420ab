/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads a file with the product's own code, and prints what it says; `verbs` has the kinds of
 * files. It stops at what it cannot read, so the facts that depend on that are missing.
 */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/load.h"
#include "config/resource_type.h"
#include "config/witness.h"
#include "daemon/io/file.h"
#include "daemon/journal/entry.h"
#include "daemon/state/keys.h"
#include "daemon/state/slot_file.h"
#include "daemon/state/state_file.h"
#include "daemon/vote_store/seal.h"
#include "tests/compatibility/facts.h"
#include "tests/daemon/fixtures/durable.h"
#include "tests/proto/pages.h"
#include "tools/web/metrics.h"

enum { FILE_BYTES = 1024 * 1024, SAMPLE_PAGES = 16 };

/* Large, and so allocated once. */
struct work {
	char **operands;
	struct error error;
	size_t length;
	uint8_t bytes[FILE_BYTES + 1], again[SEALED_BYTES];
	struct config config;
	struct findings findings;
	struct secret_key secret;
	struct public_key public;
	struct heartbeat page;
	struct witness_votes votes;
	struct admission admission;
	struct run_record leftover;
};

static bool read_file(struct work *work, const char *path)
{
	if (file_read(path, work->bytes, FILE_BYTES, &work->length, &work->error) != CODE_OK)
		return false;
	work->bytes[work->length] = 0;
	return true;
}

/* `key` NULL: of no member. */
static bool read_config(struct work *work, const char *path, const char *key)
{
	if (key != NULL && key_read(key, &work->secret, &work->public, &work->error) != CODE_OK)
		return false;
	if (!read_file(work, path))
		return false;
	if (config_load((char *)work->bytes, work->length, key != NULL ? &work->public : NULL,
	                &work->config, &work->findings) == CODE_OK)
		return true;
	for (unsigned i = 0; i < work->findings.count; i++)
		fprintf(stderr, "%s\n", work->findings.items[i].text);
	(void)error_set(&work->error, CODE_INVALID, "the configuration is refused");
	return false;
}

/* What an earlier release has to read, as long as no new feature is in use. */
static void print_if_same(const char *what, const void *old, size_t old_length, const void *again,
                          size_t length)
{
	if (length == old_length && memcmp(old, again, length) == 0)
		printf("%s is written as before\n", what);
}

/* --- configuration */

static void print_key(const char *section, const char *variant, const struct row *row,
                      unsigned number)
{
	const char *usual = row_default(row, number);
	printf("[%s%s%s] %s", section, variant[0] != '\0' ? " " : "", variant, row->key);
	if (usual != NULL)
		printf(" = %s\n", usual);
	else
		printf(" has no default\n");
}

static void print_variants(enum section_kind kind, const struct row *row)
{
	const char *section = section_word(kind);
	if (kind == SECTION_CLUSTER) {
		for (enum timing_preset i = 0; i < (unsigned)PRESETS; i++)
			print_key(section, preset_word(i), row, i);
	} else if (kind == SECTION_WITNESS) {
		for (enum witness_type i = 0; i < (unsigned)WITNESS_TYPES; i++)
			if (witness_accepts_key(i, row->key))
				print_key(section, witness_type_word(i), row, i);
	} else if (kind == SECTION_RESOURCE) {
		for (enum resource_type i = 0; i < (unsigned)RESOURCE_TYPES; i++)
			if (row_has_type(row, i))
				print_key(section, type_word(i), row, i);
	} else {
		print_key(section, "", row, 0);
	}
}

static bool describe_schema(struct work *work)
{
	(void)work;
	for (enum section_kind kind = 0; kind < (unsigned)SECTIONS; kind++) {
		for (const struct row *row = NULL; (row = row_next(kind, row)) != NULL;) {
			const char *section = section_word(kind);
			print_variants(kind, row);
			for (size_t i = 0; row->words != NULL && row->words[i] != NULL; i++)
				printf("[%s] %s may be %s\n", section, row->key, row->words[i]);
			if (row->low != NULL)
				printf("[%s] %s ranges from %s to %s\n", section, row->key,
				       row->low, row->high);
		}
	}
	return true;
}

/* Members compare these digests, and a reload restarts a resource whose own have changed. */
static bool describe_config(struct work *work)
{
	const struct config *config = &work->config;
	const struct setup *setup = &config->setup;
	bool depends_on_prefix = false;

	if (!read_config(work, work->operands[0], NULL))
		return false;
	printf("cluster %016" PRIx64 " has the digest %016" PRIx64 "\n", setup->name_hash,
	       setup->config_digest);
	for (uint8_t i = 0; i < setup->role_count; i++)
		printf("role %s has the digest %08" PRIx32 "\n", setup->roles[i].name,
		       setup->roles[i].definition);
	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct config_resource *resource = &config->resources[i];
		uint8_t mac[MAC_ADDRESS_BYTES];
		char hex[2 * MAC_ADDRESS_BYTES + 1];
		if (resource->type == RESOURCE_REPLICATED && !value_is_absolute(resource->driver)) {
			depends_on_prefix = true;
			continue;
		}
		printf("resource %s is %08" PRIx32 ", and runs %016" PRIx64 "\n", resource->name,
		       digest_identity(resource), digest_program(resource));
		digest_mac(setup->name_hash, resource, mac);
		if (resource->type == RESOURCE_VIP)
			printf("resource %s would have the MAC address %s\n", resource->name,
			       sodium_bin2hex(hex, sizeof hex, mac, sizeof mac));
	}
	if (!depends_on_prefix)
		printf("the list of roles is %016" PRIx64 "\n", roles_digest(setup));
	return true;
}

static bool describe_key(struct work *work)
{
	char text[KEY_TEXT_BYTES];
	if (key_read(work->operands[0], &work->secret, &work->public, &work->error) != CODE_OK)
		return false;
	key_format(&work->public, text);
	printf("public key %s\n", text);
	return true;
}

/* --- state */

static bool describe_state(struct work *work)
{
	struct state_owner owner;
	struct durable durable;
	if (!read_file(work, work->operands[0]))
		return false;
	const struct slot_choice found = slot_file_choose(work->bytes, work->length);
	const struct slot slot = found.intact > 0
	                             ? found.slot
	                             : (struct slot){.state = work->bytes, .length = work->length};
	if (state_file_decode(slot.state, slot.length, &owner, &durable, &work->error) != CODE_OK)
		return false;
	print_fields("owner", 0,
	             (struct fact[]){{"cluster", owner.cluster}, {"member", owner.member}, {0}});
	print_durable(&durable);
	print_if_same("it", slot.state, slot.length, work->again,
	              state_file_encode(&owner, &durable, work->again));
	return true;
}

/* FILE CONFIG KEY. The name of the file ends in its number; the key is that of its writer. */
static bool describe_votes(struct work *work)
{
	const struct config *config = &work->config;
	const uint64_t number = strtoull(strrchr(work->operands[0], '.') + 1, NULL, 10);
	uint8_t witness = 0;

	if (!read_config(work, work->operands[1], work->operands[2]) ||
	    !read_file(work, work->operands[0]))
		return false;
	while (witness + 1 < config->setup.member_count &&
	       config->members[witness].type != WITNESS_DIRECTORY)
		witness++;
	if (witness_unseal(config, witness, number, work->bytes, work->length, &work->votes,
	                   &work->error) != CODE_OK)
		return false;
	print_votes(&work->votes);
	print_if_same(
	    "it", work->bytes, work->length, work->again,
	    witness_seal(config, witness, number, &work->votes, &work->secret, work->again));
	return true;
}

/* RUN_DIR, which is changed: its memory is made one of this boot. */
static bool describe_memory(struct work *work)
{
	enum { BOOT_AT = 16 }; /* in every layout */
	char path[FILE_PATH_BYTES];
	struct shared_memory *memory = NULL;
	struct boot boot;
	bool is_fresh = false;

	if (platform_boot(&boot, &work->error) != CODE_OK ||
	    file_path(path, work->operands[0], "memory", &work->error) != CODE_OK ||
	    !read_file(work, path))
		return false;
	memcpy(work->bytes + BOOT_AT, &boot, sizeof boot);
	if (file_replace(path, work->bytes, work->length, &work->error) != CODE_OK ||
	    shared_memory_open(&memory, work->operands[0], &is_fresh, &work->error) != CODE_OK)
		return false;
	if (is_fresh)
		(void)error_set(&work->error, CODE_UNSUPPORTED,
		                "its layout has changed, so an upgrade would stop every role");
	else
		print_memory(memory);
	shared_memory_close(memory);
	return !is_fresh;
}

static bool describe_leftover(struct work *work)
{
	if (!read_file(work, work->operands[0]) ||
	    !run_record_decode((char *)work->bytes, &work->leftover))
		return false;
	print_leftover(&work->leftover);
	return true;
}

/* --- wire */

static bool describe_body(struct work *work, const uint8_t *body, size_t length)
{
	size_t written = 0;
	if (wire_decode(body, length, &work->page, &work->error) != CODE_OK ||
	    wire_encode(&work->page, work->again, &written, &work->error) != CODE_OK)
		return false;
	print_page(&work->page);
	print_if_same("body", body, length, work->again, written);
	return true;
}

/* Bodies, each after two bytes with its length. */
static bool describe_pages(struct work *work)
{
	if (!read_file(work, work->operands[0]))
		return false;
	for (size_t at = 0, length; at + 2 < work->length; at += 2 + length) {
		length = (size_t)work->bytes[at] << 8 | work->bytes[at + 1];
		if (!describe_body(work, work->bytes + at + 2, length))
			return false;
	}
	return true;
}

/* FILE CONFIG KEY. It came from the first member; the key is that of the receiver. */
static bool describe_datagram(struct work *work)
{
	const struct replay_window heard[MEMBERS_MAX] = {0};
	struct message message;

	if (!read_config(work, work->operands[1], work->operands[2]) ||
	    !read_file(work, work->operands[0]))
		return false;
	member_keys_load(&work->admission, &work->config, &work->secret);
	work->admission.cluster_id = CLUSTER_ID_NONE; /* accepts the pages of any cluster */
	enum refusal refusal = admission_open(&work->admission, work->bytes, work->length,
	                                      (struct arrival){0}, &message);
	if (refusal == REFUSAL_NONE)
		refusal = admission_next_page(&work->admission, &message, heard, &work->page, NULL);
	if (refusal == REFUSAL_NONE)
		print_page(&work->page);
	else
		(void)error_set(&work->error, CODE_INVALID, "%s", refusal_word(refusal));
	return refusal == REFUSAL_NONE;
}

/* --- journal and metrics */

static bool describe_journal(struct work *work)
{
	struct journal_entry entry;
	char again[JOURNAL_LINE_BYTES];

	if (!read_file(work, work->operands[0]))
		return false;
	for (char *line = (char *)work->bytes, *end; (end = strchr(line, '\n')) != NULL;
	     line = end + 1) {
		if (!journal_decode(line, (size_t)(end - line), &entry))
			return false;
		print_if_same("line", line, (size_t)(end + 1 - line), again,
		              journal_encode(&entry, again));
	}
	return true;
}

static bool describe_metrics(struct work *work)
{
	struct buffer text = {0};
	if (!read_file(work, work->operands[0]))
		return false;
	struct status *status = status_take(cJSON_Parse((char *)work->bytes));
	metrics_write(&text, status);
	printf("%s", text.text);
	buffer_clear(&text);
	decode_free(status);
	return true;
}

static bool describe_numbers(struct work *work)
{
	(void)work;
	print_numbers();
	return true;
}

/* --- samples with the fields that a small cluster leaves at zero */

static bool write_pages(struct work *work)
{
	struct random random = {1};
	for (unsigned i = 0; i < SAMPLE_PAGES; i++) {
		work->page = page_random(&random);
		if (wire_encode(&work->page, work->again, &work->length, &work->error) != CODE_OK)
			return false;
		printf("%c%c", (int)(work->length >> 8), (int)(work->length & 0xff));
		(void)fwrite(work->again, 1, work->length, stdout);
	}
	return true;
}

static bool write_state(struct work *work)
{
	struct durable durable = durable_changed_sample(6);
	durable.roles[1].record.in_sync = (struct in_sync_set){21, 22, 2, 24, 25, {5, 7}};
	work->length = state_file_encode(&(struct state_owner){1, 5}, &durable, work->again);
	return fwrite(work->again, 1, work->length, stdout) == work->length;
}

/* Each flag is set in another combination of the three roles. */
static struct kept_role sample_role(unsigned i)
{
	return (struct kept_role){.role = 1 + i,
	                          .holder = 4,
	                          .granted = 5,
	                          .by = {6, 7},
	                          .until = {8},
	                          .renewed_at = {9},
	                          .top = 10,
	                          .highest_durable = 17,
	                          .claim = CLAIM_RELEASING,
	                          .claim_epoch = 11,
	                          .won = 12,
	                          .lease_end = {13},
	                          .release_limit = {14},
	                          .reason = RELEASE_PENALTY,
	                          .phase = PHASE_UP,
	                          .endless = 1 >> i & 1,
	                          .releasing = 2 >> i & 1,
	                          .may_run = 3 >> i & 1,
	                          .placed = 4 >> i & 1,
	                          .ignores_penalties = 5 >> i & 1,
	                          .is_gated = 6 >> i & 1,
	                          .promised = {1, {15}},
	                          .covers = {1, {16}}};
}

/* RUN_DIR */
static bool write_memory(struct work *work)
{
	struct kept kept = {.incarnation = 1,
	                    .state_id = 2,
	                    .is_current = true,
	                    .contact_until = {3},
	                    .abstain_until = {4},
	                    .epoch_jump = 5,
	                    .role_count = 3};
	struct ledger_entry entry = {
	    .kind = LEDGER_ADDRESS,
	    .role = 1,
	    .resource = "ip",
	    .address = {.prefix = 24, .interface = "eth0", .index = 2, .vlan = 100}};
	struct shared_memory *memory = NULL;
	bool is_fresh;

	if (!address_read("10.0.0.100", &entry.address.address) ||
	    shared_memory_open(&memory, work->operands[0], &is_fresh, &work->error) != CODE_OK)
		return false;
	for (unsigned i = 0; i < kept.role_count; i++)
		kept.roles[i] = sample_role(i);
	shared_memory_keep(memory, &kept);
	memory->escalates = true;
	memory->worker_task = WORKER_CLEANS_UP;
	const bool is_added = ledger_add(memory, &entry);
	shared_memory_close(memory);
	return is_added;
}

static const struct verb {
	const char *name;
	int operands;
	bool (*run)(struct work *work);
} verbs[] = {
    {"datagram", 3, describe_datagram}, {"schema", 0, describe_schema},
    {"config", 1, describe_config},     {"key", 1, describe_key},
    {"state", 1, describe_state},       {"votes", 3, describe_votes},
    {"memory", 1, describe_memory},     {"leftover", 1, describe_leftover},
    {"pages", 1, describe_pages},       {"journal", 1, describe_journal},
    {"metrics", 1, describe_metrics},   {"numbers", 0, describe_numbers},
    {"write-pages", 0, write_pages},    {"write-state", 0, write_state},
    {"write-memory", 1, write_memory},
};

int main(int argc, char **argv)
{
	for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++) {
		if (argc != 2 + verbs[i].operands || strcmp(argv[1], verbs[i].name) != 0)
			continue;
		struct work *work = calloc(1, sizeof *work);
		if (work == NULL || sodium_init() < 0)
			abort();
		work->operands = argv + 2;
		const bool is_read = verbs[i].run(work);
		if (!is_read)
			fprintf(stderr, "cannot be read: %s\n", work->error.text);
		free(work);
		return is_read ? EXIT_SUCCESS : EXIT_FAILURE;
	}
	fprintf(stderr, "usage: describe KIND [FILE...]\n");
	return EXIT_FAILURE;
}
