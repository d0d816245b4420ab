/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Translates a Windows cluster into a configuration for failoverd, with a comment for each
 * decision, "<...>" for what the source does not say, and a remark for everything that has no
 * equivalent. Does no I/O.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "config/text.h"
#include "daemon/tools/import/sheet.h"
#include "daemon/tools/import/wsfc/cluster.h"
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
	unsigned kept_count;
	const char *kept[NAMES_MAX]; /* services that a remaining resource depends on */
	unsigned port_count;
	uint16_t ports[NAMES_MAX]; /* of the health ports so far */
	unsigned role_count;
	struct import_role roles[ROLES_MAX];
	struct names members, role_names, resources, matches;
};

/* Fills *import, which must be zeroed but for sheet.digest_key. CODE_TOO_LARGE: the result exceeds
 * the size of a configuration. */
enum code import_wsfc(struct import *import, const struct wsfc *wsfc, struct error *error);

/* Writes the sections of the cluster and its members. */
void import_members(struct import *import);
void import_group(struct import *import, const struct wsfc_object *group);

/* The interface of a node in a network, or NULL. */
const struct wsfc_object *import_interface(const struct import *import,
                                           const struct import_node *node, const char *network);

/* --- types of resources */

enum fate {
	FATE_ADDRESS, /* becomes type vip */
	FATE_NAME,    /* a record in the DNS */
	FATE_SERVICE, /* becomes type service */
	FATE_PROCESS, /* becomes type process */
	FATE_STAYS,   /* runs only in a Windows cluster: its role is followed */
	FATE_WITNESS, /* has its section already */
	FATE_REMARK,  /* has no equivalent */
};

struct kind {
	const char *type; /* as Get-ClusterResource calls it */
	enum fate fate;
	const char *instead; /* what to do */
};

/* Never NULL: an unknown type is taken for a third party's. */
const struct kind *kind_of(const struct wsfc_object *resource);

/* Splits a command line as the C runtime of Windows does. Returns false if it is empty or too
 * long. */
bool command_line_read(const char *text, struct command *command);

/* --- a role under construction: the resources of a group, in start order */

enum { ROLE_PARTS_MAX = 64 /* of a group; a role has fewer */ };

struct part {
	const struct wsfc_object *source;
	const struct kind *kind;
	const char *name; /* in the configuration; NULL: it is not there */
	const char *port; /* the resource for its ProbePort; NULL: none */
	bool is_written;  /* by another role */
	bool is_seen;     /* while they are put in order */
	bool is_kept;     /* it remains in the Windows cluster */
};

struct wsfc_role {
	const struct wsfc_object *group;
	const char *name;
	bool is_beside;     /* a part of it stays in the Windows cluster, and the role follows it */
	const char *follow; /* the resource by which it does so */
	unsigned node_count;
	const struct import_node *nodes[MEMBERS_MAX]; /* best first */
	unsigned part_count, left_out;
	struct part parts[ROLE_PARTS_MAX];
};

/* Whether each of its nodes can have the address. */
bool role_reaches(const struct import *import, const struct wsfc_role *role,
                  const struct part *part);

/* The section of one resource, with remarks on what is lost. */
void part_write(struct import *import, const struct wsfc_role *role, const struct part *part);
/* The ProbePort of an address; 0: it has none. */
double part_probe_port(const struct part *part);
/* The section of the resource for it. */
void part_write_port(struct import *import, const struct wsfc_role *role, const struct part *part);
/* The section of the resource by which the role follows its group. */
void follow_write(struct import *import, const struct wsfc_role *role);
/* A [match] for each registry checkpoint of an imported part, and a remark for each checkpoint. */
void checkpoints_write(struct import *import, const struct wsfc_role *role,
                       const struct part *part);
/* Only a remark: what to do instead. */
void part_remark(struct import *import, const struct wsfc_role *role, const struct part *part);
/* Offers the key `spn`, if the role had a name. */
void role_write_spn(struct import *import, const struct wsfc_role *role);

/* --- removal.c */

/* Whether this '[' of a dependency expression begins its name, which may contain brackets. */
bool part_is_named_at(const struct part *part, const char *bracket);
/* Keeps from the import what the remaining parts depend on, also those of groups seen before.
 * Sets is_beside. */
void removal_find_staying(struct import *import, struct wsfc_role *role);
/* Writes the commands that take the imported parts out of the Windows cluster. */
void removal_write(struct sheet *sheet, const struct wsfc_role *role);
/* Formats a literal string of PowerShell. False: a cmdlet might take it for something else. */
bool powershell_quote(const char *name, struct text *out);
