/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses and checks resources of type `vip`. An address must be unique: no member and no other
 * resource may have it.
 */
#include "config/vip.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "config/digest.h"
#include "config/resource_type.h"
#include "config/value.h"

/* The resources added for further addresses come after the resources of the file, so existing
 * indexes stay valid. */

uint8_t address_list_added(const struct config_resource *resource)
{
	return type_is_address(resource) ? resource->more_count : 0;
}

/* Whether the section lists the address, with any prefix. */
static bool address_list_has(const struct config_resource *resource, const struct address *address)
{
	if (memcmp(&resource->address, address, sizeof *address) == 0)
		return true;
	for (uint8_t i = 0; i < resource->more_count; i++)
		if (memcmp(&resource->more[i].address, address, sizeof *address) == 0)
			return true;
	return false;
}

/* Writes the name of the resource that is added for more[turn - 1]. The base name must be short
 * enough. */
static void address_list_name(const struct config_resource *resource, uint8_t turn,
                              char out[NAME_BYTES])
{
	static_assert(CONFIG_ADDRESSES_MAX < 100, "two digits are enough");
	assert(strlen(resource->name) <= ADDRESS_LIST_NAME_MAX);
	snprintf(out, NAME_BYTES, "%.*s.%u", ADDRESS_LIST_NAME_MAX, resource->name,
	         (turn + 1U) % 100);
}

static void give_mac(struct config *config, uint8_t index)
{
	struct config_resource *resource = &config->resources[index];
	if (resource->mac_is_virtual)
		digest_mac(config->setup.name_hash, resource, resource->mac);
}

/* Fills in resource `index` for a further address of resource `whole`. Only the first address has
 * probes; they check the whole resource. */
static void fill(struct config *config, uint8_t index, uint8_t whole, uint8_t turn)
{
	const struct config_resource *from = &config->resources[whole];
	struct config_resource *resource = &config->resources[index];
	char name[NAME_BYTES] = "";
	address_list_name(from, turn, name);
	*resource = *from;
	memcpy(resource->name, name, sizeof name);
	resource->address = from->more[turn - 1].address;
	resource->prefix = from->more[turn - 1].prefix;
	resource->more_count = 0;
	memset(resource->more, 0, sizeof resource->more);
	resource->turn = turn;
	resource->whole = whole;
	resource->probe_standby = resource->probe_lease = false;
	resource->probe_weight = 0;
	give_mac(config, index);
}

static void list(struct config_role *role, uint8_t resource, bool is_optional)
{
	assert(role->resource_count < CONFIG_ROLE_RESOURCES_MAX);
	role->optional |= (slot_set)is_optional << role->resource_count;
	role->resources[role->resource_count++] = resource;
}

static void expand_role(const struct config *config, struct config_role *role)
{
	const struct config_role before = *role;
	role->resource_count = 0;
	role->optional = 0;
	for (uint8_t i = 0; i < before.resource_count; i++) {
		const uint8_t whole = before.resources[i];
		const bool is_optional = (before.optional >> i & 1) != 0;
		list(role, whole, is_optional);
		for (uint8_t r = 0; r < config->resource_count; r++)
			if (config->resources[r].turn != 0 && config->resources[r].whole == whole)
				list(role, r, is_optional);
	}
}

/* Makes every resource that needs `whole` also need its added resource `index`. The needs within a
 * role always fit; a resource in no role, which never starts, may have too many. */
static void add_need(struct config *config, uint8_t whole, uint8_t index)
{
	for (uint8_t i = 0; i < config->resource_count; i++) {
		struct config_resource *resource = &config->resources[i];
		if (resource->need_count < CONFIG_ROLE_RESOURCES_MAX &&
		    memchr(resource->needs, whole, resource->need_count) != NULL)
			resource->needs[resource->need_count++] = index;
	}
}

void address_list_expand(struct config *config)
{
	const uint8_t count = config->resource_count;
	for (uint8_t whole = 0; whole < count; whole++) {
		give_mac(config, whole);
		for (uint8_t turn = 1; turn <= address_list_added(&config->resources[whole]);
		     turn++) {
			const uint8_t index = config->resource_count++;
			assert(index < CONFIG_RESOURCES_MAX);
			fill(config, index, whole, turn);
			add_need(config, whole, index);
		}
	}
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		expand_role(config, &config->roles[r]);
}

void address_list_update(struct config *config)
{
	for (uint8_t i = 0; i < config->resource_count; i++)
		if (config->resources[i].turn != 0)
			fill(config, i, config->resources[i].whole, config->resources[i].turn);
}

void address_interface(const struct config_resource *resource, char out[CONFIG_INTERFACE_BYTES])
{
	struct address network = resource->address;
	memcpy(out, resource->interface, CONFIG_INTERFACE_BYTES);
	if (out[0] != '\0')
		return;
	for (unsigned bit = resource->prefix; bit < ADDRESS_BYTES * 8; bit++)
		network.bytes[bit / 8] &= (uint8_t)~(0x80 >> bit % 8);
	snprintf(out, CONFIG_INTERFACE_BYTES, "%.43s/%u", address_string(&network).text,
	         resource->prefix);
}

enum code take_network(const struct field *field, void *at, const char *text, struct error *error)
{
	struct config_resource *resource = at;
	struct config_network network = {0};
	(void)field;
	enum code code = value_network(text, &network.address, &network.prefix, error);
	if (code != CODE_OK)
		return code;
	if (address_list_has(resource, &network.address))
		return error_set(error, CODE_INVALID, "address '%s' is listed twice", text);
	if (resource->address.family == 0) {
		resource->address = network.address;
		resource->prefix = network.prefix;
		return CODE_OK;
	}
	if (resource->more_count == CONFIG_ADDRESSES_MAX - 1)
		return value_too_many(CONFIG_ADDRESSES_MAX, "addresses", error);
	resource->more[resource->more_count++] = network;
	return CODE_OK;
}

static void add_network(struct text *out, size_t start, const struct address *address,
                        uint8_t prefix)
{
	char text[ADDRESS_TEXT_BYTES + 4];
	snprintf(text, sizeof text, "%s/%u", address_string(address).text, prefix);
	text_add_item(out, start, text);
}

bool format_networks(const void *at, const struct config *config, struct text *out)
{
	const struct config_resource *resource = at;
	const size_t start = out->length;
	(void)config;
	if (resource->address.family == 0)
		return false;
	add_network(out, start, &resource->address, resource->prefix);
	for (uint8_t i = 0; i < resource->more_count; i++)
		add_network(out, start, &resource->more[i].address, resource->more[i].prefix);
	return true;
}

enum code take_interface(const struct field *field, void *at, const char *text, struct error *error)
{
	struct config_interfaces *list = at;
	(void)field;
	for (uint8_t i = 0; i < list->count; i++)
		if (strcmp(list->names[i], text) == 0)
			return error_set(error, CODE_INVALID, "interface '%s' is listed twice",
			                 text);
	if (list->count == CONFIG_TRACKED_MAX)
		return value_too_many(CONFIG_TRACKED_MAX, "interfaces", error);
	const enum code code = value_interface(text, list->names[list->count], error);
	if (code == CODE_OK)
		list->count++;
	return code;
}

bool format_interfaces(const void *at, const struct config *config, struct text *out)
{
	const struct config_interfaces *list = at;
	const size_t start = out->length;
	(void)config;
	for (uint8_t i = 0; i < list->count; i++)
		text_add_item(out, start, list->names[i]);
	return list->count > 0;
}

static const struct config_resource *resource_of(const struct subject *on,
                                                 const struct section *section)
{
	return &on->draft->config->resources[section->index];
}

static bool addresses_are_the_same(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *one = resource_of(on, on->a), *other = resource_of(on, on->b);
	const struct address *same = NULL;
	if (address_list_has(other, &one->address))
		same = &one->address;
	for (uint8_t i = 0; i < one->more_count && same == NULL; i++)
		if (address_list_has(other, &one->more[i].address))
			same = &one->more[i].address;
	if (same != NULL)
		evidence_address(evidence, 'x', same);
	return same != NULL;
}

static bool address_is_of_member(const struct subject *on, struct evidence *evidence)
{
	const struct config_member *member = &on->draft->config->members[on->a->index];
	for (uint8_t i = 0; i < member->address_count; i++) {
		const struct address *own = &member->addresses[i];
		if (!address_list_has(resource_of(on, on->b), own) &&
		    on->draft->config->setup.members[on->a->index].is_node)
			own = config_local_address(member, i);
		if (!address_list_has(resource_of(on, on->b), own))
			continue;
		evidence_address(evidence, 'x', own);
		return true;
	}
	return false;
}

static bool list_name_is_too_long(const struct subject *on, struct evidence *evidence)
{
	const struct config_resource *resource = resource_of(on, on->a);
	evidence_number(evidence, 'x', ADDRESS_LIST_NAME_MAX);
	return resource->more_count > 0 && strlen(resource->name) > ADDRESS_LIST_NAME_MAX;
}

/* Further addresses of a list get generated names; see vip.h. */
static bool list_name_is_taken(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const struct config_resource *resource = resource_of(on, on->a);
	char name[NAME_BYTES];
	if (strlen(resource->name) > ADDRESS_LIST_NAME_MAX)
		return false;
	for (uint8_t turn = 1; turn <= resource->more_count; turn++) {
		address_list_name(resource, turn, name);
		for (uint8_t i = 0; i < config->resource_count; i++)
			if (strcmp(config->resources[i].name, name) == 0)
				evidence_add(evidence, 'x', name);
	}
	return *evidence->text[0] != '\0';
}

static unsigned count_places(const struct config *config, const struct config_role *role)
{
	unsigned count = role->resource_count;
	for (uint8_t i = 0; i < role->resource_count; i++)
		count += address_list_added(&config->resources[role->resources[i]]);
	return count;
}

static bool list_role_has_too_many(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const unsigned count = count_places(config, &config->roles[on->a->index]);
	evidence_number(evidence, 'x', count);
	evidence_number(evidence, 'y', CONFIG_ROLE_RESOURCES_MAX);
	return count > CONFIG_ROLE_RESOURCES_MAX;
}

/* Detects more than CONFIG_PLACES_MAX resources in all roles together, at the first role that does
 * not fit. */
static bool places_are_too_many(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	unsigned count = 0, before = 0;
	for (uint8_t r = 0; r <= on->a->index; r++) {
		before = count;
		count += count_places(config, &config->roles[r]);
	}
	evidence_number(evidence, 'x', CONFIG_PLACES_MAX);
	return count > CONFIG_PLACES_MAX && before <= CONFIG_PLACES_MAX;
}

/* Detects that address lists exceed CONFIG_RESOURCES_MAX, at the first resource that does not
 * fit. */
static bool list_are_too_many(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	const unsigned own = address_list_added(resource_of(on, on->a));
	unsigned count = config->resource_count;
	for (uint8_t i = 0; i <= on->a->index; i++)
		count += address_list_added(&config->resources[i]);
	evidence_number(evidence, 'x', CONFIG_RESOURCES_MAX);
	return count > CONFIG_RESOURCES_MAX && count - own <= CONFIG_RESOURCES_MAX;
}

static bool address_is_in_both(const struct subject *on, struct evidence *evidence)
{
	const struct config_role *one = &on->draft->config->roles[on->a->index];
	const struct config_role *other = &on->draft->config->roles[on->b->index];
	for (uint8_t i = 0; i < one->resource_count; i++) {
		const struct config_resource *resource =
		    &on->draft->config->resources[one->resources[i]];
		if (type_is_address(resource) &&
		    memchr(other->resources, one->resources[i], other->resource_count) != NULL)
			evidence_add(evidence, 'x', resource->name);
	}
	return *evidence->text[0] != '\0';
}

const struct rule address_rules[] = {
    {RULE_ERROR, addresses_are_the_same, .a = IN_RESOURCE, .b = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "address"}, {SECTION_RESOURCE, "type"}},
     .sentence = "{a} and {b} have the same address {x}"},
    {RULE_ERROR, address_is_of_member, .a = IN_MEMBER, .b = IN_RESOURCE,
     .keys = {{SECTION_RESOURCE, "address"}, {SECTION_RESOURCE, "type"}, {SECTION_NODE, "address"}},
     .sentence = "{b} has the address {x}, which belongs to {a}; a virtual address must differ "
                 "from every member's own address"},
    {RULE_ERROR, address_is_in_both, .a = IN_ROLE, .b = IN_ROLE,
     .keys = {{SECTION_ROLE, "resources"}},
     .sentence =
         "{a} and {b} share the address {x}; a virtual address may belong to only one role"},
    {RULE_ERROR, list_name_is_too_long, .a = IN_RESOURCE, .keys = {{SECTION_RESOURCE, "address"}},
     .sentence = "the name of {a}, which has several addresses, is too long; at most {x} "
                 "characters are allowed"},
    {RULE_ERROR, list_name_is_taken, .a = IN_RESOURCE, .keys = {{SECTION_RESOURCE, "address"}},
     .sentence = "{a} has several addresses, and one of them automatically gets the resource name "
                 "'{x}': rename the other resource of that name"},
    {RULE_ERROR, list_role_has_too_many, .a = IN_ROLE,
     .keys = {{SECTION_ROLE, "resources"}, {SECTION_RESOURCE, "address"}},
     .sentence = "{a} has {x} resources, because each address counts as one; at most {y} are "
                 "allowed"},
    {RULE_ERROR, places_are_too_many, .a = IN_ROLE, .keys = {{SECTION_ROLE, "resources"}},
     .sentence = "with {a} included, all roles together list more than {x} resources, which is the "
                 "limit; a shared resource counts once per role, so share fewer"},
    {RULE_ERROR, list_are_too_many, .a = IN_RESOURCE, .keys = {{SECTION_RESOURCE, "address"}},
     .sentence = "there are too many resources, because each address counts as one; at most {x} "
                 "are allowed"},
    {.sentence = NULL},
};

bool address_shares_prefix(const struct address *a, const struct address *b, unsigned bits)
{
	for (unsigned bit = 0; bit < bits && bit < ADDRESS_BYTES * 8; bit++)
		if (((a->bytes[bit / 8] ^ b->bytes[bit / 8]) & 0x80 >> bit % 8) != 0)
			return false;
	return a->family == b->family;
}

bool address_is_in_network(const struct config_resource *resource, const struct address *address)
{
	return address_shares_prefix(&resource->address, address, resource->prefix);
}

static uint8_t paths_of(const struct config *config, const struct config_resource *resource)
{
	const struct config_member *self = &config->members[config->setup.self];
	uint8_t paths = 0;
	for (uint8_t i = 0; i < self->address_count; i++)
		if (type_is_address(resource) &&
		    address_is_in_network(resource, config_local_address(self, i)))
			paths |= (uint8_t)(1u << i);
	return paths;
}

void paths_find(struct config *config)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const struct config_role *role = &config->roles[r];
		struct setup_role *out = &config->setup.roles[r];
		bool is_member = config->setup.self < config->setup.member_count;
		out->paths = 0;
		for (uint8_t i = 0; is_member && i < role->resource_count; i++)
			out->paths |= paths_of(config, &config->resources[role->resources[i]]);
	}
}
