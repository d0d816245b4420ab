/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An exposure is identified by its section and its key, so that a password can be changed while the
 * members still run different versions, and no new key can be added to the file.
 */
#include "config/exposure.h"

#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "config/dns.h"
#include "config/local.h"
#include "config/option.h"
#include "config/overlap.h"
#include "config/probe.h"
#include "config/replicated.h"
#include "config/resource_type.h"
#include "config/role.h"
#include "config/secret.h"

enum risk { RISK_SECRET, RISK_UNSIGNED, RISK_CONTAINER, RISK_QUIET_STATUS, RISK_KERNEL_SERVER };

struct exposure {
	enum section_kind kind;
	uint8_t index;
	const char *name; /* the section's name */
	const char *key;  /* the key with the risk; NULL for RISK_UNSIGNED */
	enum risk risk;
};

struct visit {
	const struct config *config;
	void (*take)(void *context, const struct exposure *exposure);
	void *context;
	uint8_t sender; /* the member whose DNS updates count, or NO_MEMBER */
	bool has_dns_client;
};

static void visit_command(const struct visit *visit, struct exposure place, const char *key,
                          const struct command *command)
{
	place.key = key;
	if (secret_is_in_command(command))
		visit->take(visit->context, &place);
}

static void visit_text(const struct visit *visit, struct exposure place, const char *key,
                       const char *text)
{
	struct command words;
	struct error ignored;
	if (value_words(text, &words, &ignored, &ignored) == CODE_OK)
		visit_command(visit, place, key, &words);
}

static bool is_command(const struct row *row)
{
	return row->value == VALUE_COMMAND || row->value == VALUE_START_PARAMETERS;
}

static void visit_keys(const struct visit *visit, struct exposure place)
{
	for (const struct row *row = NULL; (row = row_next(place.kind, row)) != NULL;)
		if (is_command(row) &&
		    (place.kind != SECTION_RESOURCE ||
		     row_has_type(row, visit->config->resources[place.index].type)))
			visit_command(visit, place, row->key,
			              (const void *)((const char *)visit->config + row->offset +
			                             place.index * row->stride));
}

static bool is_sent_by(const struct config *config, uint8_t resource, uint8_t member)
{
	for (uint8_t r = 0; member != NO_MEMBER && r < config->setup.role_count; r++)
		if (set_has(roles_listing(config, resource), r) &&
		    setup_role_lists(&config->setup.roles[r], member))
			return true;
	return false;
}

/* The client of a system reaches only IPv4 addresses, at the usual port. */
static bool is_signed(const struct config_resource *resource, bool has_dns_client)
{
	struct dns_servers servers = {0};
	(void)dns_servers_read(resource->server, &servers, &(struct error){0});
	for (unsigned i = 0; i < servers.count; i++)
		has_dns_client &=
		    servers.at[i].address.family == ADDRESS_IPV4 && servers.at[i].port == DNS_PORT;
	return has_dns_client || resource->tsig_key[0] != '\0' || resource->keytab[0] != '\0';
}

static void visit_risk(const struct visit *visit, struct exposure place, const char *key,
                       enum risk risk)
{
	place.key = key;
	place.risk = risk;
	visit->take(visit->context, &place);
}

static bool starts_container(const struct command *command)
{
	struct engine_use use = {0};
	for (uint8_t i = 0; i < command->word_count; i++)
		engine_use_add(&use, command_word(command, i));
	return use.stage == ENGINE_STARTS;
}

/* `systemctl is-active` exits with 3 both for a stopped and a stopping unit; only its output tells
 * them apart. */
static bool is_quiet_status(const struct command *status)
{
	return command_has_word(status, "is-active") &&
	       (command_has_word(status, "--quiet") || command_has_word(status, "-q"));
}

static void visit_overlaps(const struct visit *visit, struct exposure place)
{
	const struct config_resource *resource = &visit->config->resources[place.index];
	if (overlap_is_accepted(visit->config, resource))
		return;
	if (resource->type == RESOURCE_PROCESS && starts_container(&resource->start))
		visit_risk(visit, place, "command", RISK_CONTAINER);
	if (resource->type == RESOURCE_SCRIPT && is_quiet_status(&resource->status))
		visit_risk(visit, place, "status", RISK_QUIET_STATUS);
}

static void visit_resource(const struct visit *visit, uint8_t index)
{
	const struct config *config = visit->config;
	const struct config_resource *resource = &config->resources[index];
	const struct exposure place = {SECTION_RESOURCE, index, resource->name, NULL, RISK_SECRET};
	if (resource->type == RESOURCE_DNS && !resource->allows_unsigned &&
	    !is_signed(resource, visit->has_dns_client) && is_sent_by(config, index, visit->sender))
		visit_risk(visit, place, NULL, RISK_UNSIGNED);
	visit_overlaps(visit, place);
	if (config->allows_secret_arguments || resource->allows_secret_arguments)
		return;
	visit_keys(visit, place);
	for (const struct config_local *at = NULL; (at = local_next(config, index, at)) != NULL;)
		if (is_command(schema_row(at->row)))
			visit_text(visit, place, schema_row(at->row)->key,
			           config->local_values + at->value);
	for (const struct config_probe *at = NULL; (at = probe_next(config, index, at)) != NULL;)
		if (at->kind == PROBE_EXEC)
			visit_command(visit, place, "probe", &at->words);
}

/* Other agents read their options from standard input. */
static void visit_fence(const struct visit *visit, uint8_t index)
{
	const struct config_fence *fence = &visit->config->fences[index];
	const struct exposure place = {SECTION_FENCE, index, fence->name, NULL, RISK_SECRET};
	const char *name = NULL, *value;
	while (strcmp(fence->agent, "command") == 0 && option_next(&fence->options, &name, &value))
		visit_text(visit, place, name, value);
}

static void visit_all(const struct visit *visit)
{
	const struct config *config = visit->config;
	for (uint8_t i = 0; i < config->resource_count; i++)
		visit_resource(visit, i);
	for (uint8_t i = 0; i < config->setup.role_count; i++)
		if (replicated_is_exported_unsafely(config, i))
			visit->take(visit->context,
			            &(struct exposure){SECTION_ROLE, i, config->setup.roles[i].name,
			                               "resources", RISK_KERNEL_SERVER});
	if (config->allows_secret_arguments)
		return;
	visit_keys(visit, (struct exposure){SECTION_CLUSTER, 0, "", NULL, RISK_SECRET});
	for (uint8_t i = 0; i < config->setup.role_count; i++)
		visit_keys(visit, (struct exposure){SECTION_ROLE, i, config->setup.roles[i].name,
		                                    NULL, RISK_SECRET});
	for (uint8_t i = 0; i < config->match_count; i++)
		visit_keys(visit, (struct exposure){SECTION_MATCH, i, config->matches[i].name, NULL,
		                                    RISK_SECRET});
	for (uint8_t i = 0; i < config->fence_count; i++)
		visit_fence(visit, i);
}

static void describe(const struct exposure *exposure, struct error *why)
{
	char title[SECTION_TITLE_BYTES];
	(void)snprintf(title, sizeof title, "[%s%s%s]", section_word(exposure->kind),
	               exposure->name[0] != '\0' ? " " : "", exposure->name);
	if (exposure->risk == RISK_CONTAINER)
		(void)error_set(
		    why, CODE_DENIED,
		    "%s starts a container, which would outlive the process: use type = "
		    "script with a stop command, or add `accept_overlap = yes` to %s",
		    title, title);
	else if (exposure->risk == RISK_QUIET_STATUS)
		(void)error_set(why, CODE_DENIED,
		                "%s takes a unit that is still stopping for down: remove --quiet "
		                "from its status command, or add `accept_overlap = yes` to %s",
		                title, title);
	else if (exposure->risk == RISK_UNSIGNED)
		(void)error_set(why, CODE_DENIED,
		                "%s sends unsigned DNS updates, which anyone could forge: set "
		                "tsig_key or keytab, or add `allow_unsigned = yes` to %s (for "
		                "`config add-role`: --dns-key)",
		                title, title);
	else if (exposure->risk == RISK_KERNEL_SERVER)
		(void)error_set(why, CODE_DENIED,
		                "%s: a server in the kernel could acknowledge writes that DRBD "
		                "loses: export ext4 or XFS by NFS with a vip, or add "
		                "`param.accept_kernel_server = yes` to its replicated resource",
		                title);
	else
		(void)error_set(why, CODE_DENIED,
		                "%s has a secret in the arguments of '%s', which every user of the "
		                "host can list: use secret_files, or add `allow_secret_arguments = "
		                "yes` to %s",
		                title, exposure->key,
		                exposure->kind == SECTION_RESOURCE ? title : "[cluster]");
}

/* --- comparing two configurations */

struct search {
	const struct exposure *wanted;
	bool is_found;
};

static void compare(void *context, const struct exposure *exposure)
{
	struct search *search = context;
	const struct exposure *wanted = search->wanted;
	search->is_found |= exposure->kind == wanted->kind && exposure->risk == wanted->risk &&
	                    strcmp(exposure->name, wanted->name) == 0 &&
	                    (exposure->key == NULL || strcmp(exposure->key, wanted->key) == 0);
}

struct novelty {
	const struct config *before;
	bool has_dns_client;
	struct error *why;
	bool is_found;
};

static void note_if_new(void *context, const struct exposure *exposure)
{
	struct novelty *novelty = context;
	struct search search = {.wanted = exposure};
	if (novelty->is_found)
		return;
	if (novelty->before != NULL)
		visit_all(&(struct visit){novelty->before, compare, &search,
		                          novelty->before->setup.self, novelty->has_dns_client});
	novelty->is_found = !search.is_found;
	if (novelty->is_found)
		describe(exposure, novelty->why);
}

bool exposure_is_new(const struct config *before, const struct config *after, bool has_dns_client,
                     struct error *why)
{
	struct novelty novelty = {.before = before, .has_dns_client = has_dns_client, .why = why};
	visit_all(&(struct visit){after, note_if_new, &novelty, after->setup.self, has_dns_client});
	return novelty.is_found;
}

/* --- warnings */

struct listing {
	void (*take)(void *context, const char *why);
	void *context;
};

static void list_if_of_host(void *context, const struct exposure *exposure)
{
	const struct listing *listing = context;
	struct error why;
	describe(exposure, &why);
	if (exposure->risk == RISK_UNSIGNED)
		listing->take(listing->context, why.text);
}

void exposure_list_of_host(const struct config *config, bool has_dns_client,
                           void (*take)(void *context, const char *why), void *context)
{
	visit_all(&(struct visit){config, list_if_of_host, &(struct listing){take, context},
	                          config->setup.self, has_dns_client});
}

static void warn(void *context, const struct exposure *exposure)
{
	const struct draft *draft = *(const struct draft **)context;
	const struct row *row =
	    exposure->key != NULL ? row_find(exposure->kind, exposure->key) : NULL;
	struct error why;
	describe(exposure, &why);
	for (unsigned i = 0; i < draft->section_count; i++) {
		const struct section *section = &draft->sections[i];
		if (section->kind == exposure->kind && section->index == exposure->index)
			findings_warning(draft->findings,
			                 row != NULL ? draft_line(section, row) : section->line,
			                 "%s", why.text);
	}
}

void exposure_warn(const struct draft *draft)
{
	if (draft->findings->errors == 0)
		visit_all(&(struct visit){draft->config, warn, &draft, NO_MEMBER, false});
}
