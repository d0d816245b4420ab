/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster of Windows Server Failover Clustering (WSFC) as its cmdlets describe it: objects with
 * settings, all of them text.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

struct cJSON;

struct wsfc_setting {
	const char *name;
	const char
	    *text; /* numbers in decimal; yes and no as 1 and 0; the items of a list, one a line */
	struct cJSON *source; /* of the text; of a checkpoint: of the name */
	struct wsfc_setting *next;
};

/* A node, network, interface, group or resource. */
struct wsfc_object {
	const char *name;
	const char *group;                /* of a resource */
	struct wsfc_setting *settings;    /* of Get-ClusterNode, Get-ClusterGroup and so on */
	struct wsfc_setting *parameters;  /* of a resource, from Get-ClusterParameter */
	const char *owners;               /* names of nodes; NULL: unknown */
	const char *needs;                /* of a resource: "([A]) and ([B])" */
	struct wsfc_setting *checkpoints; /* of a resource: what Windows copies from node to node */
	struct cJSON *owners_source, *needs_source;
	struct wsfc_object *next;
};

struct wsfc {
	struct wsfc_object cluster;
	struct wsfc_setting *quorum;
	struct wsfc_object *nodes, *networks, *interfaces, *groups, *resources;
	unsigned lost;      /* values that were exported as a type name only */
	unsigned rest_line; /* of text behind the JSON; 0: there is none */
	struct cJSON *json; /* owned */
	char *memory;       /* owned: all of the above */
};

/* The text of a setting; "" if there is none of this name. Letter case does not matter. */
const char *wsfc_text(const struct wsfc_setting *settings, const char *name);

/* Parses a number, or returns its index in `words`: enumerations are numbers or names, depending on
 * the version of PowerShell. `words` ends with NULL and may be NULL. Returns `otherwise` if it is
 * neither. */
double wsfc_number(const struct wsfc_setting *settings, const char *name, const char *const *words,
                   double otherwise);

/* Marks a setting as used, if there is one of this name; see unused.h. */
void wsfc_use(const struct wsfc_setting *settings, const char *name);
/* The same for the source of a text; NULL is accepted. With `objects`, only for the items that name
 * one of them. */
void wsfc_use_source(struct cJSON *source, const struct wsfc_object *objects);

/* The object of this name in a list; NULL: there is none. */
const struct wsfc_object *wsfc_find(const struct wsfc_object *list, const char *name);

/* Whether a list of names contains this one. In a truncated list, blanks separate them. */
bool wsfc_lists(const char *names, const char *name);

/* --- encoding */

/* The size that `out` needs for `length` bytes of input. */
size_t encoding_room(size_t length);

/* Converts UTF-16LE, which `>` of Windows PowerShell 5.1 writes, to UTF-8, and drops a byte order
 * mark. Other input is copied. A lone surrogate becomes '?'. Returns the length of `out`. */
size_t encoding_to_utf8(const uint8_t *bytes, size_t length, char *out);

/* --- the export: a JSON object with a member for each cmdlet, from ConvertTo-Json */

/* A cluster with 100 resources has about 300 KiB, and twice that in UTF-16. */
enum {
	WSFC_FILE_BYTES = 4 * 1024 * 1024,
	WSFC_OBJECTS_MAX = 2000, /* of one kind: each is looked up among the others */
};

/* Parses at most WSFC_FILE_BYTES of UTF-8 or UTF-16. On CODE_OK, free *wsfc. Values that were lost
 * because -Depth was too small are counted in wsfc->lost. */
enum code wsfc_read(const uint8_t *bytes, size_t length, struct wsfc *wsfc, struct error *error);
void wsfc_free(struct wsfc *wsfc);
