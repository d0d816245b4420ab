/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses and checks the [node] and [witness] sections.
 */
#include "config/member.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "config/value.h"

static enum code add_address(struct address list[PATHS_MAX], uint8_t *count, const char *text,
                             struct error *error)
{
	struct address address;
	enum code code = value_address(text, &address, error);
	if (code != CODE_OK)
		return code;
	for (uint8_t i = 0; i < *count; i++)
		if (memcmp(&list[i], &address, sizeof address) == 0)
			return error_set(error, CODE_INVALID, "the address '%s' is listed twice",
			                 text);
	if (*count == PATHS_MAX)
		return value_too_many(PATHS_MAX, "addresses", error);
	list[(*count)++] = address;
	return CODE_OK;
}

static bool format_addresses(const struct address *list, uint8_t count, struct text *out)
{
	const size_t start = out->length;
	for (uint8_t i = 0; i < count; i++)
		text_add_item(out, start, address_string(&list[i]).text);
	return count > 0;
}

enum code take_member_address(const struct field *field, void *at, const char *text,
                              struct error *error)
{
	struct config_member *member = at;
	(void)field;
	return add_address(member->addresses, &member->address_count, text, error);
}

bool format_member_addresses(const void *at, const struct config *config, struct text *out)
{
	const struct config_member *member = at;
	(void)config;
	return format_addresses(member->addresses, member->address_count, out);
}

enum code take_member_listen(const struct field *field, void *at, const char *text,
                             struct error *error)
{
	struct config_member *member = at;
	(void)field;
	return add_address(member->listen, &member->listen_count, text, error);
}

bool format_member_listen(const void *at, const struct config *config, struct text *out)
{
	const struct config_member *member = at;
	(void)config;
	return format_addresses(member->listen, member->listen_count, out);
}

enum code take_member_key(const struct field *field, void *at, const char *text,
                          struct error *error)
{
	struct config_member *member = at;
	struct public_key key;
	(void)field;
	enum code code = value_key(text, &key, error);
	if (code != CODE_OK)
		return code;
	for (uint8_t i = 0; i < member->key_count; i++)
		if (memcmp(&member->keys[i], &key, sizeof key) == 0)
			return error_set(error, CODE_INVALID,
			                 "the same public key is listed twice for this member");
	if (member->key_count == SEAL_KEYS_MAX)
		return value_too_many(SEAL_KEYS_MAX, "keys", error);
	member->keys[member->key_count++] = key;
	return CODE_OK;
}

bool format_member_keys(const void *at, const struct config *config, struct text *out)
{
	const struct config_member *member = at;
	const size_t start = out->length;
	(void)config;
	for (uint8_t i = 0; i < member->key_count; i++) {
		char text[KEY_TEXT_BYTES];
		key_format(&member->keys[i], text);
		text_add_item(out, start, text);
	}
	return member->key_count > 0;
}

/* Parses a processor number such as "2", or a range such as "4-7". */
static bool read_range(const char *text, uint32_t *first, uint32_t *last)
{
	char begin[4] = "";
	const size_t length = strcspn(text, "-");
	const char *end = text[length] == '-' ? text + length + 1 : text;
	if (length >= sizeof begin)
		return false;
	memcpy(begin, text, length);
	return value_number(begin, 0, CONFIG_CPUS - 1, first, NULL) == CODE_OK &&
	       value_number(end, *first, CONFIG_CPUS - 1, last, NULL) == CODE_OK;
}

enum code take_cpus(const struct field *field, void *at, const char *text, struct error *error)
{
	uint64_t *cpus = at;
	uint32_t first = 0, last = 0;
	(void)field;
	if (!read_range(text, &first, &last))
		return error_set(
		    error, CODE_INVALID,
		    "'%s' is neither a processor number from 0 to %d nor a range such as 4-7",
		    excerpt_of(text).text, CONFIG_CPUS - 1);
	for (; first <= last; first++)
		*cpus |= UINT64_C(1) << first;
	return CODE_OK;
}

bool format_cpus(const void *at, const struct config *config, struct text *out)
{
	const uint64_t cpus = *(const uint64_t *)at;
	const size_t start = out->length;
	(void)config;
	for (unsigned i = 0; i < CONFIG_CPUS; i++) {
		unsigned last = i;
		char text[16];
		if ((cpus >> i & 1) == 0)
			continue;
		while (last + 1 < CONFIG_CPUS && (cpus >> (last + 1) & 1) != 0)
			last++;
		(void)snprintf(text, sizeof text, "%u", i);
		if (last > i)
			text_append(text, sizeof text, "-%u", last);
		text_add_item(out, start, text);
		i = last;
	}
	return cpus != 0;
}

static bool keys_are_shared(const struct subject *on, struct evidence *evidence)
{
	const struct config_member *one = member_of(on->draft, on->a),
				   *other = member_of(on->draft, on->b);
	(void)evidence;
	for (uint8_t i = 0; i < one->key_count; i++)
		for (uint8_t j = 0; j < other->key_count; j++)
			if (memcmp(&one->keys[i], &other->keys[j], sizeof *one->keys) == 0)
				return true;
	return false;
}

/* Detects a pasted secret key: used as a seed, it yields the public key of this host or of a
 * member. */
static bool key_is_secret(const struct subject *on, struct evidence *evidence)
{
	const struct config_member *one = member_of(on->draft, on->a);
	const struct config *config = on->draft->config;
	(void)evidence;
	for (uint8_t i = 0; i < one->key_count; i++) {
		struct public_key made;
		uint8_t secret[crypto_sign_SECRETKEYBYTES];
		(void)crypto_sign_seed_keypair(made.bytes, secret, one->keys[i].bytes);
		sodium_memzero(secret, sizeof secret);
		if (on->draft->self != NULL && memcmp(&made, on->draft->self, sizeof made) == 0)
			return true;
		for (uint8_t m = 0; m < config->setup.member_count; m++)
			for (uint8_t k = 0; k < config->members[m].key_count; k++)
				if (memcmp(&made, &config->members[m].keys[k], sizeof made) == 0)
					return true;
	}
	return false;
}

static bool addresses_are_shared(const struct subject *on, struct evidence *evidence)
{
	const struct config_member *one = member_of(on->draft, on->a),
				   *other = member_of(on->draft, on->b);
	for (uint8_t i = 0; i < one->address_count; i++)
		for (uint8_t j = 0; j < other->address_count; j++)
			if (memcmp(&one->addresses[i], &other->addresses[j],
			           sizeof *one->addresses) == 0)
				evidence_address(evidence, 'x', &one->addresses[i]);
	return *evidence->text[0] != '\0';
}

static bool families_differ(const struct subject *on, struct evidence *evidence)
{
	const struct config_member *one = member_of(on->draft, on->a),
				   *other = member_of(on->draft, on->b);
	for (uint8_t i = 0; i < one->address_count && i < other->address_count; i++) {
		if (one->addresses[i].family == other->addresses[i].family)
			continue;
		evidence_number(evidence, 'x', i + 1U);
		evidence_address(evidence, 'y', &one->addresses[i]);
		evidence_address(evidence, 'z', &other->addresses[i]);
		return true;
	}
	return false;
}

static bool listen_does_not_match(const struct subject *on, struct evidence *evidence)
{
	const struct config_member *member = member_of(on->draft, on->a);
	bool differs = member->listen_count != member->address_count;
	(void)evidence;
	for (uint8_t i = 0; i < member->listen_count; i++)
		differs |= member->listen[i].family != member->addresses[i].family;
	return member->listen_count > 0 && differs;
}

/* On the wire, members and roles are identified only by their ids. */
static bool member_ids_are_shared(const struct subject *on, struct evidence *evidence)
{
	const struct setup_member *members = on->draft->config->setup.members;
	(void)evidence;
	return members[on->a->index].id == members[on->b->index].id;
}

static bool self_is_unknown(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	unsigned keys = 0;
	char text[KEY_TEXT_BYTES];
	if (on->draft->self == NULL || config->setup.self != NO_MEMBER)
		return false;
	for (uint8_t i = 0; i < config->setup.member_count; i++)
		keys += config->members[i].key_count;
	key_format(on->draft->self, text);
	evidence_number(evidence, 'x', keys);
	evidence_add(evidence, 'y', text);
	return true;
}

/* Detects a node with fewer addresses than the member that has the most, so that each node is
 * reported once. Witnesses are exempt: most have a single network. */
static bool has_fewer_addresses(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	uint8_t most = 0;
	for (uint8_t i = 1; i < config->setup.member_count; i++)
		if (config->members[i].address_count > config->members[most].address_count)
			most = i;
	evidence_number(evidence, 'x', config->members[on->a->index].address_count);
	evidence_number(evidence, 'y', config->members[most].address_count);
	evidence_add(evidence, 'z', config->setup.members[most].name);
	return config->members[on->a->index].address_count < config->members[most].address_count;
}

const struct rule member_rules[] = {
    {RULE_ERROR | RULE_COUNTS, self_is_unknown, .keys = {{SECTION_NODE, "key"}},
     .sentence = "none of the {x} public keys in this file is the key of this host, {y}; add that "
                 "key to this host's section, or use the matching secret key"},
    {RULE_ERROR, addresses_are_shared, .a = IN_MEMBER, .b = IN_MEMBER,
     .keys = {{SECTION_NODE, "address"}},
     .sentence = "{a} and {b} share the address {x}; each member needs an address of its own"},
    {RULE_ERROR, families_differ, .a = IN_MEMBER, .b = IN_MEMBER,
     .keys = {{SECTION_NODE, "address"}},
     .sentence = "network path {x} between {a} and {b} would connect address {y} to address {z}; "
                 "expected two IPv4 or two IPv6 addresses"},
    {RULE_ERROR, listen_does_not_match, .a = IN_MEMBER,
     .keys = {{SECTION_NODE, "address"}, {SECTION_NODE, "listen"}},
     .sentence = "the key 'listen' of {a} does not match its key 'address'; expected one listen "
                 "address of the same IP version for each address, in the same order"},
    {RULE_ERROR, keys_are_shared, .a = IN_MEMBER, .b = IN_MEMBER, .keys = {{SECTION_NODE, "key"}},
     .sentence = "{a} and {b} have the same public key; each member needs a key pair of its own"},
    {RULE_ERROR, key_is_secret, .a = IN_MEMBER, .keys = {{SECTION_NODE, "key"}},
     .sentence =
         "{a} lists a secret key instead of a public key, so the secret is exposed: generate a new "
         "key pair, and enter the public key that `failoverd keygen` prints"},
    {RULE_ERROR, member_ids_are_shared, .a = IN_MEMBER, .b = IN_MEMBER,
     .sentence = "the names of {a} and {b} happen to have the same hash, so failoverd cannot tell "
                 "the members apart; rename one of them"},
    {RULE_WARNING, has_fewer_addresses, .a = IN_NODE, .keys = {{SECTION_NODE, "address"}},
     .sentence = "{a} has fewer addresses than member '{z}', so it can be reached on only {x} of "
                 "the {y} network paths"},
    {.sentence = NULL},
};
