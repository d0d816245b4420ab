/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every section and key, with its type, field, default, bounds and purpose. Loading, printing,
 * error messages and the test of the manual all read these rows.
 */
#pragma once

#include <assert.h>
#include <stddef.h>

#include "config/config.h"
#include "config/text.h"

enum section_kind {
	SECTION_CLUSTER,
	SECTION_NODE,
	SECTION_WITNESS,
	SECTION_ROLE,
	SECTION_RESOURCE,
	SECTION_FENCE,
	SECTION_MATCH
};
enum { SECTIONS = SECTION_MATCH + 1 };

/* Sets of them. */
enum {
	IN_CLUSTER = 1 << SECTION_CLUSTER,
	IN_NODE = 1 << SECTION_NODE,
	IN_WITNESS = 1 << SECTION_WITNESS,
	IN_MEMBER = 1 << SECTION_NODE | 1 << SECTION_WITNESS,
	IN_ROLE = 1 << SECTION_ROLE,
	IN_RESOURCE = 1 << SECTION_RESOURCE,
	IN_FENCE = 1 << SECTION_FENCE,
	IN_MATCH = 1 << SECTION_MATCH,
};

/* Each has a row in field.c, which parses and prints it. */
enum value_kind {
	/* For any key. */
	VALUE_BOOL,
	VALUE_NEGATED_BOOL, /* yes or no, in a bool that is set by "no" */
	VALUE_SWITCH,       /* one of two words, in a bool */
	VALUE_CHOICE,       /* one of the words, in an enum */
	VALUE_NUMBER,       /* uint16_t */
	VALUE_SIZE,         /* uint64_t */
	VALUE_SPAN,
	VALUE_SECONDS, /* a span in whole seconds */
	VALUE_NAME,
	VALUE_ACCOUNT,
	VALUE_PATH,
	VALUE_COMMAND,
	VALUE_SECRET_FILES,
	VALUE_ROLE, /* another role, in a set */
	VALUE_ROLES,
	/* For one key each. */
	VALUE_TIMING,
	VALUE_DSCP,
	VALUE_DIGEST_KEY,
	VALUE_ADDRESSES,
	VALUE_LISTEN,
	VALUE_KEYS,
	VALUE_VOTES,
	VALUE_CPUS,
	VALUE_WITNESS_TYPE,
	VALUE_WITNESS_ID,
	VALUE_URLS,
	VALUE_LOGIN,
	VALUE_NODES,
	VALUE_RESOURCES,
	VALUE_FAILBACK,
	VALUE_HOURS,
	VALUE_FAILOVERS,
	VALUE_FENCES,
	VALUE_TYPE,
	VALUE_RESTART,
	VALUE_NEEDS,
	VALUE_PROBE,
	VALUE_NETWORKS,
	VALUE_INTERFACE,
	VALUE_INTERFACES,
	VALUE_ENVIRONMENT,
	VALUE_SIGNAL,
	VALUE_OCF_AGENT,
	VALUE_PARAMETER,
	VALUE_UNIT,
	VALUE_ROUTE,
	VALUE_RULE,
	VALUE_START_PARAMETERS,
	VALUE_HOST,
	VALUE_SPN,
	VALUE_TARGET,
	VALUE_SERVER,
	VALUE_AGENT,
	VALUE_DRIVER,
	VALUE_OWNED_ROLE,
	VALUE_COMPARE,
	VALUE_REGISTRY,
	VALUE_CERTIFICATE,
	VALUE_WINDOWS_SERVICE,
};
enum { VALUES = VALUE_WINDOWS_SERVICE + 1 };

/* Presets of `timing`. A preset is to [cluster] what the type is to a resource or a witness: its
 * variant, which decides defaults. */
enum timing_preset { TIMING_LAN, TIMING_FAST, TIMING_ULTRA, TIMING_WAN };
enum { PRESETS = TIMING_WAN + 1 };
static_assert((int)WITNESS_TYPES <= (int)PRESETS, "a row has a default for each variant");

struct row {
	const char *key;
	unsigned sections; /* set of section_kind */
	enum value_kind value;
	/* Not for typed rows, see resource_type.h. For a witness, only if it is a host. */
	bool required;
	size_t offset; /* in struct config, for the first section of its kind */
	size_t stride; /* to the field of the next section */
	/* By preset; NULL is the same as the first. The first NULL: no default. Spell them as they
	 * are printed: a digest omits a value that equals its default. */
	const char *defaults[PRESETS];
	const char *const *words; /* of a choice, ending in NULL */
	const char *otherwise;    /* describes its absence, if it has no default */
	const char *low, *high;   /* bounds, as the file would write them */
	const char *help;
};

/* The rows, in the order in which they are printed. */
enum { ROWS_MAX = 192 };
size_t schema_count(void);
const struct row *schema_row(size_t index);
size_t row_index(const struct row *row);
/* Iterates over the rows of one kind of section: NULL before the first and after the last. */
const struct row *row_next(enum section_kind kind, const struct row *row);

/* The names of sections, presets and other choices. */
const char *section_word(enum section_kind kind);
const char *preset_word(enum timing_preset preset);
const char *use_word(enum config_use use);
const char *escalate_word(enum config_escalate escalate);
const char *witness_type_word(enum witness_type type);

static inline bool row_is_in(const struct row *row, enum section_kind kind)
{
	return (row->sections >> kind & 1) != 0;
}

/* Whether only some resource types have it. */
bool row_is_typed(const struct row *row);
bool row_has_type(const struct row *row, enum resource_type type);
bool row_is_required(const struct row *row, unsigned variant);
/* NULL: none. May be TYPE_ADVISED or TYPE_OF_UNIT. */
const char *row_default(const struct row *row, unsigned variant);
/* NULL if `kind` has no such key. */
const struct row *row_find(enum section_kind kind, const char *key);
/* The part of `key` that the file chooses, such as "device" in "param.device"; NULL if the row has
 * none. */
const char *row_free_part(const struct row *row, const char *key);
