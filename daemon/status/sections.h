/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sections of the status document, and the lists in which they collect their findings. Private
 * to this folder.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdint.h>

#include "config/print.h"
#include "proto/explain/planned.h"
#include "proto/member.h"

struct status_sources;

/* --- health.c */

/* Arrays of sentences, by severity. Sections may add to them in any order. */
struct status_health {
	/* Sentences about a member that is away or holds back, which is not a fault of the cluster
	 * by itself. They are shown above their consequences, or else above the outages, or else as
	 * warnings. */
	cJSON *causes;
	cJSON *consequences; /* not healthy: there is no quorum, or a role lacks an owner */
	cJSON *giving_way;   /* not healthy: a role gives way to one with a higher priority */
	cJSON *problems;     /* not healthy, for a reason that the sentence names */
	cJSON *outages;      /* degraded: one more failure would be an outage */
	cJSON *risks;        /* degraded for another reason */
	cJSON *warnings;     /* everything else that an operator should know */
	cJSON *planned;      /* copies of the sentences that are caused only by planned work */
};

/* Adds the keys of the summary to `document`. The lists are valid until health_close, which must
 * follow. */
struct status_health health_open(cJSON *document);
/* Sorts the sentences into the document and sets the summary. */
void health_close(const struct status_health *health, cJSON *document);
/* Returns the list for a fault that degrades the cluster and may also be why a role is down. Call
 * it only after the consequences have been added. */
cJSON *health_faults(const struct status_health *health);

/* Marks the sentences of one of the lists as planned, from the one at index `first` on. */
void health_plan(const struct status_health *health, const cJSON *list, int first);

struct health_span {
	char text[SPAN_TEXT_BYTES];
};
/* Formats the next whole second above `span`, so that a sentence never says "0s". */
struct health_span health_seconds(struct span span);

/* --- voters.c: adds "generation" */

void status_voters(cJSON *to, const struct status_health *health, const struct member *member,
                   struct instant now);

/* --- members.c */

/* Adds "members" to the status document. */
void status_members(cJSON *to, const struct status_health *health,
                    const struct status_sources *from, struct instant now);
/* Reports members with a failing disk, witness or guard. Call it after status_roles. */
void status_member_faults(const struct status_health *health, const struct status_sources *from,
                          struct instant now);

/* --- roles.c */

/* Adds "roles". A wanted role that is not up is a problem; one that is up but could not be taken
 * over is a risk. */
void status_roles(cJSON *json, const struct status_health *health,
                  const struct status_sources *from, struct instant now);

/* --- resources.c; `role` is an index of the configuration */

/* Adds the "resources" of this node, except to the overview, and their warnings. */
void status_resources(cJSON *to, cJSON *warnings, const struct status_sources *from,
                      struct instant now);
/* Adds "detail" to the object of this node in a role: why it is not ready, how the role failed
 * here, or who uses its address. */
void status_own_detail(cJSON *to, const struct status_sources *from, uint8_t role);
/* Adds "resources" to the object of a role: those of its owner, as far as they are known here. */
void status_owned(cJSON *to, const struct status_sources *from, uint8_t role, uint8_t owner,
                  struct instant now);
/* Adds "instances" to the object of a role that has resources which run everywhere, with an entry
 * for each such resource on each node. */
void status_instances(cJSON *to, const struct status_sources *from, const struct role_view *view,
                      struct instant now);
/* Reports the resources that run everywhere but are not up on a standby, or do not stop. The role
 * must be in the configuration. */
void status_missing_instances(cJSON *risks, const struct status_sources *from,
                              const struct role_view *view, struct instant now);
/* Returns the phase of a role on its owner, which is "up" only while its critical resources run. */
const char *status_phase(const struct status_sources *from, const struct role_view *view,
                         struct instant now);
/* Returns the planned work that is the only reason why the role is not yet up, or not yet down. */
enum planned_work status_planned(const struct status_sources *from, const struct role_view *view,
                                 struct instant now);
/* Adds "addresses" and "names" to the object of a role. */
void status_addresses(cJSON *to, const struct config *config, uint8_t role);
/* For a configured role that has come up: adds a problem if a critical resource is not up now, and
 * a risk for each optional one that has failed. */
void status_missing(const struct status_health *health, const struct status_sources *from,
                    const struct role_view *view, struct instant now);
/* Adds "maintenance_ms" to the object of a role, and a risk for each maintenance in it. */
void status_maintenance(cJSON *to, const struct status_health *health,
                        const struct status_sources *from, const struct role_view *view,
                        struct instant now);

/* --- progress.c */

/* Adds "progress" to the object of a role in the status. */
void status_progress(cJSON *to, const struct status_sources *from, const struct role_view *view,
                     struct instant now);

/* --- copies.c */

/* Adds "replication" to the object of a role. */
void status_copies(cJSON *to, const struct status_sources *from, uint8_t role, struct instant now);
/* Judges a role's replicated data: writes that wait are a problem, and too few copies in sync are a
 * risk. */
void status_judge_copies(const struct status_health *health, const struct status_sources *from,
                         const struct role_view *role, struct instant now);
/* Returns the word for a node's copy. It is shown in place of the word for CONDITION_STALE, which
 * covers every copy that cannot be promoted now. */
const char *status_copy_word(const struct status_sources *from, uint8_t role, uint8_t node,
                             struct instant now);

/* --- faults.c */

/* Returns the text of one of the node's conditions for a role of the configuration, or "". */
const char *status_condition(const struct status_sources *from, uint8_t role, uint8_t node,
                             enum condition_code code, struct instant now);
/* Reports the faults that this member observes, and those that others have sent. */
void status_faults(const struct status_health *health, const struct status_sources *from,
                   struct instant now);

/* --- host.c: adds "matches", "journal", and the objects that describe this host and process */

void status_host(cJSON *json, const struct status_health *health, const struct status_sources *from,
                 struct instant now);

/* --- change.c */

/* Adds the last change of the role with this index in the setup. */
void status_change(cJSON *role, const struct status_sources *from, uint8_t index,
                   struct instant now);
