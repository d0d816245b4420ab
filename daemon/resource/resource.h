/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The contract of a resource kind. A kind starts, stops, kills and monitors one resource, and never
 * starts anything on its own. Order, time-outs and restarts belong to the reconciler
 * (proto/resource/reconcile.h).
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "config/resource_type.h"
#include "daemon/base/log_throttle.h"
#include "daemon/enforce/ledger.h"
#include "daemon/io/log.h"
#include "daemon/platform/child.h"
#include "daemon/platform/network.h"
#include "daemon/platform/platform.h"
#include "daemon/resource/interference.h"
#include "daemon/resource/stop_time.h"
#include "proto/base/error.h"
#include "proto/resource/reconcile.h"
#include "proto/wire/heartbeat.h"

enum { DETAIL_BYTES = 160 };

struct copies;
struct gate_processes;
struct handover;
struct leftover;
struct runner_callbacks;
struct teardown;

/* Addresses that are being taken down; see kinds/vip_teardown.c. */
struct teardowns {
	struct teardown *first; /* of those that a thread has; they free themselves */
	struct instant next_at; /* no orderly stop switches an interface off before this */
};

/* Shared by all resources of one runner, which borrow it. */
struct resource_site {
	const struct config *config;
	uv_loop_t *loop;
	struct log *log;
	struct network *network;
	const struct runner_callbacks *hooks; /* NULL: there is no runner */
	const char *run_dir;
	const char *node;        /* this member's name */
	const struct user *self; /* whose rights the daemon has; NULL: unknown */
	struct boot boot;
	struct shared_memory *memory;      /* the guard's ledger; NULL: there is no guard */
	struct address_lifetime *lifetime; /* of addresses */
	struct teardowns *teardowns;
	struct copies *copies;     /* of replicated data; NULL: there are none */
	struct handover *handover; /* may be NULL */
};

/* What a resource reports. */
enum kind_report {
	REPORT_UP, /* answers ACTION_START */
	/* The start failed, or the running resource broke; remains may be left. Repairs are not
	 * reported (interference.h). */
	REPORT_FAILED,
	REPORT_REFUSED, /* not started, as the lease is not valid; nothing is left */
	REPORT_DOWN,    /* answers ACTION_STOP and ACTION_KILL: nothing is left */
};

/* On whose behalf a script is stopped. */
enum stop_mode {
	STOP_RECORDED, /* The run record shows the stop, which is repeated until it succeeds. */
	STOP_CLEANUP,  /* The stop is repeated, but the cleanup sees to the run record. */
	STOP_STRAY,    /* There is no record. REPORT_DOWN follows one attempt; see stray_problem. */
};

struct resource;

/* Receives the reports of a resource. */
struct resource_listener {
	void (*report)(struct resource *resource, enum kind_report report);
	void (*fitness)(struct resource *resource); /* is_fit or unfit_why has changed */
	void (*penalty)(struct resource *resource); /* penalty or penalty_why has changed */
	bool (*may_act)(const struct resource *resource);
	uint8_t (*role)(const struct resource *resource);
	void (*retimed)(struct resource *resource); /* resource_times may have changed */
	/* The resource was seen to stop or to run again without a report, or proven_at has
	 * changed. */
	void (*observed)(struct resource *resource);
	/* A probe failed or `status` was late; see `detail`. `fall` in a row are a failure. */
	void (*probe_failed)(struct resource *resource, unsigned fall);
	/* A stop has failed, perhaps not for the first time; `may_run` is set. */
	void (*stop_failed)(struct resource *resource);
};

/* Why the commands of a resource run, for their environment. */
struct occasion {
	const char *reason;         /* of its last start or stop: one word, borrowed */
	const char *previous_owner; /* of its role: a node, "": unknown; borrowed */
};

/* A service that the daemon did not stop, and that has until `until` to return. */
struct manual_stop {
	struct instant since; /* 0: there is none */
	struct instant until;
	char by[NAME_BYTES]; /* a user; "": unknown */
	bool is_paused;      /* and not stopped */
};

/* What watches a resource that is up. */
enum resource_monitor { MONITOR_STATUS, MONITOR_PROBES };
enum { RESOURCE_MONITORS = MONITOR_PROBES + 1 };

struct resource {
	const struct config_resource *config; /* borrowed */
	const struct resource_site *site;     /* borrowed */
	const struct resource_ops *ops;
	const char *role; /* its name, borrowed */
	uint64_t role_id;
	uint64_t epoch;                   /* of the start; set before ops->start and ops->adopt */
	struct occasion occasion;         /* set before ops->start, ops->stop and ops->kill, too */
	void *kind;                       /* owned: made by ops->open, freed by ops->close */
	int64_t pid;                      /* 0: no process */
	bool is_gated;                    /* while it is up: see resource_has_processes */
	char detail[DETAIL_BYTES];        /* last error, "" for none */
	char last_failure[DETAIL_BYTES];  /* `detail` when it last failed; outlasts the restart */
	char says[DETAIL_BYTES];          /* its own status text; "" for none */
	struct address_conflict conflict; /* claims to its address by other hosts */
	struct stop_time stop_time;       /* of a script */
	struct repairs repairs;           /* of an address that other programs remove */
	struct log_throttle failures;     /* throttles the log lines of a background resource */

	enum stop_mode stop_mode;
	char stray_problem[DETAIL_BYTES]; /* why the last stop of a stray failed; "": it did not */
	bool may_run;       /* a stop failed, and nothing has shown since that it is down */
	bool is_stop_final; /* likewise, and that stop cannot be repeated without an operator */
	struct service_mark mark;    /* of a unit */
	struct instant spared_until; /* see script_kill_unit; 0: no kill has been put off */

	/* For the status only. */
	char unmonitored[RESOURCE_MONITORS][DETAIL_BYTES]; /* why each cannot run; "": it can */
	struct manual_stop manual_stop;
	struct instant failed_at; /* its kind has not seen it run since; else 0 */
	struct instant
	    unproven_at; /* it failed then, and its probes have not succeeded since; else 0 */
	struct instant stop_due; /* of the next attempt after a stop that failed; else past */

	/* All its probes have succeeded since then; INSTANT_NEVER: its role can do without. */
	struct instant proven_at;
	/* When its first status since it came up is due, until one has succeeded; else 0. */
	struct instant first_status_at;
	/* With a failure that a probe or `status` found: the time since its last success, and from
	 * then to the first check that failed; else 0. */
	struct span silent_for, unchecked_for;
	/* It was not ready before this, as far as its probes show; 0: it has none. */
	struct instant unready_at;
	uint32_t shared_failures; /* numbers those of a shared one, as several roles record each */
	bool is_found_dead;       /* by `adopt`, and that is about to be reported */
	bool awaits_probe;        /* it was started, and its probes have not succeeded yet */
	/* The run record from which the `config` of an orphan was made; borrowed. */
	const struct leftover *recorded;
	struct probing *probing;         /* between it and its listener; NULL: it has no probes */
	struct node_probes *node_probes; /* in place of those; see probe/node.h */
	uint16_t penalty;                /* what they add to that of the node, or PENALTY_UNKNOWN */
	char penalty_why[DETAIL_BYTES];  /* the one that fails; "": none */
	const struct action_times *advised; /* borrowed from its kind; NULL: no advice */
	struct span start_extension;        /* the start under way has made progress for so long */

	/* The listener's side. */
	const struct resource_listener *listener;
	void *owner;
	uint16_t instance; /* its row in the reconciler's table */
	bool is_fit;
	char unfit_why[DETAIL_BYTES];
	bool is_elsewhere; /* of kind `follow`: it is unfit because it was seen not to be here */
};

struct cleaning;
struct dialect;
struct node_probes;
struct probing;

/* A part of a resource that can outlive the daemon. It has a record in the run directory and, if
 * the guard must know of it, an entry in the ledger. Parts left by an earlier worker are adopted,
 * or stopped before the loop runs; see leftover.h. */
struct resource_part {
	const char *what; /* of the record; no other part has the same. NULL: the list ends */
	bool is_in_ledger;
	enum ledger_kind kind;
	bool has_output;
	bool is_adopted; /* if its role is; else it is ended before the loop runs */
	/* Only `failoverd cleanup` ends it, after all others: scripts first, then processes. */
	bool needs_no_lease;
	/* First part only, like the next: whether `config` describes the recorded part. */
	bool (*matches)(const struct resource_site *site, const struct config_resource *config,
	                const struct leftover *leftover);
	/* Fills in the type and as much of *config as it takes to adopt and stop the recorded
	 * thing. Blocks for looking up users. */
	enum code (*define)(const struct resource_site *site, const struct leftover *leftover,
	                    struct config_resource *config, struct error *error);
	/* Kills the part and reports that. Blocks until nothing is left. NULL: killing cannot end
	 * it. */
	enum code (*end)(const struct cleaning *cleaning, const struct leftover *leftover,
	                 struct error *error);
};

/* VERDICT_ACCEPTED; VERDICT_FAILED, with the cause in `detail`; VERDICT_UNSUPPORTED;
 * VERDICT_NOT_UP: it has ended, or was stopped meanwhile. */
struct reload_answer {
	void (*give)(void *context, enum verdict verdict);
	void *context; /* borrowed until then */
};

/* What must be installed on a node for a resource, and can be checked while it is down. */
enum resource_basis {
	BASIS_NONE,
	BASIS_AGENT, /* the file that is the first word of `start` */
	BASIS_UNIT,  /* `unit`, of the host's service manager */
};

/*
 * All but `sweep` are called from the loop and do not block. None of them is called
 * before open or after close.
 */
struct resource_ops {
	/* Allocates what the resource needs and watches what it depends on; starts nothing. */
	enum code (*open)(struct resource *resource, struct error *error);
	/* Frees the resource and leaves it running. */
	void (*close)(struct resource *resource);
	/*
	 * Replaces the first start: takes over what an earlier worker left up under
	 * resource->epoch, without any externally visible change and without checking the lease. If
	 * it died unobserved, that is reported from the loop as a failure. Answers through *found,
	 * not by a report. On failure its state is unknown, and nothing may be started.
	 */
	enum code (*adopt)(struct resource *resource, enum found *found, struct error *error);
	/* Whether `adopt` can continue from the state in this record of the first part, which
	 * matches `config` and is not stopping. NULL: always. */
	bool (*continues)(const struct resource_site *site, const struct config_resource *config,
	                  const struct leftover *record);
	/* Answers up, failed or refused. Only called when nothing of the resource is left from
	 * before. */
	void (*start)(struct resource *resource);
	/* `start` is likely within `limit`: makes preparations that are invisible from outside and
	 * need no lease. May be NULL. */
	void (*expect)(struct resource *resource, struct span limit);
	/* This node has requested votes for the role at `epoch`. Does slow parts of `start` early;
	 * that must be harmless if `start` never follows. NULL: there are none. */
	void (*prepare)(struct resource *resource, uint64_t epoch);
	/* An orderly stop, in any state: starting, broken, never started or already stopped.
	 * Answers down. */
	void (*stop)(struct resource *resource);
	/* An immediate stop, even during `stop`. `limit` is the time left for an orderly end; 0:
	 * none. Answers down only when nothing is left. May be called again. */
	void (*kill)(struct resource *resource, struct span limit);
	/* An operator confirms that it is down. If `may_run` is set, answers down unless it is seen
	 * to run. NULL: whether it is down can always be seen. */
	void (*clear)(struct resource *resource);
	/* Rechecks a resource whose failure a maintenance has deferred. Reports if it is still
	 * failed; after a failed start, also if it is up. NULL: it never recovers. */
	void (*look)(struct resource *resource);
	/* Announces it to the neighbours again; false: it is not up. May be NULL. */
	bool (*announce)(struct resource *resource);
	/* Has it reread its files; only while it is up. `answer` is called once, perhaps from
	 * inside, unless the resource is closed first. NULL: it has no way to. */
	void (*reload)(struct resource *resource, struct reload_answer answer);
	/* A network event. May be NULL. */
	void (*network)(struct resource *resource, const struct network_change *change);

	enum resource_basis basis;
	/* Its start may install, unmask or mount the basis of the resources that follow it. */
	bool may_provide;
	/* For script kinds (script.h); otherwise NULL. */
	const struct dialect *dialect;
	/* The first is the resource itself. */
	const struct resource_part *parts;
	/* Ends what is here of it without a record, before the loop runs. NULL: none. */
	enum code (*sweep)(const struct cleaning *cleaning, const struct config_resource *config,
	                   struct error *error);
};

/* Called by a kind, from its ops or from the loop. A report answers the most recent action; a late
 * one is ignored. */
void resource_report(struct resource *resource, enum kind_report report);
/* Sets `detail` as well: a sentence part such as "exited with status 1". */
void resource_report_problem(struct resource *resource, enum kind_report report, const char *format,
                             ...) __attribute__((format(__printf__, 3, 4)));
/* After a failure that had no consequences: whether it is seen to run now. Reports nothing. */
void resource_observe(struct resource *resource, bool runs);
/* When it failed, until both its kind and its probes have seen it work again; else 0. */
struct instant resource_failed_at(const struct resource *resource);
/* Whether this host has what the resource needs. Called at open and on each change. */
void resource_set_fit(struct resource *resource, bool is_fit, const char *why);
/* Notes why a monitor of the resource cannot run, for the log and the status; "": it can. */
void resource_set_unmonitored(struct resource *resource, enum resource_monitor monitor,
                              const char *why);
/* Puts its new or changed processes behind the packet gate. */
void resource_has_processes(struct resource *resource, const struct gate_processes *processes);
/* Its time-outs as they are now. */
struct action_times resource_times(const struct resource *resource);
/* Index of its role in the configuration; of one that is shared, of that it runs for. */
uint8_t resource_role(const struct resource *resource);
/* Whether its role's lease is valid right now. Checked before each step of a start. */
bool resource_may_act(const struct resource *resource);
