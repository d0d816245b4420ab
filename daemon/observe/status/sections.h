/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the status document says of the resources on this node.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/setup.h"
#include "proto/member.h"
#include "proto/state/margin.h"

struct status_sources;

enum { SENTENCE_BYTES = 512, SECOND_NS = 1000000000 };

/* --- status_verdict:
 * The sentences of the status document: how bad each is, and in which order they are shown. The
 * sections of the document add them in any order.
 */

/* Arrays of sentences. */
struct status_verdict {
	/* A member that is away or holds back. No fault of the cluster by itself: it is shown above
	 * its consequences, or else above the outages, or else as a warning. */
	cJSON *causes;
	cJSON *consequences; /* not healthy: there is no quorum, or a role lacks an owner */
	cJSON *problems;     /* not healthy, for a reason that the sentence names */
	cJSON *outages;      /* degraded: one more failure would be an outage */
	cJSON *risks;        /* degraded for another reason */
	cJSON *warnings;     /* everything else that an operator should know */
};

/* Adds the members of the verdict to `document`, without their values. The lists are valid until
 * status_verdict_close, which must follow. */
struct status_verdict status_verdict_open(cJSON *document);
/* Sorts the sentences into the document, and sets what follows from them. */
void status_verdict_close(const struct status_verdict *verdict, cJSON *document);

/* The list for a fault that degrades the cluster and may also be why a role is down. Only after
 * the consequences have been added. */
cJSON *status_verdict_faults(const struct status_verdict *verdict);

/* --- status_voters:
 * The part of the status document about who votes, and how that changes.
 */

/* Adds "generation" to the document, and sentences to the verdict. */
void status_voters(cJSON *to, const struct status_verdict *verdict, const struct member *member,
                   struct instant now);

/* --- status_witness:
 * What the status document says of the store of a passive witness.
 */

/* Adds "witness" to the object of a member: null unless it is a passive one. */
void status_witness(cJSON *member, cJSON *causes, const struct status_sources *from, uint8_t index,
                    struct instant now);
/* Adds a sentence to the list if a passive witness has no vote: what brings it back. */
void status_witness_no_vote(cJSON *list, const struct status_sources *from, struct instant now);

/* --- status_fence:
 * What this daemon does, and last did, about switching a member off, for the status document.
 */

struct status_sources;

/* Adds "fencing" to the member's object. */
void status_fence(cJSON *member, cJSON *warnings, const struct status_sources *from, uint8_t index,
                  struct instant now);

/* --- status_strays:
 * Strays in the status document: one that runs is a problem, one that was stopped a warning.
 */

/* Adds "strays" to the object of `member`, which may be this one, and a sentence for each. */
void status_strays(cJSON *to, const struct status_verdict *verdict,
                   const struct status_sources *from, uint8_t member, struct instant now);

struct status_sources;

/* Adds "resources" to the document, unless it is the overview, and to `warnings` what an operator
 * should know of them. */
void status_resources(cJSON *to, cJSON *warnings, const struct status_sources *from,
                      struct instant now);
/* Adds "detail" to the object of this node in a role, an index of the configuration: why it is not
 * ready, how the role failed here, or who uses its address. */
void status_own_detail(cJSON *to, const struct status_sources *from, uint8_t role);
/* Adds "resources" to the object of a role, an index of the configuration: those of its owner, as
 * far as this member knows. */
void status_owned(cJSON *to, const struct status_sources *from, uint8_t role, uint8_t owner,
                  struct instant now);

struct role_view;
struct status_verdict;
/* The word for the phase of a role on its owner: "up" only while its critical resources run. */
const char *status_phase(const struct status_sources *from, const struct role_view *view,
                         struct instant now);
/* For a role of the configuration that has come up on its owner: adds a problem if a critical
 * resource is not up now, and a risk for another that has failed there. */
void status_missing(const struct status_verdict *verdict, const struct status_sources *from,
                    const struct role_view *view, struct instant now);

struct resource_heard;
/* A resource of the configuration as its owner last reported it, or as it is if this node is the
 * owner; then without the note. False: not known. */
bool status_look_at(const struct status_sources *from, uint8_t resource, uint8_t owner,
                    struct instant now, struct resource_heard *seen);

/* --- status_maintenance:
 * Maintenance in the status document, on every member.
 */

struct role_view;
struct status_sources;

/* Adds `maintenance_ms` to the object of a role, and a risk for each maintenance in it. */
void status_maintenance(cJSON *to, cJSON *risks, cJSON *problems, const struct status_sources *from,
                        const struct role_view *view, struct instant now);

/* --- status_nodes:
 * What the status document says of the nodes that a role lists.
 */

struct role_view;
struct status_sources;

/* Adds "nodes" to the object of a role: whether each is ready, and why not. */
void status_nodes(cJSON *to, const struct status_sources *from, const struct role_view *view,
                  struct instant now);
/* Adds a sentence for each standby that lacks something. That matters even while another is ready:
 * a replica, for one, may need its peers to take over. */
void status_nodes_risks(cJSON *risks, const struct status_sources *from,
                        const struct role_view *view, struct instant now);

/* --- status_role:
 * What the status document says of the roles: who owns each, who could, and what is wrong with it.
 * Knows no resources.
 */

struct status_sources;

/* Adds "roles" to the document. A wanted role that is not up is a problem, one that is up and could
 * not be taken over is a risk. */
void status_roles(cJSON *json, const struct status_verdict *verdict,
                  const struct status_sources *from, struct instant now);

/* --- status_match:
 * What the status document says of things that should be the same on all nodes, of wall clocks and
 * of versions.
 */

/* Adds "matches" to the document. What does not agree is a risk: the takeover may not work. */
void status_matches(cJSON *json, const struct status_verdict *verdict,
                    const struct status_sources *from, struct instant now);
/* Adds "version" and "clock_off_ms" to the object of a member. */
void status_member_host(cJSON *json, const struct status_sources *from, uint8_t member,
                        struct instant now);

/* --- status_timing:
 * What the status document says of time: the leases as configured, and how long they have to be
 * here.
 */

void status_timing(cJSON *json, const struct timing *timing, const struct margin *margin);

/* --- status_journal:
 * What this member did and decided last, as a part of the status document.
 */

struct journal;

/* "journal": the latest first. */
void status_journal(cJSON *json, const struct journal *journal);

/* --- status_host:
 * What the status document says of this host and this process: guard, watchdog, pauses, conflicts,
 * disk, log, strangers. Knows no roles.
 */

struct status_sources;
struct status_verdict;

void status_host(cJSON *json, const struct status_verdict *verdict,
                 const struct status_sources *from, struct instant now);
