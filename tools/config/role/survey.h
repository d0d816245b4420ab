/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What one member knows about a new role: whether its file can be replaced and, on a node of the
 * role, the service, the interface, the address and the DNS name. Changes nothing.
 */
#pragma once

#include <cjson/cJSON.h>

#include "config/config.h"
#include "daemon/main/options.h"
#include "tools/config/role/sections.h"
#include "tools/role_question_types.h"
#include "tools/role_survey_types.h"

/*
 * Surveys this member for a new role. The question has "is_node", "unit", "address", "dns_name"
 * ("" for none) and "dns_server" (where a resource will register the DNS name; "" for nowhere).
 * The answer, which the caller deletes, has:
 *
 *   "file"        the digest of this member's file
 *   "is_in_use"   this member's daemon uses the file
 *   "problems"    sentences; each one prevents the role
 *   "runs"        the service runs on this member
 *
 * and on a node, as far as they are known:
 *
 *   "unit", "interface", "prefix"
 *   "taken"       a sentence, if some host has the address now
 *   "changes"     what handing the service over changes, a sentence each
 *   "probes"      the words of tcp probes for the service; see ports.h
 *   "probes_are"  "found" for the running service, or "saved" by an interrupted command
 *   "notes"       sentences about the ports that get no probe
 *   "needs_fix"   the host would start the service itself
 *
 * `saved_probes` is a list as for --probe, or nullptr if none is saved.
 * Blocks for some seconds. Threads may remain, so the process has to exit afterwards.
 */
cJSON *survey_member(const struct options *options, const struct role_question *question,
                     const char *saved_probes);

/* Sets the role's probes from the answers of the members: to what an interrupted command has saved,
 * or else to those that every running instance of the service passes. */
void survey_choose_probes(struct new_role *role, struct role_survey *const *surveys,
                          unsigned count);

struct found_service {
	/* the service's real name, even if it was given by an alias or a title */
	char unit[CONFIG_UNIT_BYTES];
	bool runs;
};
/* Looks up a service in this host's service manager. Returns CODE_NOT_FOUND if there is none. */
enum code survey_service(const char *unit, struct found_service *found, struct error *error);
