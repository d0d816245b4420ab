/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A configuration for failoverd that does what keepalived did on some hosts: a comment for each
 * decision, "<...>" for what the source cannot tell, and a remark for everything that has no
 * equivalent. Knows no files.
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
	const char *text;     /* ends with a zero; what it includes stands in it */
};

struct keepalived_host {
	const char *name;                 /* in the configuration */
	char address[ADDRESS_TEXT_BYTES]; /* "": not known */
	struct tree tree;                 /* owned; empty: there is no file of it */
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
	unsigned local_count, probe_count; /* of which a configuration has a limited number */
};

/* Fills *import, which has to be all zero. CODE_INVALID: a source cannot be read, and the text says
 * why. CODE_TOO_LARGE: it would be larger than a configuration may be. */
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

/* The word as a number; `otherwise` if it is none, or out of the limits. */
static inline double keepalived_number(const char *word, double low, double high, double otherwise)
{
	char *end;
	const double number = strtod(word, &end);
	return end != word && *end == '\0' && number >= low && number <= high ? number : otherwise;
}
