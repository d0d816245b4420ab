/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Translates the configurations of keepalived on some hosts into one for failoverd, with a comment
 * for each decision, "<...>" for what the source does not say, and a remark for everything that has
 * no equivalent. Does no I/O.
 */
#pragma once

#include <stdlib.h>

#include "daemon/tools/import/keepalived/parser.h"
#include "daemon/tools/import/sheet.h"
#include "proto/base/error.h"

enum { INSTANCES_MAX = 128 };

/* keepalived.conf(5) of one host, or of several with lines of their own (@host). */
struct keepalived_source {
	const char *path;     /* for people */
	const char *included; /* files whose lines are in the text, with commas; "": none */
	const char *text;     /* NUL-terminated, with its includes expanded */
};

struct keepalived_host {
	const char *name;                 /* in the configuration */
	char address[ADDRESS_TEXT_BYTES]; /* "": not known */
	struct tree tree;                 /* owned; empty if the host's file is missing */
};

/* A virtual router: what the vrrp_instance of each host describes. */
struct keepalived_instance {
	const struct block *on[MEMBERS_MAX]; /* by host; NULL: it has none */
	bool is_written;
};

struct keepalived {
	struct sheet sheet;
	unsigned host_count;
	struct keepalived_host hosts[MEMBERS_MAX];
	unsigned instance_count;
	struct keepalived_instance instances[INSTANCES_MAX];
	struct names members, role_names, resources;
	unsigned address_count;
	struct address addresses[CONFIG_RESOURCES_MAX]; /* of all roles */
	unsigned local_count, probe_count;              /* both are limited in a configuration */
};

/* Fills *import, which must be zeroed. CODE_INVALID: a source cannot be parsed. CODE_TOO_LARGE: the
 * result exceeds the size of a configuration. */
enum code keepalived_import(struct keepalived *import, const struct keepalived_source *sources,
                            unsigned count, struct error *error);
void keepalived_free(struct keepalived *import);

void keepalived_roles(struct keepalived *import);

/* The lines of an instance on the first host that has it, or on this one; NULL: none. */
static inline const struct block *keepalived_on(const struct keepalived_instance *instance,
                                                unsigned host)
{
	return instance->on[host] != NULL ? instance->on[host]->inner : NULL;
}

static inline const struct block *keepalived_first(const struct keepalived_instance *instance)
{
	unsigned host = 0;
	while (instance->on[host] == NULL)
		host++;
	return instance->on[host]->inner;
}

/* Parses a number; returns `otherwise` if it is invalid or out of range. */
static inline double keepalived_number(const char *word, double low, double high, double otherwise)
{
	char *end;
	const double number = strtod(word, &end);
	return end != word && *end == '\0' && number >= low && number <= high ? number : otherwise;
}
