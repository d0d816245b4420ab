/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What may be asked over the control socket: one table of verbs. Each line gets one answer; with
 * `follow` and `watch`, one for each change. Knows nothing of sockets beyond replying to a client.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/base/control_request.h"
#include "daemon/control/control.h"
#include "daemon/control/verdict_text.h"
#include "daemon/control/watch.h"
#include "daemon/resource/engine/maintenance.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/member.h"
#include "proto/wire/heartbeat.h"

/*
 * What the verbs `restart` and `clear` need to know of resources. Sends and answers nothing.
 */

struct status_sources;

/*
 * The verb `maintenance`, for a role or for one resource. Knows no other verb.
 */

struct maintain_hooks {
	void *context;
	/* As runner_maintain. */
	void (*maintain)(void *context, uint8_t role, uint8_t scope,
	                 const struct maintenance *maintenance);
};

struct config;
struct event;
struct member;
struct remote;
struct self_check;
struct status_sources;

/* Called from the loop. */
struct verbs_hooks {
	void *context; /* borrowed as long as a client may ask */
	/* The event is stepped, and its effects are done, before it returns. */
	void (*step)(void *context, const struct event *event);
	/* What a status document is made of, as it is now. */
	struct status_sources (*sources)(void *context);
	/* The role was on all of its nodes, and down for so long at most. */
	void (*rehearsed)(void *context, uint8_t role, struct span longest);
	/* Ends this process soon for the program in the file. False: no guard could start it. */
	bool (*replace)(void *context);
};

struct verbs_settings {
	uv_loop_t *loop;             /* borrowed */
	const struct config *config; /* borrowed, as is the next */
	const struct member *member;
	struct verbs_hooks hooks;
	struct maintain_hooks maintenance;
	struct remote *remote; /* borrowed, as is the next */
	struct self_check *self_check;
};

enum {
	/* More than the member takes at once: those beyond are told that its table is full. */
	VERBS_PENDING_MAX = 2 * REQUESTS_MAX,
};

/* A command on its way through the cluster. */
struct verbs_pending {
	uint64_t handle;               /* 0: this place is free */
	struct control_client *client; /* borrowed until `gone`; NULL: it is gone */
	struct answer_about about;
};

struct verbs {
	struct verbs_settings settings;
	uint64_t last_handle;
	struct verbs_pending pending[VERBS_PENDING_MAX];
	struct followers followers; /* to be told after each step */
	struct watchers watchers;
};

/* Begins to answer; the result is to be given to control_open. */
struct control_hooks verbs_open(struct verbs *verbs, const struct verbs_settings *settings);

/* Whether only some users may ask this, because it changes something. */
bool verbs_is_command(const char *verb);
/* EFFECT_ANSWER. */
void verbs_answer(struct verbs *verbs, uint64_t handle, const struct answer *answer);

/* After the last client has gone. The memory is needed until the loop has ended. */
void verbs_close(struct verbs *verbs);
