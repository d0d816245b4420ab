/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resource reports in heartbeats: an owner sends the state of its resources, and every member its
 * strays and what runs everywhere, so that any member can show them. No rule reads them. They fill
 * the free space of pages, changed resources first and each at least once a second; when pages are
 * full, only the reports are late.
 */
#pragma once

#include <stdbool.h>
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
	uint8_t resource; /* index of the configuration */
	struct instant at;
	struct resource_report report;
};

/* Of one member; any more are not named. */
enum { STRAYS_HEARD_MAX = 16 };

/* After the resources, one for each role: what resource_news_add_faults reports. */
enum { NEWS_SUBJECTS = CONFIG_RESOURCES_MAX + ROLES_MAX };

/* Why a role cannot run on a member, or has a penalty there, as that last reported it. */
struct unfit_heard {
	struct instant at;
	enum resource_state state;
	char why[2 * RESOURCE_DETAIL_BYTES - 1]; /* "": it never did */
};

struct resource_news {
	const struct config *config; /* borrowed */
	uint64_t ids[NEWS_SUBJECTS];
	uint8_t role_of[NEWS_SUBJECTS]; /* ROLES_MAX: of none */
	uint8_t next;                   /* whose turn it is to be said */
	struct resource_sent sent[NEWS_SUBJECTS];
	struct resource_heard heard[NEWS_SUBJECTS];
	/* In place of `heard`, for those that run everywhere. */
	uint8_t column[NEWS_SUBJECTS]; /* EVERYWHERE_MAX: it is none of them */
	bool is_here[CONFIG_RESOURCES_MAX];
	struct resource_heard instances[MEMBERS_MAX][EVERYWHERE_MAX];
	struct resource_heard strays[MEMBERS_MAX][STRAYS_HEARD_MAX];
	struct resource_sent unfit_sent[ROLES_MAX];
	struct unfit_heard unfit[ROLES_MAX][MEMBERS_MAX];
	struct resource_sent copy_sent[ROLES_MAX];
	struct unfit_heard copies[ROLES_MAX][MEMBERS_MAX];
};

/* *news is all zero before; `config` is borrowed from then on. */
void resource_news_open(struct resource_news *news, const struct config *config);
/* Access to the resources of this host; see runner_view. */
struct resource_source {
	void (*look)(const void *context, uint8_t resource, struct resource_view *view);
	/* False: it is no stray, nor was it recently, and *view is untouched. */
	bool (*find_stray)(const void *context, uint8_t resource, struct resource_view *view);
	const void *context;
};

/* Adds to a page what is due of roles to which this host has a claim and of its strays, as far as
 * there is room. */
void resource_news_fill_page(struct resource_news *news, struct resource_source source,
                             const struct leases *leases, struct heartbeat *page,
                             struct instant now);
/* What is wrong on the owner of a role, apart from the resources of the configuration; "" for
 * nothing. */
struct owner_faults {
	const char
	    *unstopped; /* as from runner_unstopped: other files may not have that resource */
	const char *unfencing; /* as from unfencer_problem */
};
/* Likewise those. */
void resource_news_add_faults(struct resource_news *news, uint8_t role, struct owner_faults faults,
                              struct heartbeat *page, struct instant now);
/* As the member has reported them lately. Borrowed until the next call. */
struct owner_faults resource_news_faults(const struct resource_news *news, uint8_t role,
                                         uint8_t member, struct instant now);
/* Likewise why the role cannot run here; nothing where `why` is "". */
void resource_news_add_why(struct resource_news *news, uint8_t role, const char *why,
                           struct heartbeat *page, struct instant now);
/* That reason, as the member has reported it lately, or "". Borrowed until the next call. */
const char *resource_news_why(const struct resource_news *news, uint8_t role, uint8_t member,
                              struct instant now);
/* The same two for the ranking probes that fail. A member reports only one of the two reasons. */
void resource_news_add_penalty(struct resource_news *news, uint8_t role, const char *why,
                               struct heartbeat *page, struct instant now);
const char *resource_news_penalty(const struct resource_news *news, uint8_t role, uint8_t member,
                                  struct instant now);
/* The same two for copies_text. */
void resource_news_add_copy(struct resource_news *news, uint8_t role, const char *text,
                            struct heartbeat *page, struct instant now);
const char *resource_news_copy(const struct resource_news *news, uint8_t role, uint8_t member,
                               struct instant now);
/* Takes the reports from an admitted page of that member. */
void resource_news_hear(struct resource_news *news, const struct heartbeat *page, uint8_t member,
                        struct instant now);
/* Those of `roles`, one bit each, of which that member last reported a critical resource failed or
 * stopped by hand. */
uint64_t resource_news_interrupted(const struct resource_news *news, uint64_t roles,
                                   uint8_t member);
/* What that member said of the resource, an index of the configuration; NULL: nothing, or not
 * within the last moments. Borrowed until the next call. */
const struct resource_heard *resource_news_find(const struct resource_news *news, uint8_t resource,
                                                uint8_t member, struct instant now);
/* The stray of that member at `place`, below STRAYS_HEARD_MAX; NULL and borrowed as above. */
const struct resource_heard *resource_news_stray(const struct resource_news *news, uint8_t member,
                                                 uint8_t place, struct instant now);
/* Seconds since the view's state began; UINT32_MAX: unknown. */
uint32_t resource_news_seconds(const struct resource_view *view, struct instant now);
