/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares the wall clocks and the versions of all members, which every heartbeat page carries. No
 * lease depends on a wall clock, but the services of a role often do. A clock is judged by its
 * distance from the median.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/state/host_role.h"
#include "proto/explain/version_skew.h"
#include "proto/member.h"
#include "proto/wire/heartbeat.h"

enum { HOSTS_SENTENCE_BYTES = 192 };

struct hosts_settings {
	const struct config *config; /* this and the others: borrowed until closed */
	const struct member *member;
	struct log *log;
	void *context;
	/* Whether this host may own the role, as far as its clock or version is concerned; `why`
	 * NULL: yes. Called from the loop only. */
	void (*fitness)(void *context, uint8_t role, enum fitness_source source, const char *why);
};

struct host_heard {
	struct instant at; /* INSTANT_PAST: never */
	int64_t origin_ms; /* its wall clock when the lease clock here was 0 */
	struct host_report report;
	int64_t off_ms;  /* from the median, at the last comparison */
	uint8_t strikes; /* comparisons in a row that found it off by more than is allowed */
	bool is_logged;
	enum version_standing standing; /* at the last comparison, ... */
	uint8_t apart;                  /* and so many in a row found it apart */
	bool is_apart_logged;
};

struct hosts {
	struct hosts_settings settings;
	struct instant compare_at;
	struct host_heard heard[MEMBERS_MAX]; /* including this host */
	uint8_t clocks;                       /* that were compared last */
	bool is_refused[ROLES_MAX];           /* to this host, because of its clock */
	bool is_yielded[ROLES_MAX];           /* by this host, because of its version */
};

void hosts_open(struct hosts *hosts, const struct hosts_settings *settings);
/* Call this on each turn of the loop, outside a step. The loop turns with every heartbeat, so the
 * comparison needs no timer, which would wake the process once more. */
void hosts_turn(struct hosts *hosts, struct instant now);
/* Adds the clock and version of this host to a page that has room. */
void hosts_fill_page(const struct hosts *hosts, struct heartbeat *page);
/* The same where no hosts are compared; `own` has the version of this program. */
void host_fill_page(const struct host_report *own, struct heartbeat *page);
/* Takes them from an admitted page of that member. */
void hosts_receive(struct hosts *hosts, const struct heartbeat *page, uint8_t member,
                   struct instant now);

/* The last report of the member; NULL: there is no recent one. */
const struct host_heard *hosts_find(const struct hosts *hosts, uint8_t member, struct instant now);
/* "the clock of beta is 90s ahead of the others"; false: it is not. */
bool hosts_clock_sentence(const struct hosts *hosts, uint8_t member,
                          char out[HOSTS_SENTENCE_BYTES]);
/* "beta runs failoverd 0.3.0, which is too new for most members: ..."; false: it is not. */
bool hosts_apart_sentence(const struct hosts *hosts, uint8_t member,
                          char out[HOSTS_SENTENCE_BYTES]);
/* "beta still runs failoverd 0.1.0, and alpha 0.2.0: upgrade beta"; false: no member has a later
 * version. */
bool hosts_version_sentence(const struct hosts *hosts, uint8_t member, struct instant now,
                            char out[HOSTS_SENTENCE_BYTES]);
