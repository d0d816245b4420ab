/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Starting, stopping and watching one service through the host's service manager. Nothing here
 * logs.
 *
 * Functions that take a `manager` wait for the manager without a limit: they are for
 * helper processes, never for the daemon.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/platform/child.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { SERVICE_TEXT_BYTES = 200, SERVICE_ID_BYTES = 256 };

/* Represents any longer or infinite time-out. */
static const struct span SERVICE_TIMEOUT_MAX = {24 * 3600 * 1000000000LL};

/* How long a service may be down after what looks like a stop by hand, unless restart_grace is set.
 * Short where the manager cannot tell that from a service that gave up. */
extern const struct span SERVICE_DOWN_GRACE;

/* The name that this host has for a unit of the configuration. All functions accept both. */
struct service_title {
	char text[SERVICE_ID_BYTES];
};
struct service_title service_title(const char *unit);

enum service_state {
	SERVICE_ABSENT,    /* nothing of that name can be started on this host */
	SERVICE_DOWN,      /* it does not run, and no start is pending */
	SERVICE_FAILED,    /* likewise, because it or its start failed */
	SERVICE_RETURNING, /* it ended, and the manager is about to start it again by itself */
	SERVICE_STARTING,
	SERVICE_LAUNCHED, /* the manager takes it for up, but its program does not run yet */
	SERVICE_UP,
	/* It is paused, or its processes are suspended. A start resumes it, and a stop ends it. */
	SERVICE_FROZEN,
	SERVICE_STOPPING,
};

struct service_view {
	enum service_state state;
	/* Since it was last up, the manager was asked to stop or restart it, or it was paused. */
	bool is_ordered;
	bool is_paused; /* it is paused, or is changing between paused and running */
	/* Processes of it run. The manager may take it for down all the same. */
	bool has_processes;
	/* Its state and the reason: "failed: its main process was killed by signal 9". */
	char text[SERVICE_TEXT_BYTES];
	/* Why it would outlive guard and worker, on a system where it should not; else "". */
	char warning[SERVICE_TEXT_BYTES];
	char name[SERVICE_ID_BYTES]; /* the real name, not an alias */
	bool is_outdated;            /* the manager has not read its files since they changed */

	bool has_stop_command; /* the manager runs commands to stop it */
	/* By its definition, killing does not end its work, and only a stop command does. */
	bool needs_stop_command;
	/* The manager has lost its definition, and with it any stop command, while it was up. */
	bool has_lost_commands;
	bool is_reloading; /* the manager skips the stop command if a reload is interrupted */
	/* Its last run has ended, and the stop command failed, was killed or was skipped: a static
	 * text that says which. Otherwise NULL. */
	const char *stop_failure;
	bool has_failed;  /* its last run has failed, and was not reset before the first look */
	int64_t main_pid; /* 0: it has none, or none is known */
	/* Its own time-outs, without extensions. 0: it has none to go by. */
	struct span start_timeout, stop_timeout;
};

enum service_order {
	ORDER_START, /* ignores the start limit */
	ORDER_STOP,
	/* CODE_OK means that it has succeeded; CODE_UNSUPPORTED: the service has no way to. */
	ORDER_RELOAD,
	ORDER_RESET, /* the manager forgets that it failed */
};

struct service_manager;

/*
 * Connects to the manager, for the service of this name. CODE_SYSTEM: the manager cannot be asked.
 * CODE_INVALID: no service can have this name.
 */
enum code service_manager_open(struct service_manager **manager, const char *name,
                               struct error *error);
/* What was ordered and did not begin yet is taken back; so it is when this process ends. Accepts
 * NULL. */
void service_manager_close(struct service_manager *manager);

/* The service is not this daemon's: from now on a look does not tie its processes to the daemon, on
 * a system where it otherwise does. An order to start it ends that. */
void service_spare(struct service_manager *manager);
enum code service_look(struct service_manager *manager, struct service_view *view,
                       struct error *error);
/* Returns when the order is complete, which may take long. That proves nothing about the service:
 * look at it. CODE_DENIED: this user may not give the order; the error says what would help. */
enum code service_order(struct service_manager *manager, enum service_order order,
                        struct error *error);
/* For each start from now on; borrowed, and ends with NULL. False: it cannot be given any. */
bool service_set_parameters(struct service_manager *manager, const char *const *parameters);
/* During each order from now on, `busy` is called about every SERVICE_BUSY_MS for as long as the
 * manager answers and the service is within its own time-outs, extensions included. It is also
 * called as soon as a stop has begun. */
enum { SERVICE_BUSY_MS = 5000 };
void service_watch_jobs(struct service_manager *manager, void (*busy)(void *context),
                        void *context);
/* Whether this user may give orders for the service; gives none. CODE_DENIED as above. */
enum code service_may_order(struct service_manager *manager, struct error *error);
/* The user who is stopping or restarting the service now; "": unknown. For messages only. Blocks
 * for milliseconds. */
void service_find_requester(const char *name, char *user, size_t size);
/* Returns when the service may have changed since the last look, or after `limit`. */
void service_wait(struct service_manager *manager, struct span limit);

/* What a dependency of one service on another does; a set of these. */
enum {
	LINK_STARTS = 1 << 0,     /* starts the other one, at once or later */
	LINK_TRIGGERS = 1 << 1,   /* does so on an event, such as a connection or a time */
	LINK_STOPS_WITH = 1 << 2, /* stops when the other one is stopped */
	LINK_CONFLICTS = 1 << 3,  /* stops the other one by starting */
	LINK_STARTED_BY = 1 << 4, /* never combined with the others */
};

struct service_link_sink {
	/* `word` is the manager's name for the dependency, a static string. */
	void (*found)(void *context, const char *other, unsigned effects, const char *word);
	void *context;
};

struct service_traits {
	bool is_automatic;   /* it runs without another service that starts it */
	bool is_mount;       /* starting it mounts a file system */
	bool ends_by_itself; /* it runs once, or only while another service needs it */
	bool runs_nothing;   /* it only groups others, or is masked or absent */
};

/* The direct dependencies of `name`, which may be any service or other unit of the host. Those on
 * the stages of the boot are left out. CODE_SYSTEM: the manager does not answer. */
enum code service_links(struct service_manager *manager, const char *name,
                        const struct service_link_sink *sink, struct service_traits *traits,
                        struct error *error);

/* The unit that the next function starts, on hosts where that needs a permission of its own. */
#define SERVICE_ORDER_FORMAT "failoverd-order@%s.target"
/* From now on, a shutdown of the host leaves the service running until the daemon stops it or has
 * exited. `is_trial`: only finds out whether that would work. CODE_DENIED: this user may not.
 * Each error says what would help. */
enum code service_outlast_daemon(struct service_manager *manager, bool is_trial,
                                 struct error *error);

/*
 * Kills every process of the service that can be found, without the manager; the guard does this
 * when a lease expires. Blocks for about ten milliseconds at most, and needs no memory for what it
 * finds at once. True: none is left. The manager may restart the service until it is asked to stop
 * it, so repeat the call until then. `name` is as in service_view. Stop commands, as identified by
 * `mark`, are spared but count as processes: they may be the only way to end its work. `error`,
 * which may be NULL, is set only if the system refused a call.
 */
bool service_strike(const char *name, struct service_mark mark, struct error *error);
/* Whether no process of the service runs. */
bool service_is_empty(const char *name);
/* False: it runs in a process that does other work, too, so only a stop order ends it. */
bool service_can_be_killed(const char *name);
