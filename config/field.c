/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A table of value kinds: how a value, or one item of a list, gets in, and how it gets out. Values
 * of one word are here, choices among words in field_choice.c, numbers in field_number.c, lists in
 * field_list.c.
 */
#include "config/field.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "config/constraints.h"
#include "config/field_choice.h"
#include "config/field_dns.h"
#include "config/field_failback.h"
#include "config/field_list.h"
#include "config/field_number.h"
#include "config/field_probe.h"
#include "config/match.h"
#include "config/needs.h"
#include "config/ocf.h"
#include "config/print.h"
#include "config/unit.h"
#include "config/value.h"
#include "config/witness.h"

static enum code take_name(const struct field *field, void *at, const char *text,
                           struct error *error)
{
	(void)field;
	return value_name(text, at, error);
}

static enum code take_account(const struct field *field, void *at, const char *text,
                              struct error *error)
{
	(void)field;
	return value_account(text, at, error);
}

static enum code take_interface(const struct field *field, void *at, const char *text,
                                struct error *error)
{
	(void)field;
	return value_interface(text, at, error);
}

static enum code take_path(const struct field *field, void *at, const char *text,
                           struct error *error)
{
	(void)field;
	return value_path(text, at, error);
}

static enum code take_agent(const struct field *field, void *at, const char *text,
                            struct error *error)
{
	(void)field;
	return value_agent(text, at, error);
}

static enum code take_ocf_agent(const struct field *field, void *at, const char *text,
                                struct error *error)
{
	(void)field;
	return ocf_agent(text, at, error);
}

static enum code take_unit(const struct field *field, void *at, const char *text,
                           struct error *error)
{
	(void)field;
	return unit_parse(text, at, error);
}

/* Those above: the empty text is "not set". */
static bool format_word(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, at);
	return *(const char *)at != '\0';
}

static enum code take_bool(const struct field *field, void *at, const char *text,
                           struct error *error)
{
	(void)field;
	return value_bool(text, at, error);
}

static bool format_bool(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	text_add(out, *(const bool *)at ? "yes" : "no");
	return true;
}

static enum code take_command(const struct field *field, void *at, const char *text,
                              struct error *error)
{
	struct error doubt;
	enum code code = value_command_doubted(text, at, &doubt, error);
	if (code == CODE_OK && doubt.code != CODE_OK)
		findings_warning(field->findings, field->line, "%s: %s", field->row->key,
		                 doubt.text);
	return code;
}

static enum code take_environment(const struct field *field, void *at, const char *text,
                                  struct error *error)
{
	struct error doubt;
	enum code code = value_environment(text, at, &doubt, error);
	if (code == CODE_OK && doubt.code != CODE_OK)
		findings_warning(field->findings, field->line, "%s: %s", field->row->key,
		                 doubt.text);
	return code;
}

static enum code take_dscp(const struct field *field, void *at, const char *text,
                           struct error *error)
{
	(void)field;
	return value_dscp(text, at, error);
}

/* The default is left out: members of before there was a choice write the same. */
static bool format_dscp(const void *at, const struct config *config, struct text *out)
{
	const uint8_t *dscp = at;
	char word[DSCP_WORD_BYTES];
	(void)config;
	if (*dscp == DSCP_DEFAULT)
		return false;
	dscp_text(*dscp, word);
	text_add(out, word);
	return true;
}

static enum code take_signal(const struct field *field, void *at, const char *text,
                             struct error *error)
{
	(void)field;
	return value_signal(text, at, error);
}

static bool format_command(const void *at, const struct config *config, struct text *out)
{
	(void)config;
	return command_format(at, out);
}

static enum code take_restart(const struct field *field, void *at, const char *text,
                              struct error *error)
{
	struct config_resource *resource = at;
	(void)field;
	return value_times(text, &resource->restarts, &resource->restart_window, error);
}

static void add_times(uint8_t times, struct span within, struct text *out)
{
	char window[SPAN_TEXT_BYTES], text[SPAN_TEXT_BYTES + 8];
	span_text(within, window);
	snprintf(text, sizeof text, "%u/%s", times, window);
	text_add(out, times == 0 ? "none" : text);
}

static bool format_restart(const void *at, const struct config *config, struct text *out)
{
	const struct config_resource *resource = at;
	(void)config;
	add_times(resource->restarts, resource->restart_window, out);
	return true;
}

static enum code take_failovers(const struct field *field, void *at, const char *text,
                                struct error *error)
{
	struct setup_role *role = at;
	(void)field;
	return value_times(text, &role->failovers, &role->failover_window, error);
}

/* None is "not set". */
static bool format_failovers(const void *at, const struct config *config, struct text *out)
{
	const struct setup_role *role = at;
	(void)config;
	add_times(role->failovers, role->failover_window, out);
	return role->failovers > 0;
}

/* `at` is the place of the row in struct config, of the type that the kind of value implies. */
static const struct form {
	bool is_list; /* `take` is called once for each item */
	enum code (*take)(const struct field *field, void *at, const char *text,
	                  struct error *error);
	bool (*format)(const void *at, const struct config *config, struct text *out);
} forms[VALUES] = {
    [VALUE_NAME] = {false, take_name, format_word},
    [VALUE_ACCOUNT] = {false, take_account, format_word},
    [VALUE_INTERFACE] = {false, take_interface, format_word},
    [VALUE_PATH] = {false, take_path, format_word},
    [VALUE_SPAN] = {false, take_span, format_span_if_set},
    [VALUE_PORT] = {false, take_port, format_port},
    [VALUE_VOTES] = {false, take_votes, format_votes},
    [VALUE_BOOL] = {false, take_bool, format_bool},
    [VALUE_COMMAND] = {false, take_command, format_command},
    [VALUE_ADDRESSES] = {true, take_member_address, format_member_addresses},
    [VALUE_KEYS] = {true, take_member_key, format_member_keys},
    [VALUE_NETWORKS] = {true, take_network, format_networks},
    [VALUE_RESTART] = {false, take_restart, format_restart},
    [VALUE_FAILOVERS] = {false, take_failovers, format_failovers},
    [VALUE_FAILBACK] = {false, take_failback, format_failback},
    [VALUE_HOLDS] = {false, take_holds, format_holds},
    [VALUE_GATED] = {false, take_gated, format_gated},
    [VALUE_HOURS] = {false, take_hours, format_hours},
    [VALUE_NODES] = {true, take_role_node, format_role_nodes},
    [VALUE_RESOURCES] = {true, take_role_resource, format_role_resources},
    [VALUE_TIMING] = {false, take_timing, format_timing},
    [VALUE_TYPE] = {false, take_type, format_type},
    [VALUE_USE] = {false, take_use, format_use},
    [VALUE_SECONDS] = {false, take_seconds, format_span_if_set},
    [VALUE_ESCALATE] = {false, take_escalate, format_escalate},
    [VALUE_EARLY] = {false, take_early, format_early},
    [VALUE_FENCES] = {false, take_fences, format_fences},
    [VALUE_AGENT] = {false, take_agent, format_word},
    [VALUE_ENVIRONMENT] = {false, take_environment, format_command},
    [VALUE_SIGNAL] = {false, take_signal, format_word},
    [VALUE_DSCP] = {false, take_dscp, format_dscp},
    [VALUE_OCF_AGENT] = {false, take_ocf_agent, format_word},
    /* Many under one row: load.c, print.c. */
    [VALUE_PARAMETER] = {false, NULL, NULL},
    [VALUE_PROBE] = {false, take_probe, NULL},
    [VALUE_UNIT] = {false, take_unit, format_word},
    [VALUE_NUMBER] = {false, take_number, format_number},
    [VALUE_ROLE] = {false, take_other_role, format_other_roles},
    [VALUE_ROLES] = {true, take_other_role, format_other_roles},
    [VALUE_HOST] = {false, take_host, format_word},
    [VALUE_TARGET] = {false, take_target, format_word},
    [VALUE_SERVER] = {false, take_server, format_server},
    [VALUE_READY] = {false, take_ready, format_ready},
    [VALUE_SIZE] = {false, take_size, format_size},
    [VALUE_NEEDS] = {true, take_need, format_needs},
    [VALUE_MAC] = {false, take_mac, format_mac},
    [VALUE_OWNED_ROLE] = {false, take_match_role, format_match_role},
    [VALUE_STRAY] = {false, take_stray, format_stray},
    [VALUE_MISMATCH] = {false, take_mismatch, format_mismatch},
    [VALUE_COMPARE] = {true, take_compare, format_compare},
    [VALUE_REGISTRY] = {false, take_registry, format_word},
    [VALUE_WINDOWS_SERVICE] = {false, take_windows_service, format_word},
    [VALUE_WITNESS_TYPE] = {false, take_witness_type, format_witness_type},
    [VALUE_WITNESS_ID] = {false, take_witness_id, format_word},
    [VALUE_URLS] = {true, take_witness_url, format_witness_urls},
    [VALUE_LOGIN] = {false, take_login, format_word},
    [VALUE_CPUS] = {true, take_cpus, format_cpus},
};

static bool take(const struct field *field, const char *text)
{
	struct error error;
	const struct row *row = field->row;
	char *at = (char *)field->config + row->offset + field->index * row->stride;
	if (forms[row->value].take(field, at, text, &error) == CODE_OK)
		return true;
	findings_error(field->findings, field->line, "%s: %s", row->key, error.text);
	return false;
}

/* Each item between commas, without the blanks around it. */
static bool take_items(const struct field *field, const char *text)
{
	bool good = true;
	char item[CONFIG_LINE_BYTES];
	for (bool more = true; more;) {
		text += strspn(text, " \t");
		size_t length = strcspn(text, ",");
		more = text[length] == ',';
		const char *next = text + length + 1;
		while (length > 0 && strchr(" \t", text[length - 1]) != NULL)
			length--;
		assert(length < sizeof item);
		memcpy(item, text, length);
		item[length] = '\0';
		if (length == 0) {
			findings_error(field->findings, field->line,
			               "%s: an item before or after a comma is missing",
			               field->row->key);
			good = false;
		} else if (!take(field, item)) {
			good = false;
		}
		text = next;
	}
	return good;
}

bool field_parse(const struct field *field, const char *text)
{
	if (forms[field->row->value].is_list)
		return take_items(field, text);
	return take(field, text);
}

bool field_format(const struct row *row, const struct config *config, uint8_t index,
                  struct text *out)
{
	const char *at = (const char *)config + row->offset + index * row->stride;
	return forms[row->value].format(at, config, out);
}
