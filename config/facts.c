/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the manual and messages say of a key: its value, its bounds, its default.
 */
#include <assert.h>
#include <string.h>

#include "config/field_number.h"
#include "config/schema.h"
#include "config/text.h"
#include "config/type.h"

/* What the manual calls a value; a type is one of the words of type.h. */
static const char *const value_words[VALUES] = {
    [VALUE_NAME] = "name",
    [VALUE_ACCOUNT] = "account name",
    [VALUE_INTERFACE] = "interface name",
    [VALUE_PATH] = "absolute path",
    [VALUE_SPAN] = "duration",
    [VALUE_PORT] = "number from 1 to 65535",
    [VALUE_VOTES] = "0 or 1",
    [VALUE_BOOL] = "yes or no",
    [VALUE_COMMAND] = "command",
    [VALUE_ADDRESSES] = "list of 1 to 4 addresses",
    [VALUE_KEYS] = "list of 1 or 2 public keys",
    [VALUE_NETWORKS] = "list of 1 to 8 address/length",
    [VALUE_RESTART] = "number/duration or none",
    [VALUE_FAILOVERS] = "number/duration or none",
    [VALUE_FAILBACK] = "never or a duration",
    [VALUE_HOLDS] = "release or hold",
    [VALUE_GATED] = "cluster or gate",
    [VALUE_HOURS] = "time of the day",
    [VALUE_NODES] = "list of 1 to 16 nodes",
    [VALUE_RESOURCES] = "list of 1 to 16 resources",
    [VALUE_TIMING] = "lan, fast, ultra or wan",
    [VALUE_USE] = "off, auto or required",
    [VALUE_SECONDS] = "duration in whole seconds",
    [VALUE_ESCALATE] = "none or reboot",
    [VALUE_EARLY] = "auto, yes or no",
    [VALUE_SIZE] = "size",
    [VALUE_NEEDS] = "none, or list of resources",
    [VALUE_READY] = "running or notify",
    [VALUE_FENCES] = "never, on-proof or before-takeover",
    [VALUE_AGENT] = "program name or absolute path",
    [VALUE_ENVIRONMENT] = "list of NAME=value",
    [VALUE_SIGNAL] = "name of a signal",
    [VALUE_DSCP] = "code point or number from 0 to 63",
    [VALUE_OCF_AGENT] = "ocf:PROVIDER:NAME",
    [VALUE_PARAMETER] = "text",
    [VALUE_UNIT] = "name of a unit",
    [VALUE_NUMBER] = "number",
    [VALUE_ROLE] = "name of another role",
    [VALUE_ROLES] = "list of other roles",
    [VALUE_PROBE] = "tcp, http, tls, exec or file, and what to ask",
    [VALUE_HOST] = "full host name",
    [VALUE_TARGET] = "list of addresses, or one full host name",
    [VALUE_SERVER] = "address, or address:port",
    [VALUE_MAC] = "interface or virtual",
    [VALUE_OWNED_ROLE] = "name of a role",
    [VALUE_STRAY] = "stop, report or ignore",
    [VALUE_MISMATCH] = "warn or not_ready",
    [VALUE_COMPARE] = "list of fingerprint, subject, issuer, public_key",
    [VALUE_REGISTRY] = "value of the registry",
    [VALUE_WINDOWS_SERVICE] = "name of a service",
    [VALUE_WITNESS_TYPE] = "host, directory, etcd or s3",
    [VALUE_WITNESS_ID] = "32 hexadecimal digits",
    [VALUE_URLS] = "list of 1 to 3 URLs",
    [VALUE_LOGIN] = "name",
    [VALUE_CPUS] = "list of numbers from 0 to 63, or of ranges",
};

static_assert(PATHS_MAX == 4 && SEAL_KEYS_MAX == 2, "the words of values name these limits");
static_assert(CONFIG_ADDRESSES_MAX == 8 && CONFIG_CPUS == 64, "likewise");
static_assert(CONFIG_URLS_MAX == 3 && MEMBERS_MAX == 16 && CONFIG_ROLE_RESOURCES_MAX == 16,
              "these too");

static void add_types(struct text *out)
{
	for (enum resource_type i = 0; i < RESOURCE_TYPES; i++) {
		if (i > 0)
			text_add(out, i + 1 < RESOURCE_TYPES ? ", " : " or ");
		text_add(out, type_word(i));
	}
}

void row_add_value(const struct row *row, struct text *out)
{
	if (row->value == VALUE_TYPE)
		add_types(out);
	else
		text_add(out, value_words[row->value]);
}

/* ", fast 20ms, ultra 5ms, wan 1s" */
static void add_other_defaults(const struct row *row, struct text *out)
{
	const bool of_type = row_is_in(row, SECTION_RESOURCE);
	for (unsigned i = 0; i < (of_type ? (unsigned)RESOURCE_TYPES : PRESETS); i++) {
		const char *own = row_default(row, i);
		if (strcmp(own, row->defaults[0]) == 0)
			continue;
		text_add(out, ", ");
		text_add(out, of_type ? type_word((enum resource_type)i)
		                      : preset_word((enum timing_preset)i));
		text_add(out, " ");
		text_add(out, own);
	}
}

void row_add_facts(const struct row *row, enum resource_type type, struct text *out)
{
	const bool is_typed = row_is_typed(row);
	const char *text = is_typed ? row_default(row, type) : row->defaults[0];
	row_add_value(row, out);
	if (row->low != NULL) {
		text_add(out, " from ");
		text_add(out, row->low);
		text_add(out, " to ");
		text_add(out, row->high);
	}
	if (row_is_required(row, type)) {
		text_add(out, "; required");
		return;
	}
	text_add(out, text == NULL ? "; default: " : "; default ");
	text_add(out, text == NULL ? row->otherwise : text);
	if (text != NULL && !is_typed)
		add_other_defaults(row, out);
}
