/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fencing of other nodes. The fence_ functions run a node's agents in order (its fencing levels)
 * until one confirms that it is off, never two runs against one node at a time. The fencer carries
 * the member's effects to them and their results back, and remembers the last result for the
 * status. Whether a node must be fenced is decided in proto/fence/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/fence/agent.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/state/effect.h"
#include "proto/state/event.h"

enum { FENCE_TEXT_BYTES = CONFIG_NODE_FENCES_MAX * (AGENT_TEXT_BYTES + CONFIG_PATH_BYTES) };

struct fence_result {
	const char *node; /* its name; borrowed until the call returns, like `text` */
	uint64_t member;  /* its id */
	enum fence_purpose purpose;
	bool is_off;              /* confirmed; false: it may be off or not */
	bool is_on;               /* its status says so; of a question, that of the first agent */
	bool has_fallback;        /* see POWER_FALLBACK */
	enum fence_method method; /* of the last agent */
	struct span took;
	/* What each agent that was tried did, "; " between them: "fence_ipmilan off: exited with
	 * status 1: cannot log in; fence_apc switched it off, and says that it is off". */
	const char *text;
};

/* Called from the loop, never from inside a fence_ function. */
struct fence_events {
	void *context; /* borrowed until fence_close */
	/* A line of the output of an agent that switches, without secrets, and how many were left
	 * out before it. */
	void (*said)(void *context, const char *node, const char *agent, const char *line,
	             uint64_t left_out);
	/* The run is over. May start another. */
	void (*ended)(void *context, const struct fence_result *result);
};

struct fence;

/* NULL: out of memory. */
struct fence *fence_open(uv_loop_t *loop, const struct fence_events *events);
/* Cancels what runs; no more events. Accepts NULL. */
void fence_close(struct fence *fence);

/* Starts to fence member `index`; the configuration is not needed afterwards. A status query about
 * that member is cancelled. CODE_EXISTS: a run against it is under way, and its result will do.
 * CODE_NOT_FOUND: it has no fence section. */
enum code fence_start(struct fence *fence, const struct config *config, uint8_t index,
                      struct error *error);
/* Starts a status query. CODE_EXISTS as above. CODE_NOT_FOUND: the member has no agent that may be
 * queried. A test continues with the other agents until one answers. */
enum code fence_ask(struct fence *fence, const struct config *config, uint8_t index, bool is_test,
                    struct error *error);
/* `member` is an id, which a reload does not change. */
bool fence_is_running(const struct fence *fence, uint64_t member);
/* No result; the agent is killed. The node may have been switched off by then, or still be. */
void fence_cancel(struct fence *fence, uint64_t member);
/* The method of the section's agent, as far as it is known without running that. */
enum fence_method fence_method_of(const struct fence *fence, const struct config_fence *section);
/* Caches the method, so that later runs need no metadata. FENCE_UNKNOWN is ignored. */
void fence_remember(struct fence *fence, const struct config_fence *section,
                    enum fence_method method);
/* The longest a run against the member can take; 0: it has no fence section. */
struct span fence_limit(const struct config *config, uint8_t index);

struct log;

struct fencer_settings {
	const struct config *config; /* borrowed until fencer_close, as are the next two */
	struct log *log;
	uv_loop_t *loop;
	void *context;
	/* Whether the node is off, as far as its agents say. Called from the loop, outside of a
	 * step of the member. */
	void (*ended)(void *context, uint8_t member, uint32_t incarnation, bool is_off);
	/* The same for a status query. */
	void (*answered)(void *context, uint8_t member, uint32_t number, enum power power);
};

/* What this daemon has done about one node. */
struct fencer_run {
	bool is_running;
	bool has_failed;      /* to start; reported after the current step */
	uint32_t incarnation; /* as the member asked for it */
	bool was_not_asked;   /* the same for a status query */
	uint32_t question;    /* its number */
	bool is_known;        /* the rest is valid, and describes the last run */
	bool is_off;
	bool is_cut_off; /* from its storage, by the last run that succeeded; it kept running */
	struct instant ended;
	struct span took;
	char text[FENCE_TEXT_BYTES]; /* what each agent did */
};

struct fencer {
	struct fencer_settings settings;
	struct fence *fence; /* owned */
	uv_timer_t report_timer;
	bool is_open;
	struct fencer_run runs[MEMBERS_MAX];
};

enum code fencer_open(struct fencer *fencer, const struct fencer_settings *settings,
                      struct error *error);
/* Kills running agents. Does nothing if the fencer is not open. */
void fencer_close(struct fencer *fencer);

/* EFFECT_FENCE and EFFECT_FENCE_CANCEL. */
void fencer_start(struct fencer *fencer, const struct effect *effect);
void fencer_cancel(struct fencer *fencer, uint8_t member);
/* EFFECT_STATUS. */
void fencer_ask(struct fencer *fencer, const struct effect *effect);
