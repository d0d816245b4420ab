/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Translates the addresses and routes of a keepalived instance into resources. The addresses of one
 * interface become one resource.
 */
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/text.h"
#include "config/value.h"
#include "daemon/tools/import/keepalived/role.h"

struct part *role_add(struct keepalived *import, struct keepalived_role *role, const char *source,
                      const char *ending, const char *what)
{
	char name[NAME_BYTES];
	/* Leaves room for the numbers of this name and of further addresses. */
	const size_t room = NAME_BYTES - sizeof "-128" - sizeof ".8" - strlen(ending);
	(void)snprintf(name, sizeof name, "%.*s-%s", (int)room, source, ending);
	const char *made = NULL;
	if (role->slots < CONFIG_ROLE_RESOURCES_MAX && role->part_count < CONFIG_ROLE_RESOURCES_MAX)
		made = names_add(&import->resources, name);
	if (made == NULL) {
		sheet_remark(&import->sheet,
		             "%.60s: %.200s: left out, as a role has at most %d resources, and "
		             "each address is one. Give it a role of its own, with the key 'with'.",
		             source, what, CONFIG_ROLE_RESOURCES_MAX);
		return NULL;
	}
	struct part *part = &role->parts[role->part_count++];
	*part = (struct part){.name = made, .source = source};
	role->slots++;
	return part;
}

enum { NETWORK_BYTES = ADDRESS_TEXT_BYTES + 4 };

static const char *const blocks[] = {"virtual_ipaddress", "virtual_ipaddress_excluded"};
enum { BLOCKS = sizeof blocks / sizeof *blocks };

/* The argument of an option such as "dev", or "". */
static const char *option_of(const struct block *line, const char *option)
{
	for (unsigned i = 0; i < line->word_count; i++)
		if (strcmp(block_word(line, i), option) == 0)
			return block_word(line, i + 1);
	return "";
}

/* Without a prefix length, keepalived adds a host address. */
static enum code read_network(const char *word, char out[NETWORK_BYTES], struct address *address,
                              struct error *error)
{
	uint8_t prefix;
	const char *own = strchr(word, ':') != NULL ? "/128" : "/32";
	(void)snprintf(out, NETWORK_BYTES, "%.*s%s", ADDRESS_TEXT_BYTES - 1, word,
	               strchr(word, '/') == NULL ? own : "");
	return value_network(out, address, &prefix, error);
}

static const char *interface_of(const struct block *lines, const struct block *line)
{
	const char *own = line != NULL ? option_of(line, "dev") : "";
	return *own != '\0' ? own : block_value(lines, "interface");
}

bool address_is_on(const struct block *lines, const char *interface)
{
	if (strcmp(block_value(lines, "interface"), interface) == 0)
		return true;
	for (size_t i = 0; i < BLOCKS; i++) {
		const struct block *block = block_find(lines, blocks[i]);
		const struct block *at = block != NULL ? block->inner : NULL;
		for (; at != NULL; at = at->next)
			if (strcmp(option_of(at, "dev"), interface) == 0)
				return true;
	}
	return false;
}

/* --- finding */

static struct part *part_for(struct keepalived *import, struct keepalived_role *role,
                             const struct keepalived_instance *instance, const char *source,
                             const struct block *line)
{
	const struct block *lines = keepalived_first(instance);
	const char *interface = interface_of(lines, line);
	const bool has_own_mac = block_find(lines, "use_vmac") != NULL;
	for (unsigned i = 0; i < role->part_count; i++) {
		struct part *part = &role->parts[i];
		if (part->kind == PART_ADDRESS && part->has_own_mac == has_own_mac &&
		    part->instance == instance && part->address_count < CONFIG_ADDRESSES_MAX &&
		    strcmp(part->interface, interface) == 0 &&
		    role->slots < CONFIG_ROLE_RESOURCES_MAX) {
			role->slots++;
			return part;
		}
	}
	struct part *part = role_add(import, role, source, "ip", line->words);
	if (part != NULL) {
		part->kind = PART_ADDRESS;
		part->instance = instance;
		part->interface = interface;
		part->has_own_mac = has_own_mac;
	}
	return part;
}

/* An address belongs to one role only. */
static bool is_taken(struct keepalived *import, const struct address *address)
{
	for (unsigned i = 0; i < import->address_count; i++)
		if (memcmp(&import->addresses[i], address, sizeof *address) == 0)
			return true;
	if (import->address_count < CONFIG_RESOURCES_MAX)
		import->addresses[import->address_count++] = *address;
	else
		return true;
	return false;
}

static void add_address(struct keepalived *import, struct keepalived_role *role,
                        const struct keepalived_instance *instance, const char *source,
                        const struct block *line)
{
	char network[NETWORK_BYTES];
	struct address address = {0};
	struct error error;
	if (read_network(line->words, network, &address, &error) != CODE_OK) {
		sheet_remark(&import->sheet, "%.60s: an address was left out: %.300s.", source,
		             error.text);
		return;
	}
	if (is_taken(import, &address)) {
		sheet_remark(
		    &import->sheet,
		    "%.60s: %.60s was left out: it is in another role already, or there are "
		    "too many.",
		    source, line->words);
		return;
	}
	struct part *part = part_for(import, role, instance, source, line);
	if (part != NULL)
		part->addresses[part->address_count++] = line->words;
}

static const char *name_of(const struct keepalived_instance *instance)
{
	unsigned host = 0;
	while (instance->on[host] == NULL)
		host++;
	return block_word(instance->on[host], 1);
}

/* Addresses that only another host's file has. */
static const struct block *line_of(const struct block *lines, const char *address)
{
	for (size_t i = 0; i < BLOCKS; i++) {
		const struct block *block = block_find(lines, blocks[i]);
		const struct block *found =
		    block_find(block != NULL ? block->inner : NULL, address);
		if (found != NULL)
			return found;
	}
	return NULL;
}

static void remark_others(struct keepalived *import, const struct keepalived_instance *instance)
{
	const struct block *first = keepalived_first(instance);
	for (unsigned host = 0; host < import->host_count; host++)
		for (size_t i = 0; i < BLOCKS; i++) {
			const struct block *block =
			    block_find(keepalived_on(instance, host), blocks[i]);
			const struct block *at = block != NULL ? block->inner : NULL;
			for (; at != NULL; at = at->next)
				if (line_of(first, at->words) == NULL)
					sheet_remark(&import->sheet,
					             "%.60s: only the file of %s has %.60s; add it "
					             "to the addresses if it is used.",
					             name_of(instance), import->hosts[host].name,
					             at->words);
		}
}

void role_find_addresses(struct keepalived *import, struct keepalived_role *role)
{
	for (unsigned i = 0; i < role->instance_count; i++) {
		const struct keepalived_instance *instance = role->instances[i];
		for (size_t k = 0; k < BLOCKS; k++) {
			const struct block *block =
			    block_find(keepalived_first(instance), blocks[k]);
			const struct block *line = block != NULL ? block->inner : NULL;
			for (; line != NULL; line = line->next)
				add_address(import, role, instance, name_of(instance), line);
		}
		remark_others(import, instance);
	}
}

/* The interface may have another name on each host. */
static void remark_route(struct keepalived *import, const struct keepalived_instance *instance,
                         const struct part *part)
{
	for (unsigned host = 0; host < import->host_count; host++) {
		const struct block *lines = keepalived_on(instance, host);
		const struct block *routes = block_find(lines, "virtual_routes");
		const struct block *at = routes != NULL ? routes->inner : NULL;
		while (at != NULL && !block_is_same(at, part->route))
			at = at->next;
		if (lines != NULL && at == NULL)
			sheet_remark(&import->sheet,
			             "%s: %s had no such route, or another one: if a value differs "
			             "there, add a key for it, such as param.device.%s.",
			             part->name, import->hosts[host].name,
			             import->hosts[host].name);
	}
}

void role_find_routes(struct keepalived *import, struct keepalived_role *role)
{
	for (unsigned i = 0; i < role->instance_count; i++) {
		const struct keepalived_instance *instance = role->instances[i];
		const struct block *routes =
		    block_find(keepalived_first(instance), "virtual_routes");
		const struct block *at = routes != NULL ? routes->inner : NULL;
		for (; at != NULL; at = at->next) {
			struct part *part =
			    role_add(import, role, name_of(instance), "route", at->words);
			if (part == NULL)
				continue;
			part->kind = PART_ROUTE;
			part->route = at;
			remark_route(import, instance, part);
		}
	}
}

/* --- writing */

static void write_interface(struct sheet *sheet, const char *key, const char *interface)
{
	char name[CONFIG_INTERFACE_BYTES];
	if (value_interface(interface, name, NULL) == CODE_OK && sheet_can_hold(interface))
		sheet_key(sheet, key, "%s", interface);
	else
		sheet_key(sheet, key, "<interface for the address>");
}

void address_write(struct keepalived *import, const struct keepalived_role *role,
                   const struct part *part)
{
	struct sheet *sheet = &import->sheet;
	struct text list = {0};
	bool has_lengths = true;
	char network[NETWORK_BYTES], key[NAME_BYTES + 16];
	struct address address;
	for (unsigned i = 0; i < part->address_count; i++) {
		(void)read_network(part->addresses[i], network, &address, NULL);
		text_add_item(&list, 0, network);
		has_lengths = has_lengths && strchr(part->addresses[i], '/') != NULL;
	}
	sheet_key(sheet, "type", "vip");
	sheet_key(sheet, "address", "%s%s", list.bytes,
	          has_lengths ? "" : " ; write the length of its network, such as /24");
	write_interface(sheet, "interface", part->interface);
	for (unsigned i = 0; i < role->node_count; i++) {
		const unsigned host = role->nodes[i];
		const struct block *lines = keepalived_on(part->instance, host);
		const char *other = interface_of(lines, line_of(lines, part->addresses[0]));
		if (lines == NULL || strcmp(other, part->interface) == 0 ||
		    import->local_count++ >= CONFIG_LOCALS_MAX)
			continue;
		(void)snprintf(key, sizeof key, "interface.%s", import->hosts[host].name);
		write_interface(sheet, key, other);
	}
	if (part->has_own_mac)
		sheet_key(sheet, "mac", "virtual ; use_vmac: not the same address as before");
}

/* --- routes */

/* Of the resource agent. */
static const char *const parameters[] = {"destination", "gateway", "device", "source", "table"};
enum route_key { DESTINATION, GATEWAY, DEVICE, SOURCE, TABLE, PARAMETERS };

struct route {
	const char *values[PARAMETERS]; /* NULL: not set */
	bool has_more;                  /* than the agent can do */
};

/* *at is the index of a word, then that of its last one. */
static void read_option(const struct block *line, unsigned *at, struct route *route)
{
	static const struct {
		const char *option;
		enum route_key parameter;
	} options[] = {{"to", DESTINATION}, {"via", GATEWAY}, {"gw", GATEWAY},
	               {"dev", DEVICE},     {"src", SOURCE},  {"table", TABLE}};
	enum route_key parameter = DESTINATION;
	const char *word = block_word(line, *at);
	for (size_t i = 0; i < sizeof options / sizeof *options; i++)
		if (strcmp(options[i].option, word) == 0) {
			parameter = options[i].parameter;
			word = block_word(line, ++*at);
			break;
		}
	if (route->values[parameter] == NULL && *word != '\0' && sheet_can_hold(word))
		route->values[parameter] = word;
	else
		route->has_more = true;
}

void route_write(struct keepalived *import, const struct part *part)
{
	struct sheet *sheet = &import->sheet;
	struct route route = {0};
	char key[32];
	for (unsigned i = 0; i < part->route->word_count; i++)
		read_option(part->route, &i, &route);
	sheet_key(sheet, "type", "ocf");
	sheet_key(sheet, "agent", "ocf:heartbeat:Route");
	for (size_t i = 0; i < PARAMETERS; i++) {
		(void)snprintf(key, sizeof key, "param.%s", parameters[i]);
		if (route.values[i] != NULL)
			sheet_key(sheet, key, "%s", route.values[i]);
	}
	if (route.has_more)
		sheet_remark(sheet,
		             "%s: the route had more options than ocf:heartbeat:Route has: use a "
		             "resource of type script that runs `ip route`.",
		             part->name);
}
