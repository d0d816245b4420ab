/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fencing of other nodes. The fence_ functions run a node's agents in order (its fencing levels)
 * until one confirms that the node is off; there are never two runs against one node at a time. The
 * fencer_ functions turn the member's effects into such runs, report the results back, and remember
 * the last result for `status`. Whether a node must be fenced is decided in proto/fence/.
 */
#pragma once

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
	const char *node; /* the node's name; borrowed until the callback returns, as is `text` */
	uint64_t member;  /* the node's member id */
	enum fence_purpose purpose;
	bool is_off; /* the node is confirmed off; if false, its state is unknown */
	bool is_on;  /* the node is reported on; in a status query, by the first agent */
	/* the query failed, but another agent may still work; see POWER_FALLBACK */
	bool has_fallback;
	enum fence_method method; /* the method of the last agent that ran */
	struct span took;
	/* The outcome of each agent that was tried, separated by "; ": "fence_ipmilan off: exited
	 * with status 1: cannot log in; fence_apc powered off and verified". */
	const char *text;
};

/* These callbacks are called from the event loop, never from inside a fence_ function. */
struct fence_events {
	void *context; /* borrowed until fence_close */
	/* Passes on a line of output from an agent that is fencing a node, with secrets removed.
	 * `left_out` is the number of lines that were dropped before this one. */
	void (*said)(void *context, const char *node, const char *agent, const char *line,
	             uint64_t left_out);
	/* Reports that a run is over. The callback may start another run. */
	void (*ended)(void *context, const struct fence_result *result);
};

struct fence;

/* Returns NULL if out of memory. */
struct fence *fence_open(uv_loop_t *loop, const struct fence_events *events);
/* Cancels all runs; no more events are reported. Accepts NULL. */
void fence_close(struct fence *fence);

/* Starts fencing member `index`; the configuration is not needed afterwards. A status query about
 * that member is cancelled. Returns CODE_EXISTS if the member is already being fenced, in which
 * case the result of that run is reported, and CODE_NOT_FOUND if the member has no fence
 * section. */
enum code fence_start(struct fence *fence, const struct config *config, uint8_t index,
                      struct error *error);
/* Starts a status query about member `index`. With `is_test`, the query continues with the other
 * agents until one answers. Returns CODE_EXISTS if a run against the member is in progress, and
 * CODE_NOT_FOUND if the member has no agent that may be queried. */
enum code fence_ask(struct fence *fence, const struct config *config, uint8_t index, bool is_test,
                    struct error *error);
/* Returns whether a run against the member is in progress. `member` is an id, which a reload does
 * not change. */
bool fence_is_running(const struct fence *fence, uint64_t member);
/* Cancels the run against the member and kills its agent; no result is reported. The node may
 * already be off, or may still go off. */
void fence_cancel(struct fence *fence, uint64_t member);
/* Returns the method of the section's agent, as far as it is known without running the agent. */
enum fence_method fence_method_of(const struct fence *fence, const struct config_fence *section);
/* Caches the method of the section's agent, so that later runs need not ask for metadata.
 * FENCE_UNKNOWN is ignored. */
void fence_remember(struct fence *fence, const struct config_fence *section,
                    enum fence_method method);
/* Returns the longest time that fencing the member can take, or 0 if the member has no fence
 * section. */
struct span fence_limit(const struct config *config, uint8_t index);

struct log;
struct writer;

struct fencer_settings {
	const struct config *config; /* borrowed until fencer_close, as are `log` and `loop` */
	struct log *log;
	uv_loop_t *loop;
	const char *state_dir;
	void *context;
	/* Reports the end of a fencing run, and whether the agents confirm that the node is off.
	 * Called from the event loop, outside of a step of the member. */
	void (*ended)(void *context, uint8_t member, uint32_t incarnation, bool is_off);
	/* Reports the answer to a status query. Called from the event loop, outside of a step of
	 * the member. */
	void (*answered)(void *context, uint8_t member, uint32_t number, enum power power);
};

/* The state of this daemon's fencing runs and status queries against one node. */
struct fencer_run {
	bool is_running;
	bool has_failed; /* fencing could not be started; this is reported after the current step */
	uint32_t incarnation; /* the incarnation that the member asked to fence */
	/* a status query could not be started; this is reported after the current step */
	bool was_not_asked;
	uint32_t question; /* the number of the latest status query */
	bool is_known;     /* the fields below are valid, and describe the last fencing run */
	bool is_off;
	/* the last successful run cut the node off from its storage and left it running */
	bool is_cut_off;
	/* The node was heard running after a confirmed power-off. Until `clear`, even across a
	 * reboot, no status query about it counts as "off". */
	bool is_disproved;
	struct instant ended;
	struct span took;
	char text[FENCE_TEXT_BYTES]; /* what each agent did */
};

struct fencer {
	struct fencer_settings settings;
	struct fence *fence;   /* owned */
	struct writer *writer; /* owned; stores which nodes have `is_disproved` */
	uv_timer_t report_timer;
	bool is_open;
	struct fencer_run runs[MEMBERS_MAX];
};

/* Blocks while reading the state directory. */
enum code fencer_open(struct fencer *fencer, const struct fencer_settings *settings,
                      struct error *error);
/* Kills running agents. Does nothing if the fencer is not open. */
void fencer_close(struct fencer *fencer);

/* Carry out the member's effects EFFECT_FENCE and EFFECT_FENCE_CANCEL. */
void fencer_start(struct fencer *fencer, const struct effect *effect);
void fencer_cancel(struct fencer *fencer, uint8_t member);
/* Records whether the node's agent is known to have reported a running node as off. */
void fencer_set_disproved(struct fencer *fencer, uint8_t member, bool is_disproved);
/* Carries out the member's EFFECT_STATUS: starts a query of a node's power status. */
void fencer_ask(struct fencer *fencer, const struct effect *effect);
