/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resource reports in heartbeats: an owner sends the state of its resources, and every member its
 * strays and what runs everywhere, so that any member can show them. No rule reads them. They fill
 * the free space of pages, changed resources first and each at least once a second; when pages are
 * full, only the reports are late.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "config/everywhere.h"
#include "daemon/enforce/layer.h"
#include "daemon/resource/engine/runner.h"
#include "proto/wire/heartbeat.h"

/* The last report that was sent about a resource. */
struct resource_sent {
	bool is_known;
	struct instant at;
	enum resource_state state;
	char detail[RESOURCE_DETAIL_BYTES];
	bool in_maintenance;
	char reason[RESOURCE_DETAIL_BYTES];
};

/* The last report that was received about a resource. */
struct resource_heard {
	bool is_known;
	uint8_t member;
	uint8_t resource; /* the resource's index in the configuration */
	struct instant at;
	struct resource_report report;
};

/* The most strays that are remembered for one member; any more are not named. */
enum { STRAYS_HEARD_MAX = 16 };

/* Reports have a subject for each resource, followed by one for each role, which
 * resource_news_add_faults uses. */
enum { NEWS_SUBJECTS = CONFIG_RESOURCES_MAX + ROLES_MAX };

/* Why a role cannot run on a member, or has a penalty there, as the member last reported it. */
struct unfit_heard {
	struct instant at;
	enum resource_state state;
	char why[2 * RESOURCE_DETAIL_BYTES - 1]; /* "" if the member never reported a reason */
};

struct resource_news {
	const struct config *config; /* borrowed */
	uint64_t ids[NEWS_SUBJECTS];
	uint8_t role_of[NEWS_SUBJECTS]; /* each subject's role; ROLES_MAX if it has none */
	uint8_t next;                   /* the resource that is reported next */
	struct resource_sent sent[NEWS_SUBJECTS];
	struct resource_heard heard[NEWS_SUBJECTS];
	/* Resources that run everywhere use these fields in place of `heard`. `column` is the
	 * index into `instances`, or EVERYWHERE_MAX for other resources. */
	uint8_t column[NEWS_SUBJECTS];
	bool is_here[CONFIG_RESOURCES_MAX];
	struct resource_heard instances[MEMBERS_MAX][EVERYWHERE_MAX];
	struct resource_heard strays[MEMBERS_MAX][STRAYS_HEARD_MAX];
	struct resource_sent unfit_sent[ROLES_MAX];
	struct unfit_heard unfit[ROLES_MAX][MEMBERS_MAX];
	struct resource_sent copy_sent[ROLES_MAX];
	struct unfit_heard copies[ROLES_MAX][MEMBERS_MAX];
};

/* Initializes *news, which must be zeroed. `config` is borrowed from then on. */
void resource_news_open(struct resource_news *news, const struct config *config);
/* Access to the resources of this host; see runner_view. */
struct resource_source {
	void (*recheck)(const void *context, uint8_t resource, struct resource_view *view);
	/* Fills in *view for a resource that is or recently was a stray. Otherwise returns false
	 * and leaves *view untouched. */
	bool (*find_stray)(const void *context, uint8_t resource, struct resource_view *view);
	const void *context;
};

/* Adds the due reports to a page, as far as there is room. They cover the roles that this host
 * claims, and its strays. */
void resource_news_fill_page(struct resource_news *news, struct resource_source source,
                             const struct leases *leases, struct heartbeat *page,
                             struct instant now);
/* What is wrong on the owner of a role, apart from the resources of the configuration; "" for
 * nothing. */
struct owner_faults {
	/* from runner_unstopped; other members' configurations may lack that resource */
	const char *unstopped;
	const char *unfencing; /* the text from unfencer_problem */
};
/* Adds the owner's faults for the role to the page, if they are due and there is room. */
void resource_news_add_faults(struct resource_news *news, uint8_t role, struct owner_faults faults,
                              struct heartbeat *page, struct instant now);
/* Returns the faults that the member has recently reported for the role. The texts are borrowed
 * until the next call. */
struct owner_faults resource_news_faults(const struct resource_news *news, uint8_t role,
                                         uint8_t member, struct instant now);
/* Adds to the page why the role cannot run here. Adds nothing if `why` is "". */
void resource_news_add_why(struct resource_news *news, uint8_t role, const char *why,
                           struct heartbeat *page, struct instant now);
/* Returns why the role cannot run on the member, as it recently reported, or "". The text is
 * borrowed until the next call. */
const char *resource_news_why(const struct resource_news *news, uint8_t role, uint8_t member,
                              struct instant now);
/* These send and look up the text about a role's failing ranking probes. A member reports either
 * this text or why the role cannot run, never both. */
void resource_news_add_penalty(struct resource_news *news, uint8_t role, const char *why,
                               struct heartbeat *page, struct instant now);
const char *resource_news_penalty(const struct resource_news *news, uint8_t role, uint8_t member,
                                  struct instant now);
/* These send and look up a member's copies_text for a role. */
void resource_news_add_copy(struct resource_news *news, uint8_t role, const char *text,
                            struct heartbeat *page, struct instant now);
const char *resource_news_copy(const struct resource_news *news, uint8_t role, uint8_t member,
                               struct instant now);
/* Takes the resource reports from an admitted page sent by `member`. */
void resource_news_hear(struct resource_news *news, const struct heartbeat *page, uint8_t member,
                        struct instant now);
/* Returns the subset of `roles`, one bit each, for which the member last reported a critical
 * resource as failed or stopped by hand. */
uint64_t resource_news_interrupted(const struct resource_news *news, uint64_t roles,
                                   uint8_t member);
/* Returns the member's recent report of the resource, which is an index in the configuration, or
 * NULL if there is none. The report is borrowed until the next call. */
const struct resource_heard *resource_news_find(const struct resource_news *news, uint8_t resource,
                                                uint8_t member, struct instant now);
/* Returns the member's stray at index `place`, which is below STRAYS_HEARD_MAX, or NULL if there is
 * no recent one. The report is borrowed until the next call. */
const struct resource_heard *resource_news_stray(const struct resource_news *news, uint8_t member,
                                                 uint8_t place, struct instant now);
/* Seconds since the view's state began; UINT32_MAX: unknown. */
uint32_t resource_news_seconds(const struct resource_view *view, struct instant now);
