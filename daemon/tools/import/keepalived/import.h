/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Translates the configurations of keepalived on some hosts into one for failoverd, with a comment
 * for each decision, "<...>" for what the source does not say, and a report of every word that
 * it does not use, or that means something else here. Does no I/O.
 */
#pragma once

#include "config/text.h"
#include "daemon/tools/import/keepalived/parser.h"
#include "daemon/tools/import/sheet.h"
#include "proto/base/error.h"

enum { INSTANCES_MAX = 128 };

/* From this line of the text on, the lines are those of another file. */
struct keepalived_origin {
	unsigned from; /* from 0 */
	unsigned line; /* there, from 1 */
	const char *path;
};

/* keepalived.conf(5) of one host, or of several with lines of their own (@host). */
struct keepalived_source {
	const char *path; /* for people */
	const char *text; /* NUL-terminated, with its includes expanded */
	unsigned origin_count;
	const struct keepalived_origin *origins; /* in order */
};

struct keepalived_host {
	const char *name;                 /* in the configuration */
	char id[NAME_BYTES];              /* after '@', or "" */
	char address[ADDRESS_TEXT_BYTES]; /* "": not known */
	unsigned source;
	bool is_broken;   /* its tree could not be read */
	struct tree tree; /* owned; without a root if the host's file is missing */
};

/* A virtual router: what the vrrp_instance of each host describes. A host whose file is missing has
 * that of the first. */
struct keepalived_instance {
	struct block *first;
	struct block *on[MEMBERS_MAX]; /* by host; NULL: it has none */
	bool is_written;
};

struct keepalived {
	struct sheet sheet;
	unsigned source_count;
	const struct keepalived_source *sources; /* borrowed */
	uint8_t *uses[MEMBERS_MAX];              /* owned; of the lines of each source */
	unsigned host_count;
	struct keepalived_host hosts[MEMBERS_MAX];
	unsigned instance_count;
	struct keepalived_instance instances[INSTANCES_MAX];
	struct names members, role_names, resources;
	unsigned address_count;
	struct address addresses[CONFIG_RESOURCES_MAX]; /* of all roles */
	unsigned slot_count, local_count;               /* both are limited in a configuration */
	const char *notify_user; /* of all notify scripts; "": they differ; NULL: there are none */
	bool has_checks;
};

/* Parses the sources into *import, which must be zeroed. CODE_INVALID: one cannot be parsed. */
enum code keepalived_read(struct keepalived *import, const struct keepalived_source *sources,
                          unsigned count, struct error *error);
/* Then fills the sheet. CODE_TOO_LARGE: the result exceeds the size of a configuration. */
enum code keepalived_translate(struct keepalived *import, struct error *error);
void keepalived_free(struct keepalived *import);

/* The steps of the translation. */
void keepalived_find_notify_user(struct keepalived *import);
enum code keepalived_roles(struct keepalived *import, struct error *error);
enum code keepalived_report(struct keepalived *import, struct error *error);
/* Appends "FILE:LINE" for a line of the text to row->bytes. */
void keepalived_place(const struct keepalived_source *source, unsigned line, struct text *row);

/* The line of global_defs that counts for this keyword; NULL: there is none. */
static inline struct block *keepalived_global(const struct block *root, const char *keyword)
{
	struct block *found = NULL;
	for (struct block *at = NULL; (at = block_item(root, "global_defs", at)) != NULL;)
		found = block_has(at, 0, keyword) ? at : found;
	return found;
}
