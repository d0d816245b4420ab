/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The survey covers only what is needed to write the sections, and what `check` cannot know. Other
 * problems are found when the members check the new file.
 */
#include "tools/config/role/survey.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/dns.h"
#include "config/value.h"
#include "daemon/base/endpoint.h"
#include "daemon/base/json.h"
#include "daemon/platform/ping.h"
#include "daemon/platform/service_manager.h"
#include "daemon/platform/service_undo.h"
#include "daemon/resource/kinds/dns.h"
#include "daemon/state/versions.h"
#include "tools/client/client.h"

enum { PING_MS = 1000 };

struct survey {
	cJSON *answer, *problems, *changes;
	bool needs_fix;
};

static void inspect_file(struct survey *survey, const struct options *options)
{
	struct version *version = calloc(1, sizeof *version);
	struct error error = {.text = "out of memory while reading the configuration file"};

	if (version != NULL && version_read(options->config, version, &error) == CODE_OK) {
		const uint64_t in_use = client_local_digest(options->run_dir, options->timeout, 0);

		json_text(survey->answer, "file", version->digest, true);
		json_bool(survey->answer, "is_in_use",
		          in_use != 0 && in_use == version_local_meaning(version));
	} else {
		json_sentence(survey->problems, "%s", error.text);
	}
	free(version);
}

/* --- the service */

enum code survey_service(const char *unit, struct found_service *found, struct error *error)
{
	struct service_manager *manager = NULL;
	struct service_view view;
	enum code code = service_manager_open(&manager, unit, error);

	if (code != CODE_OK)
		return code;
	service_spare(manager);
	code = service_query(manager, &view, error);
	service_manager_close(manager);
	if (code != CODE_OK)
		return code;
	if (view.state == SERVICE_ABSENT)
		return error_set(
		    error, CODE_NOT_FOUND,
		    "%s: install the service on that node, or choose other nodes with --nodes",
		    view.text);
	found->runs = view.state != SERVICE_DOWN && view.state != SERVICE_FAILED;
	return new_role_read_unit(view.name, found->unit, error);
}

static void note_change(void *context, const struct service_change *change)
{
	struct survey *survey = context;

	json_sentence(survey->changes, "%s: %s", change->service, change->how);
	survey->needs_fix |= change->is_setting;
}

static void inspect_service(struct survey *survey, const char *unit)
{
	struct found_service found;
	struct error error;

	if (survey_service(unit, &found, &error) != CODE_OK ||
	    services_plan(found.unit, note_change, survey, &error) != CODE_OK) {
		json_sentence(survey->problems, "%s", error.text);
		return;
	}
	if (found.runs)
		json_sentence(
		    survey->changes,
		    "%s: will be stopped, until the new role starts this service on one node",
		    service_title(found.unit).text);
	json_text(survey->answer, "unit", found.unit, true);
	json_bool(survey->answer, "needs_fix", survey->needs_fix);
}

/* --- the address */

struct network_of_host {
	struct address own;
	uint8_t prefix;
	char interface[CONFIG_INTERFACE_BYTES];
};

static bool bit_of(const uint8_t *bytes, unsigned bit)
{
	return (bytes[bit / 8] >> (7 - bit % 8) & 1) != 0;
}

/* Whether the address is in the network of this entry, which *network then describes. */
static bool contains(const uv_interface_address_t *entry, const struct address *address,
                     struct network_of_host *network)
{
	const bool is_v4 = address->family == ADDRESS_IPV4;
	const uint8_t *mask = is_v4 ? (const uint8_t *)&entry->netmask.netmask4.sin_addr
	                            : (const uint8_t *)&entry->netmask.netmask6.sin6_addr;
	const unsigned bits = 8u * (is_v4 ? ADDRESS_BYTES_V4 : ADDRESS_BYTES);
	char text[ADDRESS_TEXT_BYTES];

	if (entry->is_internal ||
	    uv_ip_name((const struct sockaddr *)&entry->address, text, sizeof text) != 0 ||
	    !address_read(text, &network->own) || network->own.family != address->family)
		return false;
	for (network->prefix = 0; network->prefix < bits && bit_of(mask, network->prefix);
	     network->prefix++)
		if (bit_of(network->own.bytes, network->prefix) !=
		    bit_of(address->bytes, network->prefix))
			return false;
	return network->prefix > 0;
}

/* Sets the interface name for the file. An address with a label has a name like "eth0:1", whose
 * label is dropped. A Windows alias may have characters that the file does not allow; such an
 * interface is named by its network instead. */
static void name_interface(const char *name, struct network_of_host *network)
{
	char bare[2 * CONFIG_INTERFACE_BYTES];
	struct address first = network->own;

	(void)snprintf(bare, sizeof bare, "%.*s", (int)strcspn(name, ":"), name);
	if (value_interface(bare, network->interface, NULL) == CODE_OK)
		return;
	for (unsigned bit = network->prefix; bit < 8 * ADDRESS_BYTES; bit++)
		first.bytes[bit / 8] &= (uint8_t)~(0x80 >> bit % 8);
	(void)snprintf(network->interface, sizeof network->interface, "%.40s/%u",
	               address_string(&first).text, network->prefix);
}

/* Finds the smallest network of this host that has the address; its prefix is 0 if there is none.
 * Returns whether the host has the address itself. */
static bool find_network(const struct address *address, struct network_of_host *best)
{
	uv_interface_address_t *all = NULL;
	int count = 0;
	bool is_here = false;

	if (uv_interface_addresses(&all, &count) != 0)
		return false;
	for (int i = 0; i < count; i++) {
		struct network_of_host network;

		if (!contains(&all[i], address, &network))
			continue;
		if (memcmp(&network.own, address, sizeof *address) == 0) {
			is_here = true;
		} else if (network.prefix > best->prefix) {
			*best = network;
			name_interface(all[i].name, best);
		}
	}
	uv_free_interface_addresses(all, count);
	return is_here;
}

static void inspect_address(struct survey *survey, const struct address *address)
{
	const struct address_string text = address_string(address);
	struct ping_targets targets = {.count = 1, .items = {{.address = *address}}};
	struct network_of_host network = {0};
	struct error error = {0};
	const bool is_here = find_network(address, &network);

	if (network.prefix == 0 && !is_here) {
		json_sentence(
		    survey->problems,
		    "address %s is in no network of this node, or the interface for that network "
		    "has no link: choose another address, or other nodes with --nodes",
		    text.text);
		return;
	}
	json_text(survey->answer, "interface", network.interface, true);
	json_number(survey->answer, "prefix", network.prefix);
	if (address_is_link_local(address)) /* routes give the interface for other addresses */
		memcpy(targets.items[0].interface, network.interface, sizeof network.interface);
	const enum code code =
	    is_here ? CODE_OK : platform_ping(&targets, span_ms(PING_MS), &error);
	if (code != CODE_OK && code != CODE_TIMEOUT) {
		json_sentence(survey->problems, "cannot find out whether address %s is free: %s",
		              text.text, error.text);
	} else if (code == CODE_OK) {
		(void)error_set(&error, CODE_EXISTS,
		                "address %s is in use: %s; choose a free address", text.text,
		                is_here ? "this node already has that address"
		                        : "another host answers pings at that address");
		json_text(survey->answer, "taken", error.text, true);
	}
}

/* --- the name */

static void inspect_name(struct survey *survey, const char *name, const struct address *address,
                         bool registers)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
	char other[ADDRESS_TEXT_BYTES] = "";
	uv_getaddrinfo_t request;
	uv_loop_t loop;
	int failed = uv_loop_init(&loop);

	if (failed == 0) {
		failed = uv_getaddrinfo(&loop, &request, NULL, name, NULL, &hints);
		(void)uv_loop_close(&loop);
	}
	for (const struct addrinfo *at = failed == 0 ? request.addrinfo : NULL; at != NULL;
	     at = at->ai_next)
		if (!endpoint_is_at(at->ai_addr, address))
			(void)uv_ip_name(at->ai_addr, other, sizeof other);
	if (failed == 0)
		uv_freeaddrinfo(request.addrinfo);
	if (other[0] != '\0')
		json_sentence(survey->problems,
		              "DNS name %s is in use: it resolves to %s; remove that record, or "
		              "choose another name",
		              name, other);
	else if (failed != 0 && !registers)
		json_sentence(survey->problems,
		              "DNS name %s does not resolve (%s): create a static record for %s, "
		              "or let the role register the name with --dns-server ADDRESS",
		              name, uv_strerror(failed), address_string(address).text);
}

/* Reports a problem unless one of the name servers answers for the name. `check` only warns of a
 * silent server, because a role runs without its DNS record. For a new role, the likely cause is a
 * mistyped address. */
static void inspect_name_servers(struct survey *survey, const char *record, const char *list)
{
	struct dns_name name = {.record = record};
	struct dns_records found;
	struct error error;

	if (dns_servers_read(list, &name.servers, &error) == CODE_OK) {
		for (unsigned i = 0; i < name.servers.count; i++) {
			if (dns_ask(&name, &name.servers.at[i], &found, &error) == CODE_OK)
				return;
		}
	}
	json_sentence(survey->problems, "DNS name %s cannot be registered with --dns-server: %s",
	              record, error.text);
}

/* --- the ports */

static void inspect_ports(const struct survey *survey, const char *unit,
                          const struct address *address, const char *saved)
{
	struct role_probes probes = {};
	struct found_service found;

	if (saved != nullptr && role_probes_read(&probes, saved, &(struct error){}) == CODE_OK) {
		json_text(survey->answer, "probes_are", "saved", true);
	} else if (survey_service(unit, &found, &(struct error){}) == CODE_OK && found.runs) {
		probes.count = 0;
		role_probes_find(&probes, found.unit, address,
		                 cJSON_AddArrayToObject(survey->answer, "notes"));
		json_text(survey->answer, "probes_are", "found", true);
	}
	role_probes_write(&probes, survey->answer);
}

/* The answer comes from another host, which must not aim the probes of all nodes at a third. */
static struct role_probes probes_of(const struct role_survey *survey, const struct address *of_role)
{
	struct role_probes probes = {};

	for (size_t i = 0; i < survey->probes.count; i++) {
		if (role_probes_add(&probes, survey->probes.at[i], &(struct error){}) != CODE_OK)
			continue;
		const struct address *address = &probes.items[probes.count - 1].address;

		if (!address_is_loopback(address) && memcmp(address, of_role, sizeof *address) != 0)
			probes.count--;
	}
	return probes;
}

void survey_choose_probes(struct new_role *role, struct role_survey *const *surveys, unsigned count)
{
	bool is_first = true;

	for (unsigned i = 0; i < count; i++) {
		const struct role_probes theirs = probes_of(surveys[i], &role->address);
		const bool is_saved = surveys[i]->probes_are == ROLE_SURVEY_PROBES_ARE_SAVED;

		if (surveys[i]->probes_are == ROLE_SURVEY_PROBES_ARE_ABSENT)
			continue;
		if (is_first || is_saved)
			role->probes = theirs;
		if (is_saved)
			return;
		role_probes_intersect(&role->probes, &theirs);
		is_first = false;
	}
}

cJSON *survey_member(const struct options *options, const struct role_question *question,
                     const char *saved_probes)
{
	struct survey survey = {.answer = cJSON_CreateObject()};
	const char *name = question->dns_name;
	const char *servers = question->dns_server;
	struct address address;
	struct found_service found;

	survey.problems = cJSON_AddArrayToObject(survey.answer, "problems");
	survey.changes = cJSON_AddArrayToObject(survey.answer, "changes");
	inspect_file(&survey, options);
	json_bool(survey.answer, "runs",
	          survey_service(question->unit, &found, &(struct error){0}) == CODE_OK &&
	              found.runs);
	if (!question->is_node || !address_read(question->address, &address))
		return survey.answer;
	inspect_service(&survey, question->unit);
	inspect_ports(&survey, question->unit, &address, saved_probes);
	inspect_address(&survey, &address);
	if (name[0] != '\0')
		inspect_name(&survey, name, &address, servers[0] != '\0');
	if (name[0] != '\0' && servers[0] != '\0')
		inspect_name_servers(&survey, name, servers);
	return survey.answer;
}
