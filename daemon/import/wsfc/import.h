/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A configuration for failoverd that does what a Windows cluster did: a comment for each decision,
 * "<...>" for what the source cannot tell, and a remark for everything that has no equivalent.
 * Knows neither files nor JSON.
 */
#pragma once

#include "daemon/import/names.h"
#include "daemon/import/sheet.h"
#include "daemon/import/wsfc/wsfc.h"
#include "proto/base/error.h"

struct import_node {
	const struct wsfc_object *source;
	const char *name; /* in the configuration */
};

/* A service of which a host runs only one copy: several roles may need it. */
struct import_service {
	const char *service, *resource;
};

struct import_role {
	const struct wsfc_object *group;
	const char *name;
};

struct import {
	const struct wsfc *wsfc;
	struct sheet sheet;
	unsigned node_count;
	struct import_node nodes[MEMBERS_MAX];
	unsigned service_count;
	struct import_service services[NAMES_MAX];
	unsigned role_count;
	struct import_role roles[ROLES_MAX];
	struct names members, role_names, resources;
};

/* Fills *import, which has to be all zero. CODE_TOO_LARGE: it would be larger than a configuration
 * may be. */
enum code import_wsfc(struct import *import, const struct wsfc *wsfc, struct error *error);

/* Its parts: sections for the cluster and its members, and for one group and its resources. */
void import_members(struct import *import);
void import_group(struct import *import, const struct wsfc_object *group);

/* Whether a node has an interface in a network; true if the source does not tell. */
bool import_reaches(const struct import *import, const struct import_node *node,
                    const char *network);
