/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Translates between the resources of the configuration and their postings in the bulletin. An
 * owner posts the state of its resources, and every member its strays and what runs everywhere, so
 * that any member can show them. No rule reads them.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/peers/bulletin.h"
#include "daemon/resource/engine/runner.h"

/* The last report that was received about a resource. */
struct resource_heard {
	struct instant at;
	struct resource_report report;
};

/* The arrays have an element for each resource of the configuration. */
struct resource_reports {
	const struct config *config; /* borrowed */
	struct bulletin *bulletin;   /* borrowed */
	struct topic topics[CONFIG_RESOURCES_MAX];
	uint8_t role_of[CONFIG_RESOURCES_MAX]; /* ROLES_MAX if the resource has no role */
	bool is_here[CONFIG_RESOURCES_MAX];    /* the resource runs everywhere, and so here */
	uint8_t next;                          /* the resource that is examined next */
};

void resource_reports_open(struct resource_reports *reports, const struct config *config,
                           struct bulletin *bulletin);

/* Access to the resources of this host; see runner_view. */
struct resource_source {
	void (*recheck)(const void *context, uint8_t resource, struct resource_view *view);
	/* Fills in *view for a resource that is or recently was a stray. Otherwise returns false
	 * and leaves *view untouched. */
	bool (*find_stray)(const void *context, uint8_t resource, struct resource_view *view);
	const void *context;
};

/* Examines the next few resources, and posts the strays and those of the roles that this host
 * claims. Call it for each page. */
void resource_reports_post(struct resource_reports *reports, struct resource_source source,
                           const struct leases *leases, struct instant now);

/* Returns the member's recent report of the resource, which is an index in the configuration, or a
 * null pointer if there is none or it reports a stray. It is borrowed like any posting. */
const struct posting_heard *resource_reports_find(const struct resource_reports *reports,
                                                  uint8_t resource, uint8_t member,
                                                  struct instant now);
/* Returns the member's recent report if it says that the resource is or was a stray there, or else
 * a null pointer. The report is borrowed until the next page is heard. */
const struct resource_report *resource_reports_stray(const struct resource_reports *reports,
                                                     uint8_t resource, uint8_t member,
                                                     struct instant now);
/* Returns the subset of `roles`, one bit each, for which the member last reported a critical
 * resource as failed or stopped by hand. */
uint64_t resource_reports_interrupted(const struct resource_reports *reports, uint64_t roles,
                                      uint8_t member, struct instant now);
/* Returns the seconds since the view's state began, or UINT32_MAX if that is unknown. */
uint32_t resource_reports_seconds(const struct resource_view *view, struct instant now);
