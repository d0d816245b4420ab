/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Any bytes as a configuration file: either there are findings, or what is printed loads to the
 * same struct and prints to the same bytes. Needs no files.
 */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "config/load.h"
#include "config/print.h"

enum { PRINTED_BYTES = 1024 * 1024 };

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A run frees some kilobytes and keeps none. To hold back the usual 256 MB finds no more, and has
 * every run work in memory that is in no cache. */
const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
	return "quarantine_size_mb=1";
}

/* A text has thousands of features, and to weigh inputs by the rare ones takes a quarter of the
 * time. The flag stands first, so that the command line can undo it. */
int LLVMFuzzerInitialize(int *argc, char ***argv)
{
	static char flag[] = "-entropic=0", *words[64];
	if (sodium_init() < 0)
		abort();
	if ((size_t)*argc + 2 > sizeof words / sizeof *words)
		return 0;
	words[0] = **argv;
	words[1] = flag;
	memcpy(words + 2, *argv + 1, (size_t)(*argc - 1) * sizeof *words);
	++*argc;
	*argv = words;
	return 0;
}

/* Of one size each, and large: allocated once, because the pages cost more than the parser. */
struct workspace {
	struct config *config, *again;
	struct findings *findings;
	char *first, *second;
};

static void *allocate(size_t size)
{
	void *memory = calloc(1, size);
	if (memory == NULL)
		abort();
	return memory;
}

static const struct workspace *workspace(void)
{
	static struct workspace made;
	if (made.config == NULL)
		made = (struct workspace){
		    .config = allocate(sizeof *made.config),
		    .again = allocate(sizeof *made.again),
		    .findings = allocate(sizeof *made.findings),
		    .first = allocate(PRINTED_BYTES),
		    .second = allocate(PRINTED_BYTES),
		};
	return &made;
}

/*
 * The arithmetic of the curve is libsodium's, depends on 32 bytes alone, and takes longer than all
 * the parser: what it said of a key is remembered. The linker leads the parser's calls here.
 */
int __real_crypto_core_ed25519_is_valid_point(const uint8_t *key);
int __wrap_crypto_core_ed25519_is_valid_point(const uint8_t *key);
int __real_crypto_sign_seed_keypair(uint8_t *public, uint8_t *secret, const uint8_t *seed);
int __wrap_crypto_sign_seed_keypair(uint8_t *public, uint8_t *secret, const uint8_t *seed);

enum { KEYS_KNOWN = 4096 };

struct known_key {
	uint8_t bytes[crypto_sign_SEEDBYTES];
	bool is_set, is_point;
	uint8_t public[crypto_sign_PUBLICKEYBYTES], secret[crypto_sign_SECRETKEYBYTES];
};

/* What the table holds is no merit of an input, so the fuzzer is not to see it. */
__attribute__((no_sanitize("coverage"))) static const struct known_key *known(const uint8_t *bytes)
{
	static struct known_key keys[KEYS_KNOWN];
	uint32_t hash = 0;
	for (size_t i = 0; i < sizeof keys->bytes; i++)
		hash = hash * 31 + bytes[i];
	struct known_key *key = &keys[hash % KEYS_KNOWN];
	if (key->is_set && sodium_memcmp(key->bytes, bytes, sizeof key->bytes) == 0)
		return key;
	memcpy(key->bytes, bytes, sizeof key->bytes);
	key->is_set = true;
	key->is_point = __real_crypto_core_ed25519_is_valid_point(bytes) != 0;
	if (__real_crypto_sign_seed_keypair(key->public, key->secret, bytes) != 0)
		abort();
	return key;
}

int __wrap_crypto_core_ed25519_is_valid_point(const uint8_t *key)
{
	return known(key)->is_point;
}

int __wrap_crypto_sign_seed_keypair(uint8_t *public, uint8_t *secret, const uint8_t *seed)
{
	const struct known_key *key = known(seed);
	memcpy(public, key->public, sizeof key->public);
	memcpy(secret, key->secret, sizeof key->secret);
	return 0;
}

/* Every finding is a sentence, errors and code agree, and lines only grow. */
static void check_findings(const struct findings *findings, enum code code)
{
	if ((code == CODE_OK) != (findings->errors == 0))
		abort();
	if (findings->count > 0) {
		char line[FINDING_BYTES + 64];
		finding_format(&findings->items[0], "file", line, sizeof line);
	}
	for (unsigned i = 0; i < findings->count; i++) {
		if (*findings->items[i].text == '\0')
			abort();
		if (i > 0 && findings->items[i].line < findings->items[i - 1].line)
			abort();
	}
}

/* With the entry behind them, into which a value that is refused may have begun to be written. */
static void clear_first(void *items, size_t item_bytes, size_t count, size_t room)
{
	sodium_memzero(items, (count < room ? count + 1 : room) * item_bytes);
}

/* Nearly all of it is room that a text leaves alone, and to clear that would take a fifth of the
 * time. Not with memset, whose range the sanitizer would check byte by byte. */
static void clear(struct config *config)
{
	clear_first(config->resources, sizeof *config->resources, config->resource_count,
	            CONFIG_RESOURCES_MAX);
	clear_first(config->fences, sizeof *config->fences, config->fence_count, CONFIG_FENCES_MAX);
	clear_first(config->probes, sizeof *config->probes, config->probe_count, CONFIG_PROBES_MAX);
	clear_first(config->matches, sizeof *config->matches, config->match_count,
	            CONFIG_MATCHES_MAX);
	config->fence_count = config->probe_count = config->match_count = 0;
	sodium_memzero(config, offsetof(struct config, resources));
}

/* The structs are compared as a whole, so what clear() had left in one would show. */
static void check_round_trip(const struct workspace *in)
{
	size_t first_length = 0, second_length = 0;
	if (config_print(in->config, in->first, PRINTED_BYTES, &first_length, NULL) != CODE_OK)
		abort();
	/* A file of short spellings can print to more than a file may have. */
	if (first_length > CONFIG_FILE_BYTES)
		return;
	if (config_load_into_zeroes(in->first, first_length, NULL, in->again, in->findings) !=
	    CODE_OK)
		abort();
	if (memcmp(in->again, in->config, sizeof *in->again) != 0)
		abort();
	if (config_print(in->again, in->second, PRINTED_BYTES, &second_length, NULL) != CODE_OK)
		abort();
	if (second_length != first_length || memcmp(in->second, in->first, first_length) != 0)
		abort();
	clear(in->again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct workspace *in = workspace();
	enum code code =
	    config_load_into_zeroes((const char *)data, size, NULL, in->config, in->findings);
	check_findings(in->findings, code);
	if (code == CODE_OK)
		check_round_trip(in);
	clear(in->config);
	return 0;
}
