/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One group on its way to a role: its resources in the order in which they start, each with its
 * name in the configuration.
 */
#pragma once

#include "daemon/import/wsfc/import.h"
#include "daemon/import/wsfc/kind.h"

enum { ROLE_PARTS_MAX = 64 /* of a group; a role has fewer */ };

struct part {
	const struct wsfc_object *source;
	const struct kind *kind;
	const char *name; /* in the configuration; NULL: it is not there */
	bool is_written;  /* by another role */
	bool is_seen;     /* while they are put in order */
};

struct wsfc_role {
	const struct wsfc_object *group;
	const char *name;
	bool is_beside;     /* a part of it stays in the Windows cluster, and the role follows it */
	const char *follow; /* the resource by which it does, where no address tells */
	unsigned node_count;
	const struct import_node *nodes[MEMBERS_MAX]; /* best first */
	unsigned part_count, left_out;
	struct part parts[ROLE_PARTS_MAX];
};

/* The resources of a group, those first that others need. */
void role_collect(const struct wsfc *wsfc, const struct wsfc_object *group, struct wsfc_role *role);
/* Preferred owners first, without those that are no possible owners of a resource. */
void role_find_nodes(const struct import *import, struct wsfc_role *role);
/* Whether each of its nodes can have the address. */
bool role_reaches(const struct import *import, const struct wsfc_role *role,
                  const struct part *part);

/* The section of one resource, with remarks on what is lost. */
void part_write(struct import *import, const struct wsfc_role *role, const struct part *part);
/* Only a remark: what to do instead. */
void part_remark(struct import *import, const struct wsfc_role *role, const struct part *part);
