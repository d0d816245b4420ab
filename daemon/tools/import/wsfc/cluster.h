/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster of Windows Server Failover Clustering (WSFC) as its cmdlets describe it: objects with
 * settings, all of them text. Knows neither JSON nor what failoverd makes of it.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

struct wsfc_setting {
	const char *name;
	const char
	    *text; /* numbers in decimal; yes and no as 1 and 0; the items of a list, one a line */
	struct wsfc_setting *next;
};

/* A node, network, interface, group or resource. */
struct wsfc_object {
	const char *name;
	const char *group;                /* of a resource */
	struct wsfc_setting *settings;    /* of Get-ClusterNode, Get-ClusterGroup and so on */
	struct wsfc_setting *parameters;  /* of a resource, from Get-ClusterParameter */
	const char *owners;               /* names of nodes; NULL: the source does not tell */
	const char *needs;                /* of a resource: "([A]) and ([B])" */
	struct wsfc_setting *checkpoints; /* of a resource: what Windows copies from node to node */
	struct wsfc_object *next;
};

struct wsfc {
	struct wsfc_object cluster;
	struct wsfc_setting *quorum;
	struct wsfc_object *nodes, *networks, *interfaces, *groups, *resources;
	unsigned lost; /* values of which the source has only the name of their type */
	char *memory;  /* owned: all of the above */
};

/* The text of a setting; "" if there is none of this name. Letter case does not matter. */
const char *wsfc_text(const struct wsfc_setting *settings, const char *name);

/* The number, or what `words` has for it: enumerations are numbers or names, as the version of
 * PowerShell has it. `words` ends with NULL and may be NULL. `otherwise` if it is neither. */
double wsfc_number(const struct wsfc_setting *settings, const char *name, const char *const *words,
                   double otherwise);

/* The object of this name in a list; NULL: there is none. */
const struct wsfc_object *wsfc_find(const struct wsfc_object *list, const char *name);

/* Whether a list of names has this one. A list that was cut off has blanks between them. */
bool wsfc_lists(const char *names, const char *name);

/* --- encoding:
 * What programs of Windows write as text, as UTF-8. Knows nothing of the text.
 */

/* Of `length` bytes, how many `out` must have room for. */
size_t encoding_room(size_t length);

/*
 * UTF-16 in little endian becomes UTF-8, and a byte order mark goes: `>` of Windows PowerShell 5.1
 * writes both. Everything else is copied. A half of a surrogate pair becomes '?'. Returns how many
 * bytes `out` has then.
 */
size_t encoding_to_utf8(const uint8_t *bytes, size_t length, char *out);

/* --- read:
 * What ConvertTo-Json of PowerShell makes of the cmdlets' objects, read as struct wsfc: an object
 * whose members have the names of the cmdlets. Decides nothing.
 */

/* A cluster with 100 resources has about 300 KiB, and twice that in UTF-16. */
enum {
	WSFC_FILE_BYTES = 4 * 1024 * 1024,
	WSFC_OBJECTS_MAX = 2000, /* of one kind: each is looked up among the others */
};

/*
 * Reads at most WSFC_FILE_BYTES, in UTF-8 or UTF-16. On CODE_OK, *wsfc has to be freed. The shapes
 * that one value has in different versions, and where -Depth was too small, are all understood, but
 * for what is not there any more: that is counted in wsfc->lost.
 */
enum code wsfc_read(const uint8_t *bytes, size_t length, struct wsfc *wsfc, struct error *error);
void wsfc_free(struct wsfc *wsfc);
